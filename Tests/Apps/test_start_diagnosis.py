"""What `why` and `budget` say about followers who have not been started."""

import json
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Compatibility"))

from cluster import APP, BINARY, RELEASES, Cluster, wait_for

ALERT = {"title": "Kick-off", "body": "0:0"}
START = {"aps": {"event": "start", "content-state": {}, "attributes-type": "Match", "attributes": {}, "alert": ALERT}}


class StartDiagnosisTests(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.2", nodes=1))
        file = self.cluster.directory / "cluster.toml"
        file.write_text(file.read_text().replace("[app.cricket]", "[app.cricket]\ncluster_per_second = 1"))
        self.cluster.start()

    def follow(self, user, topics, token, **fields):
        device = {"user": user, "device": "phone", "topics": topics, "start_token": token, "attributes_type": "Match"}
        self.cluster.call(f"POST {APP}/devices", device | fields)

    def start(self, topic):
        self.cluster.call(f"POST {APP}/activities/{topic}/events?topic={topic}", START, topic)

    def funnel(self, name):
        return self.cluster.call(f"GET {APP}/activities/{name}")["funnel"]

    def why(self, text):
        return " ".join(self.cluster.run(f"why {text}", statuses=(0, 1)).split())

    def test_activities_off_is_not_a_rejection_by_apns(self):
        add = {"command": "add-devices", "count": 1, "app": "com.example.cricket", "tokens": "start"}
        line = json.dumps(add | {"attributes_type": "Match"}, separators=(",", ":"))
        token = json.loads(self.cluster.run(f"apns-simulator control {line}"))["tokens"][0]
        self.follow("on", ["mixed"], token, os_version="18.2")
        self.follow("off", ["mixed", "alone"], "ab" * 32, activities_enabled=False)
        self.start("mixed")
        self.start("alone")
        wait_for("the starts", lambda: not any(self.funnel(name)["in_progress"] for name in ("mixed", "alone")))
        for text in ("off", "alone"):
            self.assertIn("Live Activities are turned off on the device", self.why(text))
        self.assertRegex(self.why("mixed"), "^APNs accepted")

    def test_followers_behind_the_ceiling_are_shown_as_waiting(self):
        for number in range(100):
            self.follow(f"u{number}", ["final"], f"{number:064x}")
        self.start("final")
        wait_for("the first starts", lambda: self.funnel("final")["sent"])
        self.assertIn("The start is waiting to be sent.", self.why("u99"))
        self.assertIn(json.loads(self.cluster.run("budget -o json"))["apps"][0]["waiting_starts"], range(1, 100))
