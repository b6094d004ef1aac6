"""Results beside their targets, and the CPU time of each phase."""

import contextlib
import ctypes
import json
import os
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

_LIBC = ctypes.CDLL(None)


class Report:
    """`baseline` is a file that `save` wrote for another build."""

    def __init__(self, baseline: Path | None = None) -> None:
        self.all_met: bool = True
        self._rows: list[str] = []
        self._values: dict[str, float | None] = {}
        self._baseline: dict[str, float | None] = json.loads(baseline.read_text()) if baseline else {}

    def add(self, name: str, value: float | None, limit: float, unit: str = "", note: str = "") -> None:
        """A value of None could not be measured, which counts as a miss."""
        self._add(name, value, unit, f"<= {round(limit, 2):g} {unit}", value is not None and value <= limit, note)

    def add_at_least(self, name: str, value: float, limit: float, unit: str = "", note: str = "") -> None:
        self._add(name, value, unit, f">= {limit:g} {unit}", value >= limit, note)

    def compare(self, name: str, value: float, factor: float | None, unit: str, note: str = "") -> None:
        """The target is `factor` times the baseline's value. Without either, the row has no verdict."""
        if factor and (former := self._baseline.get(name)):
            self.add(name, value, factor * former, unit, note)
        else:
            self._add(name, value, unit, "", None, note)

    def show(self) -> None:
        print(f"\n{'ROW':<50}{'RESULT':<14}{'BASELINE':<10}{'TARGET':<15}VERDICT", *self._rows, sep="\n")

    def save(self, file: Path) -> None:
        file.write_text(json.dumps(self._values, indent=1) + "\n")

    def _add(self, name: str, value: float | None, unit: str, target: str, is_met: bool | None, note: str) -> None:
        self.all_met &= is_met is not False
        self._values[name] = value
        shown = "not measured" if value is None else f"{round(value, 2):g} {unit}"
        former = "" if (old := self._baseline.get(name)) is None else f"{round(old, 2):g}"
        verdict = {True: "met", False: "MISSED", None: ""}[is_met]
        self._rows.append(f"{name:<50}{shown:<14}{former:<10}{target:<15}{verdict:<9}{note}".rstrip())


@dataclass
class Usage:
    """The wall time of a phase and the CPU time of each process, in seconds."""

    seconds: float = 0
    cpu: dict[str, float] = field(default_factory=dict)

    def total(self, names: Iterable[str]) -> float:
        return sum(self.cpu[name] for name in names)


@contextlib.contextmanager
def phase(name: str, pids: dict[str, int]) -> Iterator[Usage]:
    """Prints the process IDs before the block, for a profiler, and their CPU time after it."""
    pids = pids | {"driver": os.getpid()}
    print(f"{name}: pids", *(f"{process}={pid}" for process, pid in pids.items()), flush=True)
    usage, began, before = Usage(), time.monotonic(), _cpu_seconds(pids)
    yield usage
    usage.seconds = time.monotonic() - began
    usage.cpu = {process: seconds - before[process] for process, seconds in _cpu_seconds(pids).items()}
    used = (f"{process}={seconds:.2f}" for process, seconds in usage.cpu.items())
    print(f"  {usage.seconds:.2f} s; CPU seconds:", *used, flush=True)


def _cpu_seconds(pids: dict[str, int]) -> dict[str, float]:
    """Leaves out the processes that have ended."""
    seconds, clock = {}, ctypes.c_int()
    for name, pid in pids.items():
        if _LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)) == 0:
            seconds[name] = time.clock_gettime(clock.value)
    return seconds
