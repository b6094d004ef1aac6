"""Runs a benchmark several times, in turn with a baseline, because a shared machine's speed drifts."""

import argparse
import copy
import json
import signal
import sys
import time
import traceback
from collections.abc import Callable

from report import Report, show_medians


def run(arguments: argparse.Namespace, measure: Callable[[argparse.Namespace, Report], None]) -> int:
    """Calls `measure` with each `binary`. Returns the exit status. A run that fails keeps the rows that it has."""
    # Unwinds the stack, which stops the nodes and removes their directories and cgroups.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    builds = {"baseline": arguments.baseline, "result": arguments.binary}
    reports: dict[str, list[Report]] = {side: [] for side in builds}
    sides, failures = [side for side, binary in builds.items() if binary], []
    for number in range(1, arguments.rounds + 1):
        for side in sides if number % 2 else reversed(sides):
            name, began, own = f"round {number}, {builds[side]}", time.monotonic(), copy.copy(arguments)
            print(f"\n== {name}", flush=True)
            own.binary = builds[side]
            reports[side].append(Report())
            try:
                measure(own, reports[side][-1])
            except (RuntimeError, AssertionError, OSError):
                traceback.print_exc()
                failures.append(name)
            finally:
                if arguments.save:
                    values = {side: [report.values for report in found] for side, found in reports.items()}
                    arguments.save.write_text(json.dumps(values, indent=1) + "\n")
            print(f"== {name} took {time.monotonic() - began:.0f} s")
        print(f"\nMedians after round {number} of {arguments.rounds}")
        all_met = show_medians(reports["result"], reports["baseline"])
        for name in failures:
            print(f"FAILED: {name}", flush=True)
    return 0 if all_met and not failures else 1
