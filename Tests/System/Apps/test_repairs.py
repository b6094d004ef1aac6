"""A backend that is locked out, and the commands that `why` prints for it (Docs/Put.md)."""

import json
import re
import time
import unittest

from harness import APP, BINARY, wait_for
from harness.phones import PhoneBench

ORDER = f"{APP}/activities/order"


class RepairTests(unittest.TestCase):
    def setUp(self):
        self.bench = self.enterContext(PhoneBench(BINARY, "--phones --environment simulator"))
        self.bench.add_android()
        self.bench.start()

    def put(self, number, **fields):
        call = {"state": {"n": number}, "revision": number, "run": 9, "users": ["anna"], "attributes_type": "Match"}
        with self.bench.open(f"PUT {ORDER}", call | fields) as response:
            return json.load(response)

    def follow(self, text):
        self.bench.run(re.search(r"`carillon ((activity|card) [^`]+)`", text)[1])

    def test_the_printed_commands_bring_the_right_card(self):
        bench, anna = self.bench, self.bench.add_phone("anna")
        self.put(1)
        bench.run('put order {"n":7}')
        self.assertEqual(self.put(2, revision=1000)["result"], "updated")
        bench.expect(anna, "state", [{"n": 2}])

        for _ in range(2):
            self.assertIn("usual for a late call", self.put(3)["detail"])
            for text in ("order", "anna"):
                self.assertNotIn("refused", json.loads(bench.run(f"why {text} -o json"))["verdict"])
            dry_run = bench.attempt("app resume cricket --dry-run").stderr
            for printed in (bench.run("why order"), dry_run):
                self.assertNotIn("activity reset", printed)
            self.assertIn("Late calls were dropped for 1 activity", dry_run)
        refusal = self.put(3)
        why = json.loads(bench.run("why anna -o json"))
        self.assertIn("3 calls for order were refused as superseded", why["verdict"])
        for text in (refusal["detail"], why["advice"]):
            self.assertIn(why["not_applied"][0]["command"], text)
        listed = json.loads(bench.run("app resume cricket --dry-run -o json"))["not_applied"]
        self.assertEqual(listed, why["not_applied"])
        self.follow(why["advice"])
        self.put(3)
        bench.expect(anna, "state", [{"n": 3}])

        bench.run("card end order --user anna")
        bench.expect(anna, "state", [])
        self.follow(bench.run("why anna"))
        bench.expect(anna, "state", [{"n": 3}])

        bench.run("activity end order --remove --yes")
        self.assertEqual(self.put(4)["type"], "/v1/errors/ended")
        self.assertIn("because the admin ", bench.run("why order"))
        self.follow(bench.run("why order"))
        self.put(4)
        bench.expect(anna, "state", [{"n": 4}])

        bench.call(f"POST {ORDER}/end", "[]", "end-1")
        self.assertEqual(json.loads(bench.run("activity reset --prefix o --yes -o json"))["reset"], 0)

    def test_androids_first_put_has_an_outcome(self):
        self.bench.add_phone("anna", platform="android")
        outcome = f"GET {ORDER}/events/{self.put(1)['id']}"
        wait_for("the outcome", lambda: self.bench.call(outcome)["outcome"] == "apns_accepted")
        self.assertIn("FCM accepted", self.bench.run("why anna"))
        self.assertNotIn("pending", self.bench.run("names"))

    def test_a_later_accepted_call_settles_a_refusal(self):
        bench, anna = self.bench, self.bench.add_phone("anna")
        self.put(1)
        bench.expect(anna, "state", [{"n": 1}])
        call = {"state": {"n": 1}, "run": 9}
        good, bad = {"activity": "order", "put": call}, {"activity": "order", "put": call | {"priority": 7}}

        def expect(count, is_verdict):
            def why():
                return bench.run("why order", statuses=(0, 1))

            wait_for("the refusal", lambda: f"Carillon refused {count} event" in why(), 60, 1)
            wait_for("the verdict", lambda: why().startswith("Carillon refused") == is_verdict, 60, 1)

        bench.call(f"POST {APP}/batch", {"events": [bad, good]})
        expect(1, is_verdict=False)
        bench.call(f"POST {APP}/batch", {"events": [good, bad]})
        expect(2, is_verdict=True)
        time.sleep(0.1)  # `why` takes a call within 50 ms of the batch for the batch's own.
        self.assertEqual(bench.call(f"PUT {ORDER}", call)["result"], "unchanged")
        expect(2, is_verdict=False)

    def test_a_put_for_a_topic_that_nobody_follows_fails_until_somebody_does(self):
        def outcome(ack):
            status = self.bench.call(f"GET {ORDER}/events/{ack['id']}")
            return status["outcome"], status.get("reason", "")

        for number in (1, 2):
            ack = self.put(number, users=None, topics=["team.rde"])
            wait_for("the outcome", lambda ack=ack: outcome(ack) == ("failed", "no-follower"), 60)
            wait_for("the broadcast", lambda: "pending" not in self.bench.run("names"), 60, 1)
            self.assertEqual(outcome(ack), ("failed", "no-follower"))
        self.assertIn("no device follows the topic team.rde", self.bench.run("why order", statuses=(1,)))
        self.bench.add_phone("anna", topics=["team.rde"])
        wait_for("the late start", lambda: outcome(ack)[0] == "apns_accepted", 60)
        self.assertIn("APNs accepted", self.bench.run("why order"))

    def test_a_null_command_in_a_batch_is_unset(self):
        items = [{"put": {"state": {}}, "end": None}, {"end": None}, {"put": None, "end": []}]
        results = self.bench.call(f"POST {APP}/batch", {"events": [{"activity": "a"} | item for item in items]})
        self.assertEqual([each.get("ack", {}).get("result") for each in results["results"]], ["opened", None, "ended"])
