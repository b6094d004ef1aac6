"""Moving to Carillon: data directories that the real 0.1 wrote, adopted channels and CSV files.

test_releases.py runs these tests too.
"""

import contextlib
import fcntl
import json
import sqlite3
import subprocess
import unittest
from typing import Any
from urllib.parse import quote

from harness import APP, BINARY, Cluster, wait_for
from legacy_data import BUNDLE, DELAY_SECONDS, RELEASE, add_phones, update_configuration
from stored_data import ALERT, payload

MATCH = f"{APP}/activities/match%2F"


class Migration(unittest.TestCase):
    def unpack(self, nodes: int, seconds_later: int) -> Cluster:
        cluster = self.enterContext(Cluster(BINARY, RELEASE, nodes))
        self.cluster: Cluster = cluster
        update_configuration(cluster)
        self.facts: Any = json.loads((RELEASE / f"stored-{nodes}.json").read_text())
        cluster.set_clock(self.facts["recorded_at"] + seconds_later)
        cluster.create_keys()
        self.tokens: dict[str, str] = add_phones(cluster)
        self.channels: list[str] = [self.create_channel(policy) for policy in (1, 0)]
        archive = RELEASE / f"stored-{nodes}.tar.xz"
        subprocess.run(["tar", "-xJf", archive, "-C", cluster.directory / "data"], check=True)
        return cluster

    def create_channel(self, policy: int) -> str:
        channel = self.cluster.control("create-channel", app=BUNDLE, policy=policy)["channel"]
        self.cluster.control("add-devices", count=1, app=BUNDLE, channel=channel)
        return channel

    def shown(self) -> dict[str, tuple[int, int]]:
        """The counter and the number of alerts of each phone that has received something since the migration."""
        shown = {}
        for device, name in enumerate([*self.tokens, "match/7", "match/8"]):
            for activity in self.cluster.control("device", device=device)["activities"]:
                if activity["state"]:
                    shown[name] = (activity["state"]["counter"], activity["rings"])
        return shown

    def check_migrated(self, scheduled: dict[str, tuple[int, int]]) -> None:
        cluster = self.cluster
        unsent = {"late": (5, 1), "match/7": (6, 0), "unsent": (7, 0), "ended": (8, 0)} | scheduled
        wait_for("the unsent events", lambda: self.shown().keys() >= unsent.keys())
        listed = cluster.call(f"GET {APP}/channels")["channels"]
        channels = [(entry["channel_id"], entry["storage"]) for entry in listed]
        self.assertEqual(channels, list(zip(self.channels, ["newest", "none"], strict=True)))
        state = json.loads(cluster.run("get --app cricket --activity match/sent -o json"))
        for field in self.facts["sent"].keys() - {"epoch"}:
            self.assertEqual(state[field], self.facts["sent"][field], field)
        self.assertTrue(cluster.call(f"POST {MATCH}sent/events?revision=6", payload(1), "first")["repeated"])
        self.assertEqual([start["state"] for start in cluster.call(f"GET {MATCH}started")["starts"]], ["pending"])
        devices = cluster.call(f"GET {APP}/devices")["devices"]
        self.assertEqual({entry["user"]: len(entry["tokens"]) for entry in devices}, {"started": 2, "unstarted": 1})
        self.assertEqual(self.shown(), unsent)
        for name in ("removed", "sent"):
            cluster.call(f"POST {MATCH}{name}/events", {"aps": payload(11)["aps"] | {"alert": ALERT}}, "next")
        wait_for("the next event", lambda: "sent" in self.shown())
        self.assertEqual(self.shown(), unsent | {"sent": (11, 1)})
        for name in cluster.names:
            with contextlib.closing(sqlite3.connect(cluster.directory / f"data/{name}/node.0.1.sqlite")) as kept:
                self.assertTrue(kept.execute("SELECT kind FROM journal UNION SELECT kind FROM latest").fetchall())

    def test_one_node_migrates_at_start(self) -> None:
        cluster = self.unpack(1, 120)
        # What a crash during an earlier migration leaves behind.
        directory = cluster.directory / "data/n1"
        (directory / "migration.tmp").mkdir()
        (directory / "migration.tmp/node.sqlite").write_text("half written")
        (directory / "node.0.1.sqlite").hardlink_to(directory / "node.sqlite")
        cluster.run("node --check")
        cluster.start_nodes()
        self.check_migrated({})
        self.assertFalse((directory / "migration.tmp").exists())
        # The producer of 0.1's configuration may still register devices and start activities.
        cluster.run("register abcd --as scores --app cricket --kind ordinary --user bob --device d")
        start = json.dumps(payload(1, "start"))
        cluster.run("publish --as scores --app cricket --activity match/new --event start --user bob -", start)
        self.check_adoption()
        self.check_csv()

    def test_three_nodes_migrate_by_command(self) -> None:
        cluster = self.unpack(3, DELAY_SECONDS + 10)
        data = cluster.directory / "data"
        cluster.run("node --name n1", statuses=(78,))
        with (data / "n2/node.lock").open() as running:
            fcntl.flock(running, fcntl.LOCK_EX)
            with self.assertRaisesRegex(AssertionError, "CRL-S100"):
                cluster.run("migrate")
        # The first voter gets the directory that fell behind, and another comes from a second host.
        (data / "n1").rename(data / "copy")
        (data / "n3").rename(data / "n1")
        with self.assertRaisesRegex(AssertionError, "node n1 is missing"):
            cluster.run("migrate")
        counts = json.loads(cluster.run("migrate --from data/copy --from ./data/n2 -o json"))
        self.assertEqual(counts, {"channels": 2, "states": 9, "tokens": 5, "devices": 2, "starts": 1})
        (data / "copy").rename(data / "n3")
        cluster.run("migrate")
        cluster.start_nodes()
        self.check_migrated({"scheduled": (9, 1), "unstarted": (10, 1)})
        self.check_adoption()

    def check_adoption(self) -> None:
        cluster, channel = self.cluster, self.create_channel(0)
        for refused, reason in [
            (f"match/9 --id {channel} --as scores", "CRL-P103"),
            (f"match/9 --id {channel} --storage newest", "storage policy is none"),
            (f"match/7 --id {channel}", "another channel ID"),
            (f"match/9 --id {self.channels[0]}", "belongs to match/7"),
            ("match/9 --id dHN0LXNyY2gtY2hubA==", "no such channel"),
        ]:
            with self.assertRaisesRegex(AssertionError, reason):
                cluster.run(f"channel create --app cricket {refused}")
        cluster.run(f"channel create --app cricket match/9 --id {channel} --node {cluster.names[-1]}")
        again = cluster.call(f"PUT {APP}/channels/match%2F9?channel_id={quote(channel)}")
        self.assertEqual((again["channel_id"], again["storage"]), (channel, "none"))
        cluster.call(f"POST {APP}/channels/match%2F9/events", payload(12), "adopted")
        cluster.control("wait", channel=channel, field="counter", value=12, timeout_ms=30_000)
        self.assertEqual(len(cluster.control("state")["channels"]), 3)

    def check_csv(self) -> None:
        rows = ["User ID;Push-to-Start Token;Topics", *(f'é{n};{n:064x};"a;b"' for n in range(2000)), "x;1,2E+63;a"]
        (self.cluster.directory / "devices.txt").write_text("\r\n".join(rows), encoding="utf-16")
        for option, size in [("--dry-run", 0), ("", 2000)]:
            result = json.loads(self.cluster.run(f"import devices.txt --app cricket -o json {option}", statuses=(65,)))
            self.assertEqual((result["accepted"], [error["line"] for error in result["errors"]]), (2000, [2002]))
            self.assertEqual(self.cluster.call(f"GET {APP}/topics/b")["size"], size)
        self.cluster.call(f"POST {APP}/devices/remove", {"user": "é0"})
        self.cluster.call(f"POST {APP}/users/erase", {"user": "é1"})
        again = "\n".join([*rows[:4], rows[4].replace("é3", "other")])
        result = json.loads(self.cluster.run("import - --app cricket -o json", again))
        self.assertEqual((result["accepted"], result["created"]), (4, 0))
        self.assertEqual([entry["line"] for entry in result["ignored"]], [2, 3, 5])

    def test_csv_names_every_ignored_and_refused_line_in_order(self) -> None:
        rows = ["start_token,language,token,topics", *(f"{n:064x},?" for n in range(1100)), "aa,,x:y", "bb,,,[a"]
        command = [BINARY, "import", "-", "--format", "csv", "--dry-run"]
        result = subprocess.run(command, input="\n".join(rows), capture_output=True, text=True, check=False)
        named = [line.split(":")[0] for line in result.stderr.splitlines() if line.startswith("line ")]
        self.assertEqual((result.returncode, named), (65, [f"line {n}" for n in range(2, 1104)]))


if __name__ == "__main__":
    unittest.main()
