"""Drives a simulated phone with `carillon apns-simulator control`."""

import json
import unittest
from typing import Any

from harness import BINARY, RELEASES, Cluster

BUNDLE: str = "com.example.cricket"
START: dict[str, Any] = {"device": 0, "app": BUNDLE, "attributes_type": "T", "attributes": {"id": 7}, "state": {"n": 1}}


class SimulatedPhoneTests(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster: Cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.2", 1))
        self.cluster.start_simulator([])
        self.cluster.run("apns-simulator add --ios 17 --tokens start --attributes-type T")

    def control(self, command: str, **fields: Any) -> Any:
        line = json.dumps({"command": command, **fields}, separators=(",", ":"))
        return json.loads(self.cluster.run(f"apns-simulator control {line}"))

    def card(self, *fields: str) -> list[Any]:
        newest = self.control("device", device=0)["activities"][-1]
        return [newest[field] for field in fields]

    def test_the_app_the_user_and_the_time_limit_end_cards(self) -> None:
        first = self.control("start-activity", **START)["token"]
        second = self.control("rotate-token", activity=0)["token"]
        self.assertNotEqual(first, second)
        self.assertEqual(self.card("status", "attributes", "state", "token"), ["active", {"id": 7}, {"n": 1}, second])
        self.control("end-activity", activity=0)
        self.assertEqual(self.card("status", "ended_by"), ["ended", "app"])
        self.control("swipe", activity=self.control("start-activity", **START)["activity"])
        self.assertEqual(self.card("status", "ended_by"), ["dismissed", "user"])
        self.control("rules", realistic_phones=True, time_scale=86_400)
        self.control("start-activity", **START)
        self.control("wait", ended=True)
        self.assertEqual(self.card("ended_by"), ["time-limit"])

    def test_a_refused_command_says_why_and_starts_nothing(self) -> None:
        channel = self.control("create-channel", app=BUNDLE, policy=0)["channel"]
        for command, fields, reason in [
            ("start-activity", START | {"channel": channel}, "need iOS 18"),
            ("start-activity", START | {"state": 1}, "must be an object"),
            ("start-activity", START | {"device": 9}, "no such device"),
            ("swipe", {"activity": 0}, "no such activity"),
            ("set-device", {"device": 0, "ios": 17.2}, "major version"),
            ("set-device", {"device": 0, "enabled": False}, "unknown field"),
        ]:
            with self.assertRaisesRegex(AssertionError, f"(?i){reason}"):
                self.control(command, **fields)
        self.assertEqual(self.control("device", device=0)["activities"], [])


if __name__ == "__main__":
    unittest.main()
