"""Nodes under a real memory limit are filled until they refuse, lose a node, and restart. Needs root."""

import json
import os
import re
import signal
import subprocess
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from System.Apps.test_backup import APP, BackupNodes, update, wait_for

LIMIT = int(os.environ.get("LIMIT_MIB", "256")) << 20
ANY_STATUS = tuple(range(99))


def own_group() -> tuple[Path, str]:
    """This process's memory cgroup, and the name of its limit's file."""
    groups = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    if "memory" in groups:
        return Path("/sys/fs/cgroup/memory" + groups["memory"]), "memory.limit_in_bytes"
    return Path("/sys/fs/cgroup" + groups[""]), "memory.max"


class Limited(BackupNodes):
    def __init__(self, count: int = 3) -> None:
        super().__init__(count)
        parent, self._limit_file = own_group()
        self.groups: dict[str, Path] = {name: parent / f"{self.directory.name}-{name}" for name in self.names}
        try:
            for group in self.groups.values():
                group.mkdir()
                self.callback(group.rmdir)
                (group / self._limit_file).write_text(str(LIMIT))
        except OSError as error:
            self.close()
            raise unittest.SkipTest(f"cannot create a memory cgroup: {error}") from error
        self.override("LIMITS_KEYS", "5000000")

    def _spawn(self, name: str, arguments: list[str]) -> None:
        super()._spawn(name, arguments)
        if name in self.groups:
            (self.groups[name] / "cgroup.procs").write_text(str(self._processes[name].pid))

    def set_limit(self, mebibytes: int) -> None:
        (self.groups["n1"] / self._limit_file).write_text(str(mebibytes << 20))

    def run_beside(self, command: str) -> subprocess.CompletedProcess[str]:
        """Runs a shell command in n1's cgroup, as `docker exec` does. `$0` is the program."""
        script = f"echo $$ >{self.groups['n1']}/cgroup.procs; {command}"
        return subprocess.run(
            ["sh", "-c", script, self.binary], cwd=self.directory, env=self._variables, capture_output=True,
            text=True, timeout=600, check=False,
        )

    def write_csv(self, rows: int) -> None:
        with (self.directory / "devices.csv").open("w") as file:
            file.write("user,device,start_token,ordinary_token\n")
            file.writelines(f"u{n},d,a{n:0159x},b{n:063x}\n" for n in range(rows))

    def peaks(self) -> dict[str, int]:
        """The highest resident memory of each running node, in MiB."""
        texts = {n: Path(f"/proc/{self._processes[n].pid}/status") for n in self.names if self.is_running(n)}
        return {name: int(path.read_text().split("VmHWM:")[1].split()[0]) >> 10 for name, path in texts.items()}

    def is_running(self, name: str) -> bool:
        return self._processes[name].poll() is None

    def send(self, path: str, lines: list[dict[str, Any]]) -> str:
        with self.open(f"POST {APP}/{path}", "\n".join(json.dumps(line) for line in lines)) as response:
            return response.read().decode()

    def accepts(self, path: str, body: dict[str, Any], key: str = "") -> bool:
        with self.open(f"POST {APP}/{path}", body, key) as response:
            assert b"CRL-P136" not in response.read(), path
            return response.status < 300


