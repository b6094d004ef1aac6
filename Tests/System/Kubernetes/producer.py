"""A producer that publishes at a fixed rate and never retries."""

import collections
import http.client
import itertools
import json
import queue
import select
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, Self

EVENTS_PER_SECOND = 50
TIMEOUT_SECONDS = 5


def update(value: str) -> dict[str, Any]:
    return {"aps": {"event": "update", "content-state": {"value": value}}}


class API:
    """The HTTP API of one app, with a pool of keep-alive connections."""

    def __init__(self, host: str, app: str, token: str) -> None:
        self._host = host
        self._app = app
        self._token = token
        self._idle: queue.LifoQueue[http.client.HTTPConnection] = queue.LifoQueue()

    def call(self, path: str, body: Any = None, event_id: str = "", keep_alive: bool = True) -> tuple[int, Any]:
        connection = self._pooled() if keep_alive else None
        connection = connection or http.client.HTTPConnection(self._host, 7781, timeout=TIMEOUT_SECONDS)
        headers = {"Authorization": f"Bearer {self._token}"}
        if body:
            headers |= {"Content-Type": "application/json", "Idempotency-Key": event_id}
        connection.request(
            "POST" if body else "GET", f"/v1/apps/{self._app}/{path}", body and json.dumps(body), headers
        )
        response = connection.getresponse()
        document = json.load(response)
        if keep_alive and not response.will_close:
            self._idle.put(connection)
        else:
            connection.close()
        return response.status, document

    def _pooled(self) -> http.client.HTTPConnection | None:
        """Skips connections that the server has closed, as HTTP libraries do."""
        try:
            while select.select([(connection := self._idle.get_nowait()).sock], [], [], 0)[0]:
                connection.close()
        except queue.Empty:
            return None
        return connection

    def count_missing(self, names: list[str]) -> int:
        """Counts the activities that do not have the state which a Producer published."""

        def is_missing(name: str) -> bool:
            status, document = self.call(f"activities/{name}/state")
            assert status in (200, 404), f"cannot read {name}: {document}"
            return status == 404 or document["payload"]["aps"]["content-state"] != {"value": name}

        with ThreadPoolExecutor(4) as pool:
            return sum(pool.map(is_missing, names))


@dataclass(frozen=True)
class Attempt:
    name: str
    started: float
    finished: float
    error: str | None


@dataclass(frozen=True)
class Report:
    requests: int
    acknowledged: list[str]
    errors: collections.Counter[str]
    longest_gap: float
    slowest_request: float


class Producer:
    """Publishes while its `with` block runs.

    Each event has its own activity, so that a later event cannot hide its loss. A slow request does not delay the next
    one. Every second request opens a new connection.
    """

    def __init__(self, api: API) -> None:
        self._api = api
        self._attempts: list[Future[Attempt]] = []
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run)
        self._started = self._stopped = time.monotonic()

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopped = time.monotonic()
        self._stop.set()
        self._thread.join()

    def report(self) -> Report:
        attempts = [future.result() for future in self._attempts]
        acknowledged = [attempt for attempt in attempts if not attempt.error]
        times = sorted([self._started, self._stopped, *(attempt.finished for attempt in acknowledged)])
        return Report(
            requests=len(attempts),
            acknowledged=[attempt.name for attempt in acknowledged],
            errors=collections.Counter(attempt.error for attempt in attempts if attempt.error),
            longest_gap=max(later - earlier for earlier, later in itertools.pairwise(times)),
            slowest_request=max(attempt.finished - attempt.started for attempt in attempts),
        )

    def _run(self) -> None:
        with ThreadPoolExecutor(EVENTS_PER_SECOND * TIMEOUT_SECONDS) as pool:
            while not self._stop.wait(self._started + len(self._attempts) / EVENTS_PER_SECOND - time.monotonic()):
                self._attempts.append(pool.submit(self._publish, len(self._attempts)))

    def _publish(self, number: int) -> Attempt:
        name = f"load-{self._started:.0f}-{number}"
        started = time.monotonic()
        clock = time.strftime("%H:%M:%S", time.gmtime())
        try:
            status, document = self._api.call(f"activities/{name}/events", update(name), name, number % 2 == 0)
            error = None if status == 202 else f"{clock} {status} {document['type']}"
        except (OSError, http.client.HTTPException) as failure:
            error = f"{clock} {type(failure).__name__}"
        return Attempt(name, started, time.monotonic(), error)
