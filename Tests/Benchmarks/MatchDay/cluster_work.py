"""The work of `scale-out` on one cluster. The mock APNs confirms that each push has arrived."""

import argparse
import collections
import contextlib
import functools
import time
from collections.abc import Iterator
from dataclasses import dataclass, field

import phones
import workload
from harness import wait_for
from http_load import HTTPLoad
from mock_apns import MockAPNs
from nodes import Nodes
from producer import Producer
from report import phase
from singles import KEY_INTERVAL_SECONDS

AUDIENCE_UPDATES = 3
# Storing and replicating go on after the last response, and belong to the work.
SETTLE_SECONDS = 0.5
# For each node. They keep it busy although it gathers requests.
PHONES_IN_FLIGHT = 160
# Work without a target, which a run with CPU shares does at full speed and leaves out.
PREPARATIONS = ("register", "tokens")


@dataclass
class Cost:
    """Wall time, and the CPU time of each node, in seconds."""

    items: int = 0
    seconds: float = 0
    cpu: collections.Counter[str] = field(default_factory=collections.Counter)

    @property
    def total(self) -> float:
        return sum(self.cpu.values())

    @property
    def busiest(self) -> float:
        return max(self.cpu.values())


class ClusterWork:
    def __init__(self, stack: contextlib.ExitStack, arguments: argparse.Namespace, apns: MockAPNs, nodes: int) -> None:
        """Only starts the nodes, so that several clusters can form at once."""
        self.costs: dict[str, Cost] = {}
        self._has_shares: bool = bool(arguments.cpu_share)
        self._nodes: Nodes = Nodes(
            stack, arguments.binary, apns, arguments.overrides, nodes, "plain", arguments.cpu_share, waits=False
        )
        self._producer: Producer = Producer(stack, self._nodes)
        self._apns: MockAPNs = apns
        self._rested_at: float = 0

    def wait_until_ready(self) -> None:
        self._nodes.wait_until_balanced()

    def stop(self) -> None:
        self._nodes.close()

    def start(self, devices: int) -> None:
        """All devices run iOS 17, so each needs its own push for every update."""
        self._apns.reset()
        producer, record = self._producer, self._apns.record
        batches = workload.batches(functools.partial(workload.device, all_on_ios_17=True), range(devices))
        with self._measure("register", devices):
            producer.post_all("devices", batches)
        with self._measure("start", devices):
            producer.publish("match-1", workload.start(), workload.AUDIENCE)
            wait_for("all starts", lambda: min(record.started, record.starts_answered) >= devices)
            wait_for("the start to finish", lambda: not producer.funnel("match-1")["in_progress"], pause=0.05)
        batches = workload.batches(workload.update_token, range(devices))
        with self._measure("tokens", devices):
            producer.post_all("activities/match-1/tokens", batches)
            self._update_audience(0, devices)
        if record.started_twice:
            raise RuntimeError(f"{record.started_twice} devices were started twice")

    def update(self, devices: int) -> None:
        for goals in range(1, AUDIENCE_UPDATES + 1):
            with self._measure("updates", devices):
                self._update_audience(goals, devices)

    def serve_phones(self, count: int) -> None:
        """Sends requests as fast as they are served. A device's first list is stored, and its second is routine."""
        in_flight = PHONES_IN_FLIGHT * len(self._nodes.phone_ports)
        lists, checks = (
            HTTPLoad(self._apns.directory, (phones.request(form, n) for n in range(count)), in_flight)
            for form in (phones.LIST, phones.CHECK)
        )
        for work, load in (("first lists", lists), ("routine lists", lists), ("checks", checks)):
            with self._measure(work, count):
                load.send_all("kept", 0, self._nodes.phone_ports)

    def _update_audience(self, goals: int, devices: int) -> None:
        record = self._apns.record
        self._producer.publish("match-1", workload.update(goals, goals + 1))
        wait_for("the update", lambda: record.reached[goals] - record.has_reached_channel(goals) >= devices)

    @contextlib.contextmanager
    def _measure(self, work: str, items: int) -> Iterator[None]:
        # Otherwise the pacing of a key would count as the time of its next update.
        time.sleep(max(0, self._rested_at - time.monotonic()))
        self._rested_at = time.monotonic() + KEY_INTERVAL_SECONDS + SETTLE_SECONDS
        if self._has_shares and work in PREPARATIONS:
            yield
            time.sleep(SETTLE_SECONDS)
            return
        pids = self._nodes.pids
        with self._nodes.limited(), phase(f"{work}, {len(pids)} nodes", pids | {"apns": self._apns.pid}) as usage:
            yield
            time.sleep(SETTLE_SECONDS)
        cost = self.costs.setdefault(work, Cost())
        cost.items += items
        cost.seconds += usage.seconds - SETTLE_SECONDS
        cost.cpu.update({name: usage.cpu[name] for name in pids})
        print(f"  largest node: {self._nodes.memory() / 1e6:.0f} MB")
        self._producer.print_retries()
