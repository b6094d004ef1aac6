"""The time of one push to a large audience: on three nodes, with Redis and a Go worker, and with h2load.

All send to the same mock APNs, which responds after 50 ms. CARILLON_BINARY names the build to measure. A run takes
about five minutes, and fails if the update misses a target.
"""

import argparse
import contextlib
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import workload
from harness import wait_for
from mock_apns import HERE, MockAPNs
from nodes import Nodes
from producer import Producer
from report import Report, show_medians
from singles import KEY_INTERVAL_SECONDS

# The other senders get the number of connections with which they are fastest.
CONNECTIONS = (4, 8, 16)
GO_VARIABLES = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_ENABLED": "0"}


class Rivals:
    """The baseline and h2load, for `count` tokens of one kind."""

    def __init__(self, apns: MockAPNs, kind: str, count: int) -> None:
        self._apns: MockAPNs = apns
        self._kind: str = kind
        self._count: int = count
        self._program: Path = apns.directory / "redis-baseline"
        self._tokens: Path = apns.directory / "tokens"
        self._tokens.write_text("".join(workload.token(kind, number) + "\n" for number in range(count)))
        sources = (HERE.parent / "RedisBaseline").glob("*.go")
        subprocess.run(["go", "build", "-o", self._program, *sources], env=os.environ | GO_VARIABLES, check=True)

    def baseline(self, payload: Any, connections: int) -> float:
        apns = self._apns
        apns.reset()
        with tempfile.TemporaryDirectory() as directory:
            options = {
                "directory": directory, "tokens": self._tokens, "payload": workload.encode(payload).decode(),
                "apns": f"localhost:{apns.port}", "authority": apns.directory / "server.pem", "seconds": 600,
                "connections": connections, "production": "true",
            }
            command = [self._program, *(f"-{name}={value}" for name, value in options.items()), "fan-out"]
            seconds = float(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)
        if apns.record.pushes < self._count:
            raise RuntimeError(f"the baseline sent {apns.record.pushes:,} of {self._count:,} pushes")
        return seconds

    def h2load(self, payload: Any, connections: int) -> float:
        return self._apns.h2load(self._count, self._kind, workload.encode(payload), connections)


def timed(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def updates(binary: Path, count: int, rounds: int, report: Report) -> int:
    """Returns the number of connections with which the baseline was fastest."""

    def update(goals: int) -> None:
        producer.publish("match-1", workload.update(goals, goals))
        wait_for("the update", lambda: apns.record.reached[goals] >= count, pause=0.005)

    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        nodes = Nodes(stack, binary, apns, {})
        nodes.wait_until_balanced()
        producer, rivals = Producer(stack, nodes), Rivals(apns, workload.MATCH_TOKEN, count)
        producer.post_all("activities/match-1/tokens", workload.batches(workload.update_token, range(count)))
        update(1)  # warms up
        time.sleep(KEY_INTERVAL_SECONDS)
        payload = workload.update(1, 1)
        go = min(CONNECTIONS, key=lambda connections: rivals.baseline(payload, connections))
        plain = min(CONNECTIONS, key=lambda connections: rivals.h2load(payload, connections))
        times = []
        for goals in range(2, 2 + rounds):
            others = rivals.baseline(payload, go), rivals.h2load(payload, plain)
            times.append((timed(lambda goals=goals: update(goals)), *others))
    own, baseline, h2load = map(statistics.median, zip(*times, strict=True))
    name = f"An update to {count:,} tokens"
    report.add(f"{name}, against the baseline", own / baseline, 0.4, "x", f"{own:.2f} s against {baseline:.2f}")
    report.add(f"{name}, against h2load", own / h2load, 1.1, "x", f"{own:.2f} s against {h2load:.2f}")
    return go


def starts(binary: Path, count: int, connections: int, report: Report) -> None:
    def start() -> None:
        producer.publish("match-1", workload.start(), workload.AUDIENCE)
        wait_for("the starts", lambda: apns.record.starts_answered >= count, seconds=600, pause=0.05)

    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        rivals = Rivals(apns, workload.START_TOKEN, count)
        baseline, h2load = rivals.baseline(workload.start(), connections), rivals.h2load(workload.start(), 16)
        nodes = Nodes(stack, binary, apns, {})
        nodes.wait_until_balanced()
        producer = Producer(stack, nodes)
        producer.post_all("devices", workload.batches(workload.device, range(count)))
        own = timed(start)
    name = f"A start for {count:,} devices"
    report.add(f"{name}, against the baseline", own / baseline, None, "x", f"{own:.1f} s against {baseline:.1f}")
    report.add(f"{name}, against h2load", own / h2load, None, "x", f"{own:.1f} s against {h2load:.1f}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh audiences", description=__doc__)
    parser.add_argument("--tokens", type=int, default=200_000, metavar="COUNT", help="for the update")
    parser.add_argument("--devices", type=int, default=1_000_000, metavar="COUNT", help="for the start")
    parser.add_argument("--rounds", type=int, default=5, choices=range(1, 14), metavar="COUNT", help="of the update")
    arguments, binary, report = parser.parse_args(), Path(os.environ["CARILLON_BINARY"]), Report()
    connections = updates(binary, arguments.tokens, arguments.rounds, report)
    starts(binary, arguments.devices, connections, report)
    sys.exit(0 if show_medians([report], []) else 1)


if __name__ == "__main__":
    main()
