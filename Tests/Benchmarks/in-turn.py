#!/usr/bin/env python3
"""Compares the CPU that several builds need for the same benchmark, on a machine whose speed wanders.

    Tests/Benchmarks/in-turn.py "acks --rounds 5" ../before/.build/release .build/release

Each directory holds `carillon` and `carillon-bench`, as Deploy/bench.sh builds them. All benchmarks run at once, but
only one at a time is let go on, for 60 ms, so each meets the same machine. Their nodes are never stopped. Only the
columns of CPU mean something: rates and latencies include the pauses. It suits `acks` and `replicated`, whose
producers wait for their answers.
"""
import os
import signal
import subprocess
import sys
import tempfile
import time

SLICE_SECONDS = 0.06
# The nodes finish what is under way before the next benchmark goes on.
GAP_SECONDS = 0.004
RUN_SECONDS_MAX = 3600


def start(directory, arguments):
    output = tempfile.TemporaryFile("w+")
    environment = dict(os.environ, CARILLON_BINARY=os.path.abspath(f"{directory}/carillon"))
    process = subprocess.Popen([f"{directory}/carillon-bench", *arguments], env=environment, stdout=output)
    process.send_signal(signal.SIGSTOP)
    return process, output


def take_turns(processes):
    end = time.monotonic() + RUN_SECONDS_MAX
    while time.monotonic() < end and (running := [process for process in processes if process.poll() is None]):
        for process in running:
            process.send_signal(signal.SIGCONT)
            time.sleep(SLICE_SECONDS)
            process.send_signal(signal.SIGSTOP)
            time.sleep(GAP_SECONDS)


def main():
    if len(sys.argv) < 4:
        print(__doc__, file=sys.stderr)
        return 64
    directories, runs = sys.argv[2:], []
    try:
        for directory in directories:
            runs.append(start(directory, sys.argv[1].split()))
        take_turns([process for process, _ in runs])
    finally:
        for process, _ in runs:
            process.kill()
    for directory, (_, output) in zip(directories, runs):
        output.seek(0)
        print(f"== {directory}\n{output.read()}")
    return 0 if all(process.wait() == 0 for process, _ in runs) else 1


if __name__ == "__main__":
    sys.exit(main())
