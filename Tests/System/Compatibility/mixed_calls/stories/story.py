"""What a story is, and the parts that many of them share."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ..phones import ATTRIBUTES_TYPE, Android, IPhone
from ..play import Play

PLAIN = ("HTTP", "ZeroMQ")
WITH_BATCHES = (*PLAIN, "HTTP batch", "ZeroMQ batch")
HOUR = 3600
CARD = {"attributes_type": ATTRIBUTES_TYPE, "attributes": {"home": "Red"}}


@dataclass(frozen=True)
class Story:
    """A story `is_alone` if it would disturb others, or they it."""

    run: Callable[[Play], None]
    transports: tuple[str, ...] = PLAIN
    is_alone: bool = False


def alert(title: str) -> dict[str, str]:
    return {"title": title, "body": "Red against Blue", "sound": "chime.aiff"}


def payload(event: str, number: int, **fields: Any) -> dict[str, Any]:
    aps = {"event": event, "content-state": {"n": number}}
    if event == "start":
        aps |= {"attributes-type": ATTRIBUTES_TYPE, "attributes": CARD["attributes"], "alert": alert("Kick-off")}
    return {"aps": aps | {name.replace("_", "-"): value for name, value in fields.items()}}


def sign_in(play: Play, *phones: IPhone | Android, **fields: Any) -> None:
    """Registers the devices, and waits until the owner's replica of the registry has them."""
    play.on_app("devices update", lines=[phone.line | fields for phone in phones])
    play.wait_for_registry(phones[-1].owner["user"])


def register_card(play: Play, phone: IPhone, **fields: Any) -> None:
    play.on_activity("register", token=phone.update_token, **phone.owner, **fields)


def card_of_app(play: Play, user: str) -> IPhone:
    """A phone whose app has started a card and registered it."""
    phone = play.phone(user)
    phone.start_card()
    register_card(play, phone)
    return phone


def describe(play: Play, **options: Any) -> None:
    """The owner's report has what no simulated phone shows, such as the priority of the latest push."""
    play.on_activity("node-status name", role="admin", payloads=True, only=("name",), **options)


def is_final(outcome: dict[str, Any]) -> bool:
    return outcome["outcome"] not in ("accepted", "deferred")


def has_accepted(count: int) -> Callable[[dict[str, Any]], bool]:
    """Whether the node has heard that this many starts were accepted."""
    return lambda report: report["funnel"]["accepted"] == count and not report["funnel"]["in_progress"]
