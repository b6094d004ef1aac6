"""Registrations, starts and updates that go on while a cluster changes."""

import contextlib
import itertools
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import workload
from harness import wait_for
from http_load import HTTPLoad, post
from mock_apns import MockAPNs
from nodes import Nodes
from producer import Producer

WORKERS = 4
# Beyond the numbers that the benchmarks use for their own devices and updates.
FIRST_DEVICE, FIRST_UPDATE = 15_000_000, 500_000


def register_singles(nodes: Nodes, apns: MockAPNs, count: int) -> None:
    """Creates the activities of `workload.single_event`, with one token each."""
    tokens = (workload.encode({"token": workload.token(workload.SINGLE_TOKEN, n)}) for n in range(count))
    requests = (post(f"activities/order-{n}/tokens", nodes.token, token.decode()) for n, token in enumerate(tokens))
    HTTPLoad(apns.directory, requests).send_all("kept", 0, nodes.http_ports.values())


class Orders:
    def __init__(self, producer: Producer, apns: MockAPNs) -> None:
        self._producer: Producer = producer
        self._apns: MockAPNs = apns
        self._numbers: Iterator[int] = itertools.count()

    @contextlib.contextmanager
    def running(self) -> Iterator[list[tuple[float, float]]]:
        """Yields a list of when each call began and when its push arrived, in seconds of the monotonic clock."""

        def work() -> None:
            while not finished.wait(0.2):
                pushes.extend(self._order(next(self._numbers)))

        finished, pushes = threading.Event(), []
        with ThreadPoolExecutor(WORKERS) as pool:
            workers = [pool.submit(work) for _ in range(WORKERS)]
            try:
                yield pushes
            finally:
                finished.set()
        for worker in workers:
            worker.result()

    def _order(self, number: int) -> list[tuple[float, float]]:
        producer, record = self._producer, self._apns.record
        device, serial, began = FIRST_DEVICE + number, FIRST_UPDATE + number, time.monotonic()
        producer.request("devices", workload.device(device).encode())
        producer.publish(f"ride-{number}", workload.start(), f"user=user-{device}")
        wait_for("a start", lambda: record.starts[device], 600, pause=0.01)
        started = time.monotonic()
        token = workload.token(workload.SINGLE_TOKEN, device)
        producer.request(f"activities/trip-{number}/tokens", workload.encode({"token": token}))
        producer.publish(f"trip-{number}", workload.update(serial=serial))
        wait_for("an update", lambda: record.update_answered_at[serial], 600, pause=0.01)
        return [(began, started), (started, time.monotonic())]
