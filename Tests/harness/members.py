"""Three nodes that `node --container` sets up from variables, each in its own directory, and their callers."""

import contextlib
import http.client
import json
import secrets
import shutil
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .backend import sign
from .cluster import APP, BINARY
from .processes import Processes
from .waiting import free_ports, wait_for

TOKEN, KEY = "CARILLON_PRODUCER_TOKEN", "CARILLON_PRODUCER_KEY"
PASSWORD, PHONE_SECRET = "CARILLON_CONSOLE_PASSWORD", "CARILLON_PHONE_SECRET"
OVER_HTTP = (TOKEN, PASSWORD, PHONE_SECRET)


class Member(Processes):
    log_mode: str = "a"

    def __init__(self, name: str, ports: Iterator[int]) -> None:
        super().__init__(BINARY)
        self.name: str = name
        self.last_body: bytes = b""
        listeners = ("PRODUCERS", "CONTROL", "DATA", "HTTP", "PHONES", "PROBES")
        self.ports: dict[str, int] = {listener: next(ports) for listener in listeners}
        self.set(CARILLON_CONFIG="cluster.toml", CARILLON_NAME=name, CARILLON_THIS_NODE_ADVERTISE_AS="")
        for listener, port in self.ports.items():
            self.override(f"THIS_NODE_{listener}", f"tcp://127.0.0.1:{port}")
        self.callback(self._wait_for_simulator)

    def boot(self) -> None:
        self._spawn(self.name, ["node", "--container"])
        wait_for(self.name, self._readiness)

    def halt(self, kill: bool = True) -> None:
        self.stop(list(self.pids), kill)

    def lose_disk(self) -> None:
        self.halt()
        self._wait_for_simulator()
        shutil.rmtree(self.directory / "data")
        (self.directory / "cluster.toml").unlink()

    def wait_until_ready(self) -> None:
        wait_for(f"{self.name} to be ready", lambda: self._readiness() == 200, pause=0.1)

    def credentials(self) -> dict[str, str]:
        return dict(line.split("=", 1) for line in self.run("keys export --env").splitlines())

    def call(self, variable: str, value: str) -> int:
        """The status of a request from the kind of caller that uses this credential."""
        if variable == PASSWORD:
            return self._ask("HTTP", "GET /", value)
        if variable == PHONE_SECRET:
            claims = {"app": "cricket", "sub": secrets.token_hex(4), "device": "d", "exp": int(time.time()) + 600}
            return self._ask("PHONES", f"POST {APP}/devices", sign(claims, value.encode()), {"os_version": "18.2"})
        event = {"aps": {"event": "update", "content-state": {"n": 1}}}
        return self._ask("HTTP", f"POST {APP}/activities/a{secrets.randbelow(30)}/events", value, event)

    def statuses(self, credentials: dict[str, str]) -> list[int]:
        return [self.call(variable, credentials[variable]) for variable in OVER_HTTP]

    def _wait_for_simulator(self) -> None:
        """The simulator outlives a killed node for a moment, and still writes to its directory."""
        wait_for("the end of the node's simulator", lambda: not self._is_in_use())

    def _is_in_use(self) -> bool:
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if self.directory.samefile(process / "cwd"):
                    return True
        return False

    def _readiness(self) -> int | None:
        if not self.pids:
            raise AssertionError(f"{self.name} exited:\n{self.log(self.name)}")
        with contextlib.suppress(OSError):
            return self._ask("HTTP", "GET /ready", "")
        return None

    def _ask(self, listener: str, line: str, token: str, body: Any = None) -> int:
        headers = {"Authorization": f"Bearer {token}", "Idempotency-Key": secrets.token_hex(8)}
        connection = http.client.HTTPConnection("127.0.0.1", self.ports[listener], timeout=60)
        with contextlib.closing(connection):
            method, path = line.split()
            connection.request(method, path, body and json.dumps(body), headers)
            with connection.getresponse() as response:
                self.last_body = response.read()
                return response.status


@contextlib.contextmanager
def three_members(**variables: str) -> Iterator[list[Member]]:
    """A healthy cluster. n1 runs the simulator."""
    ports = free_ports()
    for key in ("SIMULATOR_SEND_PORT", "SIMULATOR_MANAGE_PORT"):
        variables[f"CARILLON_{key}"] = variables[f"CARILLON_ENVIRONMENT_{key}"] = str(next(ports))
    with Member("n1", ports) as n1, Member("n2", ports) as n2, Member("n3", ports) as n3:
        members = [n1, n2, n3]
        peers = ",".join(f"{member.name}=127.0.0.1:{member.ports['CONTROL']}" for member in members)
        for member in members:
            member.set(CARILLON_PEERS=peers, CARILLON_SIMULATOR_HOST="127.0.0.1", **variables)
            member.boot()
        n1.wait_until_healthy()
        yield members
