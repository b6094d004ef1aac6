"""Results beside their targets, and the CPU time of each phase."""

import contextlib
import ctypes
import os
import statistics
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

_LIBC = ctypes.CDLL(None)


@dataclass
class Row:
    """A value of None could not be measured, which counts as a miss. `factor` limits it relative to the baseline."""

    value: float | None
    unit: str
    note: str
    at_most: float | None = None
    at_least: float | None = None
    factor: float | None = None


class Report:
    """The rows of one run."""

    def __init__(self) -> None:
        self.rows: dict[str, Row] = {}

    @property
    def values(self) -> dict[str, float | None]:
        return {name: row.value for name, row in self.rows.items()}

    def add(
        self, name: str, value: float | None, limit: float | None, unit: str = "", note: str = "",
        factor: float | None = None,
    ) -> None:
        self.rows[name] = Row(value, unit, note, at_most=limit, factor=factor)

    def add_at_least(self, name: str, value: float, limit: float | None, unit: str = "", note: str = "") -> None:
        self.rows[name] = Row(value, unit, note, at_least=limit)

    def compare(self, name: str, value: float, factor: float | None, unit: str, note: str = "") -> None:
        """The target is `factor` times the baseline's value. Without either, the row has no verdict."""
        self.add(name, value, None, unit, note, factor)


def show_medians(results: list[Report], baselines: list[Report]) -> bool:
    """Prints the medians of both builds side by side, and returns whether all targets are met."""
    print(f"\n{'ROW':<56}{'RESULT':<14}{'BASELINE':<10}{'RATIO':<7}{'TARGET':<15}VERDICT")
    all_met = True
    for name in dict.fromkeys(name for report in results + baselines for name in report.rows):
        own, others = ([report.rows[name] for report in side if name in report.rows] for side in (results, baselines))
        value, former = _median(row.value for row in own), _median(row.value for row in others)
        last = (own or others)[-1]
        target, is_met = _verdict(own or others, value, former)
        all_met &= is_met is not False
        shown = "not measured" if value is None else f"{_text(value)} {last.unit}"
        ratio = f"{value / former:.2f}" if value is not None and former and former > 0 else ""
        verdict = {True: "met", False: "MISSED", None: ""}[is_met]
        rounds = " against ".join(", ".join(_text(row.value) for row in rows) for rows in (own, others) if rows)
        note = f"[{rounds}] {last.note}" if len(own) > 1 else last.note
        print(f"{name:<56}{shown:<14}{_text(former):<10}{ratio:<7}{target:<15}{verdict:<9}{note}".rstrip(), flush=True)
    return all_met


def _verdict(rows: list[Row], value: float | None, former: float | None) -> tuple[str, bool | None]:
    last = rows[-1]
    if last.at_least is not None:
        return f">= {last.at_least:g} {last.unit}", value is not None and value >= last.at_least
    limits = (_median(row.at_most for row in rows), last.factor * former if last.factor and former else None)
    limit = min((limit for limit in limits if limit is not None), default=None)
    if limit is None:
        return "", None
    return f"<= {_text(limit)} {last.unit}", value is not None and value <= limit


def _median(values: Iterable[float | None]) -> float | None:
    known = [value for value in values if value is not None]
    return statistics.median(known) if known else None


def _text(value: float | None) -> str:
    return "" if value is None else f"{round(value, 2):g}"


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
    usage, began, before = Usage(), time.monotonic(), cpu_seconds(pids)
    yield usage
    usage.seconds = time.monotonic() - began
    usage.cpu = {process: seconds - before[process] for process, seconds in cpu_seconds(pids).items()}
    used = (f"{process}={seconds:.2f}" for process, seconds in usage.cpu.items())
    print(f"  {usage.seconds:.2f} s; CPU seconds:", *used, flush=True)


def cpu_seconds(pids: dict[str, int]) -> dict[str, float]:
    """Leaves out the processes that have ended."""
    seconds, clock = {}, ctypes.c_int()
    for name, pid in pids.items():
        if _LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)) == 0:
            seconds[name] = time.clock_gettime(clock.value)
    return seconds
