"""The flows of five open-source products as backends without state, on one node whose phones hand over raw tokens."""

import contextlib
import struct
import time
import unittest
from datetime import UTC, datetime, timedelta
from uuid import uuid4

from carillon import Carillon, RefusedError, events
from harness import BINARY, RELEASES, Cluster, wait_for

MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)
BUNDLE = "com.example.cricket"


def one_bus_away(carillon):
    """Riders of one trip share a name. The poller drops a trip that nobody watches."""

    def subscribe(trip, token):
        carillon.register_token(f"trip/{trip}", token)

    def poll(trip, minutes, now):
        if minutes is None:
            return carillon.end(f"trip/{trip}", missing_ok=True).watched
        state = {"minutes": minutes, "updatedAt": now}
        return carillon.put(f"trip/{trip}", state, ignore_changes=["updatedAt"], stale_after_s=10 * MINUTE).watched

    return subscribe, poll


def luka(carillon):
    """One name for each user's glucose sessions, which last four hours at most."""

    def subscribe(user, token):
        carillon.register_token(f"glucose/{user}", token)

    def poll(user, reading, began):
        limit = events.at(began + 4 * HOUR, end=True)
        return carillon.put(f"glucose/{user}", {"mgdl": reading}, timeline=[limit], stale_after_s=15 * MINUTE).watched

    def stop(user):
        carillon.end(f"glucose/{user}", missing_ok=True, dismiss_after_s=0)

    return subscribe, poll, stop


def better_rail(carillon):
    """A ride's alerts are planned ahead, and move with the train's delay."""

    def subscribe(ride, token):
        carillon.register_token(f"ride/{ride}", token)

    def poll(ride, stops, delay):
        plan = [
            events.at(due + delay, {"next": stop}, alert={"title": "Get off", "body": stop}, alert_id=stop)
            for stop, due in stops
        ]
        plan.append(events.at(stops[-1][1] + delay + 5 * MINUTE, end=True))
        return carillon.put(f"ride/{ride}", {"delay": delay.total_seconds()}, timeline=plan).watched

    return subscribe, poll


def t3_code(carillon):
    """The app starts the card of a user's agents. That user's other phones get notifications."""

    def sign_in(user, device, token):
        carillon.register_devices([{"user": user, "device": device, "ordinary_token": token}])

    def subscribe(user, device, token):
        carillon.register_token(f"agents/{user}", token, user=user, device=device)

    def report(user, state, question=None):
        alert = question and {"title": "An agent needs you", "body": question}
        carillon.put(f"agents/{user}", state, alert=alert, users=[user], fallback=True)

    return sign_in, subscribe, report


def home_assistant(carillon):
    """One call shows a tag's state, and starts a card if there is none."""

    def show(user, tag, state):
        name, card = f"home/{user}/{tag}", {"users": [user], "attributes_type": "Home", "attributes": {"tag": tag}}
        try:
            carillon.put(name, state, **card)
        except RefusedError as error:
            if error.slug != "ended":
                raise
            carillon.put(name, state, **card, run=uuid4())  # Cleared less than a minute ago.
        for start in carillon.activity(name)["starts"]:
            if start["card"] == "token-lost":  # `put` leaves this card alone, since the user may have swiped it.
                carillon.restart_cards(name, user=user, device=start["device"])

    def clear(user, tag):
        carillon.end(f"home/{user}/{tag}", missing_ok=True, dismiss_after_s=0)

    return show, clear


class Bench(Cluster):
    """One node, whose clock the tests can advance."""

    def __init__(self):
        super().__init__(BINARY, RELEASES / "0.2", 1)
        self._ahead = timedelta()
        self.override("DELIVERY_KEY_INTERVAL_MS", "100")
        self.override("SIMULATOR_ANSWER_DELAY_MS", "0")
        self.set_clock(int(time.time()))
        self.advance(timedelta())

    def connect(self):
        return Carillon("http://{}:{}".format(*self.address("n1", "HTTP")), app="cricket", token=self._token)

    def now(self):
        return datetime.now(UTC) + self._ahead

    def advance(self, duration):
        self._ahead += duration
        with (self.directory / "machine").open("r+b") as file:
            file.write(struct.pack("q", int(self._ahead.total_seconds())))


