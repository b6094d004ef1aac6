"""Makes an async transport usable from any number of threads."""

import asyncio
import threading

from ._transport import AsyncTransport, Attempt, Response


class ThreadedTransport:
    """Its thread starts with the first request, so a server may fork its workers before that."""

    def __init__(self, transport: AsyncTransport) -> None:
        self._transport: AsyncTransport = transport
        self._lock: threading.Lock = threading.Lock()
        self._running: tuple[asyncio.AbstractEventLoop, threading.Thread] | None = None
        self._is_closed: bool = False

    def send(self, attempt: Attempt) -> list[Response]:
        with self._lock:
            if self._is_closed:
                raise RuntimeError("The client is closed")
            loop = self._loop()
            future = asyncio.run_coroutine_threadsafe(self._transport.send(attempt), loop)
        return future.result()

    def close(self) -> None:
        with self._lock:
            running = None if self._is_closed else self._running
            if running:
                self._loop()
            self._is_closed = True
        if running:
            loop, thread = running
            asyncio.run_coroutine_threadsafe(self._finish(), loop).result()
            loop.call_soon_threadsafe(loop.stop)
            thread.join()
            loop.close()

    async def _finish(self) -> None:
        await self._transport.close()
        await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True)

    def _loop(self) -> asyncio.AbstractEventLoop:
        """Starts the loop if necessary. Raises where waiting for it would hang."""
        if self._running is None:
            loop = asyncio.new_event_loop()
            self._running = loop, threading.Thread(target=loop.run_forever, name="carillon", daemon=True)
            self._running[1].start()
        loop, thread = self._running
        if thread is threading.current_thread():
            raise RuntimeError("on_receipt must not call the client. Pass the receipt to another thread.")
        if not thread.is_alive():
            raise RuntimeError("This client was used before a fork. Create one in each process.")
        return loop
