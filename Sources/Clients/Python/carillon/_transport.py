"""What the operations ask of a transport."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol, TypeAlias

from ._errors import RefusedError, UnavailableError


@dataclass(frozen=True)
class Request:
    """A request of the producer protocol. It can hold push tokens, so its repr has only the command."""

    command: str
    fields: Mapping[str, Any] = field(repr=False)
    body: bytes | None = field(default=None, repr=False)
    entry_payloads: Sequence[bytes] = field(default=(), repr=False)
    """One for each element of the field `timeline`."""

    @property
    def is_event(self) -> bool:
        """Whether it can be part of a batch, and counts against a session's credit."""
        return self.command in ("publish", "put", "end")


@dataclass(frozen=True)
class Attempt:
    """One request, or several events, for the node with this index."""

    node: int
    requests: Sequence[Request]
    timeout_s: float
    """How long a node that is heard may take to respond."""
    total_s: float | None
    """How long the whole attempt may take, if the call has its own timeout."""
    silence_s: float
    """How long the node may be silent."""


Response: TypeAlias = dict[str, Any] | RefusedError | UnavailableError
Dispatch: TypeAlias = Callable[[Callable[[], object]], object]
"""Runs a callback where the client's user expects it."""


class Transport(Protocol):
    """`send` returns a response for each request. It reports network errors as responses too."""

    def send(self, attempt: Attempt) -> list[Response]: ...
    def close(self) -> None: ...


class AsyncTransport(Protocol):
    async def send(self, attempt: Attempt) -> list[Response]: ...
    async def close(self) -> None: ...
