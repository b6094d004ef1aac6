"""What a node meets when its container is replaced: ports that are still taken, and commands on its volume."""

import socket
import subprocess
import unittest

from harness import free_ports, wait_for
from test_first_start import Volume
from test_installations import MEMBER, restart


class RestartTests(unittest.TestCase):
    def test_a_node_waits_for_each_port(self):
        with Volume() as volume:
            ports = dict(zip(("PRODUCERS", "DATA", "PHONES"), free_ports(), strict=False))
            volume.set(**MEMBER, **{f"CARILLON_NODE_N1_{it}": f"tcp://127.0.0.1:{port}" for it, port in ports.items()})
            holders = [volume.enter_context(socket.create_server(("127.0.0.1", port))) for port in ports.values()]
            volume._spawn("n1", ["node", "--container"])
            for count, holder in enumerate(holders, 1):
                wait_for("the warning", lambda it=count: volume.log().count("s for a port") == it)
                holder.close()
            wait_for("the node", lambda: "node started" in volume.log())

    def test_commands_on_a_clusters_volume_name_its_variables(self):
        with Volume() as volume:
            restart(volume, **MEMBER)
            volume.run("node --check")
            for command in ("node --check", "cluster recover --name n1 --accept-loss"):
                result = subprocess.run(
                    [volume.binary, *command.split()], cwd=volume.directory, env={}, capture_output=True, text=True,
                    timeout=60, check=False,
                )
                self.assertEqual(result.returncode, 64)
                self.assertRegex(result.stderr, "CARILLON_PEERS: is required.*CARILLON_NAME")
