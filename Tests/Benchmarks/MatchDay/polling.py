"""Polls 10,000 activities on three nodes every 5 s with `put` over HTTP, while 5% of them change (Docs/Put.md).

It compares an unchanged call with one that updates, the whole load with the same states as plain updates on the
baseline, and an unchanged call for a topic of 1,000,000 followers with one for 10. CARILLON_BINARY names the build to
measure. A run takes four to five minutes. Exits with status 1 if a target is missed, or an ack or push is wrong.
"""

import argparse
import contextlib
import functools
import os
import signal
import sys
from collections import Counter
from pathlib import Path
from typing import Any

import workload
from harness import wait_for
from http_load import post, put
from polled_cluster import Cost, PolledCluster
from producer import Producer
from report import Report, show_medians

ACTIVITIES = 10_000
POLL_SECONDS = 5
# Each round changes one activity in so many, and they take turns.
CHANGE_PERIOD = 20
# The outcomes of these rounds are written 21 s later, so the load has its steady cost only after them.
WARM_UP_ROUNDS = 5
LARGE_TOPIC, SMALL_TOPIC = 1_000_000, 10
# Below this, a round would change no activity.
SCALE_MIN = 100 * CHANGE_PERIOD / ACTIVITIES


def state(serial: int) -> dict[str, Any]:
    return workload.update(serial=serial)["aps"]["content-state"]


class Activities:
    """Activities with one update token each. A round is one call for each, with `put` or as a plain update."""

    def __init__(self, cluster: PolledCluster, count: int, uses_put: bool) -> None:
        self._cluster: PolledCluster = cluster
        self._uses_put: bool = uses_put
        self._serials: list[int] = [1] * count
        self._round: int = 0
        tokens = (workload.encode({"token": workload.token(workload.SINGLE_TOKEN, n)}).decode() for n in range(count))
        bearer = cluster.nodes.token
        cluster.prepare([post(f"activities/bus-{n}/tokens", bearer, body) for n, body in enumerate(tokens)], Counter())
        cluster.prepare([self._call(number) for number in range(count)], Counter(opened=count if uses_put else 0))
        wait_for("the first states", self._is_delivered)
        cluster.expect_deferred_writes()

    def poll(self, name: str, rounds: int, change_period: int | None) -> Cost:
        """Each round changes one in `change_period` activities, or none. Fails if a push is missing."""
        calls, changes = [], 0
        for _ in range(rounds):
            self._round += 1
            for number in range(len(self._serials)):
                if change_period and (number - self._round) % change_period == 0:
                    self._serials[number] += 1
                    changes += 1
                calls.append(self._call(number))
        results = Counter(updated=changes, unchanged=len(calls) - changes) if self._uses_put else Counter()
        due = changes if self._uses_put else len(calls)
        record = self._cluster.apns.record
        total = record.pushes + due
        cost = self._cluster.measure(name, calls, results, lambda: record.pushes >= total and self._is_delivered())
        # Surplus pushes count against `put` in the table, but in a reference they would flatter it.
        if due == len(calls) and cost.pushes != due:
            raise RuntimeError(f"{name}: {due:,} updates caused {cost.pushes:,} pushes")
        if due:
            self._cluster.expect_deferred_writes()
        return cost

    def reference(self, name: str, change_period: int) -> Cost:
        """For loads in which every call pushes. The first round absorbs the outcomes that earlier ones deferred."""
        self.poll(f"{name}, warm-up", 1, change_period)
        return self.poll(name, 2, change_period)

    def _call(self, number: int) -> str:
        path, bearer, serial = f"activities/bus-{number}", self._cluster.nodes.token, self._serials[number]
        if self._uses_put:
            return put(path, bearer, workload.encode({"state": state(serial)}).decode())
        payload = workload.encode(workload.update(serial=serial)).decode()
        return post(f"{path}/events", bearer, payload, event_id=f"poll-{self._round}-{number}")

    def _is_delivered(self) -> bool:
        return self._cluster.apns.record.device_serials[: len(self._serials)] == self._serials


class Topic:
    """An activity that `put` has started for a topic's followers. Those without a channel have sent their tokens."""

    def __init__(self, cluster: PolledCluster, producer: Producer, name: str, devices: range) -> None:
        self._cluster: PolledCluster = cluster
        self._name: str = f"topic of {len(devices):,}"
        body = {"state": state(1), "topics": [name], "attributes_type": "Match", "attributes": {}}
        self._call: str = put(f"activities/{name}", cluster.nodes.token, workload.encode(body).decode())
        print(f"starting a {self._name}", flush=True)
        record = cluster.apns.record
        total = record.started + len(devices)
        producer.post_all("devices", workload.batches(functools.partial(workload.device, topic=name), devices))
        cluster.prepare([self._call], Counter(opened=1))
        wait_for("the starts", lambda: record.started >= total, seconds=300)
        wait_for("the start to finish", lambda: not producer.funnel(name)["in_progress"], pause=0.25)
        if (accepted := producer.funnel(name)["accepted"]) != len(devices):
            raise RuntimeError(f"{self._name}: APNs accepted {accepted:,} starts")
        on_tokens = [number for number in devices if not record.labels[number].is_on_channel]
        producer.post_all(f"activities/{name}/tokens", workload.batches(workload.update_token, on_tokens))

    def poll(self, calls: int) -> Cost:
        return self._cluster.measure(self._name, [self._call] * calls, Counter(unchanged=calls))


