"""A producer with any number of requests in flight, to nodes of its choice. A refusal is an error."""

import asyncio
import collections
import contextlib
import itertools
import json
import re
from collections.abc import Iterator
from typing import Any, Self

import zmq.asyncio
import zmq.auth
from nodes import Nodes
from workload import encode


class OpenLoop(contextlib.AsyncExitStack):
    def __init__(self, nodes: Nodes) -> None:
        super().__init__()
        self._nodes: Nodes = nodes
        self._idle: dict[str, list[tuple[asyncio.StreamReader, asyncio.StreamWriter]]] = collections.defaultdict(list)
        self._sockets: dict[str, zmq.asyncio.Socket] = {}
        self._waiting: dict[int, asyncio.Future[dict[str, Any]]] = {}
        self._sequences: Iterator[int] = itertools.count(1)

    async def __aenter__(self) -> Self:
        await asyncio.gather(*map(self._greet, self._nodes.pids))
        return self

    async def post(self, node: str, path: str, body: bytes, event_id: str = "") -> None:
        if self._idle[node]:
            reader, writer = self._idle[node].pop()
        else:
            reader, writer = await asyncio.open_connection("127.0.0.1", self._nodes.http_ports[node])
            self.callback(writer.close)
        key = f"Idempotency-Key: {event_id}\r\n" if event_id else ""
        writer.write(
            f"POST /v1/apps/football/{path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n{key}"
            f"Authorization: Bearer {self._nodes.token}\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body
        )
        head = await reader.readuntil(b"\r\n\r\n")
        response = await reader.readexactly(int(re.findall(rb"(?i)content-length: *(\d+)", head)[0]))
        self._idle[node].append((reader, writer))
        if not head.startswith(b"HTTP/1.1 2"):
            raise RuntimeError(f"{path}: {response!r}")

    async def publish(self, node: str, activity: str, event_id: str, payload: bytes) -> None:
        await self._ask(node, {"command": "publish", "app": "football", "activity": activity, "id": event_id}, payload)

    async def _greet(self, node: str) -> None:
        keys = self._nodes.directory / "data/keys"
        socket = self._sockets[node] = zmq.asyncio.Context.instance().socket(zmq.DEALER)
        socket.curve_publickey, socket.curve_secretkey = zmq.auth.load_certificate(keys / "producer/scores.key_secret")
        socket.curve_serverkey = zmq.auth.load_certificate(keys / f"node/{node}.key")[0]
        socket.connect(f"tcp://127.0.0.1:{self._nodes.ports[node]['producers']}")
        self.callback(socket.close, linger=0)
        self.callback(asyncio.create_task(self._read(socket)).cancel)
        await self._ask(node, {"command": "hello"})

    async def _ask(self, node: str, header: dict[str, Any], *payloads: bytes) -> None:
        sequence = next(self._sequences)
        response = self._waiting[sequence] = asyncio.Future()
        frames = (b"CRL1", encode(header | {"seq": sequence}), *payloads)
        await self._sockets[node].send(b"CRLP" + b"".join(len(frame).to_bytes(2, "big") + frame for frame in frames))
        if (await response)["command"] == "nack":
            raise RuntimeError(response.result())

    async def _read(self, socket: zmq.asyncio.Socket) -> None:
        while True:
            if "seq" in (response := json.loads((await socket.recv())[len(b"CRLP..CRL1..") :])):
                self._waiting.pop(response["seq"]).set_result(response)
