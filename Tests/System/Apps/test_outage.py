"""What status, the audit log and `node --check` tell an operator on a bad day, on real nodes."""

import json
import shutil
import unittest

from harness import BINARY, RELEASES, Cluster, wait_for


class OutageTests(unittest.TestCase):
    def test_a_lost_quorum_is_named_and_a_failing_export_is_logged_once(self):
        with Cluster(BINARY, RELEASES / "0.4", 3) as cluster:
            cluster.start()
            cluster.stop(["n1", "n2"], kill=True)
            for name in ("n1", "n2"):
                shutil.rmtree(cluster.directory / "data" / name)
                cluster.start_node(name)

            def troubles():
                return json.loads(cluster.run("status -o json", statuses=(5,)))["troubles"]

            expected = "n1, n2 started with an empty data directory; the cluster's data survives on n3"
            wait_for("the diagnosis", lambda: troubles()[0]["text"].endswith(expected), pause=0.3)
            wait_for("the lease to end", lambda: "has no lease" in cluster.run("status --node n3", statuses=(5,)))

            def results():
                lines = [json.loads(line) for line in cluster.log("n3").splitlines() if '"what":"export"' in line]
                return [line["result"] for line in lines]

            cluster.run("export lost.ndjson --node n3 --timeout 1s", statuses=(69, 75))
            wait_for("the audit entry", results)
            self.assertEqual(sorted(results()), sorted(set(results())))

    def test_the_check_refuses_an_earlier_protocol_after_the_upgrade(self):
        with Cluster(BINARY, RELEASES / "0.4", 1) as node:
            node.start()
            database = node.directory / "data/n1/node.sqlite"
            # An older release reads the format from this place in SQLite's header, and 0.10 refuses all above 11.
            wait_for("the new format", lambda: int.from_bytes(database.read_bytes()[60:64]) > 11, seconds=30)
            node.run("node --check")
            node.override("CLUSTER_MESH_PROTOCOL", "previous")
            node.run("node --check", statuses=(5,))
