"""Timelines and replacing starts, through every client and transport."""

import json
from datetime import UTC, datetime, timedelta, timezone

from carillon import BatchError, Channel
from cases import ALERT, BAD_INPUT, HTTP, START, Case, Log, each, nodes
from nodes import Server, wait_for
from sent_requests import CLIENTS, Capture

HOUR = timedelta(hours=1)


def soon():
    return datetime.now(timezone(timedelta(hours=-7))) + timedelta(seconds=0.5)


def results(client, name):
    return [entry["result"] for entry in client.activity(name)["timeline"]["entries"]]


class Timelines(Case):
    def phones(self, client, user):
        """Registers an iPhone and an Android phone, and returns the number of one and the token of the other."""
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        [android] = nodes.control("android-add")["tokens"]
        iphone = {"user": user, "device": "d", "os_version": "18.2", "start_token": token}
        client.register_devices([iphone, {"user": user, "device": "pixel", "fcm_token": android}])
        return phone, android

    def shows(self, phone, android, state):
        wait_for(f"{state} on the iPhone", lambda: nodes.card(phone).get("state") == state)
        wait_for(f"{state} on Android", lambda: nodes.android_states(android) == [state])

    @each()
    def test_phones_follow_a_timeline_that_is_replaced(self, variant):
        client, at, name = variant.connect(), variant.library.events.at, f"meter/{variant.name}"
        phone, android = self.phones(client, name)
        later = datetime.now(UTC).replace(microsecond=0) + HOUR
        client.start(name, {"step": 0}, **START, users=[name], id="pay", timeline=[at(later, None, end=True)])
        self.shows(phone, android, {"step": 0})
        client.register_token(name, nodes.card(phone)["token"], user=name, device="d")
        client.update(name, {"step": 1}, timeline=None)
        entry = {"id": "pay~1", "at_ms": later.timestamp() * 1000, "event": "end", "alert": False, "result": "pending"}
        self.assertEqual(client.activity(name)["timeline"], {"id": "pay", "entries": [entry]})

        due, eta = soon(), datetime(2026, 9, 21, 14, 13, 20, tzinfo=UTC)
        reminder = at(due, {"step": 3, "eta": eta}, alert=ALERT, stale_after_s=600, relevance_score=5)
        client.update(name, {"step": 2}, timeline=[reminder, at(later, {"step": 9}, end=True)])
        self.shows(phone, android, {"step": 3, "eta": 1790000000 - 978307200})
        self.assertGreaterEqual(client.state(name).stored_at_ms, int(due.timestamp() * 1000))
        self.assertAlmostEqual(nodes.card(phone)["stale_at_ms"] / 1000, later.timestamp() + 600, delta=1)
        self.assertEqual((nodes.card(phone)["rings"], results(client, name)), (2, ["published", "pending"]))

        client.update(name, {"step": 4}, timeline=[])
        self.assertIsNone(client.activity(name)["timeline"])
        client.update(name, {"step": 5}, timeline=[at(soon(), None, end=True, dismiss_after_s=0)])
        wait_for("the end", lambda: nodes.card(phone)["status"] == "dismissed" and not nodes.android_states(android))
        self.assertEqual(client.state(name).content_state, {"step": 5})

    @each(HTTP)
    def test_a_booking_moves_with_its_sixty_four_entries(self, variant):
        client, at, name = variant.connect(), variant.library.events.at, f"workout/{variant.name}"
        phone, android = self.phones(client, name)
        booked, task = datetime.now(UTC).replace(microsecond=0) + 24 * HOUR, "t" * 255
        plan = [at(booked + timedelta(seconds=1), {"step": 1})] + [at(booked + n * HOUR, None) for n in range(1, 64)]
        start = START | {"users": [name], "id": task, "not_before": booked, "timeline": plan}
        client.start(name, {"step": 0}, **start, stale_after_s=600, stale_from_event=True)
        self.assertEqual(client.move_schedule(name, soon(), with_timeline=True).timeline, "moved")
        wait_for("the card", lambda: nodes.card(phone).get("token"))
        client.register_token(name, nodes.card(phone)["token"], user=name, device="d")
        self.shows(phone, android, {"step": 1})
        self.assertAlmostEqual(nodes.card(phone)["stale_at_ms"] / 1000, datetime.now(UTC).timestamp() + 600, delta=60)
        self.assertEqual(results(client, name), ["published"] + ["pending"] * 63)

    @each()
    def test_a_batch_of_large_timelines_is_split_and_reports_each_failure(self, variant):
        client, events, name = variant.connect(), variant.library.events, f"plans/{variant.name}"
        now = datetime.now(UTC)
        full = [events.at(now + step * HOUR, {"step": step, "note": "ü" * 1700}) for step in range(1, 17)]
        client.create_channel(name)
        batch = [events.update(f"{name}/{index}", {"step": 0}, timeline=full) for index in range(20)]
        batch += [
            events.update(name, {"step": 0}, timeline=[full[0], events.at(now + 2 * HOUR, {"stp": 1})]),
            events.update(name, {"step": 0}, timeline=[full[1], full[0]]),
            events.update(Channel(name), {"step": 0}, timeline=[events.at(soon(), {"step": 1}, priority=5)]),
        ]
        errors = self.fails(BatchError, client.publish, batch).errors
        self.assertEqual({index: error.slug for index, error in errors.items()}, {20: "lint-failed", 21: "bad-field"})
        self.assertRegex(errors[20].findings[0].path, r"^timeline\[1\]\.aps\.content-state")
        self.assertEqual(errors[21].field, "timeline[1].at_ms")
        self.assertEqual(results(client, f"{name}/19"), ["pending"] * 16)
        wait_for("the channel's entry", lambda: client.state(Channel(name)).content_state == {"step": 1})

    @each()
    def test_a_start_replaces_the_run_before_and_later_calls_reach_it(self, variant):
        client, name = variant.connect(), f"again/{variant.name}"
        phone, android = self.phones(client, name)
        start = START | {"users": [name], "replace": True}
        ending = [variant.library.events.at(datetime.now(UTC) + HOUR, None, end=True)]
        for run, timeline in [(1, ending), (2, None)]:  # The first run's end never comes.
            acks = [client.start(name, {"step": run}, **start, id=f"run-{run}", timeline=timeline) for _ in range(2)]
            self.assertEqual([(ack.instance, ack.repeated) for ack in acks], [(run, False), (run, True)])
            self.shows(phone, android, {"step": run})
            client.register_token(name, nodes.card(phone)["token"], user=name, device="d")
            self.assertEqual(client.update(name, {"step": 10 * run}).instance, run)
            self.shows(phone, android, {"step": 10 * run})
        cards = nodes.control("device", device=phone)["activities"]
        self.assertEqual([card["status"] for card in cards], ["dismissed", "active"])
        self.assertIsNone(client.activity(name)["timeline"])
        self.refused("ended", client.end, name, None, instance=1)
        self.refused("bad-field", client.start, name, {"step": 3}, **start, instance=3)
        self.assertEqual(client.end(name, None).instance, 2)

    @each()
    def test_bad_entries_are_refused_before_they_are_sent(self, variant):
        events, later = variant.library.events, datetime.now(UTC) + HOUR
        self.fails(BAD_INPUT, events.at, 1790000000, {"step": 1})
        for timeline in [events.at(later, {"step": 1}), [{"step": 1}], "soon"]:
            self.assertIn("events.at()", str(self.fails(TypeError, events.update, "a", {}, timeline=timeline)))

    def test_sends_the_options_of_a_plan(self):
        """test_released_requests.py shows that calls without them send no such field."""
        for client in CLIENTS:
            with self.subTest(client), Capture(client) as capture:
                for call, field, value in [
                    ('move_schedule("a", WHEN, with_timeline=True)', "with_timeline", True),
                    ('move_schedule("a", WHEN, with_timeline=False)', "with_timeline", False),
                    ('start("a", {}, stale_from_event=True, **CARD)', "stale_from_event", True),
                    ('update("a", {}, stale_from_event=True)', "stale_from_event", True),
                    ('update("a", {}, id="e" * 255)', "id", "e" * 255),
                ]:
                    [request] = capture.requests(call)
                    self.assertEqual((request.get("header") or request["body"][0])[field], value)
                [request] = capture.requests('update("a", {}, timeline=[events.at(WHEN)] * 64)')
                self.assertEqual(len((request.get("header") or request["body"][0])["timeline"]), 64)

    @each(HTTP)
    def test_a_move_reports_what_became_of_the_timeline(self, variant):
        with Server(lambda _: (200, {}, json.dumps(response).encode())) as node, Log() as warnings:
            client = variant.connect(nodes=node.url)
            for with_timeline, result in [(True, "moved"), (False, "stayed"), (True, None)]:
                response = {"starts": 2} | ({"timeline": result} if result else {})
                moved = client.move_schedule("a", soon(), with_timeline=with_timeline)
                self.assertEqual((moved, moved.timeline, warnings), (2, result, []))
            response = {"starts": 2, "timeline": "stayed"}
            self.assertEqual(client.move_schedule("a", soon()), 2)
        self.assertEqual(warnings, ["The start of a moved, but not its timeline. Publish the timeline again."])
