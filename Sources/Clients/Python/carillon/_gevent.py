"""The client's threads in a process that gevent has patched.

There, `threading.Thread` is a greenlet. asyncio records the running loop for each real thread, so a loop in a greenlet
would count as running in all the others, and Django would refuse their queries. A greenlet would also outlive a fork.
These threads are real, and share none of gevent's locks with the greenlets that wait for them.
"""

import asyncio
import functools
import selectors
import socket
from collections.abc import Callable, Coroutine
from typing import Any, TypeVar, cast

import gevent  # type: ignore[import-untyped]
from gevent.event import AsyncResult  # type: ignore[import-untyped]
from gevent.monkey import get_original  # type: ignore[import-untyped]

from ._transport import Dispatch

_T = TypeVar("_T")


class GeventThreads:
    def start(self, name: str, target: Callable[[], object]) -> Callable[[], object]:
        def run() -> None:
            try:
                target()
            finally:
                running.release()

        running = get_original("_thread", "allocate_lock")()
        running.acquire()
        get_original("_thread", "start_new_thread")(run, ())
        return lambda: gevent.get_hub().threadpool.apply(running.acquire)

    def selector(self) -> selectors.BaseSelector:
        return _unpatched_selector()()

    def look_up(self, host: str) -> list[Any]:
        return list(get_original("socket", "getaddrinfo")(host, None, type=socket.SOCK_STREAM))

    def submit(self, work: Coroutine[Any, Any, _T], loop: asyncio.AbstractEventLoop) -> Callable[[], _T]:
        def begin() -> None:
            task = loop.create_task(work)
            task.add_done_callback(lambda done: hub.loop.run_callback_threadsafe(finished.set, done))

        def wait() -> _T:
            # Without an active watcher, the hub concludes that nothing can wake this greenlet, and raises LoopExit.
            watcher = hub.loop.async_()
            watcher.start(lambda: None)
            try:
                return cast(_T, finished.get().result())
            finally:
                watcher.stop()
                watcher.close()

        hub, finished = gevent.get_hub(), AsyncResult()
        loop.call_soon_threadsafe(begin)
        return wait

    def dispatch(self) -> Dispatch:
        """Callbacks run in greenlets, where they can use gevent's queues and sockets."""
        return functools.partial(gevent.get_hub().loop.run_callback_threadsafe, gevent.spawn)


@functools.cache
def _unpatched_selector() -> Callable[[], selectors.BaseSelector]:
    """The patched ones would give each thread a hub, whose descriptors outlive it."""
    if not hasattr(selectors, "PollSelector"):
        return selectors.SelectSelector
    return type("PollSelector", (selectors.PollSelector,), {"_selector_cls": get_original("select", "poll")})
