"""The phone check's steps. Each tests one assumption about iOS, and raises Failed if the phone contradicts it."""

import time
from collections.abc import Callable

from phone import Failed, Phone, Untested

# Card 3 is on a channel, and card 6 is one too many.
TOKEN_CARDS: list[int] = [1, 2, 4, 5]
KIT_LIST_DELAY_S: int = 2


def prompt(text: str, keys: list[str]) -> str:
    """Returns one of `keys`, where "" is Enter. The person may skip the step instead."""
    hint = "/".join(key or "Enter" for key in keys)
    while (key := input(f"  {text} [{hint}, s to skip] ").strip().lower()[:1]) not in keys:
        if key == "s":
            raise Untested("Skipped.")
        print("  Press Enter, or type s." if keys == [""] else f"  Type {', '.join(keys)} or s.")
    return key


def tell(instruction: str) -> None:
    prompt(instruction, [""])


def ask(question: str) -> bool:
    return prompt(question, ["y", "n"]) == "y"


def expect(holds: bool, otherwise: str) -> None:
    if not holds:
        raise Failed(otherwise)


class Steps:
    """A step's docstring is its line in the report. It may return a measurement."""

    def __init__(self, phone: Phone, rounds: int) -> None:
        self._phone: Phone = phone
        self._rounds: int = rounds

    def in_order(self) -> list[Callable[[], str | None]]:
        """They send eight starts, and iOS allows about ten in an hour."""
        return [
            self.backups, self.locked, self.environment, self.force_quit, self.channel, self.sixth_card,
            self.priority_5, self.priority_10, self.order, self.swipe, self.end_by_push, self.renewal,
            self.channel_renewal, self.end_by_app, self.switches,
        ]

    def backups(self) -> None:
        """The kit's file stays out of backups"""
        tell('Open the app, tap "Remove all cards", and let no match run.')
        expect(ask('Does the app say "Excluded from backups: yes"?'), "The directory is not excluded.")

    def locked(self) -> str:
        """A start wakes the app on a locked phone, and it runs until its token is registered"""
        tell("Go to the Home Screen, lock the phone and wait half a minute.")
        return self._wake(1)

    def environment(self) -> str:
        """The kit detects the build's APNs environment"""
        start = self._phone.record(1)
        tokens = [token for token in self._phone.settings()["tokens"] if token["kind"] == "start"]
        expect(all(token["quarantine"] != "wrong-environment" for token in tokens), "APNs refused the start token.")
        if start["state"] not in ("pending", "overdue", "joined"):
            raise Untested("APNs has accepted no start.")
        return f"APNs accepted the token in {tokens[0]['environment'] or 'the default environment'}."

    def force_quit(self) -> str:
        """A start wakes the app after a force quit"""
        tell("Tap Allow if a card asks. Force-quit the app in the app switcher, and lock the phone.")
        return self._wake(2)

    def channel(self) -> str:
        """A start on a channel wakes the app"""
        if int(self._phone.settings()["os_version"].split(".")[0] or 0) < 18:
            raise Untested("Channels need iOS 18.")
        # The kit does not report a card on a channel that runs alone.
        if all(self._phone.record(card)["state"] == "none" for card in (1, 2)):
            self._phone.start(1)
        tell("Open the app for five seconds. Then force-quit it again, and lock the phone.")
        return self._wake(3, on_channel=True)

    def sixth_card(self) -> None:
        """iOS shows five cards and drops the sixth"""
        tell("Open the app, and leave it open while more cards start.")
        for card in range(1, 5):
            if self._phone.record(card)["state"] == "none":
                self._phone.start(card)
        self._need([1, 2, 3, 4])
        # Together, because Carillon sends no start to a phone that has reported five cards.
        self._phone.start(5, 6)
        try:
            self._need([5])
            has_appeared = ask("Lock the phone and wait ten seconds. Is card 6 there?")
            expect(not has_appeared and not self._phone.is_shown(6), "The sixth card appeared.")
        finally:
            self._phone.end(6)

    def priority_5(self) -> None:
        """Priority-5 updates to three cards all arrive"""
        self._need([1, 2, 4])
        tell("Lock the phone, and leave it dark for a minute.")
        score = self._phone.update([1, 2, 4], priority=5)
        expect(ask(f"Wait a minute, then look. Do cards 1, 2 and 4 all show {score}?"), "An update was lost or late.")

    def priority_10(self) -> str:
        """A burst of priority-10 updates fits the budget"""
        self._need(TOKEN_CARDS)
        scores = [self._phone.update(TOKEN_CARDS, priority=10) for _ in range(self._rounds)]
        count = f"{len(scores) * len(TOKEN_CARDS)} updates"
        expect(ask(f"Do cards 1, 2, 4 and 5 all show {scores[-1]}?"), f"Some of {count} were dropped.")
        return f"{count}."

    def order(self) -> None:
        """Cards catch up after being offline, and a newer push wins over the kit's check"""
        self._need([1, 2])
        tell("Turn on Airplane Mode, with Wi-Fi off.")
        score = self._phone.update([1, 2], priority=10)
        tell("Turn off Airplane Mode, and keep the app open for ten seconds once the phone is online.")
        expect(ask(f"Do cards 1 and 2 both show {score}?"), "A card did not catch up.")
        score = self._phone.update([1, 2], priority=10)
        expect(ask(f"Do cards 1 and 2 both show {score}?"), "A push after the kit's check was ignored.")

    def swipe(self) -> None:
        """A swipe is reported as a dismissal"""
        self._need([5])
        tell("Swipe card 5 off the Lock Screen, then open the app.")
        self._expect_reason(5, "dismissed")

    def end_by_push(self) -> None:
        """An end by push leaves the final state on the Lock Screen"""
        self._need([4])
        self._phone.end(4, dismiss_after_s=300)
        expect(ask('Does card 4 say "Full time"?'), "The card did not show its end.")

    def renewal(self) -> None:
        """A renewal makes no sound, and the old card disappears"""
        self._renew(1)

    def channel_renewal(self) -> None:
        """A renewal on a channel makes no sound, and the app removes the old card"""
        if self._phone.record(3)["state"] != "channel":
            raise Untested("Card 3 is not on a channel.")
        self._renew(3)

    def end_by_app(self) -> None:
        """A card that the app ends is not taken for a swipe"""
        self._need([2])
        tell('Open the app and tap "Remove all cards".')
        self._expect_reason(2, "ended-by-app")

    def switches(self) -> None:
        """Both switches in Settings reach the kit when the app returns to the foreground"""
        self._flip("More Frequent Updates", "frequent_updates")
        self._flip("Live Activities", "activities_enabled")

    def time_limit(self) -> None:
        """The eight-hour limit is not taken for a swipe"""
        tell("Open the app, and leave it open while a card starts.")
        self._phone.start(1)
        self._need([1])
        tell("Leave card 1 alone for a little over eight hours, then open the app.")
        self._expect_reason(1, "time-limit", state="ended")

    def _wake(self, card: int, *, on_channel: bool = False) -> str:
        began = time.monotonic()
        self._phone.start(card, on_channel=on_channel)
        if on_channel and self._phone.record(card)["state"] != "channel":
            raise Untested("Carillon got no channel. Check the Broadcast capability.")
        # Carillon assumes that a channel's card is shown if the app has never listed its cards.
        if on_channel and self._phone.is_shown(card) and time.monotonic() - began < KIT_LIST_DELAY_S:
            raise Untested("The app had not listed its cards before the start.")
        if self._phone.reports(lambda: self._phone.is_shown(card)):
            return f"Reported after {time.monotonic() - began:.0f} s."
        if self._phone.record(card)["card"] == "no-update-token":
            raise Failed("The app registered no update token. iOS may withhold it until the user taps Allow.")
        expect(ask(f"Is card {card} there?"), "The card did not appear.")
        raise Failed("The card appeared, but the app did not report it.")

    def _need(self, cards: list[int]) -> None:
        """Makes sure that updates reach these cards, so that one failed step does not fail the rest."""
        def are_shown() -> bool:
            return all(map(self._phone.is_shown, cards))

        if any(self._phone.record(card)["state"] == "none" for card in cards):
            raise Untested("Its cards were not started.")
        if not self._phone.reports(are_shown):
            tell("A card is not registered yet. Tap Allow if it asks, and open the app.")
            if not self._phone.reports(are_shown):
                raise Untested("The app has not reported its cards.")

    def _renew(self, card: int) -> None:
        self._need([card])
        tell("Turn the ringer on, go to the Home Screen and lock the phone. Watch it, and your watch if you wear one.")
        old = self._phone.token_time(card)
        self._phone.restart(card)

        def is_replaced() -> bool:
            return self._phone.token_time(card) > old if card in TOKEN_CARDS else self._phone.is_shown(card)

        if not self._phone.reports(is_replaced):
            self._phone.end(card)  # Carillon would repeat the start.
            raise Failed("The app did not report the new card.")
        problems = []
        if ask("Was there a sound or a vibration?"):
            problems.append("It was noticeable.")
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
            tell(f"In the app's page in Settings, turn {label} {position}. Then return to the app.")
            self._expect_setting(field, is_on, f"{label} was not reported as {position}.")

    def _expect_setting(self, field: str, value: bool, otherwise: str) -> None:
        expect(self._phone.reports(lambda: self._phone.settings()[field] == value), otherwise)
