"""Real nodes and an APNs simulator on loopback, run with the configuration file of a release."""

import contextlib
import http.client
import json
import os
import re
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .processes import Processes
from .waiting import accepts_connections, free_ports, wait_for

ROOT = Path(__file__).resolve().parents[2]
BINARY = Path(os.environ.get("CARILLON_BINARY", ROOT / ".build/debug/carillon"))
RELEASES = ROOT / "Tests/Fixtures/releases"
APP = "/v1/apps/cricket"


class Cluster(Processes):
    def __init__(self, binary: Path, release: Path, nodes: int) -> None:
        super().__init__(binary)
        self.names: list[str] = [f"n{number + 1}" for number in range(nodes)]
        self._token: str = ""
        (self.directory / "cluster.toml").write_bytes((release / f"cluster-{nodes}.toml").read_bytes())
        ports = free_ports()
        for name in self.names:
            for key in ("PRODUCERS", "CONTROL", "DATA", "HTTP", "PROBES"):
                self._variables[f"CARILLON_NODE_{name.upper()}_{key}"] = f"tcp://127.0.0.1:{next(ports)}"
        for key in ("SIMULATOR_SEND_PORT", "SIMULATOR_MANAGE_PORT"):
            self._variables[f"CARILLON_{key}"] = self._variables[f"CARILLON_ENVIRONMENT_{key}"] = str(next(ports))

    def set_clock(self, seconds: int) -> None:
        """Shifts the wall clock of the processes that start from now on."""
        library, state = self.directory / "machine.so", self.directory / "machine"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, ROOT / "Tests/Tools/faulty-machine.c"], check=True)
        state.write_bytes(struct.pack("qq", seconds - int(time.time()), 0))
        self._variables |= {"LD_PRELOAD": str(library), "CARILLON_MACHINE_FILE": str(state)}

    def use_first_release(self, binary: Path) -> None:
        """Runs 0.1, which has no HTTP listeners, from now on."""
        self.binary = binary.resolve()
        self._variables = {key: value for key, value in self._variables.items() if not key.endswith(("HTTP", "PROBES"))}

    def start(self) -> None:
        self.create_keys()
        self.start_simulator([])
        self.start_nodes()

    def create_keys(self) -> None:
        for owner in ["admin ops", "producer scores", *(f"node {name}" for name in self.names)]:
            self.run(f"keys new --role {owner}")
        self._token = re.findall(r"crl_\w+", self.run("keys new --role admin --http ops"))[0]

    def start_simulator(self, options: list[str]) -> None:
        self._spawn("simulator", ["apns-simulator", *options])
        wait_for("the simulator", lambda: accepts_connections(self.directory / "data/simulator/control.sock"))

    def start_nodes(self, listener: str = "HTTP") -> None:
        for name in self.names:
            self.start_node(name)
        wait_for("the nodes", lambda: all(self._is_listening(name, listener) for name in self.names))
        self.wait_until_healthy()

    def restart(self, name: str) -> None:
        self.stop([name], kill=True)
        self.start_node(name)
        wait_for(name, lambda: self._is_listening(name, "HTTP"))

    def control(self, command: str, **fields: Any) -> Any:
        """The simulator's response to a control command that must succeed."""
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile() as lines:
            connection.settimeout(120)
            connection.connect(str(self.directory / "data/simulator/control.sock"))
            connection.sendall(json.dumps({"command": command} | fields).encode() + b"\n")
            response = json.loads(lines.readline())
        if not response["ok"]:
            raise AssertionError(f"{command}: {response}")
        return response

    @contextlib.contextmanager
    def open(
        self, line: str, body: Any = None, key: str = "", listener: str = "HTTP"
    ) -> Iterator[http.client.HTTPResponse]:
        """Sends `METHOD PATH` to the first node as an admin."""
        headers = {"Authorization": f"Bearer {self._token}"} | ({"Idempotency-Key": key} if key else {})
        with contextlib.closing(http.client.HTTPConnection(*self.address("n1", listener), timeout=60)) as connection:
            method, path = line.split()
            connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
            with connection.getresponse() as response:
                yield response

    def call(self, line: str, body: Any = None, key: str = "") -> Any:
        """The JSON response to a request that must succeed."""
        for _ in range(5):
            with self.open(line, body, key) as response:
                status, text = response.status, response.read().decode()
            # A node that a busy machine has paused refuses changes for half a second.
            if status != 503 or "The node was paused" not in text:
                break
            time.sleep(0.5)
        if status >= 300:
            raise AssertionError(f"{line}: {status} {text}")
        return json.loads(text)

    def address(self, name: str, listener: str) -> tuple[str, int]:
        return "127.0.0.1", int(self._variables[f"CARILLON_NODE_{name.upper()}_{listener}"].rsplit(":", 1)[1])

    def _is_listening(self, name: str, listener: str) -> bool:
        if self._processes[name].poll() is not None:
            raise AssertionError(f"{name} exited:\n{self.log(name)}")
        with socket.socket() as probe:
            return probe.connect_ex(self.address(name, listener)) == 0
