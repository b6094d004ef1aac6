"""Nodes on loopback with default settings, which send to the mock APNs."""

import collections
import contextlib
import http.client
import json
import re
import secrets
from pathlib import Path
from typing import Any

from cpu_shares import PERIOD_US, CPUShares
from harness import Processes, free_ports, wait_for
from mock_apns import MockAPNs

NAMES = ("n1", "n2", "n3")
PHONE_SECRET = secrets.token_hex(32)
CONFIGURATION = """config_version = 1
[app.football]
bundle_id = "com.example.football"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "{directory}/provider.p8"
{phone_settings}
[environment.simulator]
send_host = "127.0.0.1"
send_port = {port}
manage_host = "127.0.0.1"
manage_port = {port}
ca_file = "{directory}/server.pem"
[producer.scores]
apps = ["football"]
prefixes = [""]
devices = [""]
starts = [""]
[admin.ops]
"""


class Nodes(Processes):
    """Runs until `stack` closes. `overrides` are environment variables for the nodes.

    With `phones`, which is plain or tls, each node has a phone listener and the app is set up for CarillonKit.
    With `cpu_share`, each node gets only so much of a CPU inside `limited`.
    """

    command_seconds_max: float | None = None
    log_mode: str = "a"

    def __init__(
        self, stack: contextlib.ExitStack, binary: Path, apns: MockAPNs, overrides: dict[str, str], count: int = 3,
        phones: str = "", cpu_share: float | None = None, waits: bool = True, period_us: int = PERIOD_US,
    ) -> None:
        super().__init__(binary)
        stack.enter_context(self)
        self.set(**overrides)
        self.http_ports: dict[str, int] = {}
        self.probe_ports: dict[str, int] = {}
        self.phone_ports: list[int] = []
        self._names: list[str] = [f"n{number + 1}" for number in range(count)]
        self._shares: CPUShares | None = CPUShares(self, self._names, cpu_share, period_us) if cpu_share else None
        self.ports: dict[str, dict[str, int]] = {}
        self._configure(apns, phones)
        for owner in ["admin ops", "producer scores", *(f"node {name}" for name in self._names)]:
            self.run(f"keys new --role {owner}")
        self.token: str = re.findall(r"crl_\w+", self.run("keys new --role producer --http scores"))[0]
        self._admin_token: str = re.findall(r"crl_\w+", self.run("keys new --role admin --http ops"))[0]
        stack.push(self._print_logs_after_error)
        for name in self._names:
            self.start_node(name)
        if waits:
            self.wait_until_healthy()

    def start_node(self, name: str) -> None:
        super().start_node(name)
        if self._shares:
            self._shares.add(name, self._processes[name].pid)

    def add_node(self, name: str) -> None:
        """The node has no HTTP listener, so producers keep to the others."""
        ports = zip(("producers", "control", "data"), free_ports(), strict=False)
        with (self.directory / "cluster.toml").open("a") as file:
            file.write(f'[node.{name}]\ndata_dir = "data/{name}"\n')
            file.writelines(f'{key} = "tcp://127.0.0.1:{port}"\n' for key, port in ports)
        self.run(f"keys new --role node {name}")
        self.start_node(name)

    def get(self, name: str, path: str) -> Any:
        """A node's response to an admin."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.http_ports[name], timeout=120)) as line:
            line.request("GET", f"/v1/{path}", headers={"Authorization": f"Bearer {self._admin_token}"})
            return json.load(line.getresponse())

    def metric(self, name: str) -> int:
        """The sum over all nodes of a metric that each has once."""
        total = 0
        for port in self.probe_ports.values():
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
                connection.request("GET", "/metrics")
                page = connection.getresponse().read().decode()
            total += int(re.findall(rf"^{name}\S* (\d+)", page, re.MULTILINE)[0])
        return total

    def logged(self, message: str) -> list[dict[str, Any]]:
        lines = (line for name in self._processes for line in self.log(name).splitlines())
        return [json.loads(line) for line in lines if f'"{message}"' in line]

    def limited(self) -> contextlib.AbstractContextManager[None]:
        return self._shares.enforced() if self._shares else contextlib.nullcontext()

    def wait_until_healthy(self, seconds: int = 180) -> None:
        super().wait_until_healthy(seconds)

    def wait_until_balanced(self) -> None:
        """A cluster is healthy before its last nodes have got their shards."""

        def is_balanced() -> bool:
            owners = collections.Counter(shard["owner"] for shard in json.loads(self.run("shards --all -o json")))
            counts = [owners[name] for name in self._names]
            return max(counts) - min(counts) <= 2

        self.wait_until_healthy()
        wait_for("the shards to be balanced", is_balanced, pause=0.5)
        self.wait_until_healthy()

    def owner(self, activity: str) -> str:
        return json.loads(self.run(f"shards --key football/activity/{activity} -o json"))["owner"]

    def registry_owner(self) -> str:
        """The registry is the last shard."""
        return json.loads(self.run("shards --all -o json"))[-1]["owner"]

    def memory(self, field: str = "VmRSS") -> int:
        """Bytes on the node that has the most."""
        pages = (Path(f"/proc/{pid}/status").read_text() for pid in self.pids.values())
        return max(int(re.findall(rf"{field}:\s+(\d+)", page)[0]) for page in pages) * 1024

    def _configure(self, apns: MockAPNs, phones: str) -> None:
        (self.directory / "phone.secret").write_text(PHONE_SECRET)
        phone_settings = 'phone_keys = ["HS256=phone.secret"]' if phones else ""
        text = CONFIGURATION.format(directory=apns.directory, port=apns.port, phone_settings=phone_settings)
        ports = free_ports()
        for name in self._names:
            listeners = dict(zip(("producers", "control", "data", "http", "probes"), ports, strict=False))
            self.ports[name] = listeners
            self.http_ports[name] = listeners["http"]
            self.probe_ports[name] = listeners["probes"]
            if phones:
                listeners["phones"] = next(ports)
                self.phone_ports.append(listeners["phones"])
            text += f'[node.{name}]\ndata_dir = "data/{name}"\n'
            text += "".join(f'{key} = "tcp://127.0.0.1:{port}"\n' for key, port in listeners.items())
            if phones == "tls":
                text += f'phones_certificate_file = "{apns.directory}/server.pem"\n'
                text += f'phones_key_file = "{apns.directory}/server.key"\n'
        (self.directory / "cluster.toml").write_text(text)

    def _print_logs_after_error(self, error: object, *_: object) -> None:
        for name in self._processes if error and self.directory.exists() else ():
            print(f"--- end of {name}.log", *self.log(name).splitlines()[-15:], sep="\n")
