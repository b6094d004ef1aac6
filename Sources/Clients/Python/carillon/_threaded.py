"""Runs a transport on a thread of its own, so that its connections serve every thread and event loop."""

import asyncio
import concurrent.futures
import contextlib
import threading
from collections.abc import Callable

from ._process import on_collection
from ._threads import threads
from ._transport import AsyncTransport, Attempt, Dispatch, Response


class _Worker:
    """A transport, and the thread whose event loop runs it. The thread closes both when it is stopped."""

    def __init__(self, transport: AsyncTransport) -> None:
        self.transport: AsyncTransport = transport
        self.loop: asyncio.AbstractEventLoop = asyncio.SelectorEventLoop(threads().selector())
        self._is_stopping: bool = False
        self.join: Callable[[], object] = threads().start("carillon", self._run)

    def stop(self) -> None:
        """Does not wait, because the garbage collector can call it on any thread."""
        if not self._is_stopping:
            self._is_stopping = True
            self.loop.call_soon_threadsafe(self.loop.stop)

    def is_current(self) -> bool:
        with contextlib.suppress(RuntimeError):
            return asyncio.get_running_loop() is self.loop
        return False

    def _run(self) -> None:
        with contextlib.closing(self.loop):
            self.loop.run_forever()
            self.loop.run_until_complete(self._finish())

    async def _finish(self) -> None:
        await self.transport.close()
        await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True)


class ThreadedTransport:
    """Its thread starts with the first request, and ends when this object is closed or collected."""

    def __init__(self, open_transport: Callable[[Dispatch], AsyncTransport]) -> None:
        self._open_transport: Callable[[Dispatch], AsyncTransport] = open_transport
        self._lock: threading.Lock = threading.Lock()
        self._worker: _Worker | None = None
        self._is_closed: bool = False

    def submit(self, attempt: Attempt) -> concurrent.futures.Future[list[Response]]:
        with self._lock:
            worker = self._running_worker()
            return asyncio.run_coroutine_threadsafe(worker.transport.send(attempt), worker.loop)

    def send(self, attempt: Attempt) -> list[Response]:
        with self._lock:
            worker = self._running_worker()
            wait = threads().submit(worker.transport.send(attempt), worker.loop)
        return wait()

    def close(self) -> None:
        self.check_caller()
        with self._lock:
            worker = None if self._is_closed else self._worker
            self._is_closed = True
        if worker:
            worker.stop()
            worker.join()

    def check_caller(self) -> None:
        """Raises where waiting for the thread would hang."""
        if self._worker and self._worker.is_current():
            raise RuntimeError("on_receipt must not call the client. Pass the receipt to another thread.")

    def _running_worker(self) -> _Worker:
        if self._is_closed:
            raise RuntimeError("The client is closed")
        if self._worker is None:
            self._worker = _Worker(self._open_transport(threads().dispatch()))
            on_collection(self, self._worker.stop)
        return self._worker


class _Caller:
    """The event loop of the latest call. The thread refers to it, so it must not refer to the transport."""

    def __init__(self) -> None:
        self.loop: asyncio.AbstractEventLoop | None = None

    def dispatch(self, callback: Callable[[], object]) -> None:
        """Runs a callback on that loop, or on the transport's thread if the loop has closed."""
        with contextlib.suppress(RuntimeError):
            if self.loop:
                self.loop.call_soon_threadsafe(callback)
                return
        callback()


class AsyncThreadedTransport:
    """A ThreadedTransport for any event loop."""

    def __init__(self, open_transport: Callable[[Dispatch], AsyncTransport]) -> None:
        caller = _Caller()
        self._caller: _Caller = caller
        self._threaded: ThreadedTransport = ThreadedTransport(lambda _: open_transport(caller.dispatch))

    async def send(self, attempt: Attempt) -> list[Response]:
        self._caller.loop = asyncio.get_running_loop()
        return await asyncio.wrap_future(self._threaded.submit(attempt))

    async def close(self) -> None:
        await asyncio.to_thread(self._threaded.close)
