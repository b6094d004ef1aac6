"""A simulated phone, as a test sees it."""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields
from typing import Any, Literal

from ._encoding import encode
from ._test_requests import NodeError, wait_until

Control = Callable[[Mapping[str, object]], dict[str, Any]]
_Fields = Mapping[str, object]
_Status = Literal["active", "stale", "ended"]
_SETTLE_S: float = 30


@dataclass(frozen=True)
class Card:
    """A card on the Lock Screen. `alert` is the last of its `alerts`. Dates are numbers, as the phone got them."""

    activity: str | None
    status: _Status
    state: dict[str, Any]
    attributes: dict[str, Any]
    alerts: int
    alert: Any


class _UnnamedCards:
    """Finds the activity of a card whose attributes do not name it, by the token that the backend has registered."""

    def __init__(self, control: Control, device: int | None, activities_of: Callable[[str], set[str]]) -> None:
        self._control: Control = control
        self._device: int | None = device
        self._activities_of: Callable[[str], set[str]] = activities_of
        self._known: dict[str, set[str]] = {}

    def names(self, card: Mapping[str, Any]) -> set[str]:
        """Empty if the card could be of any activity."""
        if card["activity"] is not None:
            return {card["activity"]}
        for shown in self._control({"command": "device", "device": self._device})["activities"]:
            is_asked = str(shown["activity"]) == card["card"] and shown.get("token")
            if is_asked and (names := self._activities_of(shown["token"])):
                self._known[card["card"]] = names  # A node drops the token with the activity's end.
        return self._known.get(card["card"], set())


