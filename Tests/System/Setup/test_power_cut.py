"""What a container writes is on disk before it is used, and a cluster names what it lacks when it comes back."""

import os
import re
import secrets
import shutil
import subprocess
import unittest

from harness import free_ports, wait_for
from harness.members import Member, three_members


def can_trace() -> bool:
    strace = shutil.which("strace", path=os.defpath)
    return strace is not None and subprocess.run([strace, "true"], capture_output=True, check=False).returncode == 0


def status_with(member: Member, pattern: str) -> str:
    text = ""

    def is_reported() -> bool:
        nonlocal text
        text = member.run("status", statuses=(0, 5))
        return pattern in text

    try:
        wait_for(pattern, is_reported, pause=0.5)
    except TimeoutError as error:
        raise AssertionError(f"{error}\n{text}") from None
    return text


class SyncTests(unittest.TestCase):
    def assert_synced(self, member: Member, command: str, statuses: tuple[int, ...] = (0,)) -> None:
        """Every file is synced before it gets its name, and every directory after it has changed."""
        trace = member.directory / "trace"
        calls = "trace=/^(fsync|(rename|link|mkdir)(at2?)?)$"
        member.run(command, statuses=statuses, prefix=("strace", "-y", "-z", "-e", calls, "-o", str(trace)))
        synced, named, changed = set(), set(), set()
        for line in trace.read_text().splitlines():
            paths = [(member.directory / path).resolve() for path in re.findall(r'"([^"]+)"', line)]
            if match := re.match(r"fsync\(\d+<([^>]+)>", line):
                synced.add(match[1])
                changed.discard(match[1])
            elif paths:
                self.assertTrue(len(paths) == 1 or str(paths[0]) in synced, line)
                named.add(paths[-1])
                changed.add(str(paths[-1].parent))
        self.assertEqual(changed, set())
        self.assertGreater(len(named), 10)
        self.assertEqual(set(member.directory.resolve().rglob("*")) - named, {trace.resolve()})

    @unittest.skipUnless(can_trace(), "needs strace, and permission to use it")
    def test_init_and_a_first_start(self) -> None:
        ports = free_ports()
        with Member("n1", ports) as member:
            peers = f"n1=127.0.0.1:{member.ports['CONTROL']},n2=127.0.0.1:{next(ports)},n3=127.0.0.1:{next(ports)}"
            member.set(CARILLON_PEERS=peers, CARILLON_SECRET=secrets.token_hex(32), CARILLON_SIMULATOR_HOST="127.0.0.1")
            # The volume is set up first. Then the node stops, because it finds no backup.
            self.assert_synced(member, "node --container --restored", statuses=tuple(range(64, 79)))
        with Member("n1", ports) as member:
            self.assert_synced(member, "init")


class ReturnTests(unittest.TestCase):
    def test_a_forgotten_volume_a_power_cut_and_a_missed_key(self) -> None:
        with three_members(CARILLON_SECRET=secrets.token_hex(32)) as (n1, n2, n3):
            n3.halt()
            data = n3.directory / "data/n3"
            former = data.rename(n3.directory / "former")
            n3.boot()
            n3.wait_until_ready()
            n1.wait_until_healthy()

            for member in (n1, n2, n3):
                member.halt()
            n1._wait_for_simulator()
            n1.boot()
            text = status_with(n1, "Start the missing voters: n2, n3.")
            self.assertIn("1 of 3 nodes responding", text)
            self.assertRegex(n1.run("members"), r"n2 +missing +voter\s+n3 +missing +voter")

            shutil.rmtree(data)
            former.rename(data)
            n3.boot()
            n2.boot()
            wait_for("n3 to set its volume aside", (data / "node.old.sqlite").exists)
            n3.wait_until_ready()
            n1.wait_until_healthy()
            self.assertNotIn("different APNs keys", n1.run("status"))

            (key,) = n3.directory.glob("data/**/AuthKey_*.p8")
            original = key.read_bytes()
            new_key = ["openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"]
            key.write_bytes(subprocess.run(new_key, capture_output=True, check=True).stdout)
            n3.run("reload")
            self.assertIn("different APNs keys for [app.cricket]: one on n1, n2; another on n3", n1.run("status"))
            key.write_bytes(original)
            n3.run("reload")
            self.assertNotIn("different APNs keys", n1.run("status"))
