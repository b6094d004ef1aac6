"""Activities with one token each, whose latency shows what a large audience costs everyone else."""

import contextlib
import math
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from harness import wait_for
from mock_apns import Record
from producer import Producer
from workload import SINGLE_TOKEN, encode, single_event, token

ACTIVITIES = 1000
BATCH = 10
BATCH_SECONDS = 0.05
# A key gets at most one push in this time.
KEY_INTERVAL_SECONDS = 1


class Singles:
    """The load is open-loop: latency counts from when an update was due, however late it was published."""

    def __init__(self, producer: Producer, record: Record) -> None:
        self._producer: Producer = producer
        self._record: Record = record
        self._due: list[float] = []
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(self._register, range(ACTIVITIES)))

    def warm_up(self) -> None:
        """Opens connections and proves the tokens, which would inflate the first latencies."""
        first = len(self._due)
        self._due += [time.monotonic()] * ACTIVITIES
        self._publish(first, ACTIVITIES)
        self._wait_for(range(first, len(self._due)))
        time.sleep(KEY_INTERVAL_SECONDS)

    @contextlib.contextmanager
    def running(self) -> Iterator[list[float]]:
        """Publishes during the block. Afterwards, the list holds every update's latency in seconds."""
        first, stop = len(self._due), threading.Event()
        latencies: list[float] = []
        with ThreadPoolExecutor(1) as thread:
            load = thread.submit(self._publish_until, stop)
            try:
                yield latencies
            finally:
                stop.set()
            load.result()
        serials = range(first, len(self._due))
        self._wait_for(serials)
        latencies += (self._answered_at(serial) - self._due[serial] for serial in serials)

    def _wait_for(self, serials: range) -> None:
        wait_for("the single-token updates", lambda: all(map(self._answered_at, reversed(serials))), pause=0.1)

    def _register(self, number: int) -> None:
        self._producer.request(f"activities/order-{number}/tokens", encode({"token": token(SINGLE_TOKEN, number)}))

    def _publish_until(self, stop: threading.Event) -> None:
        due, requests = time.monotonic(), []
        with ThreadPoolExecutor(64) as pool:
            while not stop.wait(due - time.monotonic()):
                requests.append(pool.submit(self._publish, len(self._due)))
                self._due += [due] * BATCH
                due += BATCH_SECONDS
        for request in requests:
            request.result()

    def _publish(self, first: int, count: int = BATCH) -> None:
        events = "".join(single_event(serial, ACTIVITIES) + "\n" for serial in range(first, first + count))
        self._producer.request("events", events.encode())

    def _answered_at(self, serial: int) -> float:
        """A conflated update counts as delivered with the one that replaced it. 0 until then."""
        times = self._record.update_answered_at[serial : len(self._due) : ACTIVITIES]
        return next(filter(None, times), 0) / 1e9


def p99(latencies: list[float]) -> float:
    return sorted(latencies)[math.ceil(len(latencies) * 0.99) - 1]
