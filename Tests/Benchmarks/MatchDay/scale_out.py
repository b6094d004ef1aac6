"""Runs the same work on three and on six nodes, and compares their CPU time (Docs/Performance.md).

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import os
import sys

import options
from cluster_work import ClusterWork, Cost
from mock_apns import MockAPNs
from report import Report

PHASES = ("audience", "small")
SMALL_UPDATES = 4


def measure(arguments: argparse.Namespace, apns: MockAPNs) -> dict[int, dict[str, Cost]]:
    """The costs by the number of nodes. Each phase gets new clusters."""
    costs: dict[int, dict[str, Cost]] = {3: {}, 6: {}}
    for nodes, found in costs.items() if "audience" in arguments.phases else ():
        with contextlib.ExitStack() as stack:
            cluster = ClusterWork(stack, arguments.binary, apns, arguments.overrides, nodes)
            cluster.audience(arguments.devices)
            found |= cluster.costs
    if "small" in arguments.phases:
        with contextlib.ExitStack() as stack:
            clusters = {n: ClusterWork(stack, arguments.binary, apns, arguments.overrides, n) for n in costs}
            update_in_turn(list(clusters.values()), arguments.activities)
            for nodes, cluster in clusters.items():
                costs[nodes] |= cluster.costs
    return costs


def update_in_turn(clusters: list[ClusterWork], activities: int) -> None:
    """The clusters take turns, because a shared machine's speed drifts by more than they differ."""
    for cluster in clusters:
        cluster.register_small(activities)
    for turn, cluster in enumerate(clusters * SMALL_UPDATES):
        cluster.update_small(range(turn * activities, (turn + 1) * activities))


def show_costs(three: dict[str, Cost], six: dict[str, Cost]) -> None:
    print(
        f"\nAll processes share {len(os.sched_getaffinity(0))} CPUs, so wall time does not show what nodes on separate"
        " machines would gain.\nThere the busiest node sets the pace, so the gain compares its CPU time."
    )
    print(f"\n{'WORK':<20}{'NODES':>6}{'WALL':>10}{'ALL NODES':>12}{'BUSIEST':>10}{'SHARE':>8}{'BUSIEST, EACH':>15}")
    for work, on_three in three.items():
        for nodes, cost in ((3, on_three), (6, six[work])):
            print(
                f"{work:<20}{nodes:>6}{cost.seconds:>8.1f} s{cost.total:>10.2f} s{cost.busiest:>8.2f} s"
                f"{cost.busiest / cost.total:>8.0%}{cost.busiest / cost.items * 1e6:>12.1f} us"
            )


def judge(report: Report, three: dict[str, Cost], six: dict[str, Cost]) -> None:
    for work, cost in three.items():
        name, gain = f"Gain from six nodes: {work}", cost.busiest / six[work].busiest
        if work in ("start", "updates", "small activities"):
            report.add_at_least(name, gain, 1.5, "x")
        else:
            report.compare(name, gain, None, "x")
    for work in (work for work in ("start", "updates") if work in three):
        report.add(f"Busiest of three nodes' share: {work}", 100 * three[work].busiest / three[work].total, 45, "%")
        report.compare(f"CPU of three nodes per push: {work}", three[work].total / three[work].items * 1e6, 1.2, "us")
    if small := three.get("small activities"):
        report.compare("CPU of three nodes per push: small activities", small.total / small.items * 1e6, None, "us")


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh scale-out", description=__doc__)
    parser.add_argument("--activities", type=int, default=100_000, help="1,000 to 120,000 (default: 100,000)")
    arguments = options.parse(parser, PHASES)
    if not 1000 <= arguments.activities <= 120_000:
        parser.error("--activities must be 1,000 to 120,000")
    report = Report(arguments.baseline)
    with contextlib.ExitStack() as stack:
        three, six = measure(arguments, MockAPNs(stack)).values()
    show_costs(three, six)
    judge(report, three, six)
    report.show()
    if arguments.save:
        report.save(arguments.save)
    return 0 if report.all_met else 1


if __name__ == "__main__":
    sys.exit(main())
