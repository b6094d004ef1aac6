"""Gives many activities three timeline entries, each due at one instant for all of them (Docs/Performance.md).

The reference is publishing such updates directly, from that instant on. CARILLON_BINARY names the build to measure.
Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import functools
import math
import os
import statistics
import sys
import time
from collections.abc import Sequence
from pathlib import Path

import workload
from harness import wait_for
from http_load import HTTPLoad, post
from mock_apns import DELAY_MS, MockAPNs
from nodes import Nodes
from producer import Producer
from report import Report, phase, show_medians

ENTRIES = 3
# A batch must stay below 1 MiB.
BATCH_LINES = 500
# Outcomes are stored, and pacing allows each key its next push.
REST_SECONDS = 3
PROBE_PAUSE_SECONDS = 0.1


class Parking:
    """Activities with one token each. A round is one update to each, which its serials identify."""

    def __init__(self, stack: contextlib.ExitStack, binary: Path, count: int, nodes: int) -> None:
        self._apns: MockAPNs = MockAPNs(stack)
        self.nodes: Nodes = Nodes(stack, binary, self._apns, {}, nodes)
        self.nodes.wait_until_balanced()
        self.longest_query: float = 0
        self._producer: Producer = Producer(stack, self.nodes)
        self._count: int = count
        tokens = (workload.encode({"token": workload.token(workload.SINGLE_TOKEN, n)}).decode() for n in range(count))
        requests = (post(f"activities/order-{n}/tokens", self.nodes.token, token) for n, token in enumerate(tokens))
        HTTPLoad(self._apns.directory, requests).send_all("kept", 0, self.nodes.http_ports.values())

    def publish(self, number: int, entry_times: Sequence[float] = ()) -> list[float]:
        """Publishes a round, whose timelines hold the next rounds. Returns each push's latency in seconds."""
        lines = [self._event(serial, entry_times) + b"\n" for serial in self._serials(number)]
        batches = [b"".join(lines[first : first + BATCH_LINES]) for first in range(0, len(lines), BATCH_LINES)]
        with phase("publish with timelines" if entry_times else "publish", self.nodes.pids):
            began = time.monotonic()
            self._producer.post_all("events", batches)
            wait_for("the updates", functools.partial(self._is_answered, number), pause=PROBE_PAUSE_SECONDS)
        time.sleep(REST_SECONDS)
        return self._lateness(number, began)

    def await_entry(self, number: int, due: float) -> list[float]:
        """`due` is in Unix seconds. Returns each push's lateness, and queries an activity meanwhile."""
        if time.time() > due:
            raise RuntimeError("the entries were due before the last round had ended; the machine is too busy")
        time.sleep(due - time.time())
        began = time.monotonic() - (time.time() - due)

        def is_done() -> bool:
            asked = time.monotonic()
            self._producer.request("activities/order-0")
            self.longest_query = max(self.longest_query, time.monotonic() - asked)
            return self._is_answered(number)

        with phase("entries", self.nodes.pids):
            wait_for("the entries", is_done, pause=PROBE_PAUSE_SECONDS)
        return self._lateness(number, began)

    def _serials(self, number: int) -> range:
        return range(number * self._count, (number + 1) * self._count)

    def _event(self, serial: int, entry_times: Sequence[float]) -> bytes:
        fields = {"activity": f"order-{serial % self._count}", "id": str(serial), "priority": 10}
        timeline = [
            {"at_ms": round(due * 1000), "payload": workload.update(serial=serial + ahead * self._count)}
            for ahead, due in enumerate(entry_times, 1)
        ]
        extra = {"timeline": timeline} if timeline else {}
        return workload.encode({**fields, "payload": workload.update(serial=serial), **extra})

    def _answered_at(self, number: int) -> list[int]:
        serials = self._serials(number)
        return list(self._apns.record.update_answered_at[serials.start : serials.stop])

    def _is_answered(self, number: int) -> bool:
        return all(self._answered_at(number))

    def _lateness(self, number: int, since: float) -> list[float]:
        """Until the push arrived at the mock, which responds later."""
        return [answered / 1e9 - DELAY_MS / 1000 - since for answered in self._answered_at(number)]


def percentile(rounds: list[list[float]], share: float) -> float:
    """The median over the rounds."""
    return statistics.median(sorted(times)[math.ceil(len(times) * share) - 1] for times in rounds)


def measure(parking: Parking, count: int, report: Report) -> None:
    direct = [parking.publish(number) for number in range(ENTRIES)]
    before = parking.nodes.memory()
    seconds = max(map(max, direct))
    first = math.ceil(time.time() + 6 * seconds + 3 * REST_SECONDS)
    times = [first + index * math.ceil(2 * seconds + REST_SECONDS) for index in range(ENTRIES)]
    parking.publish(ENTRIES, times)
    grown = parking.nodes.memory() - before
    entries = [parking.await_entry(number, due) for number, due in enumerate(times, ENTRIES + 1)]
    for name, share in (("p50", 0.5), ("p99", 0.99), ("max", 1.0)):
        reference = percentile(direct, share)
        report.compare(f"Published directly, {name}", reference, None, "s")
        report.add(f"Entries' lateness, {name}", percentile(entries, share), max(1, reference), "s")
    report.add_at_least("Earliest entry, after its time", min(map(min, entries)) * 1000, 0, "ms")
    report.add("Longest query while entries are due", parking.longest_query, 1, "s")
    report.compare("Largest node's memory per activity", before / count, None, "B", "includes the empty node")
    report.compare("Its growth per timeline", grown / count, None, "B")


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh timelines", description=__doc__)
    parser.add_argument("--activities", type=int, default=100_000, help="100 to 140,000 (default: 100,000)")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=3, help="the size of the cluster (default: 3)")
    arguments = parser.parse_args()
    count = arguments.activities
    if not 100 <= count <= 140_000:
        parser.error("--activities must be 100 to 140,000")
    if not os.access(os.environ.get("CARILLON_BINARY", ""), os.X_OK):
        parser.error("CARILLON_BINARY must name an executable")
    report = Report()
    with contextlib.ExitStack() as stack:
        measure(Parking(stack, Path(os.environ["CARILLON_BINARY"]), count, arguments.nodes), count, report)
    return 0 if show_medians([report], []) else 1


if __name__ == "__main__":
    sys.exit(main())
