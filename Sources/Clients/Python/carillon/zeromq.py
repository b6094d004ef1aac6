"""Connects a client over ZeroMQ instead of HTTP. Needs the extra `zeromq`."""

import json
import os
import re
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Self, TypeAlias

try:
    import zmq.asyncio
    import zmq.auth
except ModuleNotFoundError as error:
    raise ModuleNotFoundError("carillon.zeromq needs pyzmq. Install carillon-client[zeromq].") from error

from ._errors import UnavailableError
from ._process import PerProcess
from ._results import Outcome
from ._session import CurveKeys, Session
from ._transport import AsyncTransport, Attempt, Dispatch, Response

__all__ = ["ZeroMQ"]

_Path: TypeAlias = str | os.PathLike[str]
# Context.instance() takes a lock, which a fork can leave held. A context starts its threads with its first socket.
_context: PerProcess[zmq.asyncio.Context] = PerProcess(zmq.asyncio.Context)


class ZeroMQ:
    """Pass this to `Carillon` or `AsyncCarillon` in place of URLs.

    `nodes` maps each node's `producers` endpoint to its public NAME.key, and `key_file` is the producer's
    NAME.key_secret. For an insecure cluster, pass None for all of them.

    With `on_receipt`, every event requests receipts, apart from `put`, and `end` with `run` or `missing_ok`. The
    function must not block. It runs on the client's thread, in a greenlet under gevent, or, for `AsyncCarillon`, on
    the event loop of the latest call. Receipts are lost when a connection breaks, or the client is closed or dropped.
    """

    def __init__(
        self, nodes: Mapping[str, _Path | None], *, key_file: _Path | None,
        on_receipt: Callable[[Outcome], object] | None = None,
    ) -> None:
        if not isinstance(nodes, Mapping):
            raise TypeError("nodes must map each node's endpoint to its public key file")
        for endpoint in nodes:
            if not re.fullmatch(r"tcp://\S+:\d+|ipc://.+", endpoint):
                raise ValueError(f"{endpoint!r} is not a ZeroMQ endpoint such as tcp://127.0.0.1:7701")
        self._nodes: list[tuple[str, CurveKeys | None]] = [
            (endpoint, _load_keys(key_file, node_file)) for endpoint, node_file in nodes.items()
        ]
        self._on_receipt: Callable[[Outcome], object] | None = on_receipt

    @classmethod
    def from_file(cls, path: _Path, *, on_receipt: Callable[[Outcome], object] | None = None) -> Self:
        """Takes the keys and endpoints from the file that `carillon keys export` wrote."""
        if not os.path.isfile(path):  # Not quoted, in case it is the file's text.
            raise FileNotFoundError("The file does not exist. Create it with: carillon keys export > producer.json")
        try:
            access = json.loads(Path(path).read_bytes())
            own = access["public_key"].encode(), access["secret_key"].encode()
            nodes = [(node["endpoint"], CurveKeys(*own, node["server_key"].encode())) for node in access["nodes"]]
        except (ValueError, LookupError, TypeError, AttributeError):
            raise ValueError(f"{path} is not the JSON that `carillon keys export` writes") from None
        cluster = cls({endpoint: None for endpoint, _ in nodes}, key_file=None, on_receipt=on_receipt)
        cluster._nodes = list(nodes)
        return cluster

    def _open(self, dispatch: Dispatch) -> AsyncTransport:
        if (on_receipt := self._on_receipt) is None:
            return _Transport(self._nodes, None)
        return _Transport(self._nodes, lambda outcome: dispatch(lambda: on_receipt(outcome)))


class _Transport:
    """Connects to a node when it is first used, and again after a failure."""

    def __init__(
        self, nodes: list[tuple[str, CurveKeys | None]], on_receipt: Callable[[Outcome], object] | None
    ) -> None:
        self._nodes: list[tuple[str, CurveKeys | None]] = nodes
        self._on_receipt: Callable[[Outcome], object] | None = on_receipt
        self._sessions: dict[int, Session] = {}
        self._is_closed: bool = False

    async def send(self, attempt: Attempt) -> list[Response]:
        if self._is_closed:
            raise RuntimeError("The client is closed")
        session = self._sessions.get(attempt.node)
        if session is None or session.is_closed:
            session = Session(_context.get(), *self._nodes[attempt.node], self._on_receipt)
            self._sessions[attempt.node] = session
        return await session.send(attempt.requests, attempt.timeout_s, attempt.silence_s)

    async def close(self) -> None:
        self._is_closed = True
        for session in self._sessions.values():
            session.close(UnavailableError("The client is closed"))


def _load_keys(own_file: _Path | None, node_file: _Path | None) -> CurveKeys | None:
    if own_file is None and node_file is None:
        return None
    if own_file is None or node_file is None:
        raise ValueError("Give both key_file and a key file for each node, or neither for an insecure cluster")
    if not os.path.isfile(own_file):  # Not quoted, in case it is the key itself.
        raise FileNotFoundError("key_file does not exist. It must be the path of the producer's NAME.key_secret.")
    public, secret = zmq.auth.load_certificate(own_file)
    if secret is None:
        raise ValueError(f"{own_file} has no secret key. Use the producer's NAME.key_secret.")
    return CurveKeys(public, secret, zmq.auth.load_certificate(node_file)[0])
