"""The phone check's steps. Each tests one assumption about iOS, and raises Failed if the phone contradicts it."""

import time
from collections.abc import Callable
from typing import NoReturn, cast

from carillon import Alert
from dialog import ask, expect, instruct, rule_out_budget
from doubts import Doubts
from phone import Failed, Phone, Untested

# The other cards have update tokens. One of cards 5 and 6 is too many.
CHANNEL_CARD: int = 4
KIT_LIST_DELAY_S: int = 2
# The kit's list comes with a card's token, or up to 12 s after the launch.
LIST_WAIT_S: int = 15


class Steps:
    """A step's docstring is its line in the report. It may return a measurement."""

    def __init__(self, phone: Phone, rounds: int, idle_s: float) -> None:
        self._phone: Phone = phone
        self._rounds: int = rounds
        self._idle_s: float = idle_s
        self._fifth: int = 5

    def in_order(self) -> list[Callable[[], str | None]]:
        """They send ten starts, and iOS allows about ten in an hour."""
        return [
            self.backups, self.silence, self.locked, self.environment, self.force_quit, self.channel, self.sixth_card,
            self.priority_5, self.priority_10, self.order, self.swipe, self.end_by_push, self.renewal,
            self.channel_renewal, self.broadcast, self.end_by_app, *Doubts(self._phone).in_order(), self.switches,
        ]

    def backups(self) -> None:
        """The kit's file stays out of backups"""
        instruct('Open the app, tap "Remove all cards", and let no match run.')
        expect(ask('Does the app say "Excluded from backups: yes"?'), "The directory is not excluded.")

    def silence(self) -> str:
        """A phone whose only card arrives promptly sends its token and no list"""
        if not self._phone.sees_lists:
            raise Untested("CONSOLE_PASSWORD is not set.")
        instruct(f"Go to the Home Screen, lock the phone and leave it alone. A card starts in {self._idle_s:.0f} s.")
        time.sleep(self._idle_s)
        began = time.monotonic()
        self._phone.start(1)
        if not self._phone.reports(lambda: self._phone.is_shown(1)):
            raise Untested("The app registered no update token.")
        delay = f"The token came after {time.monotonic() - began:.0f} s."
        deadline = time.monotonic() + LIST_WAIT_S
        while not self._phone.has_listed(1, within_s=KIT_LIST_DELAY_S):
            if time.monotonic() > deadline:
                return delay
            time.sleep(0.5)
        raise Failed(f"The app also listed its cards, as it does if it sees a start over 5 s late. {delay}")

    def locked(self) -> str:
        """A put without an alert wakes the app on a locked phone, and it runs until its token is registered"""
        instruct("Go to the Home Screen, lock the phone and wait half a minute.")
        return self._wake(2, alert=None)

    def environment(self) -> str:
        """The kit detects the build's APNs environment"""
        start = self._phone.record(2)
        tokens = [token for token in self._phone.settings()["tokens"] if token["kind"] == "start"]
        expect(all(token["quarantine"] != "wrong-environment" for token in tokens), "APNs refused the start token.")
        if start["state"] not in ("pending", "overdue", "joined"):
            raise Untested("APNs has accepted no start.")
        return f"APNs accepted the token in {tokens[0]['environment'] or 'the default environment'}."

    def force_quit(self) -> str:
        """A put whose alert has only a title shows its card, and wakes the app after a force quit"""
        instruct("Tap Allow if a card asks. Force-quit the app in the app switcher, and lock the phone.")
        return self._wake(3, alert=cast(Alert, {"title": "Phone check"}))

    def channel(self) -> str:
        """A start on a channel shows its card, and may wake the app"""
        if int(self._phone.settings()["os_version"].split(".")[0] or 0) < 18:
            raise Untested("Channels need iOS 18.")
        # The kit does not report a card on a channel that runs alone.
        if all(self._phone.record(card)["state"] == "none" for card in (1, 2, 3)):
            self._phone.start(1)
        instruct("Open the app for five seconds. Then force-quit it again, and lock the phone.")
        began = time.monotonic()
        self._phone.start(CHANNEL_CARD, on_channel=True)
        if self._phone.record(CHANNEL_CARD)["state"] != "channel":
            raise Untested("Carillon got no channel. Check the Broadcast capability.")
        # Carillon assumes that a channel's card is shown if the app has never listed its cards.
        if self._phone.is_shown(CHANNEL_CARD) and time.monotonic() - began < KIT_LIST_DELAY_S:
            raise Untested("The app had not listed its cards before the start.")
        if self._phone.reports(lambda: self._phone.is_shown(CHANNEL_CARD)):
            return f"The app ran, and reported it after {time.monotonic() - began:.0f} s."
        self._expect_card(CHANNEL_CARD, "The card did not appear.")
        return "The app did not report it, as Carillon assumes."

    def sixth_card(self) -> None:
        """iOS shows five cards and drops the sixth"""
        instruct("Open the app, and leave it open while more cards start.")
        for card in range(1, 5):
            if self._phone.record(card)["state"] == "none":
                self._phone.start(card)
        if not self._phone.reports(lambda: all(map(self._phone.is_shown, range(1, 5)))):
            for card in range(1, 5):
                if not self._phone.is_shown(card):
                    self._expect_card(card, f"Card {card} did not appear, so the phone shows fewer than five.")
        shown: list[int] = []
        try:
            # Together, because Carillon sends no start to a phone that has reported five cards. Either may win.
            self._phone.start(5, 6)
            self._phone.reports(lambda: self._phone.is_shown(5) or self._phone.is_shown(6))
            instruct("Lock the phone and wait ten seconds.")
            shown = [card for card in (5, 6) if ask(f"Is card {card} there?") or self._phone.is_shown(card)]
        finally:
            self._fifth = min(shown, default=5)
            for card in {5, 6} - set(shown[:1]):
                self._phone.end(card)
        if not shown:
            self._fail_start("The phone shows only four cards.")
        expect(len(shown) == 1, "The sixth card appeared.")

    def priority_5(self) -> None:
        """Priority-5 updates to three cards all arrive"""
        self._need([1, 2, 3])
        instruct("Lock the phone, and leave it dark for a minute.")
        score = self._phone.update([1, 2, 3], priority=5)
        expect(ask(f"Wait a minute, then look. Do cards 1, 2 and 3 all show {score}?"), "An update was lost or late.")

    def priority_10(self) -> str:
        """A burst of priority-10 updates fits the budget"""
        cards = [1, 2, 3, self._fifth]
        self._need(cards)
        scores = [self._phone.update(cards, priority=10) for _ in range(self._rounds)]
        count = f"{len(scores) * len(cards)} updates"
        expect(ask(f"Do cards 1, 2, 3 and {self._fifth} all show {scores[-1]}?"), f"Some of {count} were dropped.")
        return f"{count}."

    def order(self) -> None:
        """Cards catch up after being offline, and a newer push wins over the kit's check"""
        self._need([1, 2])
        instruct("Turn on Airplane Mode, with Wi-Fi off.")
        score = self._phone.update([1, 2], priority=10)
        instruct("Turn off Airplane Mode, and keep the app open for ten seconds once the phone is online.")
        expect(ask(f"Do cards 1 and 2 both show {score}?"), "A card did not catch up.")
        score = self._phone.update([1, 2], priority=10)
        expect(ask(f"Do cards 1 and 2 both show {score}?"), "A push after the kit's check was ignored.")

    def swipe(self) -> None:
        """A swipe is reported as a dismissal"""
        self._need([self._fifth])
        instruct(f"Swipe card {self._fifth} off the Lock Screen, then open the app.")
        self._expect_reason(self._fifth, "dismissed")

    def end_by_push(self) -> None:
        """An end by push leaves the final state on the Lock Screen"""
        self._need([3])
        self._phone.end(3, dismiss_after_s=300)
        expect(ask('Does card 3 say "Full time"?'), "The card did not show its end.")

    def renewal(self) -> None:
        """A renewal makes no sound, and the old card disappears"""
        self._renew(1)

    def channel_renewal(self) -> None:
        """A renewal on a channel makes no sound, and the opened app removes the old card"""
        if self._phone.record(CHANNEL_CARD)["state"] != "channel":
            raise Untested(f"Card {CHANNEL_CARD} is not on a channel.")
        self._renew(CHANNEL_CARD)

    def broadcast(self) -> None:
        """A broadcast updates the card on a channel"""
        if self._phone.record(CHANNEL_CARD)["state"] != "channel":
            raise Untested(f"Card {CHANNEL_CARD} is not on a channel.")
        instruct("Force-quit the app, so that it cannot fetch the state itself, and lock the phone.")
        score = self._phone.update([CHANNEL_CARD], priority=10)
        expect(ask(f"Wait ten seconds. Does card {CHANNEL_CARD} show {score}?"), "The broadcast did not arrive.")

    def end_by_app(self) -> None:
        """A card that the app ends is not taken for a swipe"""
        self._need([2])
        instruct('Open the app and tap "Remove all cards".')
        self._expect_reason(2, "ended-by-app")

    def switches(self) -> None:
        """Both switches in Settings reach the kit when the app returns to the foreground"""
        self._flip("More Frequent Updates", "frequent_updates")
        self._flip("Live Activities", "activities_enabled")

    def time_limit(self) -> None:
        """The eight-hour limit is not taken for a swipe"""
        instruct("Open the app, and leave it open while a card starts.")
        self._phone.start(1)
        self._need([1])
        instruct("Leave card 1 alone for a little over eight hours, then open the app.")
        self._expect_reason(1, "time-limit", state="ended")

    def _wake(self, card: int, alert: Alert | None) -> str:
        began = time.monotonic()
        self._phone.start_by_put(card, alert=alert)
        if self._phone.reports(lambda: self._phone.is_shown(card)):
            return f"Reported after {time.monotonic() - began:.0f} s."
        if self._phone.record(card)["card"] == "no-update-token":
            raise Failed("The app registered no update token. iOS may withhold it until the user taps Allow.")
        self._expect_card(card, "The card did not appear.")
        raise Failed("The card appeared, but the app did not report it.")

    def _expect_card(self, card: int, otherwise: str) -> None:
        if not ask(f"Is card {card} there?"):
            self._fail_start(otherwise)

    def _fail_start(self, problem: str) -> NoReturn:
        rule_out_budget(self._phone.starts)
        raise Failed(problem)

    def _need(self, cards: list[int]) -> None:
        """Makes sure that updates reach these cards, so that one failed step does not fail the rest."""
        def are_shown() -> bool:
            return all(map(self._phone.is_shown, cards))

        if any(self._phone.record(card)["state"] == "none" for card in cards):
            raise Untested("Its cards were not started.")
        if not self._phone.reports(are_shown):
            instruct("A card is not registered yet. Tap Allow if it asks, and open the app.")
            if not self._phone.reports(are_shown):
                raise Untested("The app has not reported its cards.")

    def _renew(self, card: int) -> None:
        self._need([card])
        instruct("Turn the ringer on, go to the Home Screen and lock the phone. Watch it, and any watch you wear.")
        old = self._phone.token_time(card)
        self._phone.restart(card)
        problems = ["It was noticeable."] if ask("Wait ten seconds. Was there a sound or a vibration?") else []
        self._phone.check_limit(card)
        if card == CHANNEL_CARD:  # Its start need not wake the app.
            instruct("Open the app for five seconds.")

        def is_replaced() -> bool:
            return self._phone.is_shown(card) if card == CHANNEL_CARD else self._phone.token_time(card) > old

        if not self._phone.reports(is_replaced):
            self._phone.end(card)  # Carillon would repeat the start.
            self._fail_start("The app did not report the new card.")
        if not ask(f"Is there exactly one card {card}?"):
            problems.append("The old card stayed, or both went.")
        expect(not problems, " ".join(problems))

    def _expect_reason(self, card: int, reason: str, *, state: str | None = None) -> None:
        def matches() -> bool:
            record = self._phone.record(card)
            return bool(record["card"] == reason and state in (None, record["state"]))

        expect(self._phone.reports(matches), f"Carillon has the card as {self._phone.record(card)['card']}.")

    def _flip(self, label: str, field: str) -> None:
        was_on = bool(self._phone.settings()[field])
        for is_on in (not was_on, was_on):
            position = "on" if is_on else "off"
            instruct(f"In the app's page in Settings, turn {label} {position}. Then return to the app.")
            self._expect_setting(field, is_on, f"{label} was not reported as {position}.")

    def _expect_setting(self, field: str, value: bool, otherwise: str) -> None:
        expect(self._phone.reports(lambda: self._phone.settings()[field] == value), otherwise)
