"""`put` and `end`."""

from ..phones import Android
from ..play import Play
from .story import (
    CARD,
    HOUR,
    WITH_BATCHES,
    Story,
    alert,
    card_of_app,
    describe,
    has_accepted,
    is_final,
    register_card,
    sign_in,
)


def put_with_every_field(play: Play) -> None:
    ann, ben, cem, dora = map(play.phone, ("ann", "ben", "cem", "dora"))
    eve = play.phone("eve", Android)
    sign_in(play, ann, ben, eve)
    sign_in(play, cem, topics=[play.name("red")], os_version="18.2")
    sign_in(play, dora, activities_enabled=False)
    lifecycle = {"stale_after_s": HOUR, "stale_from_event": True, "end_after_idle_s": 4 * HOUR, "dismiss_after_s": 1800}
    entry = lifecycle | {
        "at_ms": play.after(2 * HOUR), "state": {"n": 8}, "alert": alert("Half time"), "alert_id": "half",
        "relevance_score": 20, "priority": 5, "fallback": True,
    }
    standing = CARD | lifecycle | {
        "run": "final", "ignore_changes": ["clock"], "relevance_score": 75, "fallback": True,
        "users": [phone.owner["user"] for phone in (ann, dora, eve)], "devices": [ben.owner],
        "topics": [play.name("red")], "channel_storage": "none", "start_expiration_s": 1200,
        "timeline": [entry, {"at_ms": play.after(3 * HOUR), "state": {"n": 9}, "end": True}],
    }
    state = {"n": 1, "clock": 1}
    opening = standing | {"state": state, "alert": alert("Kick-off"), "alert_id": "kick-off", "id": "open"}
    play.on_activity("put", **opening, revision=11, revision_is_clock=True)
    for phone in (ann, ben, cem):
        play.expect(phone, state=state, rings=1)
    play.expect(eve, cards=1)
    play.expect(dora, cards=0, banners=1)
    play.on_activity("activity", until=has_accepted(4))
    for phone in (ann, ben):
        register_card(play, phone, generation=1)

    play.on_activity("put", **opening | {"state": {"n": 1, "clock": 2}, "id": "tick"}, revision=12)
    goal = standing | {"state": {"n": 2}, "alert": alert("Goal"), "alert_id": "goal", "id": "goal", "priority": 5}
    play.on_activity("put", **goal, revision=13)
    for phone in (ann, ben, cem):
        play.expect(phone, state={"n": 2}, rings=2)
    play.expect(dora, cards=0, banners=2)
    play.on_activity("status", id="goal", until=is_final)
    play.on_activity("get")
    describe(play)
    play.on_activity("put", **goal, revision=13)
    play.on_activity("put", state={"n": 7}, run="final", revision=3, refused="superseded")

    play.on_activity(
        "end", state={"n": 3}, alert=alert("Full time"), alert_id="over", id="over", run="final", revision=14,
        priority=10, relevance_score=10, fallback=True, dismiss_after_s=1200,
    )
    for phone in (ann, ben, cem):
        play.expect(phone, state={"n": 3}, rings=3, status="ended")
    play.expect(dora, cards=0, banners=3)
    play.on_activity("status", id="over", until=is_final)
    play.on_activity("put", state={"n": 4}, run="final", refused="ended")


def put_with_only_an_audience(play: Play) -> None:
    ann = play.phone("ann")
    sign_in(play, ann)
    play.on_activity("put", state={"n": 1}, users=[ann.owner["user"]], **CARD)
    play.expect(ann, state={"n": 1}, attributes_type=CARD["attributes_type"])


def put_with_only_notifications(play: Play) -> None:
    ann = play.phone("ann")
    sign_in(play, ann)
    play.on_activity("put", state={"n": 1}, users=[ann.owner["user"]], fallback=True, alert=alert("Leave now"))
    play.expect(ann, cards=0, banners=1)
    play.on_activity("end", fallback=True, alert=alert("Arrived"))
    play.expect(ann, cards=0, banners=2)


def put_with_a_timeline(play: Play) -> None:
    ann = card_of_app(play, "ann")
    reminder = {"loc-key": "MINUTES_LEFT", "loc-args": ["10"]}
    entry = {"at_ms": play.soon(), "state": {"n": 2}, "alert": alert("Parking") | {"body": reminder}, "alert_id": 7}
    play.on_activity("put", state={"n": 1}, timeline=[entry], stale_after_s=HOUR)
    play.expect(ann, state={"n": 2}, rings=1)
    play.on_activity("end")
    play.expect(ann, state={"n": 2}, status="ended")


