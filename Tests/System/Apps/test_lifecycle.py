"""Lifecycle settings and fallback notifications on a real node.

CARILLON_BINARY selects the build to test; the default is the debug build.
"""

import json
import time
import unittest
from typing import Any

from harness import APP, BINARY, RELEASES, Cluster, wait_for

ALERT: dict[str, Any] = {"alert": {"title": "Goal", "body": "1:0"}}
START: dict[str, Any] = {"attributes-type": "Match", "attributes": {}} | ALERT


def payload(event: str, fields: dict[str, Any] | None = None) -> dict[str, Any]:
    return {"aps": {"event": event, "content-state": {"stale-date": 1}} | (fields or {})}


def compact(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


class LifecycleTests(unittest.TestCase):
    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(Cluster(BINARY, RELEASES / "0.2", nodes=1))
        file = cls.cluster.directory / "cluster.toml"
        settings = "[app.cricket]\nstale_after_s = 600\ndismiss_after_s = 0"
        file.write_text(file.read_text().replace("[app.cricket]", settings))
        cls.cluster.start()

    def publish(self, name: str, key: str, body: Any, query: str = "") -> Any:
        return self.cluster.call(f"POST {APP}/activities/{name}/events?{query}", body, key)

    def stored(self, name: str) -> Any:
        return self.cluster.call(f"GET {APP}/activities/{name}/state")["payload"]["aps"]

    def outcome(self, name: str, key: str) -> Any:
        line = f"GET {APP}/activities/{name}/events/{key}"
        wait_for("the outcome", lambda: self.cluster.call(line)["outcome"] not in ("accepted", "deferred"))
        return self.cluster.call(line)

    def test_the_payload_wins_over_the_event_and_the_event_over_the_app(self) -> None:
        self.publish("dates", "app", payload("update"))
        self.assertAlmostEqual(self.stored("dates")["stale-date"], time.time() + 600, delta=30)
        self.assertTrue(self.publish("dates", "app", payload("update"))["repeated"])
        self.cluster.run("publish --app cricket --activity dates --stale-after 2m -", compact(payload("update")))
        self.assertAlmostEqual(self.stored("dates")["stale-date"], time.time() + 120, delta=30)
        self.publish("dates", "own", payload("update", {"stale-date": 4_000_000_000}), "stale_after_s=5")
        self.assertEqual(self.stored("dates")["stale-date"], 4_000_000_000)
        self.publish("dates", "off", payload("update"), "stale_after_s=0")
        self.assertNotIn("stale-date", self.stored("dates"))
        self.publish("dates", "end", payload("end"))
        self.assertLess(self.stored("dates")["dismissal-date"], time.time())

    def test_a_date_that_does_not_fit_is_left_out_unless_the_event_asks_for_it(self) -> None:
        # A start also needs room for input-push-token.
        for name, fields, query, spare in [("update", {}, "", 0), ("start", START, "user=u&", 21)]:
            body = payload(name, fields | {"timestamp": int(time.time())}) | {"pad": ""}
            body["pad"] = "x" * (4096 - 23 - spare - len(compact(body)))
            line = f"POST {APP}/activities/big-{name}/events?{query}stale_after_s=60"
            with self.cluster.open(line, compact(body), "e") as response:
                self.assertEqual(response.status, 413)
                self.assertIn("stale_after_s=0", response.read().decode())
            self.publish(f"big-{name}", "e", compact(body), query)
            self.assertNotIn("stale-date", self.stored(f"big-{name}"))
            body["pad"] = body["pad"][1:]
            self.publish(f"full-{name}", "e", compact(body), query)
            self.assertIn("stale-date", self.stored(f"full-{name}"))

    def test_the_idle_end_survives_an_export_and_a_crash(self) -> None:
        self.publish("idle", "u", payload("update"), "end_after_idle_s=2&dismiss_after_s=900")
        backup = self.cluster.run("export")
        self.cluster.call(f"DELETE {APP}/activities/idle/state")
        self.cluster.run("import --resume -", backup)
        self.cluster.stop(["n1"], kill=True)
        self.cluster.start_nodes()
        wait_for("the automatic end", lambda: self.stored("idle")["event"] == "end")
        self.assertAlmostEqual(self.stored("idle")["dismissal-date"], time.time() + 900, delta=60)

    def test_a_phone_without_a_card_gets_each_alert_once(self) -> None:
        phone = self.cluster.control("add-devices", count=1, app="com.example.cricket", tokens="ordinary")
        self.cluster.call(f"POST {APP}/devices", {"user": "ann", "device": "d", "ordinary_token": phone["tokens"][0]})
        for event, fields, query, expected in [
            ("start", START, "&user=ann", "failed"),
            ("update", ALERT, "", "apns_accepted"),
            ("end", ALERT, "", "apns_accepted"),
        ]:
            for _ in range(2):
                ack = self.publish("match", event, payload(event, fields), f"fallback=true{query}")
                self.assertNotIn("audience-ignored", compact(ack))
            outcome = self.outcome("match", event)
            self.assertEqual((outcome["outcome"], outcome["fallbacks"]), (expected, 1))
        wait_for("three banners", lambda: self.cluster.control("device", device=phone["first"])["banners"] == 3)


if __name__ == "__main__":
    unittest.main()
