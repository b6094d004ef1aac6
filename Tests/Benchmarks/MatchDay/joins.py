"""The phases of `growth` with a large registry."""

import argparse
import contextlib
import shutil
import struct
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import workload
from harness import wait_for
from mock_apns import HERE, MockAPNs
from nodes import Nodes
from orders import Orders
from producer import Producer
from report import Report, phase


def await_balance(nodes: Nodes) -> None:
    def is_balanced() -> bool:
        report = nodes.get(next(iter(nodes.pids)), "rebalance")
        owners = sum(node["owned"] > 0 for node in report.get("nodes", []))
        return report.get("state") == "balanced" and owners == len(nodes.pids)

    wait_for("the balance", is_balanced, 900, pause=1)


class Joins:
    def __init__(self, stack: contextlib.ExitStack, arguments: argparse.Namespace, report: Report) -> None:
        apns = MockAPNs(stack)
        self._turn_file: Path = apns.directory / "turn"
        self._turn_file.write_bytes(bytes(8))
        variables = {"LD_PRELOAD": apns.library(HERE / "longest_turn.c"), "TURN_FILE": str(self._turn_file)}
        self._nodes: Nodes = Nodes(stack, arguments.binary, apns, variables | arguments.overrides, arguments.nodes)
        self._producer: Producer = Producer(stack, self._nodes)
        self._orders: Orders = Orders(self._producer, apns)
        self._report: Report = report
        self._devices: int = arguments.devices
        self._newcomer: str = f"n{arguments.nodes + 1}"
        with self._turns("Registering"):
            self._register(workload.device, self._devices)

    def add_node(self) -> None:
        with self._under_load("Another node"):
            self._nodes.add_node(self._newcomer)
        self._report.add("Another node: peak memory", self._nodes.memory("VmHWM") / 1e6, None, "MB")

    def replace_disk(self) -> None:
        self._kill(self._newcomer)
        shutil.rmtree(self._nodes.directory / "data" / self._newcomer)
        with self._under_load("A replaced disk"):
            self._nodes.start_node(self._newcomer)

    def return_late(self) -> None:
        """A tenth of the devices change while a node is away."""
        self._kill(self._newcomer)
        self._register(lambda n: workload.device(n).replace('"en"', '"de"'), self._devices // 10)
        with self._under_load("A long absence"):
            self._nodes.start_node(self._newcomer)

    def walk_tables(self) -> None:
        with self._turns("An erasure"):
            self._nodes.run("user erase user-7 --yes")
            time.sleep(5)
        with self._turns("An export"):
            self._nodes.run("export export.ndjson")
        with self._turns("The registry's failover"):
            self._kill(self._nodes.registry_owner())

    def _register(self, line: Callable[[int], str], count: int) -> None:
        for first in range(0, count, 100_000):
            self._producer.post_all("devices", workload.batches(line, range(first, min(count, first + 100_000))))

    def _kill(self, name: str) -> None:
        self._nodes.stop([name], kill=True)
        wait_for("the failover", lambda: "4097 of 4097" in self._nodes.run("status", statuses=tuple(range(99))))

    @contextlib.contextmanager
    def _turns(self, name: str) -> Iterator[None]:
        with self._turn_file.open("r+b") as file:
            file.write(bytes(8))
        with phase(name, self._nodes.pids):
            yield
        self._report.add(f"{name}: longest turn", struct.unpack("q", self._turn_file.read_bytes())[0] / 1e6, 100, "ms")

    @contextlib.contextmanager
    def _under_load(self, name: str) -> Iterator[None]:
        began, lost = time.monotonic(), len(self._nodes.logged("lease lost"))
        with self._turns(name), self._orders.running() as pushes:
            yield
            await_balance(self._nodes)
        self._report.compare(f"{name}: until balanced", time.monotonic() - began, 1.5, "s")
        self._report.add(f"{name}: leases lost", len(self._nodes.logged("lease lost")) - lost, 0)
        slowest = max(arrived - called for called, arrived in pushes)
        self._report.add(f"{name}: slowest push", slowest, 2, "s", f"of {len(pushes)}")
