"""Three nodes with a mock APNs of their own, and what a polling backend's calls cost them."""

import contextlib
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from harness import wait_for
from http_load import HTTPLoad
from mock_apns import MockAPNs
from nodes import Nodes
from report import cpu_seconds, phase

# The longest that an update's outcome waits for its write: twice DeferredOutcomes.waitMilliseconds, and its slack.
DEFERRAL_SECONDS_MAX = 41
QUIET_SECONDS = 4
# Slower replicas write after the ack, and the metrics follow later still.
TAIL_SECONDS = 1.5
# A load that takes longer than this has not run at its rate.
LATE_SECONDS_MAX = 2


@dataclass
class Cost:
    """`cpu` is in seconds. It and `flushes` are of all nodes together."""

    calls: int = 0
    seconds: float = 0
    cpu: float = 0
    flushes: int = 0
    pushes: int = 0

    @property
    def microseconds_per_call(self) -> float:
        return self.cpu / self.calls * 1e6

    @property
    def pushes_per_call(self) -> float:
        return self.pushes / self.calls

    def __add__(self, other: "Cost") -> "Cost":
        return Cost(**{name: value + getattr(other, name) for name, value in vars(self).items()})


class PolledCluster:
    """Runs until `stack` closes. Calls go to all nodes, at `per_second` together."""

    def __init__(self, stack: contextlib.ExitStack, binary: Path, per_second: float) -> None:
        self.apns: MockAPNs = MockAPNs(stack)
        self.nodes: Nodes = Nodes(stack, binary, self.apns, {})
        self.nodes.wait_until_balanced()
        self._per_second: float = per_second
        self._deferred_until: float = 0

    def prepare(self, requests: Sequence[str], results: Counter[str]) -> None:
        """Sends requests that are not measured, as fast as the nodes serve them."""
        self._send(HTTPLoad(self.apns.directory, requests), 0, results)

    def measure(
        self, name: str, requests: Sequence[str], results: Counter[str], is_delivered: Callable[[], bool] = lambda: True
    ) -> Cost:
        """Fails unless the acks have exactly these `results`, the nodes keep up, and `is_delivered` becomes true."""
        load = HTTPLoad(self.apns.directory, requests)
        flushes_before, pushes_before = self._counts()
        with phase(name, self.nodes.pids | {"apns": self.apns.pid}) as usage:
            seconds = self._send(load, self._per_second, results)
            wait_for(f"the pushes of {name}", is_delivered, seconds=30)
        if (late := seconds - len(requests) / self._per_second) > LATE_SECONDS_MAX:
            raise RuntimeError(f"{name}: the calls ended {late:.1f} s late; use an idle machine or a lower --scale")
        time.sleep(TAIL_SECONDS)
        flushes, pushes = self._counts()
        cpu = usage.total(self.nodes.http_ports)
        cost = Cost(len(requests), usage.seconds, cpu, flushes - flushes_before, pushes - pushes_before)
        print(f"  {cost.flushes:,} flushes, {cost.pushes:,} pushes, {cost.microseconds_per_call:.0f} µs a call")
        return cost

    def expect_deferred_writes(self) -> None:
        """Call it after updates to activities with few tokens, so that `settle` waits for their outcomes."""
        self._deferred_until = time.monotonic() + DEFERRAL_SECONDS_MAX

    def settle(self) -> float:
        """Waits until earlier calls cause no more flushes or pushes. Returns the idle nodes' CPU seconds per second."""
        print("waiting for deferred writes", flush=True)
        time.sleep(max(0, self._deferred_until - time.monotonic()))
        idle = 0.0

        def is_quiet() -> bool:
            nonlocal idle
            counts, cpu = self._counts(), self._cpu()
            time.sleep(QUIET_SECONDS)
            idle = (self._cpu() - cpu) / QUIET_SECONDS
            return self._counts() == counts

        wait_for(f"{QUIET_SECONDS} s without a flush or push", is_quiet)
        print(f"  the idle nodes use {idle:.3f} CPUs")
        return idle

    def _send(self, load: HTTPLoad, per_second: float, results: Counter[str]) -> float:
        sent = load.send_all("kept", per_second, self.nodes.http_ports.values())
        if sent.results != results:
            raise RuntimeError(f"the acks' results were {dict(sent.results)}, not {dict(results)}")
        return sent.seconds

    def _counts(self) -> tuple[int, int]:
        """Flushes and pushes so far. Each commit is one flush."""
        return self.nodes.metric("carillon_store_commits_total"), self.apns.record.pushes

    def _cpu(self) -> float:
        return sum(cpu_seconds(self.nodes.pids).values())
