"""The sync and async clients. Both run the same operations, and differ only in how they wait."""

import asyncio
import contextlib
import functools
import os
import threading
import time
from collections.abc import Callable, Coroutine, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Concatenate, Literal, ParamSpec, Self, TypeVar, cast
from weakref import WeakKeyDictionary

from ._connections import AsyncHTTPTransport, HTTPTransport
from ._encoding import Seconds
from ._http import Endpoints
from ._operations import Operations
from ._outbox import Outbox
from ._process import PerProcess
from ._retries import AwaitTicket, EndTurn, FindOutbox, Steps, TakeTurn
from ._signatures import describe_method
from ._threaded import AsyncThreadedTransport, ThreadedTransport
from ._transport import AsyncTransport, Attempt, Transport
from ._turns import Turns

if TYPE_CHECKING:
    from .zeromq import ZeroMQ

_P = ParamSpec("_P")
_T = TypeVar("_T")
_HTTP_TURNS: int = 64  # A node takes 256 concurrent requests of one token by default.
_ZEROMQ_TURNS: int = 256


def _sync(operation: Callable[Concatenate[Operations, _P], Steps[_T]]) -> Callable[Concatenate["Carillon", _P], _T]:
    @functools.wraps(operation)
    def method(client: "Carillon", /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
        return client._run(operation(client._operations, *args, **kwargs))

    describe_method(method, "Carillon")
    return method


def _async(
    operation: Callable[Concatenate[Operations, _P], Steps[_T]],
) -> Callable[Concatenate["AsyncCarillon", _P], Coroutine[Any, Any, _T]]:
    @functools.wraps(operation)
    async def method(client: "AsyncCarillon", /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
        return await client._run(operation(client._operations, *args, **kwargs))

    describe_method(method, "AsyncCarillon")
    return method


def _prepare(
    nodes: "str | Sequence[str] | ZeroMQ", token: str | None, ca_file: str | os.PathLike[str] | None,
    headers: Mapping[str, str] | None,
) -> "tuple[int, int, Endpoints | ZeroMQ]":
    """Returns the number of nodes, the limit of concurrent requests, and the route to the nodes."""
    if isinstance(nodes, Sequence):
        urls = [url.strip() for url in nodes.split(",")] if isinstance(nodes, str) else nodes
        return len(urls), _HTTP_TURNS, Endpoints(urls, token, ca_file, dict(headers or {}))
    if not hasattr(nodes, "_open"):
        raise TypeError(f"nodes must be a URL, a list of URLs or a ZeroMQ object, not {type(nodes).__name__}")
    if token is not None or ca_file is not None or headers:
        raise ValueError("token, ca_file and headers are for HTTP. ZeroMQ authenticates with key files.")
    return len(nodes._nodes), _ZEROMQ_TURNS, nodes


class Carillon:
    """A client for one app. Share it between threads, greenlets and forked processes.

    `nodes` is a list of URLs, a string of URLs separated by commas, or a `carillon.zeromq.ZeroMQ`. Each request is
    retried across the nodes for up to `timeout_s`, and excess calls wait in a queue. A method's own `timeout_s`
    limits the whole call, including that wait. Calls raise RefusedError or UnavailableError.

    A call without `instance` reaches the latest run of its name. With `default_instance=1` it reaches only the first.
    `headers` go with every HTTP request, for example to pass an access proxy.
    """

    def __init__(
        self, nodes: "str | Sequence[str] | ZeroMQ", *, app: str, token: str | None = None, timeout_s: Seconds = 30,
        ca_file: str | os.PathLike[str] | None = None, headers: Mapping[str, str] | None = None,
        default_instance: Literal[1] | None = None,
    ) -> None:
        node_count, self._turn_count, route = _prepare(nodes, token, ca_file, headers)
        self._operations: Operations = Operations(app, node_count, timeout_s, default_instance)
        self._is_closed: bool = False
        self._turns: PerProcess[Turns] = PerProcess(functools.partial(Turns, self._turn_count))
        self._outbox: PerProcess[Outbox] = PerProcess(Outbox)
        self._transport: PerProcess[Transport] = PerProcess(
            lambda: HTTPTransport(route) if isinstance(route, Endpoints) else ThreadedTransport(route._open)
        )

    put = _sync(Operations.put)
    start = _sync(Operations.start)
    update = _sync(Operations.update)
    end = _sync(Operations.end)
    publish = _sync(Operations.publish)
    outcome = _sync(Operations.outcome)
    state = _sync(Operations.state)
    activity = _sync(Operations.activity)
    funnel = _sync(Operations.funnel)
    register_devices = _sync(Operations.register_devices)
    remove_devices = _sync(Operations.remove_devices)
    erase_user = _sync(Operations.erase_user)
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
        """Closes the connections of this process."""
        self._is_closed = True
        self._transport.get().close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _run(self, steps: Steps[_T]) -> _T:
        if self._is_closed:
            raise RuntimeError("The client is closed")
        if isinstance(transport := self._transport.get(), ThreadedTransport):
            transport.check_caller()
        turns, ticket = self._turns.get(), threading.Event()
        result: object = None
        try:
            while True:
                step, result = steps.send(result), None
                if isinstance(step, Attempt):
                    result = self._transport.get().send(step)
                elif isinstance(step, TakeTurn):
                    turns.join(ticket)
                    result = ticket.wait(min(step.wait_s, threading.TIMEOUT_MAX))
                elif isinstance(step, EndTurn):
                    turns.leave(ticket)
                elif isinstance(step, FindOutbox):
                    result = self._outbox.get(), ticket
                elif isinstance(step, AwaitTicket):
                    ticket.wait(min(step.wait_s, threading.TIMEOUT_MAX))
                    ticket.clear()
                else:
                    time.sleep(step)
        except StopIteration as finished:
            return cast(_T, finished.value)
        finally:
            steps.close()
            turns.leave(ticket)


class AsyncCarillon:
    """`Carillon` for asyncio. It works on any event loop. Cancelling a call does not undo a request that was sent."""

    def __init__(
        self, nodes: "str | Sequence[str] | ZeroMQ", *, app: str, token: str | None = None, timeout_s: Seconds = 30,
        ca_file: str | os.PathLike[str] | None = None, headers: Mapping[str, str] | None = None,
        default_instance: Literal[1] | None = None,
    ) -> None:
        node_count, self._turn_count, route = _prepare(nodes, token, ca_file, headers)
        self._operations: Operations = Operations(app, node_count, timeout_s, default_instance)
        self._is_closed: bool = False
        self._queues: PerProcess[WeakKeyDictionary[asyncio.AbstractEventLoop, tuple[Turns, Outbox]]] = PerProcess(
            WeakKeyDictionary
        )
        self._transport: PerProcess[AsyncTransport] = PerProcess(
            lambda: AsyncHTTPTransport(route) if isinstance(route, Endpoints) else AsyncThreadedTransport(route._open)
        )

    put = _async(Operations.put)
    start = _async(Operations.start)
    update = _async(Operations.update)
    end = _async(Operations.end)
    publish = _async(Operations.publish)
    outcome = _async(Operations.outcome)
    state = _async(Operations.state)
    activity = _async(Operations.activity)
    funnel = _async(Operations.funnel)
    register_devices = _async(Operations.register_devices)
    remove_devices = _async(Operations.remove_devices)
    erase_user = _async(Operations.erase_user)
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
        """Closes the connections of this process. Those of other event loops close when their loop ends."""
        self._is_closed = True
        await self._transport.get().close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _run(self, steps: Steps[_T]) -> _T:
        if self._is_closed:
            raise RuntimeError("The client is closed")
        queues, loop = self._queues.get(), asyncio.get_running_loop()
        turns, outbox = queues.get(loop) or queues.setdefault(loop, (Turns(self._turn_count), Outbox()))
        ticket = asyncio.Event()
        result: object = None
        try:
            while True:
                step, result = steps.send(result), None
                if isinstance(step, Attempt):
                    result = await self._transport.get().send(step)
                elif isinstance(step, TakeTurn):
                    turns.join(ticket)
                    result = ticket.is_set() or await _wait(ticket, step.wait_s)
                elif isinstance(step, EndTurn):
                    turns.leave(ticket)
                elif isinstance(step, FindOutbox):
                    result = outbox, ticket
                elif isinstance(step, AwaitTicket):
                    await _wait(ticket, step.wait_s)
                    ticket.clear()
                else:
                    await asyncio.sleep(step)
        except StopIteration as finished:
            return cast(_T, finished.value)
        finally:
            steps.close()
            turns.leave(ticket)


async def _wait(ticket: asyncio.Event, timeout_s: float) -> bool:
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(timeout_s):
            await ticket.wait()
    return ticket.is_set()