def measure_activities(cluster: PolledCluster, baseline_binary: Path, count: int, report: Report) -> None:
    """Each reference runs before and after the load that it is compared with, because a machine's speed drifts."""
    own = Activities(cluster, count, uses_put=True)
    updates = own.reference("all changed", 1)
    with contextlib.ExitStack() as stack:
        baseline = Activities(PolledCluster(stack, baseline_binary, count / POLL_SECONDS), count, uses_put=False)
        plain = baseline.reference("baseline", CHANGE_PERIOD)
        cluster.settle()
        unchanged = [own.poll("none changed", 1, None) for _ in range(3)]
        own.poll("5% changed, warm-up", WARM_UP_ROUNDS, CHANGE_PERIOD)
        whole = own.poll("5% changed", 3, CHANGE_PERIOD)
        plain += baseline.reference("baseline", CHANGE_PERIOD)
    updates += own.reference("all changed", 1)
    add_unchanged(report, unchanged, updates)
    ratio = whole.pushes_per_call / plain.pushes_per_call
    counts = f"{whole.pushes:,} in {whole.calls:,} calls against {plain.pushes:,} in {plain.calls:,}"
    report.add("Whole load: pushes, against the baseline", ratio, 0.1, "x", counts)
    add_cpu_ratio(report, "Whole load: CPU, against the baseline", whole, plain, 0.6)


def add_unchanged(report: Report, rounds: list[Cost], updates: Cost) -> None:
    """Even idle nodes flush once a minute, for their directories' marks. That can touch two of the three rounds.

    A flush that the calls cause is in every round, so the round with the fewest counts.
    """
    flushes, total = [cost.flushes for cost in rounds], sum(rounds, Cost())
    report.add("Unchanged calls: flushes in a round", min(flushes), 0, note=f"the fewest of {flushes}")
    report.add("Unchanged calls: pushes", total.pushes, 0, note=f"in {total.calls:,} calls")
    add_cpu_ratio(report, "Unchanged call: CPU, against an update", total, updates, 0.5)


def measure_topics(cluster: PolledCluster, producer: Producer, followers: int, calls: int, report: Report) -> None:
    """The topics take turns. The idle nodes' CPU time is subtracted, since it would pull the ratio toward 1."""
    small = Topic(cluster, producer, "small", range(SMALL_TOPIC))
    cluster.expect_deferred_writes()
    large = Topic(cluster, producer, "large", range(SMALL_TOPIC, SMALL_TOPIC + followers))
    idle = cluster.settle()
    costs = {small: Cost(), large: Cost()}
    for topic in (small, large, large, small):
        costs[topic] += topic.poll(calls)
    for cost in costs.values():
        cost.cpu -= idle * cost.seconds
    name = f"Unchanged call: CPU, topic of {followers:,} against {SMALL_TOPIC}"
    add_cpu_ratio(report, name, costs[large], costs[small], 1.2)


def add_cpu_ratio(report: Report, name: str, cost: Cost, reference: Cost, limit: float) -> None:
    """In a small run, the calls' CPU time can vanish in the idle nodes' noise. The ratio is then not measured."""
    own, other = cost.microseconds_per_call, reference.microseconds_per_call
    report.add(name, own / other if min(own, other) > 0 else None, limit, "x", f"{own:.0f} against {other:.0f} µs")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh polling", description=__doc__)
    parser.add_argument(
        "--baseline", type=Path, metavar="BINARY",
        help="the build that gets the plain updates (default: the measured one); the targets are relative to 0.7",
    )
    parser.add_argument(
        "--scale", type=float, default=100, metavar="PERCENT",
        help=f"of the activities, the call rate and the large topic, {SCALE_MIN:g} to 100 (default: 100)",
    )
    arguments = parser.parse_args()
    if not SCALE_MIN <= arguments.scale <= 100:
        parser.error(f"--scale must be {SCALE_MIN:g} to 100")
    arguments.binary = Path(os.environ.get("CARILLON_BINARY", ""))
    arguments.baseline = arguments.baseline or arguments.binary
    for name, binary in (("CARILLON_BINARY", arguments.binary), ("--baseline", arguments.baseline)):
        if not (binary.is_file() and os.access(binary, os.X_OK)):
            parser.error(f"{name} must name an executable")
    return arguments


def main() -> int:
    arguments = parse()
    # Unwinds the stack, which stops the nodes and removes their directories.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    count = round(arguments.scale / SCALE_MIN) * CHANGE_PERIOD
    report = Report()
    try:
        with contextlib.ExitStack() as stack:
            cluster = PolledCluster(stack, arguments.binary, count / POLL_SECONDS)
            measure_activities(cluster, arguments.baseline, count, report)
            measure_topics(cluster, Producer(stack, cluster.nodes), LARGE_TOPIC * count // ACTIVITIES, count, report)
    finally:
        # A run that fails keeps the rows that it has.
        all_met = show_medians([report], [])
    return 0 if all_met else 1


if __name__ == "__main__":
    sys.exit(main())
