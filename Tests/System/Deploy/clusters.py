"""The clusters of Docs/Hosting.md in real containers: one on each host, start.sh and Compose.

    Deploy/containers.sh --run python3 Tests/System/Deploy/clusters.py
    ENGINE=docker PYTHONPATH=Tests python3 Tests/System/Deploy/clusters.py OneMachine

Each host is a network namespace with its own container network, so ports are published as on a real one.
"""

import json
import os
import re
import secrets
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import RELEASES, ROOT, wait_for

ENGINE, IMAGE = os.environ["ENGINE"], "localhost/carillon:latest"
PAGE = (ROOT / "Docs/Hosting.md").read_text().replace("\\\n", "")
SINGLE, MEMBER = re.findall(r"^docker (run .*) IMAGE$", PAGE, re.MULTILINE)
START = {"event": "start", "attributes-type": "Match", "attributes": {}, "alert": {"title": "Kick-off"}}


def run(*command, check=True, variables=None, stdin=""):
    result = subprocess.run(
        command, env=os.environ | (variables or {}), input=stdin, capture_output=True, text=True, timeout=300,
        check=False,
    )
    if check and result.returncode:
        raise AssertionError(f"{command}: status {result.returncode}\n{result.stdout}{result.stderr}")
    return result.stdout.strip() if check else result.stdout + result.stderr


class Container:
    def __init__(self, name, port=7781, network=""):
        self.name, self.port, self.network = name, port, network

    def on_host(self, *command):
        return run("nsenter", f"--net={self.network}", *command) if self.network else run(*command)

    def engine(self, *arguments, check=True, **variables):
        return run(ENGINE, *arguments, check=check, variables=variables | {"HOST_NETWORK": self.network})

    def carillon(self, command, check=True):
        return self.engine("exec", self.name, "carillon", *command.split(), check=check)

    def read(self, name):
        return self.engine("exec", self.name, "cat", f"/var/lib/carillon/single/data/{name}")

    def logs(self, text):
        wait_for(f"{text} in {self.name}'s log", lambda: text in self.engine("logs", self.name, check=False), pause=0.5)

    def settle(self, nodes):
        self.logs("node started")
        expected = f"healthy, .* {nodes} of {nodes} nodes responding"
        wait_for(expected, lambda: re.search(expected, self.carillon("status --exit-when-healthy --within 120s")))

    def call(self, path, token, *options):
        curl = ["curl", "-sS", "--fail-with-body", "--noproxy", "*", "--retry", "8"]
        return self.on_host(*curl, "--oauth2-bearer", token, *options, f"http://127.0.0.1:{self.port}{path}")

    def score(self, token, goals):
        aps = ({"event": "update"} if goals else START) | {"content-state": {"home": goals}}
        path = "/v1/apps/cricket/activities/final/events" + ("" if goals else "?user=anna")
        self.call(path, token, "-H", f"Idempotency-Key: goal-{goals}", "--json", json.dumps({"aps": aps}))

    def add_phones(self):
        for platform in ("", "--android"):
            self.carillon(f"apns-simulator add --user anna --within 60s {platform}")

    def shows(self, goals):
        def states():
            phones = json.loads(self.carillon('apns-simulator control {"command":"phones"}'))["phones"]
            return [card["state"] for phone in phones for card in phone["cards"]]

        wait_for(f"{goals} goals on both phones", lambda: states() == [{"home": goals}] * 2, 60, pause=0.3)


