"""Results beside their targets, and the CPU time of each phase."""

import contextlib
import os
import time
from collections.abc import Iterator
from pathlib import Path


class Report:
    def __init__(self) -> None:
        self.all_met: bool = True
        self._rows: list[str] = []

    def add(self, name: str, value: float | None, limit: float, unit: str = "", note: str = "") -> None:
        """A value of None could not be measured, which counts as a miss."""
        is_met = value is not None and value <= limit
        self.all_met &= is_met
        shown = "not measured" if value is None else f"{round(value, 2):g} {unit}"
        target = f"<= {round(limit, 2):g} {unit}"
        self._rows.append(f"{name:<46}{shown:<14}{target:<14}{'met' if is_met else 'MISSED':<9}{note}".rstrip())

    def show(self) -> None:
        print(f"\n{'ROW':<46}{'RESULT':<14}{'TARGET':<14}VERDICT", *self._rows, sep="\n")


@contextlib.contextmanager
def phase(name: str, pids: dict[str, int]) -> Iterator[None]:
    """Prints the process IDs before the block, for a profiler, and their CPU time after it."""
    pids = pids | {"driver": os.getpid()}
    print(f"{name}: pids", *(f"{process}={pid}" for process, pid in pids.items()), flush=True)
    began, before = time.monotonic(), _cpu_seconds(pids)
    yield
    used = (f"{process}={seconds - before[process]:.2f}" for process, seconds in _cpu_seconds(pids).items())
    print(f"  {time.monotonic() - began:.2f} s; CPU seconds:", *used, flush=True)


def _cpu_seconds(pids: dict[str, int]) -> dict[str, float]:
    seconds = {}
    for name, pid in pids.items():
        with contextlib.suppress(FileNotFoundError):
            fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            seconds[name] = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    return seconds
