"""Runs programs in a fixed environment, and waits for conditions."""

import os
import subprocess
import sys
import time

ENV = {k: v for k, v in os.environ.items() if not k.startswith("CARILLON_")}
# Callgrind would count a `rep movsb` or `rep stosb` once for each byte.
ENV["GLIBC_TUNABLES"] = "glibc.cpu.x86_rep_movsb_threshold=0x7fffffff:glibc.cpu.x86_rep_stosb_threshold=0x7fffffff"


def run(directory, *words):
    done = subprocess.run(words, cwd=directory, env=ENV, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"{' '.join(words)}: {done.stdout[-500:]}{done.stderr[-500:]}")
    return done.stdout


def wait_for(condition, what, seconds=600):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"gave up waiting for {what}")
        time.sleep(0.01)
