"""`publish` to activities and channels, and the queries about an event."""

from ..play import Play
from .story import (
    HOUR,
    WITH_BATCHES,
    Story,
    alert,
    card_of_app,
    describe,
    has_accepted,
    is_final,
    payload,
    register_card,
    sign_in,
)

LIFECYCLE = {"stale_after_s": HOUR, "stale_from_event": True, "end_after_idle_s": 4 * HOUR, "dismiss_after_s": 1800}


def events_with_every_field(play: Play) -> None:
    ann, cem, dora = map(play.phone, ("ann", "cem", "dora"))
    sign_in(play, ann, language="de")
    sign_in(play, cem, topics=[play.name("red")], os_version="18.2")
    sign_in(play, dora, activities_enabled=False)
    entry = {"at_ms": play.after(2 * HOUR), "priority": 5, "fallback": True, "alert_id": "half"} | LIFECYCLE
    play.on_activity(
        "publish", id="start", event="start", instance=1, revision=11, priority=10, important=True, fallback=True,
        users=[ann.owner["user"], dora.owner["user"]], topics=[play.name("red")], channel_storage="none",
        expires_at_ms=play.after(HOUR), start_expiration_s=1200, **LIFECYCLE,
        payload=payload("start", 1, localized_alerts={"de": alert("Anpfiff")}, relevance_score=75, sound="bell.aiff"),
        timeline=[entry | {"payload": payload("update", 8, alert=alert("Half time"))}],
    )
    play.expect(ann, state={"n": 1}, alert=alert("Anpfiff"))
    play.expect(cem, state={"n": 1}, alert=alert("Kick-off"))
    play.expect(dora, cards=0, banners=1)
    play.on_activity("activity", until=has_accepted(2))
    register_card(play, ann, instance=1, generation=1, environment="sandbox")

    update = payload("update", 2, alert=alert("Goal"), stale_date=play.after(1200) // 1000)
    goal = {"id": "goal", "payload": update, "revision": 12, "priority": 5, "conflate": True, "no_store": True}
    play.on_activity("publish", **goal, receipts=True)
    for phone in (ann, cem):
        play.expect(phone, state={"n": 2}, rings=2)
    play.on_activity("status", id="goal", instance=1, until=is_final)
    play.on_activity("get", instance=1)
    describe(play)
    play.on_activity("publish", **goal)
    play.on_activity("publish", id="late", payload=payload("update", 7), revision=3, refused="superseded")

    end = payload("end", 3, alert=alert("Full time"), dismissal_date=play.after(1200) // 1000)
    play.on_activity("publish", id="end", payload=end, fallback=True, not_before_ms=play.soon())
    for phone in (ann, cem):
        play.expect(phone, state={"n": 3}, rings=3, status="ended")
    play.expect(dora, cards=0, banners=2)
    play.on_activity("publish", id="next", payload=payload("update", 4), begin=True)
    play.on_activity("forget")


def starts_for_devices(play: Play) -> None:
    ann, ben, cem = map(play.phone, ("ann", "ben", "cem"))
    sign_in(play, ann, ben, cem)
    play.on_activity("publish", id="first", payload=payload("start", 1, input_push_token=1), **ann.owner)
    play.expect(ann, state={"n": 1}, rings=1)
    play.on_activity("activity", until=has_accepted(1))
    register_card(play, ann, generation=1)
    play.on_activity("publish", id="second", payload=payload("start", 2), user=ben.owner["user"], replace=True)
    play.expect(ben, state={"n": 2}, rings=1)
    play.expect(ann, ended_by="push")
    play.on_activity("publish", id="third", payload=payload("start", 2), devices=[cem.owner])
    play.expect(cem, state={"n": 2}, rings=1)


def scheduled_starts(play: Play) -> None:
    ann, ben = map(play.phone, ("ann", "ben"))
    sign_in(play, ann, topics=[play.name("red")])
    sign_in(play, ben)
    start = {"payload": payload("start", 1), "not_before_ms": play.after(HOUR)}
    timeline = [{"at_ms": play.after(3 * HOUR), "payload": payload("end", 9)}]
    play.on_activity("publish", id="fans", topics=[play.name("red")], timeline=timeline, **start)
    play.on_activity("publish", id="guest", user=ben.owner["user"], **start)
    play.on_app("activities", prefix=play.prefix, status="scheduled", topic=play.name("red"), limit=7)
    play.on_activity("schedule cancel", id="guest")
    play.on_activity("schedule move", id="fans", not_before_ms=play.soon(), with_timeline=True)
    play.expect(ann, state={"n": 1}, rings=1)
    play.on_activity("activity", until=has_accepted(1))
    play.expect(ben, cards=0)


def lists_of_activities(play: Play) -> None:
    names = [play.activity, play.owned_name("activity", "rematch")]
    for name in names:
        play.on_app("publish", activity=name, id="first", payload=payload("update", 1))
    # Pages follow the shards, whose order differs for each pair of names.
    page = play.on_app("activities", prefix=play.prefix, limit=1, only=("next",))
    play.on_app("activities", prefix=play.prefix, limit=1, cursor=page["next"], only=())
    play.on_app("activities", prefix=names[1])
    for status in ("lost", "held", "ended"):
        play.on_app("activities", prefix=play.prefix, status=status)


def events_on_a_channel(play: Play) -> None:
    play.on_channel("channel create", storage="none", environment="sandbox")
    shown = play.on_channel("channel show", environment="sandbox")
    channel_id = shown.get("channels", [shown])[0]["channel_id"]
    play.transcript.aliases[channel_id] = "CHANNEL"
    ann, ben, cem = play.phone("ann"), card_of_app(play, "ben"), play.phone("cem")
    ann.start_card(channel=channel_id)
    play.on_channel(
        "publish", id="goal", payload=payload("update", 2, alert=alert("Goal")), event="update", instance=1,
        revision=11, priority=5, important=True, expires_at_ms=play.after(HOUR), receipts=True, **LIFECYCLE,
    )
    play.expect(ann, state={"n": 2}, rings=1)
    play.on_channel("status", id="goal", instance=1, until=is_final)
    play.on_channel("get", instance=1)
    # A channel has no audience, so the node ignores or refuses these fields.
    play.on_channel(
        "publish", id="both", activity=play.activity, payload=payload("update", 3), conflate=True, no_store=True,
        begin=True, fallback=True, start_expiration_s=1200, **ann.owner,
    )
    for field in ({"replace": True}, {"channel_storage": "none"}):
        play.on_channel("publish", id="start", payload=payload("update", 7), refused="bad-field", **field)
    for phone in (ann, ben):
        play.expect(phone, state={"n": 3})
    play.on_channel("publish", id="end", payload=payload("end", 4), not_before_ms=play.soon())
    play.expect(ann, state={"n": 4}, status="ended")
    play.on_channel("status", id="end", until=is_final)

    sign_in(play, cem)
    start = payload("start", 1, input_push_channel=channel_id)
    play.on_app("publish", activity=play.owned_name("activity", "own"), id="start", payload=start, **cem.owner)
    play.expect(cem, state={"n": 1}, channel=channel_id)
    play.on_app("channel list", role="admin", after=play.prefix, limit=1, only=("channels",))
    play.on_channel("forget")
    if play.offers("permanent"):
        play.on_channel("channel create", permanent=True)
    play.on_channel("channel delete")


STORIES = [
    *(Story(run, WITH_BATCHES) for run in (events_with_every_field, starts_for_devices, events_on_a_channel)),
    *map(Story, (scheduled_starts, lists_of_activities)),
]
