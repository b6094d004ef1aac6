"""Free ports, and waiting for a condition."""

import atexit
import contextlib
import random
import socket
import time
from collections.abc import Callable, Iterator
from pathlib import Path

# The Fetch standard forbids these ports, so the TypeScript client could not connect to them.
_BLOCKED_BY_FETCH = {2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, *range(6665, 6670), 6679, 6697}
_reservations: contextlib.ExitStack = contextlib.ExitStack()
atexit.register(_reservations.close)


def free_ports() -> Iterator[int]:
    """Ports below those of the Swift tests. Each stays bound, so that no parallel test picks it before it is used."""
    for port in random.sample(sorted(set(range(2_000, 7_000)) - _BLOCKED_BY_FETCH), 1000):
        with contextlib.suppress(OSError):
            holder = _reservations.enter_context(socket.socket())
            holder.bind(("127.0.0.1", port))
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            yield port


def accepts_connections(path: Path) -> bool:
    """Whether a server listens on a Unix socket. The file exists a moment earlier, and outlives a killed server."""
    with socket.socket(socket.AF_UNIX) as probe:
        return probe.connect_ex(str(path)) == 0


def wait_for(what: str, condition: Callable[[], object], seconds: float = 120, pause: float = 0.02) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(pause)
