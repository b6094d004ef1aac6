"""Starts one activity on a large audience and compares the results with their targets (Docs/Performance.md).

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import os
import sys
import time
from pathlib import Path

import workload
from match import GOALS, Match
from mock_apns import MockAPNs
from report import Report, phase
from singles import Singles, p99

PHASES = ("register", "start", "goals", "kill-owner", "kill-registry", "scale")
KEY_INTERVAL_SECONDS = 1
H2LOAD_CONNECTIONS = (8, 16, 32)


class MatchDay:
    def __init__(self, binary: Path, apns: MockAPNs, devices: int, overrides: dict[str, str]) -> None:
        self.report: Report = Report()
        self._binary: Path = binary
        self._apns: MockAPNs = apns
        self._devices: int = devices
        self._overrides: dict[str, str] = overrides

    def play(self, phases: set[str]) -> None:
        all_devices = self._baseline(self._devices, workload.START_TOKEN, workload.start())
        pushes = len(workload.on_ios_17(self._devices)) + 1
        one_goal = self._baseline(pushes, workload.MATCH_TOKEN, workload.update(1, alert="Goal"))
        with contextlib.ExitStack() as stack:
            match = Match(stack, self._binary, self._apns, self._devices, self._overrides)
            self._compare("Registering all devices", match.register(), all_devices, 10)
            if phases & {"start", "goals"}:
                self._deliver(match, all_devices, one_goal if "goals" in phases else None)
            if "kill-owner" in phases:
                failover = match.kill_owner()
                self.report.add("Owner killed: starts resume", failover.seconds, 5, "s")
                self.report.add("Owner killed: started twice", self._apns.record.started_twice, 0)
                self.report.add("Owner killed: unknown", 100 * failover.unknown / self._devices, 2, "%")
                self.report.add("Owner killed: neither started nor unknown", failover.unaccounted, 0)
            if "kill-registry" in phases:
                self.report.add("Registry owner killed: registrations resume", match.kill_registry(), 3, "s")

    def scale(self) -> None:
        few, many = self._devices // 5, self._devices * 2
        small, large = self._costs(few), self._costs(many)
        for name, cost in small.items():
            note = f"{cost:.2f} and {large[name]:.2f}"
            self.report.add(f"{many:,} / {few:,} devices: {name}", large[name] / cost, 12, "x", note)

    def _deliver(self, match: Match, all_devices: float, one_goal: float | None) -> None:
        singles = Singles(match.producer, self._apns.record)
        # The first round opens connections and proves the tokens, which would inflate the idle value.
        for _ in range(2):
            with singles.running() as idle:
                time.sleep(5)
        busy: dict[str, list[float]] = {}
        with singles.running() as busy["start"]:
            self._compare("Start", match.start(), all_devices, 2.5)
        if one_goal:
            with singles.running() as busy["tokens"]:
                match.report_tokens()
            with singles.running() as busy["goals"]:
                for goal, seconds in zip(GOALS, match.goals(), strict=True):
                    self._compare(f"Goal {goal}", seconds, one_goal, 1.3, KEY_INTERVAL_SECONDS)
            peak = f"peak {match.nodes.memory('VmHWM') / self._devices:.0f} B"
            self.report.add("Memory per device, largest node", match.nodes.memory() // self._devices, 1000, "B", peak)
        for name, latencies in busy.items():
            added, note = round((p99(latencies) - p99(idle)) * 1000), f"idle p99 {p99(idle) * 1000:.0f} ms"
            self.report.add(f"Single-token p99 above idle: {name}", added, 250, "ms", note)
        self.report.add("Started twice", self._apns.record.started_twice, 0)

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


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh match-day", description=__doc__)
    parser.add_argument("phases", nargs="*", help=f"{', '.join(PHASES)}; each runs with what it needs (default: all)")
    parser.add_argument("--devices", type=int, default=1_000_000, help="1,000 to 8,000,000 (default: 1,000,000)")
    parser.add_argument(
        "--set", action="append", default=[], metavar="VARIABLE=VALUE",
        help="override a setting, such as CARILLON_DELIVERY_CONNECTIONS=4",
    )
    arguments = parser.parse_args()
    if unknown := set(arguments.phases) - set(PHASES):
        parser.error(f"unknown phase {min(unknown)}; choose from {', '.join(PHASES)}")
    if not 1000 <= arguments.devices <= 8_000_000:
        parser.error("--devices must be 1,000 to 8,000,000")
    if not all("=" in setting for setting in arguments.set):
        parser.error("--set takes VARIABLE=VALUE")
    if not os.access(os.environ.get("CARILLON_BINARY", ""), os.X_OK):
        parser.error("CARILLON_BINARY must name an executable")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    phases, overrides = set(arguments.phases or PHASES), dict(setting.split("=", 1) for setting in arguments.set)
    print("settings:", *(arguments.set or ["defaults"]))
    with contextlib.ExitStack() as stack:
        day = MatchDay(Path(os.environ["CARILLON_BINARY"]), MockAPNs(stack), arguments.devices, overrides)
        stack.callback(day.report.show)
        if phases - {"scale"}:
            day.play(phases)
        if "scale" in phases:
            day.scale()
    return 0 if day.report.all_met else 1


if __name__ == "__main__":
    sys.exit(main())
