"""The server side of the kit's and the Kotlin tests: one node, the simulator and a backend that signs JWTs and relays.

Each line on stdin is a JSON array of a method of Backend and its arguments. Each gets one line of JSON in response.
"""

import base64
import hmac
import json
import secrets
import subprocess
import sys
import time
from typing import Any

from .cluster import BINARY, RELEASES, Cluster
from .waiting import free_ports

NODE: str = """
config_version = 1
[node.n1]
data_dir = "data/n1"
phones = "tcp://127.0.0.1:{port}"
[admin.ops]
apps = ["*"]
[producer.scores]
apps = ["cricket"]
prefixes = ["match/"]
[simulator]
answer_delay_ms = 0
"""
APP: str = """
[app.{name}]
bundle_id = "com.example.{name}"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "data/simulator/AuthKey_SIMKEY0001.p8"
phone_keys = ["HS256=phone.secret"]
renew_after_ms = {renewal}
"""


def encode(data: bytes) -> bytes:
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def sign(claims: dict[str, Any], secret: bytes) -> str:
    message = b".".join(encode(json.dumps(part).encode()) for part in [{"alg": "HS256"}, claims])
    return (message + b"." + encode(hmac.digest(secret, message, "sha256"))).decode()


class Backend:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster: Cluster = cluster
        self._port: int = next(free_ports())
        self._secret: bytes = secrets.token_hex(32).encode()
        (cluster.directory / "phone.secret").touch(0o600)
        (cluster.directory / "phone.secret").write_bytes(self._secret)
        apps = APP.format(name="cricket", renewal=0) + APP.format(name="flight", renewal=1000)
        apps += APP.format(name="plugin", renewal=1000) + 'card_attribute = "url"\n'
        (cluster.directory / "cluster.toml").write_text(NODE.format(port=self._port) + apps)
        cluster.start()

    def url(self) -> str:
        return f"http://127.0.0.1:{self._port}"

    def sign(self, claims: dict[str, Any]) -> str:
        return sign(claims, self._secret)

    def call(self, line: str, body: Any = None) -> Any:
        return self._cluster.call(line, body, secrets.token_hex(8))

    def relay(self, line: str, body: str) -> dict[str, Any]:
        with self._cluster.open(line, body.encode() or None) as response:
            return {"status": response.status, "body": response.read().decode()}

    def simulator(self, command: str, fields: dict[str, Any]) -> Any:
        return self._cluster.control(command, **fields)

    def stop_node(self) -> None:
        self._cluster.stop(["n1"], kill=True)

    def start_node(self) -> None:
        self._cluster.start_nodes()

    def pause_between_polls(self) -> None:
        time.sleep(0.03)

    def serve(self) -> None:
        for line in sys.stdin:
            method, *arguments = json.loads(line)
            try:
                response = {"result": getattr(self, method)(*arguments)}
            except (AssertionError, OSError, subprocess.SubprocessError) as error:
                response = {"error": "\n".join([str(error), *self._cluster.log().splitlines()[-10:]])}
            print(json.dumps(response), flush=True)


if __name__ == "__main__":
    with Cluster(BINARY, RELEASES / "0.2", 1) as node:
        Backend(node).serve()
