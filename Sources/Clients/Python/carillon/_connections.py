"""The HTTP transports.

Each request borrows an httpx client of its own, because one client's work per request grows with its connections. A
client is reused only after a complete response to its own request, so no response can reach a later call.
"""

import asyncio
import contextlib
import importlib
import time
from collections.abc import AsyncGenerator, Iterable
from typing import TypeVar

import httpx

from ._http import Endpoints
from ._transport import Attempt, Response

_LAZY_MODULES: tuple[str, ...] = ("httpcore", "encodings.idna")
_LAZY_ASYNC_MODULES: tuple[str, ...] = ("sniffio", "anyio._backends._asyncio")
_Transport = TypeVar("_Transport", httpx.HTTPTransport, httpx.AsyncHTTPTransport)


class HTTPTransport:
    def __init__(self, endpoints: Endpoints) -> None:
        self._endpoints: Endpoints = endpoints
        self._idle: list[httpx.Client] = []
        _import_early(_LAZY_MODULES)
        self._is_closed: bool = False

    def send(self, attempt: Attempt) -> list[Response]:
        if self._is_closed:
            raise RuntimeError("The client is closed")
        request = self._endpoints.request(attempt)
        client = self._pop_idle() or _new_client(self._endpoints)
        try:
            responses = self._endpoints.responses(attempt, *_exchange(client, request, attempt.total_s))
        except BaseException as error:
            client.close()
            if isinstance(error, httpx.RequestError):
                return self._endpoints.failures(attempt, error)
            raise
        self._idle.append(client)
        if self._is_closed:
            self.close()
        return responses

    def close(self) -> None:
        self._is_closed = True
        while client := self._pop_idle():
            client.close()

    def _pop_idle(self) -> httpx.Client | None:
        with contextlib.suppress(IndexError):
            return self._idle.pop()
        return None


class AsyncHTTPTransport:
    """A connection belongs to one event loop, so each loop has its own pool."""

    def __init__(self, endpoints: Endpoints) -> None:
        self._endpoints: Endpoints = endpoints
        self._pools: dict[asyncio.AbstractEventLoop, _Pool] = {}
        _import_early(_LAZY_MODULES + _LAZY_ASYNC_MODULES)
        self._is_closed: bool = False

    async def send(self, attempt: Attempt) -> list[Response]:
        if self._is_closed:
            raise RuntimeError("The client is closed")
        request, pool = self._endpoints.request(attempt), await self._pool()
        client = pool.pop_idle() or _new_async_client(self._endpoints)
        try:
            async with asyncio.timeout(attempt.total_s):
                result = await client.send(request)
            responses = self._endpoints.responses(attempt, result, result.content)
        except BaseException as error:
            await client.aclose()
            if isinstance(error, httpx.RequestError | TimeoutError):
                return self._endpoints.failures(attempt, error)
            raise
        await pool.give_back(client)
        return responses

    async def close(self) -> None:
        self._is_closed = True
        if pool := self._pools.pop(asyncio.get_running_loop(), None):
            await pool.close()

    async def _pool(self) -> "_Pool":
        loop = asyncio.get_running_loop()
        if loop not in self._pools:
            for other in self._pools.copy():
                if other.is_closed():
                    self._pools.pop(other, None)
            self._pools[loop] = _Pool()
            await self._pools[loop].open()
        return self._pools[loop]


class _Pool:
    """The idle clients of one event loop. They close with it."""

    def __init__(self) -> None:
        self._idle: list[httpx.AsyncClient] = []
        self._is_closed: bool = False
        self._lifetime: AsyncGenerator[None, None] = self._live()

    async def open(self) -> None:
        await anext(self._lifetime)

    def pop_idle(self) -> httpx.AsyncClient | None:
        return self._idle.pop() if self._idle else None

    async def give_back(self, client: httpx.AsyncClient) -> None:
        if self._is_closed:
            await client.aclose()
        else:
            self._idle.append(client)

    async def close(self) -> None:
        await self._lifetime.aclose()

    async def _live(self) -> AsyncGenerator[None, None]:
        """A loop has no shutdown hook, but `asyncio.run` closes its suspended generators."""
        try:
            yield
        finally:
            self._is_closed = True
            while client := self.pop_idle():
                await client.aclose()


def _new_client(endpoints: Endpoints) -> httpx.Client:
    mounts = _mounts(endpoints, httpx.HTTPTransport)
    return httpx.Client(verify=endpoints.verify, mounts=mounts, trust_env=False)


def _new_async_client(endpoints: Endpoints) -> httpx.AsyncClient:
    mounts = _mounts(endpoints, httpx.AsyncHTTPTransport)
    return httpx.AsyncClient(verify=endpoints.verify, mounts=mounts, trust_env=False)


def _mounts(endpoints: Endpoints, kind: type[_Transport]) -> dict[str, _Transport | None]:
    """Direct nodes are listed too, because httpx takes an origin with the default port for all ports of its host."""
    return {
        origin: kind(verify=endpoints.verify, proxy=proxy) if proxy else None
        for origin, proxy in endpoints.proxies.items()
    }


def _import_early(names: Iterable[str]) -> None:
    """Imports what httpx would import in the first request. A fork during another thread's import leaves it locked."""
    for name in names:
        with contextlib.suppress(ImportError):
            importlib.import_module(name)


def _exchange(client: httpx.Client, request: httpx.Request, total_s: float | None) -> tuple[httpx.Response, bytes]:
    """Returns the response and its body. httpx limits only each read, so the total is checked between them."""
    began, body = time.monotonic(), bytearray()
    with contextlib.closing(client.send(request, stream=True)) as response:
        for chunk in response.iter_bytes():
            if total_s is not None and time.monotonic() - began > total_s:
                raise httpx.ReadTimeout("timed out")
            body += chunk
    return response, bytes(body)