def put_with_a_stale_date(play: Play) -> None:
    ann = card_of_app(play, "ann")
    date = {"stale_at_ms": play.after(HOUR)} if play.offers("stale_at_ms") else {}
    for _ in range(2):
        play.on_activity("put", state={"n": 1}, **date)
    play.expect(ann, state={"n": 1})


def put_with_the_options_of_a_run(play: Play) -> None:
    if not play.offers("min_interval_s"):
        return
    play.on_channel("channel create")
    shown = play.on_channel("channel show")
    channel_id = shown.get("channels", [shown])[0]["channel_id"]
    play.transcript.aliases[channel_id] = "CHANNEL"
    ann, ben = map(play.phone, ("ann", "ben"))
    ann.start_card(channel=channel_id)
    sign_in(play, ben)
    keys = {"fallback": True, "notification": {"thread-id": "match"}}
    entry = keys | {"at_ms": play.after(HOUR), "state": {"n": 9}, "alert": alert("Half time")}
    play.on_activity(
        "put", state={"n": 1}, channel=play.channel, users=[ben.owner["user"]], start_at_ms=play.soon(),
        min_interval_s=1, timeline=[entry], **keys, **CARD,
    )
    for phone in (ann, ben):
        play.expect(phone, state={"n": 1})
    play.on_activity("end", state={"n": 2}, **keys)
    play.expect(ann, state={"n": 2}, status="ended")


def tokens_with_their_run(play: Play) -> None:
    ann, ben = map(play.phone, ("ann", "ben"))
    run = {"run": "final"} if play.offers("awaits_run") else {}
    for phone in (ann, ben):
        phone.start_card()
    register_card(play, ann, **run)
    play.on_activity("devices tokens", lines=[ben.owner | {"token": ben.update_token} | run])
    play.on_activity("put", state={"n": 1}, run="final")
    for phone in (ann, ben):
        play.expect(phone, state={"n": 1})


def put_after_an_end(play: Play) -> None:
    ann = card_of_app(play, "ann")
    play.on_activity("put", state={"n": 1})
    play.expect(ann, state={"n": 1})
    if play.offers("allow_reopen"):
        play.on_activity("end", allow_reopen=True)
        play.expect(ann, status="ended")
        play.on_activity("put", state={"n": 2})
    else:
        play.on_activity("end")
        play.expect(ann, status="ended")
        play.on_activity("put", state={"n": 2}, refused="ended")


def put_repeated_through_every_node(play: Play) -> None:
    """The entry node computes the hashes by which the owner recognizes a repeat, so releases must agree on them."""
    # APNs stores the start for longer than an hour. Since 0.11 it turns stale only after that, and so needs no note.
    play.transcript.excused |= {"notes", "stale_at_ms"}
    ann = play.phone("ann")
    sign_in(play, ann)
    entry = {"at_ms": play.after(HOUR), "state": {"n": 9}, "alert": alert("Half time"), "alert_id": "half"}
    call = CARD | {
        "state": {"n": 1, "clock": 1, "teams": {"home": "Red", "away": "Blü"}}, "alert": alert("Kick-off"),
        "run": "final", "users": [ann.owner["user"]], "timeline": [entry], "relevance_score": 0.5,
        "stale_after_s": HOUR, "ignore_changes": ["clock"],
    }
    play.on_activity("put", id="open", **call)
    play.expect(ann, state=call["state"], rings=1)
    play.on_activity("activity", until=has_accepted(1))
    register_card(play, ann, generation=1)
    for node in play.nodes.names:
        play.switch_to(node)
        play.on_activity("put", id="open", **call)
        play.on_activity("put", **call)
    play.on_activity("put", **call | {"state": {"n": 2}})
    play.expect(ann, state={"n": 2}, rings=1)


def put_with_mistakes(play: Play) -> None:
    """The entry node notices these, and tells the owner."""
    ann = card_of_app(play, "ann")
    play.on_activity("put", state={"n": 1, "game": {"clock": 1}}, ignore_changes=["game.clock", "clock"])
    play.expect(ann, state={"n": 1, "game": {"clock": 1}})
    play.on_activity("put", state={"n": 2}, alert={"title": "", "body": ""})
    play.expect(ann, state={"n": 2})


STORIES = [
    Story(put_with_every_field, WITH_BATCHES),
    *map(Story, (put_with_only_an_audience, put_with_only_notifications, put_with_a_timeline)),
    *map(Story, (put_repeated_through_every_node, put_with_mistakes, tokens_with_their_run)),
    Story(put_after_an_end, WITH_BATCHES),
    Story(put_with_a_stale_date, WITH_BATCHES),
    Story(put_with_the_options_of_a_run, WITH_BATCHES),
]