class Flows(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bench = cls.enterClassContext(Bench())
        cls.bench.start()
        cls.carillon = cls.enterClassContext(cls.bench.connect())

    def add_phone(self, tokens="ordinary", **fields):
        added = self.bench.control("add-devices", count=1, app=BUNDLE, tokens=tokens, **fields)
        return added["first"], added["tokens"][0]

    def start_card(self, phone):
        """Starts a card in the app, and returns its update token."""
        card = {"attributes_type": "Card", "attributes": {}, "state": {}}
        return self.bench.control("start-activity", device=phone, app=BUNDLE, **card)["token"]

    def cards(self, phone):
        return self.bench.control("device", device=phone)["activities"]

    def expect(self, phone, *cards):
        """Waits until the phone's cards, past ones included, have these statuses and states."""

        def shown():
            return tuple((card["status"], card["state"]) for card in self.cards(phone))

        with contextlib.suppress(TimeoutError):
            wait_for("the cards", lambda: shown() == cards, 30)
        self.assertEqual(shown(), cards)

    def test_a_poller_stops_when_its_last_rider_has_gone(self):
        subscribe, poll = one_bus_away(self.carillon)
        tokens = {phone: self.start_card(phone) for phone, _ in (self.add_phone(), self.add_phone())}
        for token in tokens.values():
            subscribe(14, token)
        self.assertTrue(all(poll(14, 9, now) for now in range(3)))
        for phone in tokens:
            self.expect(phone, ("active", {"minutes": 9, "updatedAt": 0}))
        self.assertTrue(poll(15, 9, 0), "a trip's first token may be on its way")

        self.bench.advance(16 * MINUTE)
        self.assertFalse(poll(15, 9, 0))
        for left, token in zip([1, 0], tokens.values(), strict=True):
            self.bench.control("token-fate", token=token, fate="unregistered")
            self.assertTrue(poll(14, 5 + left, 3))
            wait_for("the dead token", lambda left=left: self.carillon.activity("trip/14")["token_count"] == left, 30)
        self.assertFalse(poll(14, 5, 4))
        self.assertEqual([poll(14, None, 5), poll(14, None, 6)], [False, False])

    def test_a_reused_name_keeps_the_apps_new_card(self):
        subscribe, poll, stop = luka(self.carillon)
        phone, _ = self.add_phone()
        earlier = []
        for reading in (110, 95):
            subscribe("anna", self.start_card(phone))  # The token's arrival starts the polling.
            began = self.bench.now()
            self.assertTrue(poll("anna", reading, began))
            self.expect(phone, *earlier, ("active", {"mgdl": reading}))
            stop("anna")
            stop("anna")
            earlier.append(("dismissed", {"mgdl": reading}))
            self.expect(phone, *earlier)
            with self.assertRaisesRegex(RefusedError, "ended"):
                poll("anna", 120, began)  # A poll that the end has overtaken.

    def test_a_shifting_timeline_alerts_once_for_each_stop(self):
        subscribe, poll = better_rail(self.carillon)
        phone, _ = self.add_phone()
        subscribe(7, self.start_card(phone))
        now = self.bench.now()
        stops = [("Lod", now - 5 * MINUTE), ("Haifa", now + HOUR)]
        poll(7, stops, 10 * MINUTE)
        self.expect(phone, ("active", {"delay": 600}))

        poll(7, stops, 0 * MINUTE)  # The first alert moves to before the previous call.
        self.expect(phone, ("active", {"next": "Lod"}))
        self.assertEqual(self.cards(phone)[0]["rings"], 1)

        poll(7, stops, self.bench.now() - stops[0][1] + timedelta(seconds=1))  # And back into the future.
        wait_for("the entry", lambda: self.carillon.activity("ride/7")["timeline"]["entries"][0]["result"] != "pending")
        poll(7, stops, 10 * MINUTE)
        self.expect(phone, ("active", {"delay": 600}))
        self.assertEqual(self.cards(phone)[0]["rings"], 1)

        poll(7, stops, -HOUR)
        self.expect(phone, ("active", {"next": "Haifa"}))
        self.assertEqual(self.cards(phone)[0]["rings"], 2)

    def test_a_phone_without_a_card_gets_a_notification_and_no_start(self):
        sign_in, subscribe, report = t3_code(self.carillon)
        (phone, phone_token), (pad, pad_token) = self.add_phone(), self.add_phone()
        sign_in("ben", "phone", phone_token)
        sign_in("ben", "pad", pad_token)
        subscribe("ben", "phone", self.start_card(phone))

        def banners():
            return [self.bench.control("device", device=device)["banners"] for device in (phone, pad)]

        for count, question in enumerate(["Merge?", "Deploy?"], 1):
            for step in range(3):
                report("ben", {"step": step}, question)
            self.expect(phone, ("active", {"step": 2}))
            wait_for("the notification", lambda count=count: banners()[1] >= count, 30)
            report("ben", {"step": 3})
            self.expect(phone, ("active", {"step": 3}))
        self.assertEqual((self.cards(phone)[0]["rings"], banners(), self.cards(pad)), (2, [0, 2], []))

    def test_one_call_starts_or_updates_a_card(self):
        show, clear = home_assistant(self.carillon)
        phone, token = self.add_phone("start", attributes_type="Home")
        self.carillon.register_devices([{"user": "cem", "device": "d", "os_version": "18.2", "start_token": token}])

        def report_token():
            card = self.cards(phone)[-1]
            holder = {"user": "cem", "device": "d", "generation": card["attributes"]["carillon"]["generation"]}
            self.carillon.register_token("home/cem/washer", card["token"], **holder)
            return card["token"]

        show("cem", "washer", {"percent": 10})
        self.expect(phone, ("active", {"percent": 10}))
        show("cem", "washer", {"percent": 20})  # Before the token has arrived.
        token = report_token()
        self.expect(phone, ("active", {"percent": 20}))

        self.bench.control("end-activity", activity=self.cards(phone)[0]["activity"], immediately=True)
        self.bench.control("token-fate", token=token, fate="expired")
        show("cem", "washer", {"percent": 30})
        wait_for("the dead token", lambda: self.carillon.activity("home/cem/washer")["token_count"] == 0, 30)
        show("cem", "washer", {"percent": 40})
        expired = ("dismissed", {"percent": 20})
        self.expect(phone, expired, ("active", {"percent": 40}))
        report_token()

        clear("cem", "washer")
        show("cem", "washer", {"percent": 0})
        self.expect(phone, expired, ("dismissed", {"percent": 40}), ("active", {"percent": 0}))
        self.assertEqual([card["rings"] for card in self.cards(phone)], [0, 0, 0])
