"""No limit fills in silence, and a start says when it had to do without a channel."""

import json
import re
import unittest

from harness import APP, BINARY, ROOT, wait_for
from harness.phones import PhoneBench
from test_backends import START, UPDATE
from test_zeromq import ask, connect

SETTINGS = [f"LIMITS_{name}" for name in ("KEYS", "UPDATE_TOKENS", "TOPIC_STARTS", "TOKENS_PER_ACTIVITY", "PRODUCERS")]
SETTINGS += [f"PRODUCER_SERVER_{name}" for name in ("NAMES", "UPDATE_TOKENS", "DEVICE_TOKENS", "CHANNELS", "CONNECTIONS")]
# No setting lowers these, so only their counts and ceilings are checked.
FIXED = {"channels_per_app": 9_900, "starts_per_activity": 200_000}


class Bench(PhoneBench):
    def __init__(self):
        super().__init__(BINARY)

    def read(self, path, listener="HTTP"):
        """A page or the metrics, as the admin."""
        token, self._token = self._token, self.password
        with self.open(f"GET {path}", listener=listener) as response:
            self._token = token
            return response.read().decode()

    def limits(self, metric):
        rows = re.findall(rf'(?m)^carillon_limit_{metric}{{.*limit="(\w+)".* (\d+)$', self.read("/metrics", "PROBES"))
        return {name: int(value) for name, value in rows}

    def follow(self, topic, count):
        add = {"count": count, "app": "com.example.cricket", "tokens": "start", "attributes_type": "Match"}
        for number, token in enumerate(self.control("add-devices", **add)["tokens"]):
            device = {"user": f"{topic}-{number}", "device": "d", "topics": [topic], "os_version": "18.2"}
            self.call(f"POST {APP}/devices", device | {"start_token": token})

    def begin(self, name, query):
        self.call(f"POST {APP}/activities/{name}/events?{query}", START, name)
        wait_for("the start", lambda: not self.call(f"GET {APP}/activities/{name}")["funnel"]["in_progress"])
        return self.call(f"GET {APP}/activities/{name}")["funnel"]


class LimitTests(unittest.TestCase):
    def fill_to_eight(self, bench):
        bench.follow("gone", 8)
        for number in range(8):
            bench.call(f"POST {APP}/devices/remove", {"user": f"gone-{number}", "device": "d"})
        bench.follow("fans", 8)
        bench.begin("match", "topic=fans")
        for number in range(8):
            bench.begin(f"order-{number}", f"user=fans-{number}")
        for number in range(7):
            bench.call(f"PUT {APP}/channels/own-{number}")
        for token in bench.control("add-devices", count=8, app="com.example.cricket", tokens="activity")["tokens"]:
            bench.call(f"POST {APP}/activities/match/tokens", {"token": token})
        access = json.loads(bench.run("keys export"))
        for _ in range(8):
            ask(connect(self, access), "hello")

    def test_every_limit_warns_and_refusals_are_logged_once(self):
        table = (ROOT / "Docs/Reference/Limits.md").read_text().partition("| `limit` |")[2].partition("\n\n")[0]
        documented = {name for row in table.splitlines()[2:] for name in re.findall(r"`(\w+)`", row.split("|")[1])}
        bench = self.enterContext(Bench())
        for setting in [*SETTINGS, "LIMITS_DEVICE_TOKENS"]:
            bench.override(setting, "10 ")  # With a space, as an env file can leave it.
        bench.start()
        self.assertNotIn(" is using ", bench.run("status"))
        self.fill_to_eight(bench)

        ceilings = dict.fromkeys(documented, 10) | FIXED
        wait_for("the metrics", lambda: bench.limits("used").get("producer_connections") == 8, 30)
        self.assertEqual(bench.limits("ceiling"), ceilings)
        self.assertEqual({name for name, used in bench.limits("used").items() if used < 8}, {"starts_per_activity"})
        expected = len(documented) - len(FIXED)
        for show in (lambda: bench.run("status"), lambda: bench.read("/console/cluster")):
            wait_for("the warnings", lambda show=show: len(re.findall(r"is using \d+ of 10 ", show())) == expected, 30)

        statuses = []
        for number in range(50):
            with bench.open(f"POST {APP}/activities/more-{number}/events", UPDATE, "e") as response:
                statuses.append(response.status)
        self.assertEqual(statuses.count(202), 1)
        wait_for("the log", lambda: "Waiting helps only" in bench.log())
        self.assertEqual(bench.log().count("request refused at a limit"), 1)
        self.assertIn("server: this node holds", bench.log())

    def test_the_last_channels_go_to_large_audiences(self):
        bench = self.enterContext(Bench())
        bench.override("PRODUCER_SERVER_CHANNELS", "5")
        bench.start()
        bench.follow("few", 2)
        bench.follow("many", 100)
        topics = ["few"] * 4 + ["many"] * 3
        funnels = [bench.begin(f"match-{number}", f"topic={topic}") for number, topic in enumerate(topics)]
        self.assertEqual(
            [(funnel["accepted"], funnel["on_channel"], funnel.get("no_channel")) for funnel in funnels],
            [(2, 2, None)] * 3 + [(2, 0, "reserved")] + [(100, 100, None)] * 2 + [(100, 0, "limit")],
        )
        self.assertIn("reserve_channels", bench.run("why match-3", statuses=(0, 1)))
        self.assertIn("limit of channels", bench.run("why match-6", statuses=(0, 1)))
