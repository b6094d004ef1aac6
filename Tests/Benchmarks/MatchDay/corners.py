"""The CPU time of commands on three nodes with 100,000 orders, each beside that of a command with a similar job.

An order has a user, a device, a start and an update token. CARILLON_BINARY names the build to measure. A run takes
about four minutes, and fails if a ratio or a turn of the core is above its target.
"""

import argparse
import contextlib
import json
import os
import resource
import statistics
import struct
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import workload
from harness import wait_for
from http_load import HTTPLoad, post
from mock_apns import HERE, MockAPNs
from nodes import CONFIGURATION, Nodes
from producer import Producer
from report import Report, cpu_seconds, show_medians

TURN_MS_MAX = 20
REPEATS = 5
APPS = 1000
IDLE_SECONDS = 5
# An erasure's pass through the tables, and the writes after a batch, go on after the response.
TAIL_SECONDS = 3
CSV_HEADER = "user,device,os_version,language,topics,start_token,attributes_type\n"


@dataclass
class Cost:
    """CPU seconds, of the nodes above idle."""

    nodes: float
    command: float
    longest_turn_ms: float

    @property
    def total(self) -> float:
        return self.nodes + self.command


class Shop:
    """Runs until `stack` closes."""

    def __init__(self, stack: contextlib.ExitStack, binary: Path, count: int) -> None:
        self.apns: MockAPNs = MockAPNs(stack)
        self._turn_file: Path = self.apns.directory / "turn"
        self._turn_file.write_bytes(bytes(8))
        variables = {"LD_PRELOAD": self.apns.library(HERE / "longest_turn.c"), "TURN_FILE": str(self._turn_file)}
        self.nodes: Nodes = Nodes(stack, binary, self.apns, variables)
        self.nodes.wait_until_balanced()
        self.producer: Producer = Producer(stack, self.nodes)
        self._open_orders(count)
        # The outcomes of the last pushes are written up to 40 s later.
        time.sleep(45)
        before = self._cpu()
        time.sleep(IDLE_SECONDS)
        self._idle: float = (self._cpu() - before) / IDLE_SECONDS

    def measure(self, work: Callable[[], object], tail_seconds: float = 0) -> Cost:
        with self._turn_file.open("r+b") as file:
            file.write(bytes(8))
        began, nodes, command = time.monotonic(), self._cpu(), _commands_cpu()
        work()
        time.sleep(tail_seconds)
        used = self._cpu() - nodes - self._idle * (time.monotonic() - began)
        return Cost(used, _commands_cpu() - command, struct.unpack("q", self._turn_file.read_bytes())[0] / 1e6)

    def once(self, command: str, tail_seconds: float = 0) -> Cost:
        return self.measure(lambda: self.nodes.run(command), tail_seconds)

    def typical(self, *commands: str) -> Cost:
        """The medians of several runs, each with another number for `{0}`. `why` exits with 1 if it finds a fault."""

        def run(number: int) -> Cost:
            time.sleep(0.5)  # A status is cached for a while.
            return self.measure(lambda: [self.nodes.run(line.format(number), statuses=(0, 1)) for line in commands])

        runs = [run(number) for number in range(70, 70 + REPEATS)]
        return Cost(*(statistics.median(getattr(cost, name) for cost in runs) for name in vars(runs[0])))

    def _open_orders(self, count: int) -> None:
        numbers, record = range(count), self.apns.record
        self.producer.post_all("devices", workload.batches(lambda n: workload.device(n, all_on_ios_17=True), numbers))
        self.producer.post_all("events", workload.batches(_opening, numbers))
        wait_for("the starts", lambda: record.starts_answered >= count, seconds=600)
        tokens = (post(f"activities/order-{n}/tokens", self.nodes.token, workload.update_token(n)) for n in numbers)
        HTTPLoad(self.apns.directory, tokens).send_all("kept", 0, self.nodes.http_ports.values())

    def _cpu(self) -> float:
        return sum(cpu_seconds(self.nodes.pids).values())


def _commands_cpu() -> float:
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def _opening(number: int) -> str:
    body = {"state": {"serial": 1}, "users": [f"user-{number}"], "attributes_type": "Match", "attributes": {}}
    body |= {"revision": 1, "alert": {"title": "Order", "body": "Placed"}}
    return json.dumps({"activity": f"order-{number}", "put": body})


