"""Starts the client's background threads, and passes results back from them."""

import asyncio
import operator
import selectors
import socket
import sys
import threading
from collections.abc import Callable, Coroutine
from typing import Any, Protocol, TypeVar

from ._transport import Dispatch

_T = TypeVar("_T")


class Threads(Protocol):
    def start(self, name: str, target: Callable[[], object]) -> Callable[[], object]:
        """Starts a thread of the operating system that does not delay the exit. Returns a function that joins it."""

    def selector(self) -> selectors.BaseSelector:
        """For such a thread. It is not epoll, whose instance a forked child would share, and empty when it exits."""

    def look_up(self, host: str) -> list[Any]:
        """`getaddrinfo` for TCP, on such a thread."""

    def submit(self, work: Coroutine[Any, Any, _T], loop: asyncio.AbstractEventLoop) -> Callable[[], _T]:
        """Starts the work on such a thread's loop. Returns a function that waits for its result."""

    def dispatch(self) -> Dispatch:
        """How such a thread runs a callback of the code that calls this."""


class _StandardThreads:
    def start(self, name: str, target: Callable[[], object]) -> Callable[[], object]:
        thread = threading.Thread(target=target, name=name, daemon=True)
        thread.start()
        return thread.join

    def selector(self) -> selectors.BaseSelector:
        return getattr(selectors, "PollSelector", selectors.SelectSelector)()

    def look_up(self, host: str) -> list[Any]:
        return socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)

    def submit(self, work: Coroutine[Any, Any, _T], loop: asyncio.AbstractEventLoop) -> Callable[[], _T]:
        return asyncio.run_coroutine_threadsafe(work, loop).result

    def dispatch(self) -> Dispatch:
        return operator.call


def threads() -> Threads:
    """Ask at each use, because a server can apply gevent's patches after it has imported the application."""
    monkey = sys.modules.get("gevent.monkey")
    if monkey and (monkey.is_module_patched("threading") or monkey.is_module_patched("socket")):
        from ._gevent import GeventThreads

        return GeventThreads()
    return _StandardThreads()
