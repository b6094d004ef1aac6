"""Adds nodes to a cluster under load, and lets some fail (Docs/Performance.md). Run it as root.

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed.
"""

import argparse
import contextlib
import ctypes
import subprocess
import sys

import options
import rounds
from failures import Failure
from joins import Joins
from report import Report

AFTER_JOIN = {"disk": Joins.replace_disk, "absence": Joins.return_late, "tables": Joins.walk_tables}
FAILURES = {"starved": Failure.starved, "restart": Failure.restart, "frozen": Failure.frozen, "cut": Failure.cut_off}
CLONE_NEWNET = 0x40000000


def measure(arguments: argparse.Namespace, report: Report) -> None:
    for name in filter(arguments.phases.__contains__, FAILURES):
        with contextlib.ExitStack() as stack:
            FAILURES[name](Failure(stack, arguments, report))
    if arguments.phases - set(FAILURES):
        with contextlib.ExitStack() as stack:
            joins = Joins(stack, arguments, report)
            joins.add_node()
            for name in filter(arguments.phases.__contains__, AFTER_JOIN):
                AFTER_JOIN[name](joins)


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh growth", description=__doc__)
    parser.add_argument("--nodes", type=int, default=3, choices=(1, 3), help="before `join` (default: 3)")
    arguments = options.parse(parser, ("join", *AFTER_JOIN, *FAILURES), 3_900_000, 10_000_000)
    if arguments.nodes == 1 and arguments.phases != {"join"}:
        parser.error("--nodes 1 is only for `join`")
    if ctypes.CDLL(None).unshare(CLONE_NEWNET):
        parser.error("cannot create a network namespace; run this as root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    return rounds.run(arguments, measure)


if __name__ == "__main__":
    sys.exit(main())