class Corners:
    def __init__(self, shop: Shop, count: int) -> None:
        self.report: Report = Report()
        self._shop: Shop = shop
        self._count: int = count

    def lookups(self) -> None:
        shop = self._shop
        reference = shop.typical("status", "activity show order-{0}")
        for subject, text in (("an activity", "order-{0}"), ("a user", "user-{0}")):
            cost = shop.typical(f"why {text}")
            self._add(f"`why` for {subject}, nodes", cost, cost.nodes, reference.nodes, 2)
        reference = shop.typical("activity show order-1{0}", "activity show order-3{0}")
        cost = shop.typical("activity reset order-1{0} order-3{0} --yes")
        self._add("`activity reset` of two names", cost, cost.total, reference.total, 1.5)

    def channels(self) -> None:
        reference = self._shop.typical("channel create match-{0}")
        cost = self._shop.typical("channel delete match-{0} --yes")
        self._add("`channel delete`, nodes", cost, cost.nodes, reference.nodes, 3)

    def listings(self) -> None:
        commands = (f"{kind} list --limit {self._count} -o json" for kind in ("device", "activity"))
        reference, cost = map(self._shop.once, commands)
        self._add("A listed activity, nodes", cost, cost.nodes / self._count, reference.nodes / self._count, 2.5)

    def many_apps(self) -> None:
        nodes = self._shop.nodes
        section = CONFIGURATION.split("\n", 1)[1].split("{phone_settings}")[0].format(directory=nodes.directory)
        tenants = (section.replace("football", f"tenant-{number}") for number in range(1, APPS))
        (nodes.directory / "many.toml").write_text((nodes.directory / "cluster.toml").read_text() + "".join(tenants))
        command = "activity show order-{0} --app football"
        reference, cost = self._shop.typical(command), self._shop.typical(f"{command} --config many.toml")
        self._add(f"A command with {APPS:,} apps", None, cost.total, reference.total, 4)

    def ends(self) -> None:
        """The names with each first digit are a ninth of all."""
        shop = self._shop
        numbers = [number for number in range(self._count) if str(number).startswith("4")]
        batches = workload.batches(lambda number: json.dumps({"activity": f"order-{number}", "end": {}}), numbers)
        reference = shop.measure(lambda: shop.producer.post_all("events", batches), TAIL_SECONDS)
        cost = shop.once("activity end --prefix order-5 --yes", TAIL_SECONDS)
        self._add("`activity end --prefix`, each", cost, cost.total / len(numbers), reference.total / len(numbers), 1.8)

    def erasure(self) -> None:
        reference = self._shop.typical("device remove --user user-6{0}")
        cost = self._shop.once("user erase user-62", TAIL_SECONDS)
        self._add("`user erase`, nodes", cost, cost.nodes, reference.nodes, 2)

    def imports(self) -> None:
        shop, size = self._shop, self._count // 2
        lines, rows = (range(first, first + size) for first in (self._count, self._count + size))
        directory = shop.nodes.directory
        (directory / "devices.ndjson").write_text("".join(workload.device(n, topic="a") + "\n" for n in lines))
        (directory / "devices.csv").write_text(CSV_HEADER + "".join(map(_csv_row, rows)))
        reference = shop.once("device add --file devices.ndjson", TAIL_SECONDS)
        cost = shop.once("import devices.csv --app football", TAIL_SECONDS)
        self._add("A CSV row", cost, cost.total / size, reference.total / size, 1.5)

    def _add(self, name: str, cost: Cost | None, seconds: float, reference: float, factor: float) -> None:
        note = f"{seconds * 1000:.4g} ms against {reference * 1000:.4g}"
        self.report.add(name, seconds / reference if reference > 0 else None, factor, "x", note)
        if cost:
            self.report.add(f"{name}: longest turn", cost.longest_turn_ms, TURN_MS_MAX, "ms")


def _csv_row(number: int) -> str:
    return f"user-{number},phone-{number},18.2,en,a,{workload.token(workload.START_TOKEN, number)},Match\n"


def main() -> None:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh corners", description=__doc__)
    parser.add_argument("--orders", type=int, default=100_000, metavar="COUNT")
    count: int = parser.parse_args().orders
    with contextlib.ExitStack() as stack:
        corners = Corners(Shop(stack, Path(os.environ["CARILLON_BINARY"]), count), count)
        steps: Sequence[Callable[[], None]] = (
            corners.lookups, corners.channels, corners.listings, corners.many_apps, corners.erasure, corners.ends,
            corners.imports,
        )
        for step in steps:
            print(step.__name__, flush=True)
            step()
    sys.exit(0 if show_medians([corners.report], []) else 1)


if __name__ == "__main__":
    main()
