"""What `why` and `budget` say about devices with and without a card."""

import json
import re
import time
import unittest

from harness import APP, BINARY, RELEASES, Cluster, wait_for

ALERT = {"title": "Kick-off", "body": "0:0"}
START = {"aps": {"event": "start", "content-state": {}, "attributes-type": "Match", "attributes": {}, "alert": ALERT}}


class StartDiagnosisTests(unittest.TestCase):
    def begin(self, setting=""):
        self.cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.2", nodes=1))
        file = self.cluster.directory / "cluster.toml"
        file.write_text(file.read_text().replace("[app.cricket]", f"[app.cricket]\n{setting}"))
        self.cluster.start()

    def tokens(self, count):
        add = {"command": "add-devices", "count": count, "app": "com.example.cricket", "tokens": "start"}
        line = json.dumps(add | {"attributes_type": "Match"}, separators=(",", ":"))
        return json.loads(self.cluster.run(f"apns-simulator control {line}"))["tokens"]

    def follow(self, user, topics, token, **fields):
        device = {"user": user, "device": "phone", "topics": topics}
        if token:
            device |= {"start_token": token, "attributes_type": "Match"}
        self.cluster.call(f"POST {APP}/devices", device | fields)

    def start(self, topic, query=""):
        self.cluster.call(f"POST {APP}/activities/{topic}/events?topic={topic}{query}", START, topic)

    def funnel(self, name):
        return self.cluster.call(f"GET {APP}/activities/{name}")["funnel"]

    def expect(self, text, status, pattern):
        """Checks the exit status and the first line."""
        self.assertRegex(self.cluster.run(f"why {text}", statuses=(status,)).splitlines()[0], pattern)

    def test_the_reason_comes_first(self):
        self.begin()
        for user, token in zip(("on", "quits", "leaves", "two"), self.tokens(4), strict=True):
            self.follow(user, ["mixed"], token, os_version="18.2")
        self.follow("off", ["mixed", "alone"], "ab" * 32, activities_enabled=False)
        self.follow("typo", ["mxied"], "ac" * 32)
        self.follow("early", ["later"], "ad" * 32)
        self.follow("two", [], "ae" * 32, device="tablet")
        self.follow("old", ["classic"], None, os_version="16.4")
        due = int(time.time()) + 3600
        self.start("later", f"&not_before_ms={due}000")
        names = ("mixed", "alone", "classic")
        for name in names:
            self.start(name)
        wait_for("the starts", lambda: not any(self.funnel(name)["in_progress"] for name in names))
        self.follow("on", ["mixed"], None, muted=True)
        self.follow("quits", ["mixed"], None, activities_enabled=False)
        self.cluster.call(f"POST {APP}/devices/remove", {"user": "leaves", "device": "phone"})

        self.expect("mixed", 0, "^APNs accepted")
        self.expect("on", 0, "on a channel, with alerts muted")
        for text in ("off", "alone", "quits"):
            self.expect(text, 1, r"Live Activities are turned off on the device.*\.$")
        self.expect("typo", 1, "It follows mxied, while mixed is for mixed")
        self.expect("two", 1, "^Device tablet: .* no card of mixed.* It follows no topic")
        self.expect("old", 1, "on iOS 16.4")
        self.expect("leaves", 1, "signed out.* on a channel")
        for text in ("early", "later"):
            self.expect(text, 0, time.strftime("scheduled for %F %T UTC", time.gmtime(due)))

        update = {"aps": {"event": "update", "content-state": {}, "stale-date": int(time.time()) - 60}}
        self.cluster.call(f"POST {APP}/activities/mixed/events", update, "stale")
        for text in ("on", "mixed"):
            self.expect(text, 1, "has been stale for")

        # A new simulator lacks the channel, so the import leaves it out.
        backup = self.cluster.directory / "backup.ndjson"
        self.cluster.run(f"export {backup}")
        self.begin()
        self.cluster.run(f"import {backup}")
        for text in ("on", "mixed"):
            self.expect(text, 1, "of mixed no longer changes?, because (its|their) broadcast channel was lost")

    def test_an_id_of_an_earlier_run_is_named(self):
        self.begin()
        self.follow("ann", [], self.tokens(1)[0])
        path, update = f"POST {APP}/activities/order/events", {"aps": {"event": "update", "content-state": {"n": 1}}}
        for run in ("first", "second"):
            self.cluster.call(f"{path}?user=ann&replace=true", START, run)
            self.cluster.call(path, update, "picked-up")
        self.expect("order", 1, "'picked-up' .* an earlier run had its ID")
        wait_for("the log", lambda: "reuse_event_ids" in self.cluster.log())

    def publish(self, name, query, **aps):
        self.cluster.call(f"POST {APP}/activities/{name}/events?{query}", {"aps": START["aps"] | aps}, name)

    def says(self, text, pattern):
        """Waits until the first line matches, and returns the whole answer."""
        command = f"why {text}"

        def first_line():
            return self.cluster.run(command, statuses=(0, 1)).splitlines()[0]

        wait_for(f"{command}: {pattern}", lambda: re.search(pattern, first_line()), 60, pause=0.1)
        return self.cluster.run(command, statuses=(0, 1))

    def test_everyday_causes_are_named(self):
        self.begin()
        topics = {"idle": [], "typo": [], "ends": ["u2"], "stays": ["u2"], "gone": ["u2"], "booked": [], "fan": ["cup"]}
        for (user, followed), token in zip(topics.items(), self.tokens(len(topics)), strict=True):
            self.follow(user, followed, token, os_version="17.4" if user == "ends" else "18.2")
        self.follow("other", ["u5"], "ab" * 32)
        later = f"not_before_ms={int(time.time()) + 3600}000"
        self.publish("quiet", "user=idle&end_after_idle_s=1")
        self.publish("parking", "user=typo", **{"attributes-type": "Mach"})
        self.publish("order", "user=nobody")
        self.publish("booking", f"user=booked&{later}")
        self.publish("final", f"topic=cup&{later}")
        self.start("u2")
        for name in ("booking", "final"):
            self.cluster.call(f"POST {APP}/activities/{name}/schedule/cancel", {})
        wait_for("the starts", lambda: self.funnel("u2")["accepted"] == 3)

        self.expect("booked", 0, "^The start of booking was cancelled .* ago")
        self.expect("fan", 0, "^The start of final was cancelled .* ago")
        self.expect("nobody", 1, "^The start of order is for user nobody, who has no registered device")
        self.expect("stays", 0, "started on a channel.* the card is unconfirmed")
        self.assertNotIn("u2", self.says("other", "has no activity"))
        for text in ("typo", "parking"):
            self.assertNotIn("Register", self.says(text, "attributes type Mach, but .* token is for Match"))
        for text in ("idle", "quiet"):
            self.says(text, r"^Carillon ended quiet at \d{4}-.* UTC, .* ago, because .* end_after_idle_s")

        for user, field in [("ends", "end_topics"), ("gone", "end_topics"), ("stays", "remove_topics")]:
            self.cluster.call(f"POST {APP}/devices", {"user": user, "device": "phone", field: ["u2"]})
        self.says("ends", "^The device unfollowed u2 .* ago.* Carillon therefore ended the card of u2")
        self.says("gone", "^The device unfollowed u2 .* That ended the card of u2.* the app removes it")
        self.says("stays", "no longer follows a topic of u2. Its card still gets updates")

    def test_a_restarted_simulator_has_forgotten_its_tokens(self):
        self.begin()
        self.follow("ann", [], self.tokens(1)[0])
        self.cluster.stop(["simulator"], kill=False)
        self.cluster.start_simulator([])
        self.publish("ride", "user=ann")
        for text in ("ann", "ride"):
            answer = self.says(text, "BadDeviceToken")
            self.assertIn("forgets its phones when it restarts", answer)
            self.assertNotIn("Xcode", answer)

    def test_null_fields_do_not_refuse_an_event(self):
        self.begin()
        self.follow("ann", [], self.tokens(1)[0])
        nulls = {"stale-date": None, "dismissal-date": None, "relevance-score": None}
        body = {"aps": nulls | START["aps"] | {"alert": ALERT | {"sound": None}}}
        ack = self.cluster.call(f"POST {APP}/activities/ride/events?user=ann", body, "start")
        self.assertEqual([warning["rule"] for warning in ack["warnings"]], ["date-null"] * 2 + ["aps-null"] * 2)
        wait_for("the start", lambda: self.funnel("ride")["accepted"])
        self.assertIn("(date-null)", self.cluster.run("lint --kind start --publish -", json.dumps(body)))

    def test_followers_behind_the_ceiling_are_shown_as_waiting(self):
        self.begin("cluster_per_second = 1")
        for number in range(100):
            self.follow(f"u{number}", ["final"], f"{number:064x}")
        self.start("final")
        wait_for("the first starts", lambda: self.funnel("final")["sent"])
        self.assertIn('"starting"', self.cluster.run("why u99 -o json", statuses=(0, 1)))
        self.assertIn(json.loads(self.cluster.run("budget -o json"))["apps"][0]["waiting_starts"], range(1, 100))
