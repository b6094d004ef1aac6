"""Mistakes in a cluster's setup are named, and no recovery is advised for them."""

import secrets
import subprocess
import time
import unittest

from harness import BINARY, RELEASES, Cluster, free_ports, wait_for
from harness.members import Member


class MistakeTests(unittest.TestCase):
    def setUp(self) -> None:
        self.ports = free_ports()
        self.variables = {"CARILLON_SECRET": secrets.token_hex(32), "CARILLON_SIMULATOR_HOST": "127.0.0.1"}
        for key in ("SIMULATOR_SEND_PORT", "SIMULATOR_MANAGE_PORT"):
            self.variables[f"CARILLON_{key}"] = self.variables[f"CARILLON_ENVIRONMENT_{key}"] = str(next(self.ports))
        self.n1, self.n2, self.n3 = (self.enterContext(Member(name, self.ports)) for name in ("n1", "n2", "n3"))
        self.hosts = {"n1": self.n1, "n2": self.n2, "n3": self.n3}

    def boot(self, *members: Member) -> None:
        """Each advertises the ports of the host that the peers list for its name."""
        peers = ",".join(f"{name}=127.0.0.1:{host.ports['CONTROL']}" for name, host in self.hosts.items())
        for member in members:
            ports = self.hosts[member.name].ports
            member.override("THIS_NODE_ADVERTISE_AS", f"control={ports['CONTROL']},data={ports['DATA']}")
            member.set(CARILLON_PEERS=peers, **self.variables)
            member.halt()
            member.boot()

    def reports(self, member: Member, pattern: str) -> str:
        text = ""

        def is_reported() -> bool:
            nonlocal text
            text = member.run("status", statuses=(0, 5))
            return pattern in text

        wait_for(pattern, is_reported, pause=1)
        self.assertNotRegex(text, "[Rr]ecover|node remove")
        return text

    def test_a_missing_founder_and_a_path_as_the_secret(self) -> None:
        self.variables["CARILLON_SECRET"] = "/run/secrets/carillon_cluster_secret"
        self.boot(self.n1, self.n2)
        text = self.reports(self.n1, "waiting for n3 to connect")
        self.assertRegex(text, r"n2 +waiting\s+n3 +missing")
        self.assertNotIn("not responding", text)
        self.boot(self.n3)
        self.n1.wait_until_healthy()
        for text in (self.n1.run("status"), self.n1.run("doctor --skip cluster"), self.n1.log()):
            self.assertIn("CARILLON_SECRET looks like the path", text)
            self.assertNotIn("/run/secrets", text)

    def test_swapped_names(self) -> None:
        self.hosts |= {"n2": self.n3, "n3": self.n2}
        self.boot(self.n1, self.n2, self.n3)
        self.reports(self.n1, f"does not answer at its address tcp://127.0.0.1:{self.n3.ports['CONTROL']}")
        self.reports(self.n2, "the peers of n2 do not reach it")
        self.assertNotIn("recover", self.n1.run("doctor", statuses=(1,)))
        self.hosts |= {"n2": self.n2, "n3": self.n3}
        self.boot(self.n1, self.n2, self.n3)
        self.n1.wait_until_healthy()
        self.assertNotIn("address", self.n1.run("status"))

    def test_a_name_twice_and_a_volume_of_an_earlier_cluster(self) -> None:
        self.boot(self.n1, self.n2, self.n3)
        self.n1.wait_until_healthy()
        second = self.enterContext(Member("n3", self.ports))
        self.boot(second)
        self.reports(self.n1, "the other is waiting and connects from 127.0.0.1")
        self.reports(second, "another host has this name")

        self.n3.halt()
        for member in (second, self.n1, self.n2):
            member.lose_disk()
        earlier = (self.n3.directory / "data/n3").rename(self.n3.directory / "earlier")
        self.boot(self.n1, self.n2, self.n3)
        self.n1.wait_until_healthy()
        self.n3.override("THIS_NODE_DATA_DIR", str(earlier))
        self.boot(self.n3)
        for member in (self.n1, self.n3):
            self.reports(member, "the volume of n3 belongs to a different cluster")

    def test_a_first_start_in_1970(self) -> None:
        with Cluster(BINARY, RELEASES / "0.2", 1) as machine:
            machine.set_clock(100_000)
            self.n1.set(**{name: machine._variables[name] for name in ("LD_PRELOAD", "CARILLON_MACHINE_FILE")})
            self.n1.set(**self.variables | {"CARILLON_SECRET": ""})
            for listener, port in self.n1.ports.items():
                self.n1.override(f"NODE_N1_{listener}", f"tcp://127.0.0.1:{port}")
            self.n1.boot()
            self.n1.wait_until_healthy()
            self.reports(self.n1, "the clock of n1 has not been set")
            self.n1.halt(kill=False)
            machine.set_clock(int(time.time()))
            self.n1.boot()
            self.n1.wait_until_healthy()
            self.assertEqual(self.n1.statuses(self.n1.credentials()), [202, 200, 200])
            self.assertNotIn("has not been set", self.n1.run("doctor"))

    def test_stray_text_in_a_containers_variables(self) -> None:
        peers = "n1=127.0.0.1:11,n2=127.0.0.1:12,n3=127.0.0.1:13"
        valid = self.variables | {"CARILLON_CONFIG": "cluster.toml", "CARILLON_NAME": "n1", "CARILLON_PEERS": peers}
        for name, value, cause in [
            ("NAME", "n1 ", "ends with a space"), ("PEERS", peers + " # all", "includes a comment"),
            ("APP", 'ride"', "stray quote"), ("PHONE_SECRET", " " + secrets.token_hex(20), "begins with a space"),
            ("OUTPUT", "json ", "ends with a space"), ("APP_CRICKET_ENVIRONMENT", "simulator ", "ends with a space"),
        ]:
            result = subprocess.run(
                [self.n1.binary, "node", "--container", "--check"], env=valid | {f"CARILLON_{name}": value},
                cwd=self.n1.directory, capture_output=True, text=True, check=False,
            )
            self.assertRegex(result.stderr, f"CARILLON_{name}: .*{cause}")
