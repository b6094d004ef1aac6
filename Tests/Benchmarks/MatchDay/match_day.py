"""Starts one activity on a large audience and compares the results with their targets (Docs/Performance.md).

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import os
import statistics
import sys
import time
from typing import Any

import options
import phones
import rounds
import workload
from match import GOALS, Failover, Match
from mock_apns import MockAPNs
from replies import KitLoad, Replies
from report import Report, phase
from report_costs import ReportCosts
from singles import KEY_INTERVAL_SECONDS, Singles, p99

PHASES = (
    "h2load", "register", "start", "goals", "phones", "old-phones", "kill-owner", "kill-other", "kill-registry",
    "reports", "scale",
)
PHONE_PHASES = {"phones", "old-phones"}
H2LOAD_CONNECTIONS = (8, 16, 32)
IDLE_SECONDS = 3


class MatchDay:
    def __init__(self, arguments: argparse.Namespace, apns: MockAPNs, report: Report) -> None:
        self.report: Report = report
        self._arguments: argparse.Namespace = arguments
        self._phases: set[str] = arguments.phases
        self._devices: int = arguments.devices
        self._apns: MockAPNs = apns
        self._idle_p99: float = 0

    def play(self) -> None:
        all_devices = self._h2load(self._devices, workload.START_TOKEN, workload.start())
        pushes = len(workload.on_ios_17(self._devices)) + 1
        one_goal = self._h2load(pushes, workload.MATCH_TOKEN, workload.update(1, alert="Goal"))
        with contextlib.ExitStack() as stack:
            match = self._match(stack, self._devices, "plain")
            singles = self._idle_singles(match) if self._phases & {"start", "goals", *PHONE_PHASES} else None
            self._add_time("Registering all devices", match.register(), all_devices, 10)
            stack.enter_context(match.nodes.limited())
            if singles:
                self._deliver(match, singles, all_devices, one_goal)
            if "kill-owner" in self._phases:
                self._add_failover("Owner killed", match.kill_during_start("match-2", kills_owner=True))
            if "kill-other" in self._phases:
                self._add_failover("Other node killed", match.kill_during_start("match-3", kills_owner=False))
            if "kill-registry" in self._phases:
                self.report.add("Registry owner killed: registrations resume", match.kill_registry(), 3, "s")

    def scale(self) -> None:
        few, many = self._devices // 5, self._devices * 2
        small, large = self._costs(few), self._costs(many)
        for name, cost in small.items():
            note = f"{cost:.2f} and {large[name]:.2f}"
            self.report.add(f"{many:,} / {few:,} devices: {name}", large[name] / cost, 12, "x", note)

    def _match(self, stack: contextlib.ExitStack, devices: int, listener: str = "") -> Match:
        arguments = self._arguments
        return Match(stack, arguments.binary, self._apns, devices, arguments.overrides, listener, arguments.cpu_share)

    def _idle_singles(self, match: Match) -> Singles:
        match.nodes.wait_until_balanced()
        singles = Singles(match.producer, self._apns.record)
        singles.warm_up()
        with match.nodes.limited(), singles.running() as idle:
            time.sleep(IDLE_SECONDS)
        self._idle_p99 = p99(idle)
        return singles

    def _deliver(self, match: Match, singles: Singles, all_devices: float | None, one_goal: float | None) -> None:
        with singles.running() as latencies:
            self._add_time("Start", match.start(), all_devices, 2.5, factor=0.85)
        self._add_singles("start", latencies)
        if self._phases & {"goals", *PHONE_PHASES}:
            with singles.running() as latencies:
                match.report_tokens()
            self._add_singles("tokens", latencies)
            match.wait_for_kick_off()
            with singles.running() as latencies:
                goals = match.goals()
            self._add_singles("goals", latencies)
            for goal, seconds in zip(GOALS, goals, strict=True):
                self._add_time(f"Goal {goal}", seconds, one_goal, 1.3, KEY_INTERVAL_SECONDS)
            self.report.compare("Median goal", statistics.median(goals), 0.75, "s")
            memory, peak = (match.nodes.memory(field) // self._devices for field in ("VmRSS", "VmHWM"))
            self.report.add("Memory per device, largest node", memory, 1000, "B", f"peak {peak} B", factor=1)
            if self._phases & PHONE_PHASES:
                self._play_phones(match, singles, statistics.median(goals))
        self.report.add("Started twice", self._apns.record.started_twice, 0)

    def _play_phones(self, match: Match, singles: Singles, usual_goal: float) -> None:
        """A node of release 0.4 gets its own kit in both phases, so they share one load."""
        load = KitLoad(match, singles, self._apns, self._devices, self._arguments.phones, self._arguments.connections)
        old: Replies | None = None
        if "phones" in self._phases:
            if phones.takes_combined_requests(match.nodes.phone_ports[0]):
                own = load.play(phones.current_kit)
            else:
                own = old = load.play(phones.kit_of_0_4)
            self._add_replies("Phones", own, usual_goal, is_own_kit=True)
            self._add_singles("phones", own.singles)
        if "old-phones" in self._phases:
            self._add_replies("0.4's phones", old or load.play(phones.kit_of_0_4), usual_goal, is_own_kit=False)

    def _add_replies(self, name: str, replies: Replies, usual_goal: float, is_own_kit: bool) -> None:
        report, result = self.report, replies.alone + replies.amid_goals
        note = f"{replies.silent:,} of {replies.phones:,} silent"
        report.add(f"{name}: requests each", result.requests / replies.phones, 0.4 if is_own_kit else None, "", note)
        factor = 1 if is_own_kit else None
        report.compare(f"{name}: CPU of all nodes for each", replies.cpu_per_phone * 1e6, factor, "us")
        report.add(f"{name}: requests not served", result.requests - result.served_at_once, 0, note=str(result))
        note = f"amid goals: {replies.amid_goals}"
        report.add(f"{name}: p99", result.percentile_ms(0.99), 500 if is_own_kit else 2000, "ms", note)
        note = f"{', '.join(f'{seconds:.2f}' for seconds in replies.goals)} s against {usual_goal:.2f} s"
        delay = round((statistics.median(replies.goals) - usual_goal) * 1000)
        report.add(f"{name}: median goal later by", delay, 250 if is_own_kit else None, "ms", note)

    def _add_singles(self, name: str, latencies: list[float]) -> None:
        added, note = round((p99(latencies) - self._idle_p99) * 1000), f"idle p99 {self._idle_p99 * 1000:.0f} ms"
        factor = 0.5 if name == "goals" else None
        self.report.add(f"Single-token p99 above idle: {name}", added, 150, "ms", note, factor)

    def _add_failover(self, name: str, failover: Failover) -> None:
        self.report.add(f"{name}: starts resume", failover.seconds, 5, "s")
        self.report.add(f"{name}: started twice", self._apns.record.started_twice, 0)
        self.report.add(f"{name}: unknown", 100 * failover.unknown / self._devices, 2, "%")
        self.report.add(f"{name}: neither started nor unknown", failover.unaccounted, 0)

    def _costs(self, devices: int) -> dict[str, float]:
        with contextlib.ExitStack() as stack:
            match = self._match(stack, devices)
            empty = match.nodes.memory()
            costs = {"register (s)": match.register(), "start (s)": match.start()}
            match.report_tokens()
            match.wait_for_kick_off()
            costs["slowest goal (s)"] = max(match.goals())
            self.report.add(f"Started twice, of {devices:,}", self._apns.record.started_twice, 0)
            return costs | {"memory (MB)": (match.nodes.memory() - empty) / 1e6}

    def _h2load(self, requests: int, kind: str, payload: Any) -> float | None:
        if "h2load" not in self._phases:
            return None
        with phase(f"h2load, 3 x {requests:,} requests", {"apns": self._apns.pid}):
            body, before = workload.encode(payload), sum(os.times()[2:4])
            runs = [self._apns.h2load(requests, kind, body, connections) for connections in H2LOAD_CONNECTIONS]
        times, cpu = ", ".join(f"{seconds:.2f}" for seconds in runs), sum(os.times()[2:4]) - before
        print(f"  {times} s on {H2LOAD_CONNECTIONS} connections; CPU seconds: h2load={cpu:.2f}")
        return min(runs)

    def _add_time(
        self, name: str, seconds: float, h2load: float | None, times: float, extra: float = 0,
        factor: float | None = None,
    ) -> None:
        """The target is `times` h2load's time plus `extra`, and `factor` times the baseline's."""
        limit = times * h2load + extra if h2load else None
        note = f"{seconds / h2load:.2f} x h2load ({h2load:.2f} s)" if h2load else ""
        self.report.add(name, seconds, limit, "s", note, factor)


def measure(arguments: argparse.Namespace, report: Report) -> None:
    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        day = MatchDay(arguments, apns, report)
        if arguments.phases - {"reports", "scale"}:
            day.play()
        if "reports" in arguments.phases:
            ReportCosts(arguments.binary, apns, arguments.overrides, report).measure(arguments.reports)
        if "scale" in arguments.phases:
            day.scale()


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh match-day", description=__doc__)
    parser.add_argument(
        "--phones", type=int, help="that reply, at 100,000 a minute; 100 to half of --devices (default: a tenth)"
    )
    parser.add_argument(
        "--connections", type=int, default=1200, help="of those phones at a time, 3 to 30,000 (default: 1,200)"
    )
    parser.add_argument("--reports", type=int, default=20_000, help="for `reports`; at least 1,000 (default: 20,000)")
    options.add_cpu_share(parser)
    arguments = options.parse(parser, PHASES)
    if arguments.phones is None:
        arguments.phones = arguments.devices // 10
    if not 100 <= arguments.phones <= arguments.devices // 2:
        parser.error(f"--phones must be 100 to {arguments.devices // 2:,}")
    if not 3 <= arguments.connections <= 30_000:
        parser.error("--connections must be 3 to 30,000")
    if arguments.reports < 1000:
        parser.error("--reports must be at least 1,000")
    if arguments.cpu_share is not None and arguments.phases & {"h2load", "reports", "scale"}:
        parser.error("--cpu-share does not apply to h2load, reports and scale; name other phases, such as `goals`")
    options.check_cpu_share(parser, arguments.cpu_share, nodes=3)
    return rounds.run(arguments, measure)


if __name__ == "__main__":
    sys.exit(main())
