"""The phone check's steps for `put`, and for the pushes on which senders disagree (Docs/APNs.md 4.10)."""

import time
from collections.abc import Callable
from typing import cast

from carillon import Alert
from dialog import ask, expect, instruct, rule_out_budget
from phone import ALERT, OWN_CARD, Phone, Refuted, Untested

LISTEN: str = "Turn the ringer on, go to the Home Screen and lock the phone."
HEARD: str = "Wait ten seconds. Did it ring or vibrate?"


def alert_without(field: str) -> Alert:
    return cast(Alert, {name: text for name, text in ALERT.items() if name != field})


def confirm(holds: bool, otherwise: str) -> None:
    if not holds:
        raise Refuted(otherwise)


class Doubts:
    """Most steps share the card that the app starts, which costs none of the phone's ten starts an hour."""

    def __init__(self, phone: Phone) -> None:
        self._phone: Phone = phone
        self._has_card: bool = False
        self._rings: bool = False

    def in_order(self) -> list[Callable[[], str | None]]:
        return [
            self.own_card, self.alert, self.no_sound, self.no_title, self.locked, self.end_alert, self.bare_end,
            self.fallback, self.no_body, self.stale_start,
        ]

    def own_card(self) -> None:
        """A card that the app starts gets the state of an earlier put"""
        instruct('Open the app and tap "Remove all cards".')
        expect(self._start_own_card(), "The card kept the state that the app gave it.")

    def alert(self) -> None:
        """An update's alert with a title, a body and a sound rings"""
        self._prepare(LISTEN)
        self._phone.put(OWN_CARD, ALERT)
        self._rings = ask(HEARD)
        expect(self._rings, "It was silent.")

    def no_sound(self) -> None:
        """An alert without a sound is noticeable"""
        self._listen()
        self._phone.put(OWN_CARD, alert_without("sound"))
        confirm(ask(HEARD), "It was silent.")

    def no_title(self) -> None:
        """An update whose alert has no title is shown"""
        self._prepare("Lock the phone.")
        score = self._phone.put(OWN_CARD, alert_without("title"))
        confirm(ask(f"Wait ten seconds. Does card {OWN_CARD} show {score}?"), "The update was ignored.")

    def locked(self) -> None:
        """A locked phone's only card gets a priority-5 update at once"""
        self._prepare("Unplug and lock the phone, and leave it dark for two minutes.")
        score = self._phone.update_once(OWN_CARD)
        confirm(ask(f"Wait half a minute, then look. Does card {OWN_CARD} show {score}?"), "It was held back.")

    def end_alert(self) -> None:
        """The alert of an end rings, in the update that precedes it"""
        self._listen()
        self._has_card = False
        self._phone.end(OWN_CARD, dismiss_after_s=300, alert=ALERT)
        confirm(ask(HEARD), "It was silent.")

    def bare_end(self) -> None:
        """An end without a state removes the card"""
        instruct('Open the app and tap "Remove all cards".')
        self._start_own_card()
        self._prepare("Lock the phone.")
        self._phone.end(OWN_CARD, has_state=False)
        confirm(ask(f"Wait ten seconds. Has card {OWN_CARD} gone?"), "The end was ignored.")

    def fallback(self) -> None:
        """An alert without a card arrives as a notification"""
        instruct('Open the app, tap "Allow notifications" and agree. Then lock the phone.')
        if all(token["kind"] != "ordinary" for token in self._phone.settings()["tokens"]):
            raise Untested("The app has registered no token for notifications.")
        self._phone.notify()
        expect(ask('Wait half a minute. Is there a notification "Phone check"?'), "It did not arrive.")

    def no_body(self) -> None:
        """A start whose alert has no body shows its card"""
        instruct("Lock the phone.")
        self._phone.start(8, alert=alert_without("body"))
        self._confirm_start(8)

    def stale_start(self) -> None:
        """A start that arrives after its stale date shows its card"""
        instruct("Turn on Airplane Mode, with Wi-Fi off.")
        try:
            self._phone.start_by_put(9, stale_after_s=3)
            time.sleep(5)
        finally:
            instruct("Turn off Airplane Mode, and lock the phone once it is online.")
        self._confirm_start(9)

    def _start_own_card(self) -> bool:
        self._has_card = False
        score = self._phone.open_own_run()
        instruct(f'Tap "Start card {OWN_CARD}".')
        self._has_card = self._phone.reports(lambda: self._phone.token_time(OWN_CARD) > 0)
        return ask(f"Lock the phone and wait ten seconds. Does card {OWN_CARD} show {score}?")

    def _prepare(self, instruction: str) -> None:
        if not self._has_card:
            raise Untested(f"The app has not registered card {OWN_CARD}.")
        instruct(instruction)

    def _listen(self) -> None:
        if not self._rings:
            raise Untested("No complete alert has rung, so silence would prove nothing.")
        self._prepare(LISTEN)

    def _confirm_start(self, card: int) -> None:
        try:
            has_appeared = ask(f"Wait half a minute. Has card {card} appeared?")
        finally:
            self._phone.end(card)  # Carillon would repeat a start that the app does not list.
        if not has_appeared:
            rule_out_budget(self._phone.starts)
            raise Refuted("The start was dropped.")
