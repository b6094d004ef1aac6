"""Callgrind's options, and the counts in its profiles."""

import re
import shutil
from collections import Counter, defaultdict
from dataclasses import dataclass, field

from commands import run

CALLGRIND = ["valgrind", "-q", "--tool=callgrind", "--collect-bus=yes", "--collect-systime=yes", "--dump-instr=yes"]
THREADS = {"apns": "SendWorker", "core": "CoreLoop", "store": "sqlite3_step", "web": "MHD_", "zeromq": "libzmq"}
ALLOCATES = re.compile(r"(malloc|calloc|realloc|posix_memalign|aligned_alloc|operator new.*)$")
COUNTS_REFERENCES = re.compile(
    r"_*swift_(bridgeObject|unowned|unknownObject)?(retain|release)(Strong)?(_n)?_?$", re.IGNORECASE
)
CLOCKS = "syscall", "clock_gettime", "gettimeofday", "time"


@dataclass
class Cost:
    """The counts of one workload by kind of thread, and the instructions that are left out of them."""

    note: str
    operations: int
    threads: dict[str, Counter]
    apart: Counter = field(default_factory=Counter)

    def per_operation(self, thread, column):
        counts = sum(self.threads.values(), Counter()) if thread == "total" else self.threads.get(thread, Counter())
        return counts[column] / self.operations


def functions_apart(binary):
    """These depend on the time that a run takes, or happen once for a million operations."""
    checks = re.findall(r"\$s\w+HealthMonitorC5check\w+F$", run(".", "nm", "--no-sort", binary), re.MULTILINE)
    if not checks:
        print(f"warning: {binary} has no symbol for HealthMonitor.check, so its counts include health checks")
    return ["SSL_do_handshake", *checks]


def read_profile(file):
    """Returns the functions and libraries that ran, why the profile was written, and its counts."""
    names, ran, counts, events = {}, set(), Counter(), []
    function = callee = trigger = ""
    is_call = is_counting = is_clock = False
    for line in file.open(errors="replace"):
        if line.startswith(("fn=", "cfn=")):
            number, _, name = line.rstrip().partition("=")[2].partition(" ")
            name = names.setdefault(number, re.sub(r"'\d+$|@.*", "", name))
            function, callee = (name, callee) if line[0] == "f" else (function, name)
            is_counting, is_clock = COUNTS_REFERENCES.match(function), function in CLOCKS
        elif line.startswith(("ob=", "cob=")):
            ran.add(line)
        elif line.startswith("desc: Trigger"):
            trigger = line
        elif line.startswith("events:"):
            events = line.split()[1:]
        elif line.startswith("calls="):
            is_call, calls = True, int(line[6:].split()[0])
            if ALLOCATES.match(callee) and not ALLOCATES.match(function):
                counts["allocations"] += calls
            if COUNTS_REFERENCES.match(callee) and not is_counting:
                counts["retain+release"] += calls
        elif line[0] in "0123456789+-*":
            if not is_call:  # the line after a call has its inclusive cost
                cost = dict(zip(events, map(int, line.split()[2:])))
                ran.add(function)
                counts["instructions"] += cost.get("Ir", 0)
                counts["atomics"] += cost.get("Ge", 0)
                counts["their instr."] += cost.get("Ir", 0) if is_counting else 0
                counts["system calls"] += 0 if is_clock else cost.get("sysCount", 0)
            is_call = False
    return ran, trigger, counts


def read_threads(files, keep):
    """Returns the counts by kind of thread, and the instructions of the functions that are counted apart."""
    parts, threads, apart = defaultdict(list), defaultdict(Counter), Counter()
    for file in files:
        node, number, thread = re.search(r"\.(n\d)\.(\d+)-(\d+)$", file.name).groups()
        parts[node, thread].append((int(number), file, *read_profile(file)))
    for own in parts.values():
        ran, depth = {name for part in own for name in part[2]}, 0
        kind = next((kind for kind, mark in THREADS.items() if any(mark in name for name in ran)), "other")
        for _, file, _, trigger, counts in sorted(own):
            if depth > 0:
                apart["TLS handshakes" if kind == "apns" else "health checks"] += counts["instructions"]
            else:
                threads[kind].update(counts)
                if keep and kind != "other":
                    shutil.copy(file, keep / f"{file.name}.{kind}")
            depth = max(0, depth + ("dump-before" in trigger) - ("dump-after" in trigger))
    return threads, apart
