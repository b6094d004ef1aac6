"""One ZeroMQ connection to one node. It never reconnects: after a failure, the transport opens a new session."""

import asyncio
import contextlib
import itertools
import json
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

import zmq
import zmq.asyncio
from zmq.utils.monitor import parse_monitor_message

from ._addresses import numeric_endpoints
from ._encoding import encode
from ._errors import RefusedError, UnavailableError, read_error, temporary_line_error
from ._frames import SMALL_FRAME_BYTES, join, messages_in, pack
from ._results import Outcome, read_outcome
from ._transport import Request, Response

_TAG: bytes = b"CRL1"
_FRAME_BYTES_MAX: int = 65_000  # The limit of 65,536 includes the overhead of CURVE.
_OTHER_REQUESTS_MAX: int = 256
_SILENCE_S: float = 3
_FAILURES: int = (
    zmq.EVENT_CLOSED | zmq.EVENT_DISCONNECTED | zmq.EVENT_HANDSHAKE_FAILED_AUTH | zmq.EVENT_HANDSHAKE_FAILED_PROTOCOL
    | zmq.EVENT_HANDSHAKE_FAILED_NO_DETAIL
)


@dataclass(frozen=True, repr=False)
class CurveKeys:
    public: bytes
    secret: bytes
    node: bytes


@dataclass(repr=False)
class _Call:
    seq: int
    frames: list[bytes]
    response: asyncio.Future[Response]


@dataclass
class _Window:
    """Limits the unanswered requests of one kind. An abandoned request keeps its slot until the node responds."""

    size: int = 0
    queued: deque[_Call] = field(default_factory=deque)
    sent: dict[int, _Call] = field(default_factory=dict)


