"""A cluster whose nodes run an old or a new binary, and its callers."""

import re
import threading
from pathlib import Path
from typing import Any

from harness import RELEASES, Cluster, Processes, wait_for

from .calls import APP_NAME, Call
from .checklist import Checklist
from .openapi import API
from .throttle import unthrottled
from .web import HTTP
from .zeromq import Session, ZeroMQ

CALLERS = {"producer": "scores", "admin": "ops"}
REGISTRY_SHARD = 4096
UNDECODABLE = re.compile(r"dropped peer message|cannot decode|undecodable", re.IGNORECASE)
SETTINGS = {
    "APP_CRICKET_IDENTIFY_CARDS": "true",
    "PRODUCER_SCORES_PREFIXES": "play-",
    "DELIVERY_CONNECTIONS": "2",
    "SIMULATOR_ANSWER_DELAY_MS": "0",
}


def recorded_release(binary: Path) -> Path:
    """The fixtures of the binary's release, or of the last one before it."""
    with Processes(binary) as probe:
        version = _numbers(re.findall(r"\d+\.\d+", probe.run("version"))[0])
    recorded = [path for path in RELEASES.glob("*.*/") if path.is_dir() and _numbers(path.name) <= version]
    return max(recorded, key=lambda path: _numbers(path.name))


def _numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


class Nodes(Cluster):
    """Starts with the old binary and its default configuration. The simulator and the commands keep it."""

    log_mode: str = "a"

    def __init__(self, old: Path, count: int) -> None:
        self.release: Path = recorded_release(old)
        super().__init__(old, self.release, count)
        self._old: Path = self.binary
        self.ages: dict[str, str] = dict.fromkeys(self.names, "old")
        self._tokens: dict[str, str] = {}
        self._sessions: dict[str, dict[str, Session]] = {}
        self._log_sizes: dict[str, int] = dict.fromkeys(self.names, 0)
        self._controlling: threading.Lock = threading.Lock()
        for setting, value in SETTINGS.items():
            self.override(setting, value)

    def create_keys(self) -> None:
        super().create_keys()
        token = re.findall(r"crl_\w+", self.run("keys new --role producer --http scores"))[0]
        self._tokens = {"admin": self._token, "producer": token}

    def start(self) -> None:
        super().start()
        for name in self.names:
            self._connect(name)
        api = API(self.call("GET /v1/openapi.json"))
        self.checklist: Checklist = Checklist(api, self.release, self._sessions["n1"]["admin"].ask)
        self._wait_until_balanced()

    def replace(self, name: str, binary: Path, age: str) -> None:
        """Follows the steps of a rolling upgrade."""
        self.run(f"status --may-stop {name} --within 120s")
        for session in self._sessions[name].values():
            session.close()
        self.stop([name], kill=False)
        self.binary, self.ages[name] = binary, age
        self.start_node(name)
        self.binary = self._old
        wait_for(name, lambda: self._is_listening(name, "HTTP"))
        self.wait_until_healthy()
        self._connect(name)
        self._wait_until_balanced()

    def control(self, command: str, **fields: Any) -> Any:
        """One at a time, since the socket's backlog is shorter than a round has threads."""
        with self._controlling:
            return super().control(command, **fields)

    def open_session(self, name: str, role: str) -> Session:
        """The caller must send `hello`."""
        keys = self.directory / "data/keys"
        endpoint = "tcp://{}:{}".format(*self.address(name, "PRODUCERS"))
        return Session(endpoint, *(next(keys.rglob(file)) for file in (f"{CALLERS[role]}.key_secret", f"{name}.key")))

    def transport(self, kind: str, name: str) -> HTTP | ZeroMQ:
        batches = kind.endswith("batch")
        if kind.startswith("HTTP"):
            return HTTP(self.address(name, "HTTP"), self._tokens, self.checklist, batches)
        return ZeroMQ(self._sessions[name], self.checklist, batches)

    def report(self, name: str, call: str, /, **fields: Any) -> Any:
        """An admin's query for the test's own use, which the checklist does not count."""
        response = unthrottled(lambda: self._sessions[name]["admin"].ask(Call(call, fields, "admin")))
        if response.refusal:
            raise AssertionError(f"{call} on {name}: {response.summary}")
        return response.document

    def owner(self, kind: str, key: str) -> str:
        """The node that responds for an activity or channel."""
        return self.report("n1", "node-status name", app=APP_NAME, **{kind: key})["node"]

    def shards(self) -> dict[int, tuple[str, int]]:
        """Each shard's owner and epoch."""
        return {row["shard"]: (row["owner"], row["epoch"]) for row in self.report("n1", "node-status shards")["shards"]}

    def registry_owner(self) -> str:
        return self.shards()[REGISTRY_SHARD][0]

    def coordinator(self) -> str:
        return self.report("n1", "node-status status")["cluster"]["coordinator"]

    def undecodable_messages(self) -> list[str]:
        """The log entries since the last call, and each node's count."""
        found = []
        for name, size in self._log_sizes.items():
            log = self.log(name)
            self._log_sizes[name] = len(log)
            found += [f"{name} logged: {line}" for line in log[size:].splitlines() if UNDECODABLE.search(line)]
        for name in self.names:
            # The log has only one such entry for each peer in a while.
            if count := self.report(name, "node-status status")["mesh"]["undecodable"]:
                found.append(f"{name} has failed to decode {count} peer messages since it started")
        return found

    def _connect(self, name: str) -> None:
        self._sessions[name] = {role: self.enter_context(self.open_session(name, role)) for role in CALLERS}
        for role, session in self._sessions[name].items():
            if (response := session.ask(Call("hello", {}))).refusal:
                raise AssertionError(f"hello of the {role} on {name}: {response.summary}")

    def _wait_until_balanced(self) -> None:
        def is_balanced() -> bool:
            report = self.report("n1", "placement status")
            return report["state"] == "balanced" and all(node["owned"] for node in report["nodes"])

        wait_for("balanced shards", is_balanced, pause=0.2)
        self.wait_until_healthy()
