"""Reports what a large audience gains from six nodes, and small requests from twelve (Docs/Performance.md).

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import sys

import options
import rounds
import small_requests
from cluster_work import ClusterWork, Cost
from mock_apns import MockAPNs
from report import Report

PHASES = ("audience", "phones", "small")
GAIN_TARGETS = dict.fromkeys(("updates", "routine lists", "checks"), 1.5)
# Relative to the baseline's CPU time on three nodes.
COST_TARGETS = {"start": 1.2, "updates": 1.2}

Costs = dict[int, dict[str, Cost]]


def measure(arguments: argparse.Namespace, report: Report) -> None:
    if "small" in arguments.phases:
        small_requests.measure(arguments, report)
    if arguments.phases == {"small"}:
        return
    costs: Costs = {nodes: {} for nodes in arguments.sizes}
    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        stack.callback(judge, report, costs, arguments.cpu_share)
        for nodes, cluster in start_clusters(stack, arguments, apns).items():
            serve_audience(arguments, cluster)
            costs[nodes] |= cluster.costs
            cluster.stop()
    show_costs(costs)


def start_clusters(
    stack: contextlib.ExitStack, arguments: argparse.Namespace, apns: MockAPNs
) -> dict[int, ClusterWork]:
    clusters = {nodes: ClusterWork(stack, arguments, apns, nodes) for nodes in arguments.sizes}
    for cluster in clusters.values():
        cluster.wait_until_ready()
    return clusters


def serve_audience(arguments: argparse.Namespace, cluster: ClusterWork) -> None:
    cluster.start(arguments.devices)
    if "audience" in arguments.phases:
        cluster.update(arguments.devices)
    if "phones" in arguments.phases:
        cluster.serve_phones(arguments.phones)


def show_costs(costs: Costs) -> None:
    print(f"\n{'WORK':<20}{'NODES':>6}{'WALL':>10}{'ALL NODES':>12}{'BUSIEST':>10}{'SHARE':>8}{'BUSIEST, EACH':>15}")
    for work in costs[3]:
        for nodes, cost in ((nodes, found[work]) for nodes, found in costs.items()):
            print(
                f"{work:<20}{nodes:>6}{cost.seconds:>8.1f} s{cost.total:>10.2f} s{cost.busiest:>8.2f} s"
                f"{cost.busiest / cost.total:>8.0%}{cost.busiest / cost.items * 1e6:>12.1f} us"
            )


def judge(report: Report, costs: Costs, cpu_share: float | None) -> None:
    for work, six in costs.get(6, {}).items():
        add_gain(report, work, costs[3][work], six, cpu_share)
    for work, cost in costs[3].items():
        # Throttling costs CPU time of its own.
        factor = None if cpu_share else COST_TARGETS.get(work)
        report.compare(f"CPU of three nodes per item: {work}", cost.total / cost.items * 1e6, factor, "us")
        if work in ("start", "updates"):
            report.add(f"Busiest of three nodes' share: {work}", 100 * cost.busiest / cost.total, 45, "%")


def add_gain(report: Report, work: str, three: Cost, six: Cost, cpu_share: float | None) -> None:
    """Without shares the nodes compete for the CPUs, so the busiest node's CPU time stands in for wall time."""
    by_cpu = three.busiest / six.busiest
    # A start's window allows the same number in flight on any number of nodes, so its wall time shows no gain.
    if not cpu_share or work == "start":
        report.add_at_least(f"Gain from six nodes, by CPU: {work}", by_cpu, GAIN_TARGETS.get(work), "x")
        return
    used = " and ".join(f"{cost.busiest / cost.seconds / cpu_share:.0%}" for cost in (three, six))
    note = f"{three.seconds:.2f} and {six.seconds:.2f} s; busiest node at {used} of its share; {by_cpu:.2f} x by CPU"
    report.add_at_least(f"Gain from six nodes: {work}", three.seconds / six.seconds, GAIN_TARGETS.get(work), "x", note)


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh scale-out", description=__doc__)
    parser.add_argument("--phones", type=int, help="for `phones`; 1,000 to --devices (default: up to 20,000)")
    parser.add_argument(
        "--three-only", dest="sizes", action="store_const", const=(3,), default=(3, 6),
        help="measure the costs on three nodes, and no gains",
    )
    options.add_cpu_share(parser)
    arguments = options.parse(parser, PHASES)
    if arguments.phones is None:
        arguments.phones = min(20_000, arguments.devices)
    if not 1000 <= arguments.phones <= arguments.devices:
        parser.error(f"--phones must be 1,000 to {arguments.devices:,}")
    options.check_cpu_share(parser, arguments.cpu_share, max(arguments.sizes))
    return rounds.run(arguments, measure)


if __name__ == "__main__":
    sys.exit(main())