class Phone:
    """A simulated phone whose app behaves like one with CarillonKit. `Node.add_phone` creates it."""

    def __init__(
        self, control: Control, bundle_id: str, report: Mapping[str, Any],
        activities_of: Callable[[str], set[str]] = lambda _: set(),
    ) -> None:
        self.user: str = report["user"]
        self.device: str = report["device_id"]
        self.start_token: str | None = report.get("start_token")
        """With `kit=False`, the push-to-start token."""
        self.ordinary_token: str | None = report.get("ordinary_token")
        """With `kit=False`, the token for fallback notifications."""
        self._unnamed: _UnnamedCards = _UnnamedCards(control, report["device"], activities_of)
        self._control: Control = control
        self._bundle_id: str = bundle_id
        self._number: int = report["phone"]
        self._settle()

    def cards(self) -> list[Card]:
        """Returns the cards that the phone shows now, including ended ones that have not been dismissed."""
        return [_card(card) for card in self._report()["cards"]]

    def wait_for_token(self, activity: str, *, timeout_s: float = 10) -> str:
        """With `kit=False`, waits for the activity's card, and returns the update token of the newest."""
        __tracebackhide__ = True

        def tokens() -> list[str]:
            cards = [card for card in self._report()["cards"] if card["status"] != "ended" and "token" in card]
            return [card["token"] for card in cards if activity in self._unnamed.names(card)]

        self._expect(lambda: bool(tokens()), f"reveals no update token of {activity}", timeout_s)
        return tokens()[-1]

    def wait_for_card(
        self, activity: str | None = None, *, state: _Fields | None = None, attributes: _Fields | None = None,
        alert: _Fields | None = None, status: _Status | None = None, timeout_s: float = 10,
    ) -> Card:
        """Returns the first card that has all the given values, or fails the test and shows the Lock Screen.

        `state`, `attributes` and `alert` need to list only the fields that matter.
        """
        __tracebackhide__ = True
        given = {"activity": activity, "state": state, "attributes": attributes, "alert": alert, "status": status}
        wanted = _as_sent({name: value for name, value in given.items() if value is not None})
        found: list[Card] = []

        def is_shown() -> bool:
            for card in self._report()["cards"]:
                named = {**card, "activity": activity} if activity in self._unnamed.names(card) else card
                if all(_has(named[name], value) for name, value in wanted.items()):
                    found.append(_card(card))
            return bool(found)

        self._expect(is_shown, f"shows no card with {wanted}" if wanted else "shows no card", timeout_s)
        return found[0]

    def wait_for_no_card(self, activity: str | None = None, *, timeout_s: float = 10) -> None:
        """Waits until this activity's card, or every card, is gone. It does not wait for a card that is on its way.

        A card of an unknown activity counts, because it may be this one's.
        """
        __tracebackhide__ = True

        def is_gone() -> bool:
            shown = [self._unnamed.names(card) for card in self._report()["cards"]]
            return all(activity is not None and names and activity not in names for names in shown)

        self._expect(is_gone, f"still shows {activity or 'a card'}", timeout_s)

    def wait_for_notification(self, alert: _Fields | None = None, *, timeout_s: float = 10) -> None:
        """Waits until the iPhone's last ordinary notification, such as a fallback, has these fields in its alert."""
        __tracebackhide__ = True
        wanted = _as_sent(alert or {})

        def has_arrived() -> bool:
            notification = self._report()["notification"]
            return notification is not None and _has(notification["alert"], wanted)

        self._expect(has_arrived, f"has no notification with {wanted}", timeout_s)

    def start_card(self, activity: str | None, state: _Fields, *, attributes_type: str, attributes: _Fields) -> str:
        """Starts a card in the iPhone's app, and returns its update token.

        The app registers the token for `activity`. With None it does not, so that your backend can.
        """
        device = self._report()["device"]
        if device is None:
            raise NodeError("Only an iPhone's app can start a card. Start an Android card from the backend.")
        identity = {} if activity is None else {"carillon": {"activity": activity, "generation": 0}}
        started = self._control({
            "command": "start-activity", "device": device, "app": self._bundle_id, "state": state,
            "attributes_type": attributes_type, "attributes": {**attributes, **identity},
        })
        self.use("open")
        return str(started["token"])

    def use(self, action: str, **target: str) -> None:
        """Acts as the user, as in `use("swipe", activity=…)` or `use("follow", topic=…)`, and waits for the node."""
        self._control({"command": "use-phone", "phone": self._number, "action": action, **target})
        if action != "remove":
            self._settle()

    def set(self, **settings: object) -> None:
        """Changes the phone, as in `set(online=False)` or `set(activities_enabled=False)`."""
        self._control({"command": "set-phone", "phone": self._number, **settings})
        self._settle()

    def _report(self) -> dict[str, Any]:
        return dict(self._control({"command": "phones", "phone": self._number})["phones"][0])

    def _settle(self) -> None:
        """Waits until the node has answered the app's requests. An offline phone keeps them for later."""
        report: dict[str, Any] = {}

        def is_quiet() -> bool:
            report.update(self._report())
            return not report["pending"] or not report["online"]

        if not wait_until(is_quiet, _SETTLE_S) or report["error"]:
            raise NodeError(f"A request of {self.user}'s phone failed: {report['error'] or 'no response'}")

    def _expect(self, condition: Callable[[], bool], failure: str, timeout_s: float) -> None:
        __tracebackhide__ = True
        if wait_until(condition, timeout_s):
            return
        report = self._report()
        lines = [str(card) for card in self.cards()] or ["no cards"]
        if report["notification"]:
            lines.append(f"the notification {report['notification']['alert']}")
        if report["error"]:
            lines.append(f"the error {report['error']}")
        lines += [f"the note: {note}" for note in report.get("notes", [])]
        raise AssertionError("\n  ".join([f"After {timeout_s:g} s, {self.user}'s phone {failure}. It has:", *lines]))


def _card(report: Mapping[str, Any]) -> Card:
    return Card(**{field.name: report[field.name] for field in fields(Card)})


def _as_sent(values: _Fields) -> dict[str, Any]:
    """Encodes dates and other values as the client does."""
    return dict(json.loads(encode(values)))


def _has(actual: object, wanted: object) -> bool:
    if not isinstance(wanted, dict):
        return actual == wanted
    present = actual if isinstance(actual, dict) else {}
    return all(present.get(name) == value for name, value in wanted.items())
