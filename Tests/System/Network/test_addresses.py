"""Listeners on host names, IPv6 and late addresses, in namespaces with their own interfaces and /etc/hosts."""

import subprocess
import unittest

from harness import BINARY, RELEASES, Cluster, wait_for

UNSHARE = ["unshare", "--map-root-user", "--net", "--mount"]
HOSTS = "127.0.0.1 localhost\n127.0.1.1 own\n10.7.0.1 push_1\n10.7.0.9 push_1\nfd00::2 push2.internal\n"


@unittest.skipIf(subprocess.run([*UNSHARE, "true"], check=False).returncode, "namespaces are not available")
class AddressTests(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.6", 3))
        (cluster.directory / "hosts").write_text(HOSTS)
        script = f"ip link set lo up && mount --bind {cluster.directory}/hosts /etc/hosts && echo && exec cat"
        holder = subprocess.Popen([*UNSHARE, "sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.enterContext(holder).stdout.readline()
        self.inside = f"nsenter -t {holder.pid} -U -n -m --preserve-credentials --wdns={cluster.directory}"
        cluster.binary = cluster.directory / "carillon"
        cluster.binary.write_text(f'#!/bin/sh\nexec {self.inside} "{BINARY.resolve()}" "$@" 2>&1\n')
        cluster.binary.chmod(0o755)
        cluster.create_keys()
        cluster.start_simulator([])

    def listen(self, name, host):
        for listener in ("PRODUCERS", "CONTROL", "DATA", "PROBES"):
            port = self.cluster.address(name, listener)[1]
            self.cluster.override(f"NODE_{name.upper()}_{listener}", f"tcp://{host}:{port}")

    def test_a_cluster_forms_once_its_addresses_appear(self):
        for name, host in {"n1": "push_1", "n2": "push2.internal", "n3": "*"}.items():
            self.listen(name, host)
        self.cluster.override("NODE_N3_ADVERTISE_HOST", "fd00::3")
        for name in self.cluster.names:
            self.cluster.start_node(name)
        wait_for("the notice", lambda: "does not have the address fd00::2; waiting" in self.cluster.log("n2"))
        for address in ("10.7.0.1", "fd00::2", "fd00::3"):
            subprocess.run(f"{self.inside} ip address add {address} dev lo".split(), check=True)
        self.cluster.wait_until_healthy()

    def test_the_check_names_the_cause(self):
        for host, status, text in [
            ("10.7.0.1", 69, "does not have the address"), ("unknown.invalid", 69, "resolve-failed"),
            ("own", 0, "resolves to 127.0.1.1 here"), ("lo", 0, "can start"),
        ]:
            with self.subTest(host):
                self.cluster.override("NODE_N1_CONTROL", f"tcp://{host}:7711")
                self.assertIn(text, self.cluster.run("node --name n1 --check", statuses=(status,)))
        self.cluster.override("NODE_N1_ADVERTISE_HOST", "10.7.0.1:7711")
        self.assertRegex(self.cluster.run("node --name n1 --check", statuses=(78,)), "advertise_host.*without a port")


if __name__ == "__main__":
    unittest.main()
