"""An HTTP producer that retries as a backend would, and counts why."""

import collections
import contextlib
import http.client
import itertools
import json
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from nodes import Nodes
from workload import encode

BATCHES_IN_FLIGHT = 4
RETRY_SECONDS = 0.05


class Refused(RuntimeError):
    """A request, or a line of a batch, has failed for good."""


class Producer:
    """Spreads requests over the running nodes. Threads may share it."""

    def __init__(self, stack: contextlib.ExitStack, nodes: Nodes) -> None:
        self.retries: collections.Counter[str] = collections.Counter()
        self._stack: contextlib.ExitStack = stack
        self._nodes: Nodes = nodes
        self._turns: Iterator[int] = itertools.count()
        self._connections: dict[tuple[int, str], http.client.HTTPConnection] = {}

    def publish(self, activity: str, payload: Any, query: str = "") -> None:
        self.request(f"activities/{activity}/events?{query}".rstrip("?"), encode(payload), uuid.uuid4().hex)

    def funnel(self, activity: str) -> dict[str, Any]:
        return json.loads(self.request(f"activities/{activity}"))["funnel"]

    def post_all(self, path: str, batches: list[bytes]) -> None:
        with ThreadPoolExecutor(BATCHES_IN_FLIGHT) as pool:
            list(pool.map(lambda batch: self.request(path, batch), batches))

    def request(
        self, path: str, body: bytes | None = None, event_id: str = "", seconds: float = 60, method: str = "POST"
    ) -> bytes:
        """Returns once the request, and every line of a batch, has succeeded."""
        deadline = time.monotonic() + seconds
        while True:
            try:
                status, response = self._send(method if body else "GET", path, body, event_id)
                problems = _problems(status, response)
            except (OSError, http.client.HTTPException) as error:
                problems = [{"type": type(error).__name__, "retry_ms": 0}]
            if not problems:
                return response
            for problem in problems:
                is_temporary = "retry_ms" in problem or problem["type"] == "/v1/errors/draining"
                if not is_temporary or time.monotonic() > deadline:
                    raise Refused(f"{path}: {problem}")
            self.retries[" ".join(problems[0].get(key, "") for key in ("type", "detail")).strip()] += 1
            time.sleep(RETRY_SECONDS)

    def print_retries(self) -> None:
        """Prints the most common reasons since the last call."""
        for reason, count in self.retries.most_common(5):
            print(f"  retried {count} times: {reason}")
        self.retries.clear()

    def _send(self, method: str, path: str, body: bytes | None, event_id: str) -> tuple[int, bytes]:
        names = [name for name in self._nodes.pids if name in self._nodes.http_ports]
        name = names[next(self._turns) % len(names)]
        key = (threading.get_ident(), name)
        if key not in self._connections:
            self._connections[key] = http.client.HTTPConnection("127.0.0.1", self._nodes.http_ports[name], timeout=30)
            self._stack.callback(self._connections[key].close)
        connection = self._connections[key]
        headers = {"Authorization": f"Bearer {self._nodes.token}"}
        if event_id:
            headers["Idempotency-Key"] = event_id
        if body:
            headers["Content-Type"] = "application/x-ndjson" if body.endswith(b"\n") else "application/json"
        try:
            connection.request(method, f"/v1/apps/football/{path}", body, headers)
            response = connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException):
            connection.close()
            raise


def _problems(status: int, response: bytes) -> list[dict[str, Any]]:
    if status >= 300:
        return [json.loads(response)]
    lines = [json.loads(line) for line in response.splitlines()]
    failed = [line["answer"] for line in lines if line.get("status", 200) >= 300]
    # An update that a later revision has overtaken is as good as conflated.
    return lines[0].get("errors") or [problem for problem in failed if problem["type"] != "/v1/errors/superseded"]