class Session:
    def __init__(
        self, context: zmq.asyncio.Context, endpoint: str, keys: CurveKeys | None,
        on_receipt: Callable[[Outcome], object] | None,
    ) -> None:
        self.is_closed: bool = False
        self._endpoint: str = endpoint
        self._on_receipt: Callable[[Outcome], object] | None = on_receipt
        self._loop: asyncio.AbstractEventLoop = asyncio.get_running_loop()
        self._numbers: Iterator[int] = itertools.count(1)
        self._publishes: _Window = _Window()
        self._others: _Window = _Window()
        self._is_ready: bool = False
        self._capabilities: list[str] = []
        self._frame_bytes: int = _FRAME_BYTES_MAX
        self._is_draining: bool = False
        self._heard_at: float = 0
        self._socket: zmq.asyncio.Socket = _dealer(context, keys)
        self._monitor: zmq.asyncio.Socket = self._socket.get_monitor_socket(_FAILURES)
        self._reader: asyncio.Task[None] = self._loop.create_task(self._run(context, keys))

    async def send(self, requests: Sequence[Request], timeout_s: float, silence_s: float) -> list[Response]:
        began = self._loop.time()
        futures = [self._submit(request) for request in requests]
        self._flush()
        try:
            while not all(future.done() for future in futures):
                left = min(began + timeout_s, max(began, self._heard_at) + silence_s) - self._loop.time()
                if left < 0:
                    break
                await asyncio.wait(futures, timeout=left)
        finally:
            for future in futures:
                future.cancel()
        silence = UnavailableError(f"{self._endpoint} did not respond within {self._loop.time() - began:.1f} s")
        if self._loop.time() - max(began, self._heard_at) >= _SILENCE_S:
            self.close(silence)
        return [silence if future.cancelled() else future.result() for future in futures]

    def close(self, error: RefusedError | UnavailableError) -> None:
        """Fails all open requests, and discards what libzmq has not sent, so that it cannot arrive late."""
        if self.is_closed:
            return
        self.is_closed = True
        self._reader.cancel()
        self._close_socket()
        for window in (self._publishes, self._others):
            for call in (*window.sent.values(), *window.queued):
                _resolve(call, error)

    def _close_socket(self) -> None:
        if not self._socket.closed:
            self._socket.disable_monitor()
        self._monitor.close(linger=0)
        self._socket.close(linger=0)

    def _submit(self, request: Request) -> asyncio.Future[Response]:
        seq, body = next(self._numbers), request.body or b""
        header = {"command": request.command, "seq": seq, "strict": True, **request.fields}
        if request.command == "publish" and self._on_receipt:
            header["receipts"] = True
        cuts = range(0, len(body), SMALL_FRAME_BYTES)
        parts = [body] if request.is_event else [body[start : start + SMALL_FRAME_BYTES] for start in cuts]
        frames = [_TAG, encode(header), *parts, *request.entry_payloads]
        call = _Call(seq, frames, self._loop.create_future())
        if error := self._too_large(call):
            _resolve(call, error)
        elif self._is_draining:
            _resolve(call, UnavailableError(f"{self._endpoint} is stopping", "draining"))
        else:
            (self._publishes if request.is_event else self._others).queued.append(call)
        return call.response

    def _flush(self) -> None:
        messages: list[list[bytes]] = []
        for window in (self._publishes, self._others):
            while window.queued and len(window.sent) < window.size and not self.is_closed:
                call = window.queued.popleft()
                if error := self._too_large(call):
                    _resolve(call, error)
                if not call.response.done():
                    window.sent[call.seq] = call
                    messages.append(call.frames)
        for frames in self._for_wire(messages):
            self._write(frames)

    def _for_wire(self, messages: list[list[bytes]]) -> Iterable[list[bytes]]:
        if "joined" in self._capabilities:
            return join(messages)
        return map(pack, messages) if "packed" in self._capabilities else messages

    def _too_large(self, call: _Call) -> RefusedError | None:
        """The node would disconnect without a response."""
        if (size := max(map(len, call.frames))) <= self._frame_bytes:
            return None
        cause = "" if self._frame_bytes == _FRAME_BYTES_MAX else ", or raise `limits.frame_bytes`"
        message = f"The request exceeds {self._frame_bytes:,} bytes: it has {size:,}. Split it{cause}."
        return RefusedError(message, "too-large")

    def _write(self, frames: list[bytes]) -> None:
        if self.is_closed:
            return
        if error := self._socket.send_multipart(frames, zmq.DONTWAIT).exception():  # type: ignore[attr-defined]
            self.close(UnavailableError(f"Cannot send to {self._endpoint}: {error}"))

    async def _run(self, context: zmq.asyncio.Context, keys: CurveKeys | None) -> None:
        try:
            first, *others = await numeric_endpoints(self._endpoint)
            event = await self._read(first)
            while others and not self._is_ready and not self.is_closed:
                self._close_socket()
                self._socket = _dealer(context, keys)
                self._monitor = self._socket.get_monitor_socket(_FAILURES)
                event = await self._read(others.pop(0))
            self.close(self._failure(event))
        except (zmq.ZMQError, OSError, ValueError, LookupError, TypeError) as error:
            self.close(UnavailableError(f"The connection to {self._endpoint} failed: {error!r}"))
        finally:
            self.close(UnavailableError("The event loop has stopped"))

    async def _read(self, address: str) -> int:
        """Connects and handles responses. Returns the socket's event that ended the connection."""
        poller = zmq.asyncio.Poller()
        poller.register(self._socket, zmq.POLLIN)
        poller.register(self._monitor, zmq.POLLIN)
        self._socket.ipv6 = address.startswith("tcp://[")
        self._socket.connect(address)
        hello = [_TAG, encode({"command": "hello", "seq": 0, "client": "carillon-client/python"})]
        with contextlib.suppress(zmq.Again):  # The connection has failed already, as the monitor will say.
            await self._socket.send_multipart(hello, zmq.DONTWAIT)
        while not self.is_closed:
            if self._socket not in dict(await poller.poll()):
                return parse_monitor_message(await self._monitor.recv_multipart())["event"]
            for frames in messages_in(await self._socket.recv_multipart()):
                if not self.is_closed:
                    self._receive(frames)
            self._flush()
        return zmq.EVENT_CLOSED

    def _failure(self, event: int) -> UnavailableError:
        if self._is_ready or event == zmq.EVENT_CLOSED:
            return UnavailableError(f"{self._endpoint} did not respond: the connection was closed or refused")
        if event == zmq.EVENT_HANDSHAKE_FAILED_AUTH:
            return UnavailableError(f"{self._endpoint} rejected this client's key, or has too many of its connections")
        return UnavailableError(f"The handshake with {self._endpoint} failed. Check the port and the node's key file.")

    def _receive(self, frames: list[bytes]) -> None:
        self._heard_at = self._loop.time()
        header: dict[str, Any] = json.loads(frames[1])
        match header["command"]:
            case "ready" if "put" not in header.get("capabilities", []):  # It would ignore fields without a word.
                self.close(RefusedError(f"{self._endpoint} must run Carillon 0.8 or later", "unsupported-version"))
            case "ready" | "credit":
                self._is_ready, self._capabilities = True, header.get("capabilities", self._capabilities)
                self._frame_bytes = header.get("frame_bytes", self._frame_bytes)
                self._publishes.size, self._others.size = header.get("credit", 0), _OTHER_REQUESTS_MAX
            case "receipt" if self._on_receipt:
                self._loop.call_soon(self._on_receipt, read_outcome(header))
            case "goaway":
                self._drain(header.get("after_ms", 0) / 1000)
            case "nack" if header.get("slug") == "hello-required":
                self.close(read_error(header, retry_after_s=0))
            case "nack" if not self._is_ready or "seq" not in header:
                self.close(read_error(header))
            case _:
                seq = header.get("seq", 0)
                if call := self._publishes.sent.pop(seq, None) or self._others.sent.pop(seq, None):
                    _resolve(call, _response(header, frames))

    def _drain(self, after_s: float) -> None:
        self._is_draining = True
        error = UnavailableError(f"{self._endpoint} is stopping", "draining")
        for window in (self._publishes, self._others):
            while window.queued:
                _resolve(window.queued.popleft(), error)
        self._loop.call_later(after_s + _SILENCE_S, self.close, error)


def _dealer(context: zmq.asyncio.Context, keys: CurveKeys | None) -> zmq.asyncio.Socket:
    socket = context.socket(zmq.DEALER)
    # The windows bound both queues, so neither needs a high-water mark.
    options = {
        zmq.SNDHWM: 0, zmq.RCVHWM: 0, zmq.RECONNECT_IVL: -1, zmq.CONNECT_TIMEOUT: 3000, zmq.TCP_MAXRT: 8000,
        zmq.HEARTBEAT_IVL: 5000, zmq.HEARTBEAT_TIMEOUT: 15_000,
    }
    for option, value in options.items():
        socket.set(option, value)
    if keys:
        socket.curve_publickey, socket.curve_secretkey, socket.curve_serverkey = keys.public, keys.secret, keys.node
    return socket


def _resolve(call: _Call, response: Response) -> None:
    if not call.response.done():
        call.response.set_result(response)


def _response(header: dict[str, Any], frames: list[bytes]) -> Response:
    """Gives a response the form that it has over HTTP."""
    match header["command"]:
        case "nack":
            return read_error(header)
        case "devices":
            document: dict[str, Any] = json.loads(frames[2])
            return temporary_line_error(document) or document
        case "state":
            return header | {"payload": json.loads(frames[2])}
        case "channel" if header.get("channels"):
            return dict(header["channels"][0])
    return header
