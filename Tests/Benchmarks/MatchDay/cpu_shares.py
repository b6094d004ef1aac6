"""Gives each node a fixed share of a CPU or of memory by cgroup, as if it had a slow machine of its own."""

import contextlib
import os
import secrets
from collections.abc import Iterator
from pathlib import Path

PERIOD_US = 10_000
# The kernel's smallest quota is 1 ms.
SHARE_MIN = 1000 / PERIOD_US
# What the mock APNs and the driver need while the nodes use all of their shares.
CPUS_RESERVED = 0.5
ROOT = Path("/sys/fs/cgroup")


class Unavailable(RuntimeError):
    """This process cannot create cgroups with a CPU limit."""


def share_max(nodes: int) -> float:
    return (len(os.sched_getaffinity(0)) - CPUS_RESERVED) / nodes


def parent_group(memberships: str, root: Path = ROOT, kind: str = "cpu") -> Path:
    """Where the groups go. `memberships` is the text of /proc/self/cgroup."""
    lines = (line.split(":", 2) for line in memberships.splitlines())
    paths = {controller: path.lstrip("/") for _, controllers, path in lines for controller in controllers.split(",")}
    if kind in paths:
        # In a container, the process's own group is mounted as the root.
        own = root / kind / paths[kind]
        return own if own.is_dir() else root / kind
    # In version 2, a group that has processes cannot pass a controller on, so it is usually an ancestor.
    own = Path(paths.get("", ""))
    for group in (root / path for path in (own, *own.parents)):
        control = group / "cgroup.subtree_control"
        if control.exists() and kind in control.read_text().split():
            return group
    raise Unavailable(f"no cgroup under {root} has `{kind}` in its cgroup.subtree_control")


def memory_group(stack: contextlib.ExitStack, limit: int) -> Path:
    """`stack` removes the group, so its processes must have ended before."""
    group = parent_group(Path("/proc/self/cgroup").read_text(), kind="memory") / f"carillon-{secrets.token_hex(6)}"
    group.mkdir()
    stack.callback(group.rmdir)
    (group / ("memory.max" if (group / "memory.max").exists() else "memory.limit_in_bytes")).write_text(str(limit))
    return group


class CPUShares:
    """One cgroup for each name. `stack` removes them, so their processes must have ended before."""

    def __init__(self, stack: contextlib.ExitStack, names: list[str], share: float, period_us: int = PERIOD_US) -> None:
        parent = parent_group(Path("/proc/self/cgroup").read_text())
        self._share: float = share
        self._period_us: int = period_us
        self._groups: dict[str, Path] = {name: parent / f"carillon-{os.getpid()}-{id(self):x}-{name}" for name in names}
        try:
            for group in self._groups.values():
                group.mkdir()
                stack.callback(group.rmdir)
            self._set_quota(None)
        except OSError as error:
            raise Unavailable(f"cannot create a cgroup in {parent}: {error.strerror}") from error

    def add(self, name: str, pid: int) -> None:
        (self._groups[name] / "cgroup.procs").write_text(str(pid))

    @contextlib.contextmanager
    def enforced(self) -> Iterator[None]:
        """Outside the block the groups have no limit, so that preparations take no longer than they must."""
        self._set_quota(round(self._share * self._period_us))
        try:
            yield
        finally:
            self._set_quota(None)

    def _set_quota(self, microseconds: int | None) -> None:
        for group in self._groups.values():
            if (group / "cpu.max").exists():
                (group / "cpu.max").write_text(f"{microseconds or 'max'} {self._period_us}")
            else:
                (group / "cpu.cfs_period_us").write_text(str(self._period_us))
                (group / "cpu.cfs_quota_us").write_text(str(microseconds or -1))
