"""Starts one activity on a large audience and compares the results with their targets (Docs/Performance.md).

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import os
import statistics
import sys
import time
from pathlib import Path

import options
import workload
from match import GOALS, Failover, Match
from mock_apns import MockAPNs
from report import Report, phase
from report_costs import ReportCosts
from singles import Singles, p99

PHASES = ("register", "start", "goals", "phones", "kill-owner", "kill-other", "kill-registry", "reports", "scale")
KEY_INTERVAL_SECONDS = 1
H2LOAD_CONNECTIONS = (8, 16, 32)


class MatchDay:
    def __init__(self, binary: Path, apns: MockAPNs, devices: int, overrides: dict[str, str], report: Report) -> None:
        self.report: Report = report
        self._binary: Path = binary
        self._apns: MockAPNs = apns
        self._devices: int = devices
        self._overrides: dict[str, str] = overrides

    def play(self, phases: set[str]) -> None:
        all_devices = self._baseline(self._devices, workload.START_TOKEN, workload.start())
        pushes = len(workload.on_ios_17(self._devices)) + 1
        one_goal = self._baseline(pushes, workload.MATCH_TOKEN, workload.update(1, alert="Goal"))
        with contextlib.ExitStack() as stack:
            match = Match(stack, self._binary, self._apns, self._devices, self._overrides, "plain")
            self._compare("Registering all devices", match.register(), all_devices, 10)
            if phases & {"start", "goals", "phones"}:
                self._deliver(match, all_devices, one_goal, phases)
            if "kill-owner" in phases:
                self._add_failover("Owner killed", match.kill_during_start("match-2", kills_owner=True))
            if "kill-other" in phases:
                self._add_failover("Other node killed", match.kill_during_start("match-3", kills_owner=False))
            if "kill-registry" in phases:
                self.report.add("Registry owner killed: registrations resume", match.kill_registry(), 3, "s")

    def scale(self) -> None:
        few, many = self._devices // 5, self._devices * 2
        small, large = self._costs(few), self._costs(many)
        for name, cost in small.items():
            note = f"{cost:.2f} and {large[name]:.2f}"
            self.report.add(f"{many:,} / {few:,} devices: {name}", large[name] / cost, 12, "x", note)

    def _deliver(self, match: Match, all_devices: float, one_goal: float, phases: set[str]) -> None:
        singles = Singles(match.producer, self._apns.record)
        # The first round opens connections and proves the tokens, which would inflate the idle value.
        for _ in range(2):
            with singles.running() as idle:
                time.sleep(5)
        busy: dict[str, list[float]] = {}
        with singles.running() as busy["start"]:
            self._compare("Start", match.start(), all_devices, 2.5)
        if phases & {"goals", "phones"}:
            with singles.running() as busy["tokens"]:
                match.report_tokens()
            with singles.running() as busy["goals"]:
                goals = match.goals()
            for goal, seconds in zip(GOALS, goals, strict=True):
                self._compare(f"Goal {goal}", seconds, one_goal, 1.3, KEY_INTERVAL_SECONDS)
            peak = f"peak {match.nodes.memory('VmHWM') / self._devices:.0f} B"
            self.report.add("Memory per device, largest node", match.nodes.memory() // self._devices, 1000, "B", peak)
            if "phones" in phases:
                with singles.running() as busy["phones"]:
                    self._add_phones(match, statistics.median(goals))
        for name, latencies in busy.items():
            added, note = round((p99(latencies) - p99(idle)) * 1000), f"idle p99 {p99(idle) * 1000:.0f} ms"
            self.report.add(f"Single-token p99 above idle: {name}", added, 250, "ms", note)
        self.report.add("Started twice", self._apns.record.started_twice, 0)

    def _add_failover(self, name: str, failover: Failover) -> None:
        self.report.add(f"{name}: starts resume", failover.seconds, 5, "s")
        self.report.add(f"{name}: started twice", self._apns.record.started_twice, 0)
        self.report.add(f"{name}: unknown", 100 * failover.unknown / self._devices, 2, "%")
        self.report.add(f"{name}: neither started nor unknown", failover.unaccounted, 0)

    def _add_phones(self, match: Match, usual_goal: float) -> None:
        count = self._devices // 10
        goals, reports = match.goals_amid_phones(count)
        self.report.add(f"{count:,} phones: requests not served", reports.unserved, 0, note=str(reports))
        note = f"{', '.join(f'{seconds:.2f}' for seconds in goals)} s against {usual_goal:.2f} s"
        delay = round((statistics.median(goals) - usual_goal) * 1000)
        self.report.add(f"{count:,} phones: median goal later by", delay, 250, "ms", note)

    def _costs(self, devices: int) -> dict[str, float]:
        with contextlib.ExitStack() as stack:
            match = Match(stack, self._binary, self._apns, devices, self._overrides)
            empty = match.nodes.memory()
            costs = {"register (s)": match.register(), "start (s)": match.start()}
            match.report_tokens()
            costs["slowest goal (s)"] = max(match.goals())
            self.report.add(f"Started twice, of {devices:,}", self._apns.record.started_twice, 0)
            return costs | {"memory (MB)": (match.nodes.memory() - empty) / 1e6}

    def _baseline(self, requests: int, kind: str, payload: object) -> float:
        with phase(f"h2load, 3 x {requests:,} requests", {"apns": self._apns.pid}):
            body, before = workload.encode(payload), sum(os.times()[2:4])
            rounds = [self._apns.h2load(requests, kind, body, connections) for connections in H2LOAD_CONNECTIONS]
        times, cpu = ", ".join(f"{seconds:.2f}" for seconds in rounds), sum(os.times()[2:4]) - before
        print(f"  {times} s on {H2LOAD_CONNECTIONS} connections; CPU seconds: h2load={cpu:.2f}")
        return min(rounds)

    def _compare(self, name: str, seconds: float, baseline: float, factor: float, extra: float = 0) -> None:
        note = f"{seconds / baseline:.2f} x h2load ({baseline:.2f} s)"
        self.report.add(name, seconds, factor * baseline + extra, "s", note)


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh match-day", description=__doc__)
    parser.add_argument("--reports", type=int, default=20_000, help="for `reports`; at least 1,000 (default: 20,000)")
    arguments = options.parse(parser, PHASES)
    if arguments.reports < 1000:
        parser.error("--reports must be at least 1,000")
    report = Report(arguments.baseline)
    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        day = MatchDay(arguments.binary, apns, arguments.devices, arguments.overrides, report)
        stack.callback(report.show)
        if arguments.save:
            stack.callback(report.save, arguments.save)
        if arguments.phases - {"reports", "scale"}:
            day.play(arguments.phases)
        if "reports" in arguments.phases:
            ReportCosts(arguments.binary, apns, arguments.overrides, report).measure(arguments.reports)
        if "scale" in arguments.phases:
            day.scale()
    return 0 if report.all_met else 1


if __name__ == "__main__":
    sys.exit(main())
