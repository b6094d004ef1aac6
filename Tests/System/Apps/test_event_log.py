"""The event log of three real nodes: what it records, who reports it, and what it forgets."""

import base64
import contextlib
import http.client
import json
import re
import subprocess
import time
import unittest
import uuid

from harness import APP, BINARY, wait_for
from harness.cluster import RELEASES, Cluster

GOOD = {"aps": {"event": "update", "content-state": {"private-key": "private-value"}}}
BAD = {"aps": {"event": "update", "contentState": {"private-key": "private-value"}}}


class LoggingCluster(Cluster):
    def ask(self, node, line, body=None, token=None):
        """The status and text of one node's response."""
        method, path = line.split()
        token = token or self._token
        basic = "Basic " + base64.b64encode(f":{token}".encode()).decode()
        headers = {"Authorization": f"Bearer {token}" if "/v1/" in path else basic, "Idempotency-Key": uuid.uuid4().hex}
        with contextlib.closing(http.client.HTTPConnection(*self.address(node, "HTTP"), timeout=60)) as connection:
            connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()

    def expect(self, status, *request):
        """Repeats a request that a busy machine has made fail."""
        wait_for(f"{status} for {request[1]}", lambda: self.ask(*request)[0] == status, 30, 0.5)

    def expect_text(self, path, text):
        """Asks slowly, because frequent pages use up the time that a busy node spends on queries."""
        wait_for(f"{text} in {path}", lambda: text in self.ask("n3", f"GET {path}")[1], 60, 2)

    def report(self, query=""):
        """A report that includes every node."""
        for _ in range(60):
            report = json.loads(self.ask("n1", f"GET /v1/log?limit=500&{query}")[1])
            if len(report.get("nodes", [])) == len(self.names):
                return report
            time.sleep(0.5)
        raise AssertionError(report)

    def entries(self, query, *fields):
        return [tuple(entry.get(field) for field in fields) for entry in self.report(query)["entries"]]

    def files(self):
        return [path.read_text() for path in self.directory.glob("data/*/event-log.ndjson")]

    def follow(self, *options):
        with (self.directory / "follower.log").open("w") as output:
            command = [self.binary, "log", "--follow", *options]
            process = subprocess.Popen(command, cwd=self.directory, env=self._variables, stdout=output, stderr=output)
        self._processes["follower"] = self.enter_context(process)
        self.callback(process.kill)


class EventLogTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(LoggingCluster(BINARY, RELEASES / "0.7", 3))
        cls.cluster.start()

    def refuse_everywhere(self, name):
        for node in self.cluster.names:
            self.cluster.expect(422, node, f"POST {APP}/activities/{name}/events", BAD)

    def subscribe(self, name, user):
        token = uuid.uuid4().hex * 2
        self.cluster.call(f"POST {APP}/activities/{name}/tokens", {"token": token, "user": user, "device": "d"})
        return token

    def test_an_invalid_put_is_found_by_its_user_and_goes_with_an_erasure(self):
        cluster = self.cluster
        cluster.expect(400, "n1", f"PUT {APP}/activities/trip-fay", {"state": {}, "users": ["fay"], "alert": "Soon"})
        wait_for("why", lambda: "bad-field (alert)" in cluster.run("why fay", statuses=(0, 1)), 60, 1)
        cluster.run("user erase fay --app cricket")
        wait_for("the erasure", lambda: "fay" not in cluster.run("log --failed"), 60, 1)

    def test_a_bad_deploy_shows_everywhere(self):
        cluster = self.cluster
        cluster.follow("--prefix", "order", "--reason", "lint-failed")
        self.subscribe("order", "anna")
        self.refuse_everywhere("order")
        verdict = "Carillon refused 3 events for order from ops"
        for text in ("order", "anna"):
            wait_for("why", lambda text=text: cluster.run(f"why {text}", statuses=(1,)).startswith(verdict), 60, 2)
        cluster.expect_text("/console/why?phone=anna", "Carillon refused 3 events")
        cluster.expect_text("/", "from ops: lint-failed")
        cluster.expect_text("/console/log?kind=refused", "<bdi>order</bdi>")
        self.assertEqual(cluster.entries("prefix=order&reason=lint-failed", "node"), [("n1",), ("n2",), ("n3",)])
        self.assertRegex(cluster.run("log --failed --since 1h"), r"refused +1 +ops +publish +cricket +order +- +lint-")
        self.assertRegex(cluster.run("metrics --node n2"), r"\ncarillon_requests_refused_total\S* [1-9]")
        cluster.wait_until_healthy()
        cluster.call(f"POST {APP}/activities/order/events", GOOD, "fixed")
        wait_for("the fix", lambda: "Earlier, Carillon refused" in cluster.run("why order", statuses=(0, 1)), 60, 2)
        self.assertEqual(cluster.entries("kind=accepted&prefix=order", "producer", "count"), [("ops", 1)])
        self.refuse_everywhere("order")
        wait_for("--follow", lambda: cluster.log("follower").count("lint-failed") == 6, 30)
        cluster.stop(["follower"], kill=False)

    def test_a_flood_on_the_web_thread_becomes_counts(self):
        cluster = self.cluster
        cursor = cluster.report()["cursor"]
        cluster.ask("n2", f"POST {APP}/events", '{"activity":"a","id":"1","private-key":1,"payload":{}}\n' * 300)
        cluster.expect(400, "n3", f"POST {APP}/activities/rare/events?priority=high&user=ben", GOOD)
        cluster.expect(401, "n3", f"POST {APP}/activities/private-name/events", GOOD, "wrong")
        found = cluster.entries(f"cursor={cursor}&kind=refused", "count", "reason", "detail", "activity", "user")
        self.assertEqual(sum(entry[0] for entry in found if entry[1] in ("bad-field", "token-unknown")), 302)
        self.assertLess(len(found), 50)
        self.assertIn((1, "bad-field", "priority", "rare", "ben"), found)
        self.assertNotIn("private", json.dumps(cluster.report()) + "".join(cluster.files()))

    def test_each_zeromq_refusal_and_admin_action_counts_once(self):
        cluster = self.cluster
        for node in cluster.names:
            cluster.run(f"get --app cricket --activity absent --as ops --node {node}", statuses=(65,))
            cluster.expect(200, node, f"POST {APP}/activities/once/tokens", {"token": uuid.uuid4().hex * 2})
        for query in ("prefix=absent&reason=unknown-key", "prefix=once&kind=admin&reason=ok"):
            self.assertEqual(cluster.entries(query, "node"), [("n1",), ("n2",), ("n3",)])
        cluster.run("publish --app cricket --activity wire --as ops -", json.dumps(BAD), statuses=(65,))
        self.assertEqual(cluster.entries("prefix=wire&reason=lint-failed", "request"), [("publish",)])

    def test_incident_commands_are_admin_actions(self):
        self.cluster.call(f"POST {APP}/activities/wrong/events", GOOD, "wrong")
        for command in ("app pause cricket", "activity end wrong --app cricket --yes", "app resume cricket"):
            self.cluster.run(command)
        found = self.cluster.entries("kind=admin&app=cricket&reason=ok", "request", "activity")
        self.assertLessEqual({("app pause", None), ("activity end", "wrong"), ("app resume", None)}, set(found))

    def test_failed_and_expired_pushes(self):
        cluster = self.cluster
        tokens = [self.subscribe("dead", f"fan{number}") for number in range(8)]
        cluster.call(f"POST {APP}/activities/dead/events", GOOD, "dead")
        cluster.call(f"POST {APP}/activities/late/events?expires_at_ms={int(time.time()) + 3}000", GOOD, "late")
        query = "kind=failed&prefix=dead&producer=ops&reason=BadDeviceToken"
        wait_for("failures", lambda: sum(count for (count,) in cluster.entries(query, "count")) >= 8, 30, 0.2)
        self.assertTrue(all(user.startswith("fan") for (user,) in cluster.entries(query, "user")))
        self.assertNotRegex(json.dumps(cluster.report()), "|".join(tokens))
        wait_for("the expiry", lambda: cluster.entries("kind=expired", "activity", "count") == [("late", 1)], 30, 0.2)

    def test_bad_queries_and_producers_are_refused(self):
        token = re.findall(r"crl_\w+", self.cluster.run("keys new --role producer --http scores"))[0]
        self.cluster.expect(403, "n1", "GET /v1/log", None, token)
        for query in ("limit=0", "kind=other", "view=erased"):
            self.assertEqual(self.cluster.ask("n1", f"GET /v1/log?{query}")[0], 400)
        self.cluster.run("log --since 5", statuses=(64,))

    def test_the_log_survives_a_stop_but_erased_names_do_not(self):
        cluster = self.cluster
        self.subscribe("erased-order", "erased-user")
        self.refuse_everywhere("erased-order")
        self.refuse_everywhere("kept")
        wait_for("the files", lambda: sum('"kept"' in text for text in cluster.files()) == 3, 30)
        totals = cluster.report("reason=lint-failed")["totals"]
        outage = f"producer=@nodes&cursor={cluster.report()['cursor']}"
        cluster.stop(["n3"], kill=False)
        report = json.loads(cluster.run("log -o json", statuses=(1,)))
        self.assertIn({"name": "n3", "reason": "no-answer"}, report["missing"])
        cluster.expect(200, "n1", f"POST {APP}/users/erase", {"user": "erased-user"})
        cluster.restart("n3")
        wait_for("the erasure", lambda: "erased-" not in "".join(cluster.files()), 60)
        self.assertNotIn("erased-", json.dumps(cluster.report()))
        self.assertEqual(cluster.report("reason=lint-failed")["totals"], totals)
        self.assertEqual(len(cluster.entries("prefix=kept&reason=lint-failed", "node")), 3)
        # A slow disk can lose n3's own entry about its stop.
        changes = {("n3", "node up", "started"), ("n1", "node up", "restarted")}
        fields = ("node", "request", "reason", "about")
        wait_for("the outage", lambda: {(*seen, "n3") for seen in changes} <= set(cluster.entries(outage, *fields)), 60)
        self.assertEqual(cluster.entries(f"{outage}&failed=true", "node"), [])


class MemoryTests(unittest.TestCase):
    def test_the_disk_is_used_unless_memory_is_chosen(self):
        cluster = self.enterContext(LoggingCluster(BINARY, RELEASES / "0.7", 1))
        cluster.start()
        self.assertTrue(cluster.report()["nodes"][0]["is_on_disk"])
        for storage, is_on_disk in (("memory", False), ("auto", True)):
            cluster.override("CLUSTER_EVENT_LOG", storage)
            cluster.restart("n1")
            self.assertEqual(cluster.report()["nodes"][0]["is_on_disk"], is_on_disk)
            self.assertEqual(bool(cluster.files()), is_on_disk)
