"""The phone check's view of one iPhone: sends it cards through Carillon, and reads what its app has reported."""

import secrets
import time
from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any, Literal

from carillon import Ack, Alert, Carillon, events
from lists import CardLists

# Carillon repeats a lost start after 15 s unless it has expired, and repeats would spend the start budget of iOS.
START_LIFETIME: timedelta = timedelta(seconds=14)
APNS_WAIT_S: int = 30
# The card that the app starts itself.
OWN_CARD: int = 7
ALERT: Alert = {"title": "Phone check", "body": "Did you hear this?", "sound": "default"}
LIMITED: str = "Carillon held the start back, because the phone has reached limits.starts_per_device_hour."


class Failed(Exception):
    """A step's assumption does not hold. The message goes into the report."""


class Refuted(Exception):
    """The phone is as strict as some senders report. That is no failure, because Carillon's guides allow for it."""


class Untested(Exception):
    """A step cannot tell whether its assumption holds. The message goes into the report."""


def find_device(carillon: Carillon, user: str, device: str | None) -> Mapping[str, Any] | None:
    """The user's iPhone that registered a push-to-start token last. A reinstalled app leaves its old device behind."""
    listed = carillon.list_devices(user=user, device=device)["devices"]
    times = {
        index: token["registered_at_ms"]
        for index, entry in enumerate(listed) for token in entry["tokens"] if token["kind"] == "start"
    }
    return listed[max(times, key=times.__getitem__)] if times else None


