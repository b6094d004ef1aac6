"""Devices, topics, tokens and single cards."""

from ..phones import ATTRIBUTES_TYPE
from ..play import Play
from .story import CARD, Story, card_of_app, has_accepted, register_card, sign_in


def devices_with_every_field(play: Play) -> None:
    ann, ben = map(play.phone, ("ann", "ben"))
    red, blue, green, gray, pink = map(play.name, ("red", "blue", "green", "gray", "pink"))
    tokens = [{"kind": "start", "token": ben.start_token, "attributes_type": ATTRIBUTES_TYPE}]
    traits = {"os_version": "18.2", "language": "pt-BR", "activities_enabled": True, "frequent_updates": True}
    lines = [
        ann.line | traits | {"environment": "sandbox", "topics": [red, blue, green], "mute_topics": [red, blue]},
        ben.owner | {"tokens": tokens, "topics": [red], "muted": True},
        ann.owner | {"add_topics": [gray, pink], "remove_topics": [green], "unmute_topics": [red]},
        ann.owner | {"topic_prefixes": [gray], "topics": [gray + "er"], "end_topics": [pink]},
    ]
    play.on_app("devices update", lines=lines)
    play.on_app("devices update", lines=[ben.owner | {"language": "de"}], keep_owners=True)
    play.on_app("devices list", **ann.owner)
    play.on_app("devices topic", topic=red)
    page = play.on_app("devices list", topic=red, limit=1, only=("next", "total"))
    play.on_app("devices list", topic=red, limit=1, cursor=page["next"], only=("total",))
    play.wait_for_registry(ben.owner["user"])

    play.on_activity("put", state={"n": 1}, topics=[red], alert={"title": "Red", "body": "Kick-off"}, **CARD)
    play.expect(ann, state={"n": 1}, rings=1)
    play.expect(ben, state={"n": 1})
    play.on_activity("activity", until=has_accepted(2))
    card = {"activity": play.activity, "instance": 1, "generation": 1, "status": "dismissed"}
    play.on_app("devices update", lines=[ann.owner | {"cards": [card]}])
    play.on_activity("cards check", instance=1, generation=1, **ann.owner, until=lambda verdict: not verdict["keep"])
    play.on_app("devices erase", user=ben.owner["user"])
    play.on_app("devices topic", topic=red)


def single_tokens(play: Play) -> None:
    ann = play.phone("ann")
    start = {"kind": "start", "token": ann.start_token, "attributes_type": ATTRIBUTES_TYPE, "environment": "sandbox"}
    play.on_app("register", **start, **ann.owner)
    play.on_app("register", kind="ordinary", token=ann.ordinary_token, **ann.owner)
    play.wait_for_registry(ann.owner["user"])
    play.on_activity("put", state={"n": 1}, devices=[ann.owner], **CARD)
    play.expect(ann, state={"n": 1})
    play.on_activity("activity", until=has_accepted(1))
    register_card(play, ann, generation=1)
    play.on_activity("put", state={"n": 2})
    play.expect(ann, state={"n": 2})
    token = {"token": ann.update_token, "instance": 1, "generation": 1, "environment": "sandbox"}
    play.on_activity("unregister", reason="dismissed", **token, **ann.owner)
    play.on_activity("cards check", generation=1, **ann.owner)
    play.on_app("unregister", **start, **ann.owner)
    play.on_app("unregister", kind="ordinary", **ann.owner)
    play.on_app("devices list", user=ann.owner["user"])


def many_tokens(play: Play) -> None:
    ann, ben, cem = phones = [play.phone(user) for user in ("ann", "ben", "cem")]
    for phone in phones:
        phone.start_card()
    lines = [phone.owner | {"token": phone.update_token} for phone in phones]
    details = {"instance": 1, "generation": 1, "environment": "sandbox"}
    play.on_activity("devices tokens", lines=[lines[0] | details, lines[1]])
    play.on_activity("devices tokens", lines=lines[2:])
    play.on_activity("devices tokens", lines=lines[2:], instance=1)
    play.on_activity("put", state={"n": 1})
    for phone in phones:
        play.expect(phone, state={"n": 1})
    play.on_activity("unregister", reason="ended", **ben.owner)
    # Up to 0.10, a sign-out had the time at which the registry's turn began, which on a busy machine can be before the
    # registrations above. The response to another change of the registry proves that a later turn has begun.
    play.on_app("devices remove", user=play.name("nobody"), only=("devices", "tokens_removed"))
    # Without a registered device, `changed` comes from a search for update tokens, which the sign-out can overtake.
    play.on_app("devices remove", end=True, **ann.owner, only=("devices", "tokens_removed"))
    play.expect(ann, ended_by="push")
    play.on_activity("put", state={"n": 2})
    play.expect(cem, state={"n": 2})
    play.expect(ben, state={"n": 1})


def single_cards(play: Play) -> None:
    ann = play.phone("ann")
    sign_in(play, ann)
    play.on_activity("put", state={"n": 1}, users=[ann.owner["user"]], **CARD)
    play.expect(ann, state={"n": 1})
    play.on_activity("activity", until=has_accepted(1))
    register_card(play, ann, generation=1)
    play.on_activity("cards check", instance=1, generation=1, **ann.owner)
    play.on_activity("cards end", instance=1, **ann.owner)
    play.expect(ann, ended_by="push")
    play.on_activity("cards restart", instance=1, **ann.owner)
    play.expect(ann, cards=2, state={"n": 1}, status="active")
    play.on_app("devices remove", **ann.owner)


def repairs(play: Play) -> None:
    ann = card_of_app(play, "ann")
    play.on_activity("put", state={"n": 1}, revision=50)
    play.expect(ann, state={"n": 1})
    if play.offers("cards reset"):
        play.on_activity("put", state={"n": 2}, revision=7, refused="superseded")
        play.on_app("activities", prefix=play.prefix, status="not-applied")
        play.on_activity("cards reset", role="admin", skip_ended=True)
        play.on_activity("put", state={"n": 2}, revision=7)
        play.expect(ann, state={"n": 2})
    play.on_activity("cards end-all", role="admin", remove=True)
    play.expect(ann, ended_by="push")
    if play.offers("cards reset"):
        play.on_activity("cards reset", role="admin", remove=True)


STORIES = list(map(Story, (devices_with_every_field, single_tokens, many_tokens, single_cards, repairs)))
