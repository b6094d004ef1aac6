"""The sync and async clients. Both run the same operations, and differ only in how they wait."""

import asyncio
import functools
import os
import time
from collections.abc import Callable, Coroutine, Sequence
from typing import TYPE_CHECKING, Any, Concatenate, ParamSpec, Self, TypeVar

from . import events
from ._http import AsyncHTTPTransport, Endpoints, HTTPTransport
from ._operations import Operations
from ._results import Ack
from ._retries import Retries, Steps
from ._threaded import ThreadedTransport
from ._transport import AsyncTransport, Attempt, Response, Transport

if TYPE_CHECKING:
    from .zeromq import ZeroMQ

_P = ParamSpec("_P")
_T = TypeVar("_T")


def _publishing(create: Callable[_P, events.Event]) -> Callable[Concatenate[Operations, _P], Steps[Ack]]:
    def operation(operations: Operations, /, *args: _P.args, **kwargs: _P.kwargs) -> Steps[Ack]:
        return operations.publish_one(create(*args, **kwargs))

    operation.__name__, operation.__doc__ = create.__name__, create.__doc__
    return operation


def _sync(operation: Callable[Concatenate[Operations, _P], Steps[_T]]) -> Callable[Concatenate["Carillon", _P], _T]:
    @functools.wraps(operation)
    def method(client: "Carillon", /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
        return client._run(operation(client._operations, *args, **kwargs))

    return method


def _async(
    operation: Callable[Concatenate[Operations, _P], Steps[_T]],
) -> Callable[Concatenate["AsyncCarillon", _P], Coroutine[Any, Any, _T]]:
    @functools.wraps(operation)
    async def method(client: "AsyncCarillon", /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
        return await client._run(operation(client._operations, *args, **kwargs))

    return method


def _prepare(
    nodes: "str | Sequence[str] | ZeroMQ", token: str | None, ca_file: str | os.PathLike[str] | None
) -> tuple[int, Endpoints | AsyncTransport]:
    """Returns the number of nodes, and their HTTP endpoints or ZeroMQ transport."""
    if isinstance(nodes, Sequence):
        urls = [url.strip() for url in nodes.split(",")] if isinstance(nodes, str) else nodes
        return len(urls), Endpoints(urls, token, ca_file)
    if not hasattr(nodes, "_open"):
        raise TypeError(f"nodes must be a URL, a list of URLs or a ZeroMQ object, not {type(nodes).__name__}")
    if token is not None or ca_file is not None:
        raise ValueError("token and ca_file are for HTTP. ZeroMQ authenticates with key files.")
    return len(nodes._nodes), nodes._open()


class Carillon:
    """A client for one app. Create one per process, and share it between threads.

    `nodes` is a list of URLs, a string of URLs separated by commas, or a `carillon.zeromq.ZeroMQ`. Each request is
    retried across the nodes for up to `timeout_s`. Calls raise RefusedError or UnavailableError.
    """

    def __init__(
        self, nodes: "str | Sequence[str] | ZeroMQ", *, app: str, token: str | None = None, timeout_s: float = 30,
        ca_file: str | os.PathLike[str] | None = None,
    ) -> None:
        count, route = _prepare(nodes, token, ca_file)
        self._operations: Operations = Operations(app, Retries(count, timeout_s))
        self._transport: Transport = HTTPTransport(route) if isinstance(route, Endpoints) else ThreadedTransport(route)

    start = _sync(_publishing(events.start))
    update = _sync(_publishing(events.update))
    end = _sync(_publishing(events.end))
    publish = _sync(Operations.publish)
    outcome = _sync(Operations.outcome)
    register_devices = _sync(Operations.register_devices)
    remove_devices = _sync(Operations.remove_devices)
    list_devices = _sync(Operations.list_devices)
    topic_size = _sync(Operations.topic_size)
    register_token = _sync(Operations.register_token)
    remove_tokens = _sync(Operations.remove_tokens)
    restart_cards = _sync(Operations.restart_cards)
    end_cards = _sync(Operations.end_cards)
    check_card = _sync(Operations.check_card)
    move_schedule = _sync(Operations.move_schedule)
    cancel_schedule = _sync(Operations.cancel_schedule)
    list_activities = _sync(Operations.list_activities)
    create_channel = _sync(Operations.create_channel)
    delete_channel = _sync(Operations.delete_channel)

    def close(self) -> None:
        self._transport.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _run(self, steps: Steps[_T]) -> _T:
        responses: list[Response] | None = None
        while True:
            try:
                step = steps.send(responses)
            except StopIteration as finished:
                result: _T = finished.value
                return result
            if isinstance(step, Attempt):
                responses = self._transport.send(step)
            else:
                time.sleep(step)


class AsyncCarillon:
    """`Carillon` for asyncio. Use it on one event loop. Cancelling a call does not undo a request that was sent."""

    def __init__(
        self, nodes: "str | Sequence[str] | ZeroMQ", *, app: str, token: str | None = None, timeout_s: float = 30,
        ca_file: str | os.PathLike[str] | None = None,
    ) -> None:
        count, route = _prepare(nodes, token, ca_file)
        self._operations: Operations = Operations(app, Retries(count, timeout_s))
        self._transport: AsyncTransport = AsyncHTTPTransport(route) if isinstance(route, Endpoints) else route

    start = _async(_publishing(events.start))
    update = _async(_publishing(events.update))
    end = _async(_publishing(events.end))
    publish = _async(Operations.publish)
    outcome = _async(Operations.outcome)
    register_devices = _async(Operations.register_devices)
    remove_devices = _async(Operations.remove_devices)
    list_devices = _async(Operations.list_devices)
    topic_size = _async(Operations.topic_size)
    register_token = _async(Operations.register_token)
    remove_tokens = _async(Operations.remove_tokens)
    restart_cards = _async(Operations.restart_cards)
    end_cards = _async(Operations.end_cards)
    check_card = _async(Operations.check_card)
    move_schedule = _async(Operations.move_schedule)
    cancel_schedule = _async(Operations.cancel_schedule)
    list_activities = _async(Operations.list_activities)
    create_channel = _async(Operations.create_channel)
    delete_channel = _async(Operations.delete_channel)

    async def close(self) -> None:
        await self._transport.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _run(self, steps: Steps[_T]) -> _T:
        responses: list[Response] | None = None
        while True:
            try:
                step = steps.send(responses)
            except StopIteration as finished:
                result: _T = finished.value
                return result
            if isinstance(step, Attempt):
                responses = await self._transport.send(step)
            else:
                await asyncio.sleep(step)