class Host(Container):
    def __init__(self, test, number):
        command = ["unshare", "--net", "sh", "-c", "echo && exec cat"]
        holder = test.enterContext(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        holder.stdout.readline()
        super().__init__(f"host{number}", network=f"/proc/{holder.pid}/ns/net")
        self.node, self.address = f"n{number}", f"10.0.0.{number}"
        run(*f"ip link add {self.name} up master hosts type veth peer name eth0 netns {holder.pid}".split())
        for step in ("link set lo up", "link set eth0 up", f"address add {self.address}/24 dev eth0"):
            self.on_host("ip", *step.split())
        self.engine("network", "create", "--disable-dns", self.name)
        test.addCleanup(self.lose_disk)

    def start(self, line, *options, secret="", network=None):
        line = re.sub(r"(--name|-v) carillon", rf"\1 {self.name}", line).replace("NAME=n1", f"NAME={self.node}")
        self.engine(*line.split(), "--network", network or self.name, *options, IMAGE, CARILLON_SECRET=secret)

    def lose_disk(self):
        self.engine("rm", "--force", "--time", "0", self.name, check=False)
        self.engine("volume", "rm", "--force", self.name, check=False)

    def is_open(self, port):
        with socket.socket() as probe:
            probe.settimeout(5)
            return probe.connect_ex((self.address, port)) == 0


class Clusters(unittest.TestCase):
    def test_one_container_grows_to_four_hosts(self):
        self.assertEqual(run("ip", "route", "show", "default"), "", "this needs a network namespace of its own")
        run("ip", "link", "add", "hosts", "address", "02:00:00:00:00:01", "up", "type", "bridge")
        self.addCleanup(run, "ip", "link", "delete", "hosts")
        run("ip", "address", "add", "10.0.0.254/24", "dev", "hosts")
        n1, n2, n3, n4 = hosts = [Host(self, number) for number in range(1, 5)]
        folder, secret = Path(self.enterContext(tempfile.TemporaryDirectory())), secrets.token_hex(32)

        n1.start(SINGLE)
        n1.settle(1)
        token, password = n1.read("token"), n1.read("console-password")
        key = json.loads(n1.carillon("keys export"))["secret_key"]
        n1.call("/v1/apps/cricket/devices", token, "--json", '{"user":"ben","device":"d1","topics":["red"]}')
        (folder / "credentials.env").write_text(n1.carillon("keys export --env"))
        n1.engine("stop", n1.name)
        n1.engine("rm", n1.name)

        three = f"{MEMBER} --env-file {folder}/credentials.env"
        # The fourth host publishes other ports.
        four = re.sub(r"-p 7(7[012]1):", r"-p 8\1:", three).replace("10.0.0.3", "10.0.0.3,n4=10.0.0.4:8711")
        n4.start(four, secret=secrets.token_hex(32))
        n3.start(three, secret=secret, network="host")
        n2.start(three, secret=secret)
        n1.start(three, "-p", "7443-7444:7443-7444", secret=secret)
        n1.settle(3)
        n1.add_phones()
        n2.score(token, 0)
        n1.shows(0)

        for host in (n1, n4):
            host.logs("secrets-differ")
        self.assertIn("has a different cluster secret than n4", n4.carillon("status", check=False))
        n4.engine("rm", "--force", "--time", "0", n4.name)
        n4.start(four, secret=secret)
        n4.settle(4)

        n2.lose_disk()
        (folder / "producer.json").write_text(n4.carillon("keys export"))
        access = json.loads((folder / "producer.json").read_text())
        self.assertEqual((access["secret_key"], access["nodes"][-1]["endpoint"]), (key, "tcp://10.0.0.4:8701"))
        producer = [sys.executable, ROOT / "Docs/Examples/producer.py", folder / "producer.json", "--activity", "final"]
        run(*producer, stdin='goal {"aps":{"event":"update","content-state":{"home":1}}}')
        n1.shows(1)
        n2.start(three, secret=secret)
        n2.settle(4)

        for host in hosts:
            self.assertIn('"d1"', host.call("/v1/apps/cricket/devices?user=ben", token))
            self.assertIn("Shards by owner", host.call("/console/cluster", password))
            self.assertIn("n3 of carillon", host.carillon("status --node n3", check=False))
            self.assertEqual([host.is_open(port) for port in (7781, 7771, 7791)], [False] * 3)
            self.assertNotRegex(host.engine("logs", host.name, check=False), f"{secret}|{token}|matches no setting")


class OneMachine(unittest.TestCase):
    """These need no root, and run on Docker too."""

    def setUp(self):
        self.assertEqual(self.listed("ps", "--all") + self.listed("volume", "ls"), [], "the test would delete these")

    def listed(self, *command):
        return run(ENGINE, *command, "--quiet", "--filter", "name=carillon").split()

    def remove_all(self):
        run(ENGINE, "rm", "--force", *self.listed("ps", "--all"), check=False)
        run(ENGINE, "volume", "rm", *self.listed("volume", "ls"), check=False)

    def test_start_sh_keeps_a_card_current(self):
        self.addCleanup(self.remove_all)
        run(ROOT / "Deploy/start.sh", "--engine", ENGINE, "--image", IMAGE, "--nodes", "3")
        self.survive_a_kill()

    def survive_a_kill(self):
        n1, n2 = Container("carillon"), Container("carillon-n2", 7782)
        n1.settle(3)
        token = n1.read("token")
        n1.engine("kill", n1.name)
        n2.add_phones()
        for goals in (0, 1):
            n2.score(token, goals)
            n2.shows(goals)
        n1.engine("start", n1.name)

    def compose(self):
        """The command, with the image that compose.yaml names."""
        run(ENGINE, "tag", IMAGE, re.search(r"image: (localhost/\S+)", (ROOT / "compose.yaml").read_text())[1])
        podman = os.environ.get("COMPOSE")
        return [podman, "--podman-path", ENGINE, "--in-pod", "false"] if podman else [ENGINE, "compose"]

    def test_compose_keeps_a_card_current(self):
        compose = [*self.compose(), "--profile", "more"]
        self.addCleanup(run, *compose, "down", "--volumes", "--timeout", "0")
        run(*compose[:-2], "up", "-d", "--no-build")
        self.survive_a_kill()
        n1, n4 = Container("carillon"), Container("carillon-n4", 7784)
        run(*compose, "up", "-d", "--no-build", "--no-deps", "n4")
        n4.settle(4)
        n1.carillon("node drain n4")
        n4.score(n1.read("token"), 2)
        n1.shows(2)
        self.assertIn("drained", n4.call("/console/cluster", n1.read("console-password")))

    def test_a_cluster_of_the_former_compose_file_keeps_its_data(self):
        self.assertEqual(run(ENGINE, "volume", "ls", "-qf", "name=deploy_n"), "", "the test would delete these")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        run("tar", "-xJf", RELEASES / "0.6/stored-3.tar.xz", "-C", folder)
        for name in ("n1", "n2", "n3"):
            self.addCleanup(run, ENGINE, "volume", "rm", f"deploy_{name}")
            options = ["-v", f"{folder / name}:/from:ro", "-v", f"deploy_{name}:/to", "--user", "0", "--entrypoint"]
            run(ENGINE, "run", "--rm", *options, "sh", IMAGE, "-c", "cp -a /from/. /to && chown -R 900:900 /to")
        self.addCleanup(self.remove_all)  # Compose keeps the volumes that it has not created.
        self.addCleanup(run, *self.compose(), "down", "--volumes", "--timeout", "0")
        # The page's first command stops the old containers.
        label = "com.docker.compose.project=deploy"
        waits = "trap exit TERM; sleep 600 & wait"
        old = run(ENGINE, "run", "-d", "--label", label, "--entrypoint", "sh", IMAGE, "-c", waits)
        self.addCleanup(run, ENGINE, "rm", "--force", old)
        self.move_to_the_new_compose_file()
        n1 = Container("carillon")
        self.assertIn("match/7", n1.call("/v1/apps/cricket/channels", n1.read("token")))

    def move_to_the_new_compose_file(self):
        [commands] = re.findall(r"^```\n(docker stop [^\n]*=deploy.*?)^```", PAGE, re.MULTILINE | re.DOTALL)
        commands = commands.replace("docker compose up -d", f"{' '.join(self.compose())} up -d --no-build")
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "cluster.env"
        file.write_text(re.search(r"^CARILLON_EXTRA_CONFIG=.*\n", PAGE, re.MULTILINE)[0])
        script = f'docker() {{ command {ENGINE} "$@"; }}\n' + commands.replace("IMAGE", IMAGE)
        run("bash", "-ec", script, variables={"CARILLON_ENV_FILE": str(file)})
        Container("carillon").settle(3)


if __name__ == "__main__":
    unittest.main()
