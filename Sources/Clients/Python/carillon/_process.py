"""State that a forked process must not share with its parent."""

import os
import weakref
from collections.abc import Callable
from typing import Generic, TypeVar

_T = TypeVar("_T")
_fork_count: int = 0


def _count_fork() -> None:
    global _fork_count
    _fork_count += 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_count_fork)


def _current_process() -> tuple[int, int]:
    # A server that forks in C may skip Python's hooks, and a descendant may get the ID of a dead process.
    return os.getpid(), _fork_count


def on_collection(owner: object, release: Callable[[], object]) -> None:
    """Calls `release`, which must not refer to `owner`, when this process drops it. A forked child does not."""
    process = _current_process()
    finalizer = weakref.finalize(owner, lambda: release() if _current_process() == process else None)
    finalizer.atexit = False  # The program's own exit handlers may still use the owner.


class PerProcess(Generic[_T]):
    """A value that each process creates for itself. Creating one must have no side effects.

    It takes no lock, because a fork can leave any lock held. A child keeps its parent's value and never touches it.
    """

    def __init__(self, create: Callable[[], _T]) -> None:
        self._create: Callable[[], _T] = create
        self._values: dict[tuple[int, int], _T] = {}
        self.get()

    def get(self) -> _T:
        process = _current_process()
        if process not in self._values:
            self._values.setdefault(process, self._create())
        return self._values[process]
