"""A large audience on three real nodes: it is split, survives a crash, and comes back from an export."""

import json
import unittest
from collections import Counter
from typing import Any

from harness import APP, BINARY, RELEASES, Cluster, wait_for

BUNDLE: str = "com.example.cricket"
COUNT: int = 12_000
# Each has a channel, which counts as a destination of updates.
PARTITIONS: int = 12
MATCH: str = f"{APP}/activities/match"
ALERT: dict[str, Any] = {"alert": {"title": "Goal", "body": "1:0"}}


class PartitionTests(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster: Cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.3", 3))
        self.cluster.start()

    def load(self, path: str, lines: list[dict[str, Any]]) -> None:
        result = self.cluster.call(f"POST {path}", "\n".join(json.dumps(line) for line in lines))
        self.assertEqual(result["accepted"], len(lines), result)

    def publish(self, event: str, number: int, query: str = "", **fields: Any) -> Any:
        """Returns the event's final outcome."""
        aps = {"event": event, "content-state": {"n": number}} | ALERT | fields
        self.cluster.call(f"POST {MATCH}/events?{query}", {"aps": aps}, f"e{number}")
        line = f"GET {MATCH}/events/e{number}"
        wait_for("the outcome", lambda: self.cluster.call(line)["outcome"] not in ("accepted", "deferred"))
        return self.cluster.call(line)

    def exported_tokens(self, backup: str) -> Counter[int | None]:
        lines = [json.loads(line) for line in backup.splitlines()]
        # A key is exported again if its shard moves meanwhile, as when a busy machine pauses a node.
        tokens = {(line.get("partition"), line["token"]) for line in lines if line["type"] == "token"}
        return Counter(partition for partition, _ in tokens)

    def exported_channels(self, backup: str) -> set[tuple[str, int]]:
        lines = [json.loads(line) for line in backup.splitlines()]
        return {(line["channel"], line["instance"]) for line in lines if line["type"] == "activity_channel"}

    def test_a_split_activity_reaches_every_phone(self) -> None:
        phones = self.cluster.control("add-devices", count=COUNT, app=BUNDLE, tokens="start", attributes_type="Match", ios=17)
        follower = {"device": "d", "os_version": "17.2", "topics": ["red"]}
        self.load(
            f"{APP}/devices",
            [follower | {"user": f"u{n}", "start_token": token} for n, token in enumerate(phones["tokens"])],
        )
        started = self.publish("start", 1, "topic=red", **{"attributes-type": "Match", "attributes": {}})
        self.assertEqual((started["outcome"], started["reached"]), ("apns_accepted", COUNT))
        self.cluster.control("wait", tokens_of=BUNDLE, activities=COUNT, field="n", value=1)

        tokens = self.cluster.control("tokens", app=BUNDLE)["tokens"]
        lines = [{"token": token, "user": f"u{n}", "device": "d"} for n, token in enumerate(tokens)]
        self.load(f"{MATCH}/tokens", lines)
        self.assertEqual(self.publish("update", 2)["reached"], COUNT + PARTITIONS)
        report = self.cluster.call(f"GET {MATCH}")
        self.assertEqual((report["token_count"], report["funnel"]["token_reported"]), (COUNT, COUNT))

        backup = self.cluster.run("export")
        sizes = self.exported_tokens(backup)
        self.assertEqual((len(sizes), sizes.total()), (PARTITIONS, COUNT))
        self.assertNotIn(None, sizes)
        self.cluster.call(f"DELETE {MATCH}/state")
        self.assertEqual(self.exported_tokens(self.cluster.run("export")), Counter())
        self.cluster.run("import --resume -", backup)
        restored = self.cluster.run("export")
        self.assertEqual(self.exported_tokens(restored), sizes)
        self.assertEqual(self.exported_channels(restored), self.exported_channels(backup))

        self.cluster.stop(["n3"], kill=True)
        wait_for("the failover", self.has_failed_over)
        self.assertEqual(self.publish("end", 3)["reached"], COUNT + PARTITIONS)
        self.cluster.control("wait", tokens_of=BUNDLE, activities=COUNT, ended=True)

    def has_failed_over(self) -> bool:
        with self.cluster.open(f"GET {MATCH}") as response:
            return response.status == 200


if __name__ == "__main__":
    unittest.main()