class Phone:
    """Cards have numbers, which the person sees as "Card 1" and so on."""

    def __init__(self, carillon: Carillon, user: str, device: str, wait_s: float, lists: CardLists | None) -> None:
        self.starts: int = 0
        self.sees_lists: bool = lists is not None
        self._lists: CardLists | None = lists
        self._carillon: Carillon = carillon
        self._user: str = user
        self._device: str = device
        self._wait_s: float = wait_s
        self._run: str = f"check-{secrets.token_hex(4)}"
        self._own_run: str = ""
        self._running: set[int] = set()
        self._score: int = 0

    def start(self, *cards: int, on_channel: bool = False, alert: Alert = ALERT) -> None:
        """Sends the starts at the same moment, and returns when APNs has accepted them."""
        audience: events.StartOptions = {"devices": [{"user": self._user, "device": self._device}]}
        if on_channel:
            self._carillon.register_devices([{"user": self._user, "device": self._device, "add_topics": [self._run]}])
            audience = {"topics": [self._run]}
        options: events.StartOptions = {
            **audience, "expires_at": datetime.now(UTC) + START_LIFETIME, "stale_after_s": 0, "end_after_idle_s": 0,
        }
        self._running.update(cards)
        batch = [
            events.start(
                self._name(card), self._state(), attributes_type="MatchAttributes",
                attributes={"teams": f"Card {card}"}, alert=alert, **options,
            )
            for card in cards
        ]
        for card, ack in zip(cards, self._carillon.publish(batch), strict=True):
            self._confirm_start(card, ack)
            self.starts += 1

    def start_by_put(self, card: int, *, stale_after_s: int = 0, alert: Alert | None = None) -> None:
        self._running.add(card)
        ack = self._carillon.put(
            self._name(card), self._state(), devices=[{"user": self._user, "device": self._device}],
            attributes_type="MatchAttributes", attributes={"teams": f"Card {card}"}, stale_after_s=stale_after_s,
            start_expiration_s=600 if stale_after_s else START_LIFETIME, end_after_idle_s=0, priority=10, alert=alert,
        )
        self._confirm_start(card, ack)
        self.starts += 1

    def open_own_run(self) -> str:
        """Opens a new run for the card that the app starts, and returns its score."""
        self.end(OWN_CARD)
        self._own_run = secrets.token_hex(4)
        return self.put(OWN_CARD)

    def put(self, card: int, alert: Alert | None = None) -> str:
        """Gives a card that the app starts a new score, and returns it as the card shows it."""
        self._score += 1
        self._running.add(card)
        self._carillon.put(self._name(card), self._state(), alert=alert, run=self._own_run, priority=10)
        return f"{self._score}:0"

    def notify(self) -> None:
        """Sends an alert for an activity of which the phone has no card."""
        self._running.add(0)
        self._carillon.put(
            self._name(0), self._state(), alert=ALERT, fallback=True,
            devices=[{"user": self._user, "device": self._device}],
        )

    def update_once(self, card: int) -> str:
        """Sends a new score at priority 5. It expires before Carillon would repeat it at priority 10."""
        self._score += 1
        expiry = datetime.now(UTC) + timedelta(seconds=9)
        self._confirm(self._carillon.update(self._name(card), self._state(), priority=5, expires_at=expiry))
        return f"{self._score}:0"

    def restart(self, card: int) -> None:
        """Replaces the card with a quiet start, as a renewal does."""
        self._carillon.restart_cards(self._name(card), user=self._user, device=self._device)
        self.starts += 1

    def update(self, cards: list[int], priority: Literal[5, 10]) -> str:
        """Sends the cards a new score at the same moment, and returns it as they show it."""
        self._score += 1
        # Carillon neither merges important updates nor lowers their priority.
        batch = [
            events.update(
                self._name(card), self._state(), priority=priority, important=priority == 10, stale_after_s=0,
                end_after_idle_s=0,
            )
            for card in cards
        ]
        for ack in self._carillon.publish(batch):
            self._confirm(ack)
        return f"{self._score}:0"

    def end(self, card: int, *, dismiss_after_s: int = 0, alert: Alert | None = None, has_state: bool = True) -> None:
        if card in self._running:
            state = self._state(is_over=True) if has_state else None
            if not has_state:
                # Carillon gives an end the latest state, unless that has expired.
                expiry = datetime.now(UTC) + timedelta(seconds=2)
                self._carillon.update(self._name(card), self._state(), expires_at=expiry)
                time.sleep(3)
            self._carillon.end(self._name(card), state, alert=alert, dismiss_after_s=dismiss_after_s)
        self._running.discard(card)

    def clean_up(self) -> None:
        for card in sorted(self._running):
            self.end(card)
        self._carillon.register_devices([{"user": self._user, "device": self._device, "remove_topics": [self._run]}])

    def record(self, card: int) -> Mapping[str, Any]:
        """The `state` of the card's start, and under `card` why the phone has or lacks it."""
        activity = self._carillon.activity(self._name(card)) if card in self._running else None
        return activity["starts"][0] if activity and activity["starts"] else {"state": "none", "card": "none"}

    def is_shown(self, card: int) -> bool:
        """Whether the app has registered the card's update token, or listed it if it is on a channel."""
        return bool(self.record(card)["card"] == "shown")

    def token_time(self, card: int) -> int:
        """When the app last registered an update token for the card, in milliseconds; 0 if it has none."""
        activity = self._carillon.activity(self._name(card))
        return max((token["registered_at_ms"] for token in activity["tokens"]), default=0) if activity else 0

    def has_listed(self, card: int, within_s: float) -> bool:
        """Whether the app has listed its cards since that long before it registered the card's token."""
        try:
            listed_at = self._lists.latest_ms(self._name(card), self._device) if self._lists else 0
        except OSError as error:
            raise Untested(f"The check cannot see the app's lists: {error}.") from error
        return listed_at > self.token_time(card) - 1000 * within_s

    def check_limit(self, card: int) -> None:
        """A start that Carillon's own limit holds back says nothing about the phone."""
        if self.record(card)["card"] == "limited":
            self.end(card)
            raise Untested(LIMITED)

    def settings(self) -> Mapping[str, Any]:
        """The iOS version, both switches and the tokens, as the app has reported them."""
        devices = self._carillon.list_devices(user=self._user, device=self._device)["devices"]
        if not devices:
            raise Untested("The app has signed out.")
        return devices[0]

    def reports(self, condition: Callable[[], bool]) -> bool:
        """Whether the condition comes true while iOS would let the app run."""
        deadline = time.monotonic() + self._wait_s
        while not condition():
            if time.monotonic() > deadline:
                return False
            time.sleep(0.2)
        return True

    def _confirm_start(self, card: int, ack: Ack) -> None:
        self.reports(lambda: self.record(card)["card"] == "limited" or self._carillon.outcome(ack).final)
        self.check_limit(card)
        self._confirm(ack)

    def _confirm(self, ack: Ack) -> None:
        outcome = self._carillon.outcome(ack, wait_s=APNS_WAIT_S)
        if outcome.outcome != "apns_accepted":
            reason = outcome.reason or "no reason"
            raise Failed(f"APNs did not accept the push, whose outcome is {outcome.outcome} ({reason}).")

    def _name(self, card: int) -> str:
        return f"match/check-{self._device}" if card == OWN_CARD else f"match/{self._run}-{card}"

    def _state(self, *, is_over: bool = False) -> dict[str, int | bool]:
        return {"home": self._score, "away": 0, "minute": 0, "cheers": 0, "isOver": is_over}
