"""Saturates one node with single HTTP requests: updates, and `put` calls that change a state or repeat it.

It shows the rate, the web thread's CPU for a request, and each thread's share of the node's CPU. The busiest thread
fills one CPU at most, so its share limits how many CPUs a node can use. CARILLON_BINARY names the build to measure.
A run takes about a minute. Exits with status 1 if a target is missed or an ack is wrong.
"""

import argparse
import contextlib
import os
import signal
import sys
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import workload
from harness import wait_for
from http_load import HTTPLoad, post, put
from mock_apns import MockAPNs
from nodes import Nodes
from orders import register_singles
from report import Report, show_medians
from singles import KEY_INTERVAL_SECONDS

ACTIVITIES = 10_000
CONNECTIONS = 100
RATIOS_MAX = {"Changed put": 0.9, "Unchanged put": 0.75}
THREADS = ("web", "core", "store", "apns")


@dataclass
class Sample:
    """`microseconds` has each thread's CPU time for one request."""

    per_second: float
    microseconds: dict[str, float]


class LoadedNode:
    """Runs until `stack` closes. A measurement is one request for each activity, which has one token."""

    def __init__(self, stack: contextlib.ExitStack, binary: Path) -> None:
        self._apns: MockAPNs = MockAPNs(stack)
        self._nodes: Nodes = Nodes(stack, binary, self._apns, {}, count=1)
        self._serial: int = 0
        self._pushed_at: float = 0
        register_singles(self._nodes, self._apns, ACTIVITIES)

    def update(self) -> Sample:
        self._serial += 1
        body, token = workload.encode(workload.update(serial=self._serial)).decode(), self._nodes.token
        requests = [
            post(f"activities/order-{n}/events", token, body, event_id=f"{self._serial}-{n}") for n in range(ACTIVITIES)
        ]
        return self._measure(requests, changes=True)

    def put(self, changes: bool, names_user: bool) -> Sample:
        self._serial += changes
        audience = {"users": ["anna"], "attributes_type": "Order", "attributes": {"shop": 1}} if names_user else {}
        state = workload.update(serial=self._serial)["aps"]["content-state"]
        body = workload.encode({"state": state, **audience}).decode()
        requests = [put(f"activities/order-{n}", self._nodes.token, body) for n in range(ACTIVITIES)]
        return self._measure(requests, changes)

    def _measure(self, requests: list[str], changes: bool) -> Sample:
        load = HTTPLoad(self._apns.directory, requests, CONNECTIONS)
        if changes:
            time.sleep(max(0, self._pushed_at + KEY_INTERVAL_SECONDS - time.monotonic()))
        before = self._nanoseconds()
        sent = load.send_all("kept", 0, self._nodes.http_ports.values())
        if sent.results["unchanged"] != (0 if changes else ACTIVITIES):
            raise RuntimeError(f"the acks' results were {dict(sent.results)}")
        if changes:
            wait_for("the pushes", lambda: set(self._apns.record.device_serials[:ACTIVITIES]) == {self._serial})
            self._pushed_at = time.monotonic()
        used = self._nanoseconds() - before
        return Sample(ACTIVITIES / sent.seconds, {name: used[name] / 1000 / ACTIVITIES for name in (*THREADS, "other")})

    def _nanoseconds(self) -> Counter[str]:
        used: Counter[str] = Counter()
        for task in Path(f"/proc/{self._nodes.pids['n1']}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name = (task / "comm").read_text().strip().removesuffix("-0")
                used[name if name in THREADS else "other"] += int((task / "schedstat").read_text().split()[0])
        return used


def add_rows(report: Report, kind: str, sample: Sample, reference: Sample | None = None) -> None:
    threads = sample.microseconds
    total = sum(threads.values())
    report.add(f"{kind}: requests a second", round(sample.per_second), None)
    report.add(f"{kind}: CPU of the node", round(total), None, "µs")
    report.add(f"{kind}: CPU of the web thread", round(threads["web"], 1), None, "µs")
    if reference:
        ratio = total / sum(reference.microseconds.values())
        report.add(f"{kind}: CPU of the node, to the baseline's", ratio, RATIOS_MAX.get(kind.split(",")[0]), "x")
    for name, used in threads.items():
        report.add(f"{kind}: share of {name}", round(100 * used / total), None, "%")
    report.add(f"{kind}: CPUs that a node can use", total / max(threads[name] for name in THREADS), None)


def measure_round(node: LoadedNode, baseline: LoadedNode | None) -> tuple[Report, Report]:
    """The baseline runs between the others, because a shared machine's speed drifts."""
    own, other = Report(), Report()
    update = node.update()
    reference = baseline.update() if baseline else None
    add_rows(own, "Update", update, reference)
    for names_user in (False, True):
        for kind, changes in ("Changed put", True), ("Unchanged put", False):
            sample = node.put(changes, names_user)
            former = baseline.put(changes, names_user) if baseline else None
            add_rows(own, kind + ", with a user" * names_user, sample, former)
    if reference:
        add_rows(other, "Update", reference)
    return own, other


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh single-requests", description=__doc__)
    parser.add_argument(
        "--baseline", type=Path, metavar="BINARY",
        help="also measure this build, in turn; the targets are relative to 0.8",
    )
    parser.add_argument("--rounds", type=int, default=7, help="shows their medians (default: 7)")
    arguments = parser.parse_args()
    if arguments.rounds < 1:
        parser.error("--rounds must be at least 1")
    arguments.binary = Path(os.environ.get("CARILLON_BINARY", ""))
    for name, binary in (("CARILLON_BINARY", arguments.binary), ("--baseline", arguments.baseline)):
        if binary and not (binary.is_file() and os.access(binary, os.X_OK)):
            parser.error(f"{name} must name an executable")
    return arguments


def main() -> int:
    arguments = parse()
    # Unwinds the stack, which stops the nodes and removes their directories.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    with contextlib.ExitStack() as stack:
        node = LoadedNode(stack, arguments.binary)
        baseline = LoadedNode(stack, arguments.baseline) if arguments.baseline else None
        # A token's first push costs more, so the first round does not count.
        rounds = [measure_round(node, baseline) for _ in range(arguments.rounds + 1)][1:]
    return 0 if show_medians([own for own, _ in rounds], [other for _, other in rounds]) else 1


if __name__ == "__main__":
    sys.exit(main())
