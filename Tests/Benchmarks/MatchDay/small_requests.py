"""What a small request costs on three and on twelve nodes, when each node gets the same rate.

Nodes that compete for a CPU would fall behind and form larger batches. So their clocks are slowed, and each behaves as
on a machine of its own, whose disk takes 1 ms to flush. Times here are by those clocks.
"""

import argparse
import asyncio
import collections
import contextlib
import functools
import itertools
import random
import statistics
import struct
import time
from collections.abc import Iterator

import workload
from harness import wait_for
from joins import await_balance
from mock_apns import HERE, MockAPNs
from nodes import Nodes
from open_loop import OpenLoop
from orders import register_singles
from producer import Producer
from report import Report, cpu_seconds

SLOWER = 15
SIZES = (3, 12)
# Requests a second for each node.
RATES = {"http": 400, "zmq": 400, "device": 40, "idle": 0}
KEYS_PER_NODE = 500
# Nodes decide anew in each such period of the wall clock whether to batch. A measurement covers a whole one.
CYCLE_SECONDS = 5

Costs = dict[str, float]


class SlowCluster:
    def __init__(self, stack: contextlib.ExitStack, nodes: Nodes, apns: MockAPNs) -> None:
        self._nodes: Nodes = nodes
        self._keys: int = KEYS_PER_NODE * len(nodes.pids)
        self._serials: Iterator[int] = itertools.count(self._keys)
        self._calls: OpenLoop = OpenLoop(nodes)
        await_balance(nodes)
        register_singles(nodes, apns, self._keys)
        # A token's first push costs more.
        line, before = functools.partial(workload.single_event, activities=self._keys), apns.record.updates_received
        Producer(stack, nodes).post_all("events", workload.batches(line, range(self._keys)))
        wait_for("the first updates", lambda: apns.record.updates_received >= before + self._keys)

    async def measure(self, start: float) -> dict[str, Costs]:
        """The costs of one request of each kind, without the idle work."""
        totals, waits = {}, {}
        async with self._calls:
            for work, rate in RATES.items():
                before, seconds = await self._counters(), CYCLE_SECONDS if rate else 1
                start += seconds * SLOWER
                waits[work] = await self._offer(work, until=start)
                totals[work] = await self._counters() - before
        idle, costs = totals.pop("idle"), {}
        for work, used in totals.items():
            each = {name: (used[name] - idle[name] * CYCLE_SECONDS) / len(waits[work]) for name in used}
            cpu = [each[name] for name in self._nodes.pids]
            costs[work] = each | {"cpu": sum(cpu), "busiest": max(cpu), "p50": statistics.median(waits[work])}
        return costs

    async def _offer(self, work: str, until: float) -> list[float]:
        """Arrivals are random, and do not wait for earlier responses."""
        names, dice, calls, due = list(self._nodes.pids), random.Random(1), [], time.monotonic()
        while RATES[work] and (due := due + SLOWER * dice.expovariate(RATES[work] * len(names))) < until:
            await asyncio.sleep(due - time.monotonic())
            calls.append(asyncio.create_task(self._call(work, dice.choice(names), next(self._serials))))
        await asyncio.sleep(until - time.monotonic())
        return await asyncio.gather(*calls)

    async def _call(self, work: str, node: str, serial: int) -> float:
        began, activity = time.monotonic(), f"order-{serial % self._keys}"
        update = workload.encode(workload.update(serial=serial))
        if work == "zmq":
            await self._calls.publish(node, activity, str(serial), update)
        elif work == "http":
            await self._calls.post(node, f"activities/{activity}/events", update, str(serial))
        else:
            await self._calls.post(node, "devices", workload.device(serial).encode())
        return (time.monotonic() - began) / SLOWER

    async def _counters(self) -> collections.Counter[str]:
        pids = self._nodes.pids
        counts = collections.Counter(cpu_seconds(pids))
        for status in await asyncio.gather(*(asyncio.to_thread(self._nodes.get, name, "status") for name in pids)):
            frames = status["mesh"]["control"]["sent"] + status["mesh"]["data"]["sent"]
            counts.update(flushes=status["store"]["commits"], frames=frames)
        return counts


def measure(arguments: argparse.Namespace, report: Report) -> None:
    async def side_by_side() -> list[dict[str, Costs]]:
        return await asyncio.gather(*(cluster.measure(time.monotonic()) for cluster in clusters))

    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        switch = apns.directory / "slow"
        switch.write_bytes(bytes(8))
        flags = (f"-DFACTOR={SLOWER}", f'-DSLOW_FILE="{switch}"', "-DFLUSH_NANOSECONDS=1000000")
        library = apns.library(HERE.parent / "Count/slow_clock.c", *flags)
        variables = {"LD_PRELOAD": library, "CARILLON_COORDINATOR_MOVES_MAX": "1024"}
        variables |= {"CARILLON_CLUSTER_VOTERS": "n1,n2,n3"} | arguments.overrides
        clusters = [SlowCluster(stack, Nodes(stack, arguments.binary, apns, variables, size), apns) for size in SIZES]
        time.sleep(2 * CYCLE_SECONDS - time.time() % CYCLE_SECONDS - 0.02)
        with switch.open("r+b") as file:
            file.write(struct.pack("q", time.monotonic_ns()))
        small, large = asyncio.run(side_by_side())
    for size, costs in zip(SIZES, (small, large), strict=True):
        for work, name, limit in (("http", "An HTTP update", 0.7), ("zmq", "A ZeroMQ update", None)):
            report.add(f"{name}, {size} nodes: flushes", costs[work]["flushes"], limit)
            report.compare(f"{name}, {size} nodes: CPU", costs[work]["cpu"] * 1e6, limit, "us")
            report.add(f"{name}, {size} nodes: p50", costs[work]["p50"] * 1e3, None, "ms")
        report.add(f"A registration, {size} nodes: frames", costs["device"]["frames"], 9)
    for work, limit in (("zmq", 3), ("http", None), ("device", None)):
        report.add_at_least(f"Gain from 3 to 12 nodes: {work}", small[work]["busiest"] / large[work]["busiest"], limit)