class MemoryTests(unittest.TestCase):
    def fill(self, path: Callable[[int], str], line: Callable[[int], dict[str, Any]]) -> None:
        nodes = self.enterContext(Limited())
        nodes.start()
        nodes.call(f"POST {APP}/devices", {"user": "u", "device": "d", "start_token": "a1"})
        nodes.call(f"POST {APP}/activities/waiting/tokens", {"user": "u", "device": "d", "token": "b1"})
        nodes.call(f"POST {APP}/activities/kept/events", update(), "first")
        count, refused = 0, 0
        # Memory that is freed after a burst makes room again, so the first refusal is not the end.
        while refused < 200:
            response = nodes.send(path(count), [line(count + offset) for offset in range(1000)])
            refused = refused + 1 if "CRL-P136" in response else 0
            count += 1000 if refused == 0 else 0
        with nodes.open(f"POST {APP}/devices", {"device": "new", "start_token": "c1"}) as response:
            self.assertEqual((response.status, response.getheader("Retry-After")), (503, "30"))
        wait_for("the condition", lambda: "memory-full" in nodes.run("status -o json", statuses=ANY_STATUS))
        print(f"\n{count} accepted; peaks in MiB: full {nodes.peaks()}", end="")
        self.go_on(nodes, 2)
        stored = nodes.run("export").count("\n")
        self.assertGreater(stored, count)

        nodes.stop(["n3"], kill=True)
        wait_for("the failover", lambda: "4097 of 4097" in nodes.run("status", statuses=ANY_STATUS))
        self.go_on(nodes, 3)
        print(f", after a failover {nodes.peaks()}", end="")
        self.assertEqual([nodes.is_running(name) for name in nodes.names], [True, True, False])

        nodes.stop(["n1", "n2"], kill=True)
        for name in nodes.names:
            nodes._spawn(name, ["node", "--name", name])
        wait_for("the restart", lambda: "4097 of 4097" in nodes.run("status", statuses=ANY_STATUS))
        self.assertGreaterEqual(nodes.run("export").count("\n"), stored)
        print(f", after a restart {nodes.peaks()}")
        self.assertTrue(all(nodes.is_running(name) for name in nodes.names))
        wait_for(
            "an end",
            lambda: nodes.accepts("activities/kept/events", {"aps": update()["aps"] | {"event": "end"}}, "end"),
        )

    def go_on(self, nodes: Limited, step: int) -> None:
        device = {"user": "u", "device": "d"}
        wait_for("a new start token", lambda: nodes.accepts("devices", device | {"start_token": f"a{step}"}))
        wait_for(
            "a new update token", lambda: nodes.accepts("activities/waiting/tokens", device | {"token": f"b{step}"})
        )
        wait_for("an update", lambda: nodes.accepts("activities/kept/events", update(), f"e{step}"))

    def test_devices(self) -> None:
        self.fill(
            lambda _: "devices",
            lambda n: {"user": f"u{n}", "device": "d", "start_token": f"{n:0160x}", "topics": [f"t{n % 50}"]},
        )

    def test_update_tokens_of_one_activity(self) -> None:
        self.fill(lambda _: "activities/big/tokens", lambda n: {"user": f"u{n}", "device": "d", "token": f"{n:0160x}"})

    def test_update_tokens_of_many_activities(self) -> None:
        self.fill(
            lambda n: f"activities/a{n}/tokens", lambda n: {"user": f"u{n}", "device": "d", "token": f"{n:0160x}"}
        )

    def test_keys(self) -> None:
        self.fill(lambda _: "events", lambda n: {"activity": f"a{n}", "id": "e", "payload": update("x" * 300)})


class TooSmallTests(unittest.TestCase):
    def test_a_node_says_that_its_data_does_not_fit(self) -> None:
        nodes = self.enterContext(Limited(1))
        nodes.set_limit(1024)
        nodes.start()
        for batch in range(100):
            events = [{"activity": f"a{batch}-{n}", "id": "e", "payload": update("x" * 3000)} for n in range(250)]
            nodes.load("events", events)
        nodes.stop(["n1"], kill=False)

        nodes.set_limit(96)
        check = nodes.run_beside('exec "$0" node --check')
        self.assertEqual(check.returncode, 0, check.stderr)
        self.assertRegex(check.stderr, r"needs about \d+ MiB for its data, and its memory limit is 96 MiB")
        start = nodes.run_beside('exec "$0" node')
        self.assertEqual(start.returncode, -signal.SIGKILL)
        self.assertIn("data-exceeds-memory", start.stderr)

        nodes.set_limit(int(re.findall(r"at least (\d+) MiB", start.stderr)[0]))
        self.assertNotIn("data-exceeds-memory", nodes.run_beside('exec "$0" node --check').stderr)
        nodes.start_nodes()
        self.assertNotIn("memory-short", nodes.run("status -o json"))

    def test_an_import_stops_before_it_kills_the_node(self) -> None:
        nodes = self.enterContext(Limited(1))
        nodes.start()
        nodes.set_limit(48)
        nodes.write_csv(300_000)
        run = nodes.run_beside('exec "$0" import devices.csv --app cricket')
        self.assertEqual((run.returncode, nodes.is_running("n1")), (75, True), run.stderr[-500:])
        self.assertIn("import-memory-short", run.stderr)

    def test_an_import_beside_a_full_node_goes_on(self) -> None:
        nodes = self.enterContext(Limited(1))
        nodes.set_limit(160)
        nodes.start()
        nodes.write_csv(100_000)
        run = nodes.run_beside('exec "$0" import - --app cricket <devices.csv')
        self.assertEqual((run.returncode, nodes.is_running("n1")), (65, True), run.stderr[-500:])
        _columns, refused = run.stderr.splitlines()
        self.assertRegex(refused, r"^[\d,]+ rows were refused, the first at line \d+: the cluster is short of memory")


if __name__ == "__main__":
    unittest.main()
