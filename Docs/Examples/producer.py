"""A producer in plain pyzmq that survives a failover (Docs/Protocol/Producer.md).

    echo 'put {"state":{"home":1}}' | producer.py producer.json --activity match/7

Each line of the input is `put` or `end`, a space and the call's body. An event, as for a channel, is its ID, a space
and an APNs payload. Every response is printed. The exit status is 1 if a line was refused, or not acknowledged in time.
"""

import argparse
import itertools
import json
import socket
import sys
import time
from pathlib import Path
from typing import Any, NamedTuple

import zmq
import zmq.auth

# No shorter: a node may still apply a request that has waited for 2.5 s.
SILENCE_MS = 3000


class Node(NamedTuple):
    endpoint: str
    curve: list[bytes]  # Our public and secret key, and the node's public key.


def read_nodes(source: str, key_files: list[str]) -> list[Node]:
    if not source.startswith("tcp://"):
        access = json.loads(Path(source).read_bytes())
        pair = [access["public_key"].encode(), access["secret_key"].encode()]
        return [Node(node["endpoint"], [*pair, node["server_key"].encode()]) for node in access["nodes"]]
    if not key_files:
        return [Node(endpoint, []) for endpoint in source.split(",")]
    own, *servers = map(zmq.auth.load_certificate, key_files)
    return [Node(endpoint, [*own, key]) for endpoint, (key, _) in zip(source.split(","), itertools.cycle(servers))]


def needs_ipv6(endpoint: str) -> bool:
    """With IPv6 on, libzmq would not fall back to a name's IPv4 address."""
    try:
        socket.gethostbyname(endpoint.removeprefix("tcp://").rpartition(":")[0])
    except OSError:
        return True
    return False


class Session:
    """One connection to one node. It is replaced after any failure."""

    def __init__(self, node: Node) -> None:
        self.is_usable = True
        self.endpoint = node.endpoint
        self.numbers = itertools.count(1)
        self.socket = zmq.Context.instance().socket(zmq.DEALER)
        # A request that was given up must not arrive later.
        self.socket.linger, self.socket.tcp_maxrt, self.socket.sndtimeo = 0, SILENCE_MS + 500, 0
        # With heartbeats, libzmq can abort the process unless the receive queue is unlimited.
        self.socket.rcvhwm, self.socket.heartbeat_ivl, self.socket.heartbeat_timeout = 0, 5000, 15_000
        self.socket.ipv6 = needs_ipv6(node.endpoint)
        if node.curve:
            self.socket.curve_publickey, self.socket.curve_secretkey, self.socket.curve_serverkey = node.curve
        self.socket.connect(node.endpoint)

    def ask(self, command: str, *payload: bytes, **fields: Any) -> dict[str, Any]:
        seq = next(self.numbers)
        header = json.dumps({"command": command, "seq": seq, **fields}).encode()
        try:
            self.socket.send_multipart([b"CRL1", header, *payload])
        except zmq.Again:
            return self.lost("has refused the key")
        while self.socket.poll(SILENCE_MS):
            _, text, *frames = self.socket.recv_multipart()
            message: dict[str, Any] = json.loads(text)
            print(message["command"], *(frame.decode() for frame in [text, *frames]), flush=True)
            if message["command"] == "goaway":
                self.is_usable = False
            elif message.get("slug") == "hello-required":
                return self.lost("has restarted or stalled")
            elif message.get("slug") == "not-allowed" and "field" not in message:
                return self.lost("has refused the key")
            elif message.get("seq") == seq or message["command"] == "nack":
                return message
        return self.lost("did not respond; check that it runs, and the keys")

    def lost(self, reason: str) -> dict[str, Any]:
        self.is_usable = False
        return {"command": "nack", "text": f"{self.endpoint} {reason}", "retry_ms": 100}


class Producer:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.turns = itertools.count()
        self.session: Session | None = None

    def request(self, command: str, *payload: bytes, **fields: Any) -> dict[str, Any]:
        """Repeats a request until it succeeds, is refused for good, or runs out of time."""
        began = moved = time.monotonic()
        while True:
            response = self.attempt(command, *payload, **fields)
            if "retry_ms" not in response or time.monotonic() > began + self.options.timeout:
                return response
            # A node that keeps refusing may be cut off from the others.
            if self.session and time.monotonic() > moved + 5:
                self.session.is_usable, moved = False, time.monotonic()
            time.sleep(response["retry_ms"] / 1000)

    def attempt(self, command: str, *payload: bytes, **fields: Any) -> dict[str, Any]:
        if self.session is None or not self.session.is_usable:
            if self.session:
                self.session.socket.close()
            nodes = read_nodes(self.options.nodes, self.options.keys)  # Again, in case a key was replaced.
            self.session = Session(nodes[next(self.turns) % len(nodes)])
            if (greeting := self.session.ask("hello", client="producer.py"))["command"] != "ready":
                self.session.is_usable = False
                return greeting
        return self.session.ask(command, *payload, **fields)


def is_apns_payload(text: str) -> bool:
    try:
        return "aps" in json.loads(text)
    except (ValueError, TypeError):
        return False


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("nodes", help="the file from `carillon keys export`, or endpoints separated by commas")
    parser.add_argument("keys", nargs="*", help="with endpoints: OWN.key_secret, and then each NODE.key")
    parser.add_argument("--app", default="cricket")
    parser.add_argument("--channel", default="match/ipl-2024-final", help="default: %(default)s")
    parser.add_argument("--activity", help="publish to this activity instead of a channel")
    parser.add_argument("--timeout", type=float, default=30, help="seconds to keep trying each event")
    options = parser.parse_args()
    key = {"app": options.app} | ({"activity": options.activity} if options.activity else {"channel": options.channel})
    try:
        read_nodes(options.nodes, options.keys)
    except (OSError, ValueError, LookupError) as error:
        sys.exit(f"Cannot read the keys: {error}. `carillon keys export` writes them.")
    producer, status = Producer(options), 0
    for line in filter(None, map(str.strip, sys.stdin)):
        event, _, payload = line.partition(" ")
        is_call = event in ("put", "end") and not is_apns_payload(payload)
        if is_call:
            response = producer.request(event, payload.encode(), **key)
        else:
            response = producer.request("publish", payload.encode(), **key, id=event, receipts=True)
        if "retry_ms" in response:
            sys.exit(f"{event} was not acknowledged, and later events were not sent: {response['text']}")
        if response["command"] != "ack":
            print(f"{event} was refused: {response['text']}", file=sys.stderr)
            status = 1
        if not is_call:
            producer.request("get", **key)
            producer.request("status", **key, id=event)  # Unlike a receipt, this cannot get lost.
    if producer.session:
        producer.session.ask("bye")
    return status


if __name__ == "__main__":
    sys.exit(main())
