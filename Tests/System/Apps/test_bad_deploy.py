"""Pauses an app on three nodes, ends its wrong activities and resumes it (Docs/Troubleshooting.md)."""

import json
import shutil
import time
import unittest

from harness import APP, BINARY, RELEASES, Cluster, wait_for

NAMES = [f"{kind}-{number}" for kind in ("order", "promo") for number in range(6)]


class BadDeployTests(unittest.TestCase):
    def cli(self, command):
        return json.loads(self.cluster.run(f"{command} -o json"))

    def cards(self):
        cards = [self.cluster.control("device", device=number)["activities"][0] for number in range(len(NAMES))]
        return [card["state"] if card["status"] == "active" else None for card in cards]

    def put_all(self, number):
        for name in NAMES:
            self.cluster.call(f"PUT {APP}/activities/{name}", {"state": {"n": number}})

    def test_a_pause_outlasts_restarts_and_lets_only_the_ends_pass(self):
        cluster = self.cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.4", 3))
        cluster.start()
        phones = cluster.control("add-devices", count=len(NAMES), app="com.example.cricket", tokens="activity")
        for name, token in zip(NAMES, phones["tokens"], strict=True):
            cluster.call(f"POST {APP}/activities/{name}/tokens", {"token": token})
        self.put_all(1)
        wait_for("the first states", lambda: self.cards() == [{"n": 1}] * 12)

        self.assertTrue(cluster.call(f"POST {APP}/pause")["is_paused"])
        self.assertTrue(cluster.call(f"POST {APP}/pause", {})["is_paused"])
        cluster.stop(cluster.names, kill=True)
        cluster.start_nodes()
        self.put_all(2)
        self.assertIn("the app cricket is paused", cluster.run("status"))
        self.assertIn("the app cricket is paused", cluster.run("why order-1"))
        self.assertEqual(self.cli("activity list --sort recent --limit 1")["activities"][0]["activity"], NAMES[-1])

        cluster.run("activity end --prefix promo", statuses=(64,))
        self.assertEqual(self.cli("activity end promo-0 promo-1 --remove --yes"), {"ended": 2, "cards": 2})
        self.assertEqual([self.cli("activity end --prefix promo --yes")["ended"] for _ in range(2)], [4, 0])
        wait_for("the ends", lambda: self.cards() == [{"n": 1}] * 6 + [None] * 6)
        self.assertNotIn("should show", cluster.run("why promo-0"))
        self.assertEqual(cluster.run("activity list --status held").count("live, held"), 6)
        self.assertEqual(self.cli("app resume cricket --dry-run")["cards"], 6)
        actions = {entry["request"] for entry in self.cli("log --kind admin")["entries"]}
        self.assertIn("activity end", actions)
        wait_for("a sample of the calls", lambda: self.cli("log --kind accepted")["entries"], pause=0.5)
        self.assertFalse(self.cli("app resume cricket")["is_paused"])
        wait_for("the latest states", lambda: self.cards() == [{"n": 2}] * 6 + [None] * 6)
        self.repair_a_channel()

    def broadcast(self, channel, number, query="", event="update"):
        line = f"POST {APP}/channels/{channel}/events?priority=10&revision={number}{query}"
        payload = {"aps": {"event": event, "content-state": {"n": number}}}
        with self.cluster.open(line, payload, f"{event}-{number}") as response:
            return response.status

    def says(self, command, status=0):
        result = self.cluster.attempt(command)
        self.assertEqual(result.returncode, status, result.stderr)
        return result.stdout + result.stderr

    def repair_a_channel(self):
        cluster = self.cluster
        channel = self.cli("channel create match")[0]["channel_id"]
        phone = cluster.control("add-devices", count=1, app="com.example.cricket", channel=channel)["first"]

        def card():
            return cluster.control("device", device=phone)["activities"][0]

        self.assertEqual([self.broadcast("match", number) for number in (900, 1, 2, 3)], [202, 409, 409, 409])
        wait_for("the wrong state", lambda: card()["state"] == {"n": 900})
        self.assertRegex(self.says("why match"), "^The last 3 events.* superseded.*\n.*carillon channel reset")
        self.assertIn("carillon channel reset", self.says("app resume cricket --dry-run"))
        self.assertIn("carillon channel reset --app cricket match", self.says("activity reset match --yes", 65))
        self.assertEqual(self.cli("channel reset match --yes"), {"reset": 1})
        self.assertEqual(self.broadcast("match", 3), 202)
        wait_for("the right state", lambda: card()["state"] == {"n": 3})
        self.assertIn("has not ended", self.says("channel delete match --dry-run"))

        cluster.run("app pause cricket")
        self.assertEqual(self.broadcast("match", 4, event="end"), 202)
        self.assertIn("unsent end", self.cli("channel delete match --dry-run")["warnings"][0])
        self.assertIn("carillon channel end --app cricket --prefix ma", self.says("activity end --prefix ma --yes"))
        self.says("channel end match", 64)
        self.says("channel end match typo --yes", 65)
        self.assertEqual([self.cli("channel end --prefix ma --yes")["ended"] for _ in range(2)], [1, 0])
        wait_for("the end", lambda: card()["status"] != "active")

    def test_a_permanent_channel_outlasts_the_settings_and_an_import(self):
        cluster = self.cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.4", 1))
        cluster.override("APP_CRICKET_DELETE_CHANNELS_AFTER_MS", "1000")
        cluster.start()
        foreign = cluster.control("create-channel", app="com.example.cricket", policy=0)["channel"]
        self.assertIn("delete_channels_after_ms", self.says(f"channel create adopted --id {foreign}"))
        for name in ("over", "plain", "team"):
            cluster.run(f"channel create {name} --storage none")
        self.assertTrue(cluster.call(f"PUT {APP}/channels/team?permanent=true")["permanent"])
        for name in ("team", "adopted", "over"):
            self.broadcast(name, 1, "&end_after_idle_s=1")

        def deletions():
            entries = self.cli("log --reason delete_channels_after_ms")["entries"]
            return [(entry["request"], entry["channel"]) for entry in entries]

        wait_for("the deletion", lambda: deletions() == [("channel deleted", "over")], pause=0.5)
        self.assertEqual([self.broadcast(name, 2) for name in ("team", "adopted")], [202, 409])

        before = self.cli("channel list")
        marks = [(channel["name"], channel["adopted"], channel["permanent"]) for channel in before]
        self.assertEqual(marks, [("adopted", True, False), ("plain", False, False), ("team", False, True)])
        (cluster.directory / "export.ndjson").write_text(cluster.run("export"))
        cluster.stop(cluster.names, kill=True)
        shutil.rmtree(cluster.directory / "data/n1")
        cluster.start_nodes()
        cluster.run("import export.ndjson")
        self.assertEqual(self.cli("channel list"), before)

    def test_responses_mean_what_they_say(self):
        cluster = self.cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.4", 1))
        cluster.start()
        for path in ("devices", "activities/a/tokens"):
            self.assertEqual(cluster.call(f"POST {APP}/{path}", "[]")["accepted"], 0)
            with cluster.open(f"POST /v1/apps/typo/{path}", "[]") as response:
                self.assertEqual(response.status, 404)
        with cluster.open("POST /v1/apps/typo/pause") as response:
            self.assertEqual(response.status, 404)
            code = json.load(response)["code"]
        wait_for("the refusals", lambda: self.cli(f"log --reason {code}")["entries"], pause=0.5)
        cluster.run("log --since 1s --until 1h", statuses=(64,))

        start = {"event": "start", "content-state": {}, "attributes-type": "T", "attributes": {}}
        start["alert"] = {"title": "Go"}
        later = int(time.time() + 3600) * 1000
        cluster.call(f"POST {APP}/activities/later/events?user=u&not_before_ms={later}", {"aps": start}, "start")
        token = cluster.control("add-devices", count=1, app="com.example.cricket", tokens="activity")["tokens"][0]
        cluster.call(f"POST {APP}/activities/late-bus/tokens", {"token": token})
        cluster.call(f"POST {APP}/activities/late-bus/events", {"aps": {"event": "update", "content-state": {}}}, "u")
        reset = cluster.attempt("activity reset --prefix late --remove --yes")
        self.assertIn("skips 1 with a scheduled start (later)", reset.stderr)
        self.assertIn("1 whose backend publishes events (late-bus)", reset.stderr)
        self.assertIn("Reset 1 activity", reset.stderr)
        cluster.run("activity forget late-bus --yes")
        cluster.call(f"POST {APP}/activities/later/schedule/cancel", {})
        shown = cluster.call(f"GET {APP}/activities/later")
        self.assertEqual((shown["state"], shown["is_cancelled"]), ("live", True))
        self.assertTrue(self.cli("activity list")["activities"][0]["is_cancelled"])
