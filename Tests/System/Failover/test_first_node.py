"""Commands reach the cluster although the first configured node cannot serve them."""

import signal
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import BINARY, RELEASES, Cluster, wait_for
from harness.waiting import free_ports

# For the coordinator, a shard's owner, the registry and all owners.
COMMANDS = [
    "app pause cricket",
    "channel list",
    'put order {"n":1}',
    "activity end ride --yes",
    "user erase anna",
    "activity list",
]


class FirstNodeTests(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(Cluster(BINARY, RELEASES / "0.3", 3))
        self.ports = free_ports()

    def start_n1(self, process, **settings):
        """Starts a process as n1, with settings that the commands do not see."""
        before = dict(self.nodes._variables)
        for name, value in settings.items():
            self.nodes.override(f"NODE_N1_{name.upper()}", value)
        self.nodes._spawn(process, ["node", "--name", "n1"])
        self.nodes._variables = before

    def unused(self, *listeners):
        return {listener: f"tcp://127.0.0.1:{next(self.ports)}" for listener in listeners}

    def assert_commands_work(self):
        with ThreadPoolExecutor(len(COMMANDS)) as pool:
            for command, run in zip(COMMANDS, pool.map(self.nodes.attempt, COMMANDS), strict=True):
                self.assertEqual(run.returncode, 0, f"{command}: {run.stderr}")

    def wait_until_n1_refuses(self, cause):
        def refuses():
            return cause in self.nodes.attempt("app resume cricket --node n1 --timeout 1s").stderr

        wait_for(cause, refuses, pause=0.2)

    def test_commands_move_on_from_a_node_that_is_frozen_cut_off_or_on_a_former_volume(self):
        nodes = self.nodes
        nodes.start()
        nodes.run('put ride {"n":1}')

        nodes.signal("n1", signal.SIGSTOP)
        wait_for("the failover", lambda: nodes.attempt("activity list --node n2").returncode == 0, pause=0.2)
        self.assert_commands_work()

        nodes.stop(["n1"], kill=True)
        advertised = ",".join(f"{plane}={nodes.address('n1', plane.upper())[1]}" for plane in ("control", "data"))
        self.start_n1("n1", advertise_as=advertised, **self.unused("control", "data"))
        self.wait_until_n1_refuses("no-coordinator")
        self.assert_commands_work()
        urls = ",".join("http://{}:{}".format(*nodes.address(name, "HTTP")) for name in nodes.names)
        listed = nodes.attempt(f"app list --url {urls}", CARILLON_TOKEN=nodes._token)
        self.assertRegex(listed.stdout, "cricket +simulator +paused +0 +2 ")

        nodes.stop(["n1"], kill=True)
        self.start_n1("successor", data_dir="data/new", **self.unused("producers", "control", "data", "http", "probes"))
        wait_for("the successor", lambda: "joined" in nodes.log("successor"), pause=0.2)
        nodes.start_node("n1")
        self.wait_until_n1_refuses("removed from its cluster")
        self.assert_commands_work()
