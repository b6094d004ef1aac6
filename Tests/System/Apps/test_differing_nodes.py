"""Nodes that lack an app: they own no shards if they can avoid it, and never shorten a backup or a list."""

import json
import re
import unittest

from harness import BINARY, RELEASES, Cluster, wait_for

RIDE = "/v1/apps/ride"


class DifferingNodeTests(unittest.TestCase):
    def setUp(self):
        cluster = self.cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.4", 3))
        usual = cluster.directory / "cluster.toml"
        text = usual.read_text()
        (cluster.directory / "without.toml").write_text(text)
        usual.write_text(text + re.search(r"\[app.cricket].*?\.p8\"\n", text, re.DOTALL)[0].replace("cricket", "ride"))
        cluster.start()
        self.put_all(1)

    def put_all(self, state):
        for number in range(30):
            self.cluster.call(f"PUT {RIDE}/activities/trip-{number}", {"state": {"n": state}})

    def restart_without_the_app(self, *names):
        self.cluster.stop(names, kill=True)
        self.cluster.set(CARILLON_CONFIG="without.toml")
        for name in names:
            self.cluster.start_node(name)
        self.cluster.set(CARILLON_CONFIG="cluster.toml")

    def output(self, command, statuses=(0,)):
        return self.cluster.run(command, statuses=statuses, prefix=("sh", "-c", '"$@" 2>&1', "sh"))

    def wait_for_status(self, text):
        wait_for(text, lambda: text in self.output("status", range(128)), pause=0.3)

    def test_a_backup_is_whole_or_fails(self):
        cluster = self.cluster
        backup = cluster.directory / "backup.ndjson"

        self.restart_without_the_app("n3")
        self.wait_for_status("n3 gets no shards, because it alone started without [app.ride]")
        cluster.wait_until_healthy()
        cluster.run("status --may-stop n1 --within 60s")
        cluster.run("rebalance --wait --within 60s")
        self.put_all(2)
        self.assertEqual(len(json.loads(cluster.run("activity list --app ride -o json"))["activities"]), 30)
        self.assertNotIn("warning", self.output("export backup.ndjson"))
        whole = backup.read_text()
        self.assertEqual(len(set(re.findall(r"trip-\d+", whole))), 30)

        # Two against one is no reason to move shards, so both serve some that they cannot read.
        self.restart_without_the_app("n2")
        self.wait_for_status("has no [app.ride] section, but stores")
        cluster.run("rebalance --wait --within 60s")
        for command in ("export backup.ndjson", "activity list --app ride", "names", "import backup.ndjson"):
            self.assertRegex(self.output(command, range(1, 128)), r"n[23] .*has no \[app.ride]", command)
        self.assertEqual(backup.read_text(), whole)

        self.restart_without_the_app("n1")
        self.wait_for_status("n1 has no [app.ride] section")
        self.assertIn("warning: the export leaves out stored data of the app ride", self.output("export backup.ndjson"))
