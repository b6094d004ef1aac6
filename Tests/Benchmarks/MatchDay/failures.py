"""The phases of `growth` in which a node dies, restarts, freezes or is cut off."""

import argparse
import contextlib
import functools
import os
import signal
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import workload
from carillon import Carillon, CarillonError
from harness import wait_for
from joins import await_balance
from mock_apns import MockAPNs
from nodes import NAMES, Nodes
from orders import Orders, register_singles
from producer import Producer
from report import Report

ACTIVITIES = 15_000
# The packet filter knows one node's sockets by this group.
GROUP = 54321


class Failure:
    """Three nodes, of which one that does not coordinate is to fail."""

    def __init__(self, stack: contextlib.ExitStack, arguments: argparse.Namespace, report: Report) -> None:
        self._apns: MockAPNs = MockAPNs(stack)
        # Kubernetes enforces a limit in periods of 100 ms.
        nodes = Nodes(stack, arguments.binary, self._apns, arguments.overrides, cpu_share=0.1, period_us=100_000)
        await_balance(nodes)
        self._nodes: Nodes = nodes
        self._producer: Producer = Producer(stack, nodes)
        self._report: Report = report
        self._victim: str = "n2" if nodes.logged("coordinator changed")[-1].get("member") == "n3" else "n3"

    def starved(self) -> None:
        def moved() -> int:
            return sum(line["shards"] for line in self._nodes.logged("shards acquired"))

        self._update_activities()
        before = moved()
        with Orders(self._producer, self._apns).running() as pushes, self._nodes.limited():
            self._nodes.stop([self._victim], kill=True)
            killed = time.monotonic()
            time.sleep(35)
        late = [arrived - killed for called, arrived in pushes if arrived - called > 2]
        self._report.add("A kill at 0.1 CPUs: shards moved", moved() - before, 1500)
        self._report.add("A kill at 0.1 CPUs: last push over 2 s late", max(late, default=0), 20, "s")
        self._report.add("A kill at 0.1 CPUs: cpu-short logged", len(self._nodes.logged("CRL-T201")), None)

    def restart(self) -> None:
        self._update_activities()
        self._nodes.stop([self._victim], kill=False)
        self._nodes.start_node(self._victim)
        await_balance(self._nodes)
        time.sleep(2)
        self._report.add("A graceful restart: pushes repeated", self._apns.record.updates_received - ACTIVITIES, 150)

    def frozen(self) -> None:
        self._call_through("A frozen node", 3.5, lambda: self._nodes.signal(self._victim, signal.SIGSTOP))

    def cut_off(self) -> None:
        """The client still reaches its node, which reaches no other."""
        self._nodes.stop([self._victim], kill=False)
        groups = os.getresgid()
        os.setresgid(GROUP, GROUP, GROUP)
        self._nodes.start_node(self._victim)
        os.setresgid(*groups)
        await_balance(self._nodes)
        ports = {name: f"{own['control']}, {own['data']}" for name, own in self._nodes.ports.items()}
        rules = f"""table inet cut {{
            chain output {{
                type filter hook output priority 0
                tcp dport {{ {ports[self._victim]} }} drop
                meta skgid {GROUP} tcp dport {{ {", ".join(ports.values())} }} drop
            }}
        }}"""
        self._nodes.callback(subprocess.run, ["nft", "delete table inet cut"], check=False)
        self._call_through("A minority", 5, lambda: subprocess.run(["nft", rules], check=True))

    def _call_through(self, name: str, limit: float, fault: Callable[[], object]) -> None:
        def call(number: int) -> float | None:
            time.sleep(number / 10)
            began = time.monotonic()
            with contextlib.suppress(CarillonError):
                client.update(f"order-{number}", {"goals": 1})
                return time.monotonic() - began
            return None

        addresses = [f"http://127.0.0.1:{self._nodes.http_ports[node]}" for node in NAMES]
        with mock.patch("random.randrange", return_value=NAMES.index(self._victim)):
            client = Carillon(addresses, app="football", token=self._nodes.token, timeout_s=5)
        with client, ThreadPoolExecutor(80) as pool:
            client.update("first", {"goals": 0})
            fault()
            seconds = list(pool.map(call, range(80)))
        self._report.add(f"{name}: slowest call", max(filter(None, seconds), default=None), limit, "s")
        self._report.add(f"{name}: failed calls", seconds.count(None), 0, note="of 80, with timeout_s=5")

    def _update_activities(self) -> None:
        register_singles(self._nodes, self._apns, ACTIVITIES)
        line = functools.partial(workload.single_event, activities=ACTIVITIES)
        self._producer.post_all("events", workload.batches(line, range(ACTIVITIES)))
        wait_for("the updates", lambda: self._apns.record.updates_answered >= ACTIVITIES)
