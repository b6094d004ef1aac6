"""How often the threads of three nodes sleep for a batch of ten events, and the CPU time of a push.

The Python client sends 1,000 events a second over ZeroMQ, and asks for receipts. CARILLON_BINARY names the build to
measure. With --baseline, another build takes turns with it.
"""

import argparse
import asyncio
import contextlib
import os
import re
import time
from collections import Counter
from pathlib import Path

import workload
from carillon import AsyncCarillon, events
from carillon.zeromq import ZeroMQ
from harness import wait_for
from mock_apns import MockAPNs
from nodes import Nodes
from orders import register_singles
from report import Report, cpu_seconds, show_medians

ACTIVITIES, BATCH, BATCH_SECONDS, BATCHES = 10_000, 10, 0.01, 400
THREADS = {"libzmq": "ZMQ", "store": "store", "core": "core", "apns": "apns"}


class Cluster:
    """Runs until `stack` closes."""

    def __init__(self, stack: contextlib.ExitStack, binary: Path) -> None:
        self._apns: MockAPNs = MockAPNs(stack)
        self._nodes: Nodes = Nodes(stack, binary, self._apns, {})
        self._nodes.wait_until_balanced()
        self._sent: int = 0
        register_singles(self._nodes, self._apns, ACTIVITIES)
        (self._nodes.directory / "producer.json").write_text(self._nodes.run("keys export scores"))

    def measure(self) -> Report:
        report, sleeps, cpu = Report(), self._sleeps(), self._cpu()
        asyncio.run(self._publish())
        report.compare("CPU per push", (self._cpu() - cpu) / (BATCHES * BATCH) * 1e6, None, "us")
        sleeps = self._sleeps() - sleeps
        for thread in THREADS:
            report.compare(f"Sleeps per batch: {thread}", sleeps[thread] / BATCHES, None, "")
        return report

    async def _publish(self) -> None:
        route = ZeroMQ.from_file(self._nodes.directory / "producer.json", on_receipt=lambda _: None)
        async with AsyncCarillon(route, app="football") as client:
            began = time.monotonic()
            async with asyncio.TaskGroup() as calls:
                for number in range(BATCHES):
                    await asyncio.sleep(began + number * BATCH_SECONDS - time.monotonic())
                    calls.create_task(client.publish([self._next_event() for _ in range(BATCH)]))
            await asyncio.to_thread(wait_for, "the pushes", lambda: self._apns.record.updates_answered >= self._sent)

    def _next_event(self) -> events.Event:
        self._sent += 1
        state = workload.update(serial=self._sent)["aps"]["content-state"]
        return events.update(f"order-{self._sent % ACTIVITIES}", state, priority=10)

    def _sleeps(self) -> Counter[str]:
        counts: Counter[str] = Counter()
        for pid in self._nodes.pids.values():
            for task in Path(f"/proc/{pid}/task").iterdir():
                name, status = ((task / file).read_text() for file in ("comm", "status"))
                for thread in (thread for thread, mark in THREADS.items() if mark in name):
                    counts[thread] += int(re.findall(r"^voluntary_ctxt_switches:\s+(\d+)", status, re.MULTILINE)[0])
        return counts

    def _cpu(self) -> float:
        return sum(cpu_seconds(self._nodes.pids).values())


def main() -> None:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh wake-ups", description=__doc__)
    parser.add_argument("--baseline", type=Path, metavar="BINARY")
    parser.add_argument("--rounds", type=int, default=9, metavar="COUNT")
    arguments = parser.parse_args()
    with contextlib.ExitStack() as stack:
        binaries = filter(None, (Path(os.environ["CARILLON_BINARY"]), arguments.baseline))
        clusters = [Cluster(stack, binary) for binary in binaries]
        # The first round warms up.
        rounds = [[cluster.measure() for cluster in clusters] for _ in range(1 + arguments.rounds)][1:]
    show_medians([reports[0] for reports in rounds], [report for reports in rounds for report in reports[1:]])


if __name__ == "__main__":
    main()
