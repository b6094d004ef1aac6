"""Lets single events that wait at the same time share a request, and keeps the order of each name's events.

Each call has a seat. One waiting call at a time is the leader: it takes the others' events along in its own attempt,
and hands them their responses. Each call then decides for itself whether to retry. This code does no I/O.
"""

import copy
import math
import threading
from collections import OrderedDict
from collections.abc import Hashable, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto

from ._errors import RefusedError
from ._transport import Request, Response
from ._turns import Ticket

_SHARED_EVENTS_MAX: int = 256
_SHARED_BYTES_MAX: int = 60_000  # A larger request would wait longer for a silent node.
_REQUESTS_MAX: int = 32
_EVENTS_MAX: int = 2_048  # A node takes 8,000 of one producer at a time.
_UNCROWDED_REQUESTS: int = 2


@dataclass(frozen=True)
class Exchange:
    """The result of an attempt."""

    node: int
    responses: Sequence[Response]
    jitter: float
    """Scales the pause before a retry. Calls that have failed together share it, and so retry together."""


class Stage(Enum):
    AWAY = auto()
    """The call has yet to join, or is between two attempts."""
    WAITING = auto()
    SENT = auto()


@dataclass(eq=False, repr=False)
class Seat:
    """One call's place in an outbox. Its ticket is set when it has become the leader, or has an answer."""

    name: Hashable
    request: Request
    size: int
    ticket: Ticket
    stage: Stage = Stage.AWAY
    deadline: float = math.inf
    goes_alone: bool = False
    sent_at: float = math.inf
    """When a leader took it for its latest attempt."""
    answer: Exchange | None = None
    carried: list["Seat"] = field(default_factory=list)
    """The seats in its request while that is under way, with itself first."""


class Outbox:
    """Tickets of different event loops need different instances.

    An event is sent only when the earlier calls for its name have finished, or behind them in the same request.
    """

    def __init__(self) -> None:
        self._lock: threading.RLock = threading.RLock()  # The garbage collector can end an abandoned call anywhere.
        self._lines: dict[Hashable, OrderedDict[Seat, None]] = {}
        self._ready: OrderedDict[Hashable, None] = OrderedDict()
        """The names whose first call waits."""
        self.leader: Seat | None = None
        self._request_count: int = 0
        self._event_count: int = 0

    @property
    def is_crowded(self) -> bool:
        """Whether the leader had better wait for a response, so that more calls can join it."""
        return self._request_count >= _UNCROWDED_REQUESTS and len(self._ready) < _SHARED_EVENTS_MAX

    def join(self, seat: Seat, deadline: float) -> None:
        """Makes the seat wait for its next attempt. It keeps its place among the calls for its name."""
        with self._lock:
            seat.stage, seat.deadline, seat.sent_at, seat.answer = Stage.WAITING, deadline, math.inf, None
            if seat.name not in self._lines:
                self._lines[seat.name] = OrderedDict()
            self._lines[seat.name][seat] = None
            self._review(seat.name)
            self._elect()

    def depart(self, leader: Seat, now: float, horizon: float) -> list[Request]:
        """Returns the events for the leader's request. It gives up by `horizon`, so calls with more time stay."""
        with self._lock:
            leader.carried = [leader] if leader.goes_alone else self._waiting_seats(leader, horizon)
            for seat in leader.carried:
                seat.stage, seat.sent_at = Stage.SENT, now
                self._ready.pop(seat.name, None)
            self._request_count += 1
            self._event_count += len(leader.carried)
            self.leader = None
            self._elect()
            return [seat.request for seat in leader.carried]

    def arrive(self, leader: Seat, exchange: Exchange) -> Exchange:
        """Gives each carried seat its response, and returns the leader's."""
        with self._lock:
            seats, first = self._unload(leader), exchange.responses[0]
            # A node that can read none of the events names only the first one's fault.
            if isinstance(first, RefusedError) and first is exchange.responses[-1]:
                seats, others = seats[:1], seats[1:]
                for seat in others:
                    seat.goes_alone = True
                self._put_back(others)
            for seat, response in zip(seats, exchange.responses, strict=False):
                # A request that failed as a whole has one exception, and each caller must raise its own.
                own = response if isinstance(response, dict) else copy.copy(response)
                seat.stage, seat.answer = Stage.AWAY, Exchange(exchange.node, [own], exchange.jitter)
                seat.ticket.set()
            self._elect()
            assert leader.answer
            return leader.answer

    def leave(self, seat: Seat) -> None:
        """If the call was cancelled during its request, the events that it carried wait for another leader."""
        with self._lock:
            self._lines.get(seat.name, OrderedDict()).pop(seat, None)
            self._put_back(self._unload(seat))
            self._review(seat.name)
            if self.leader is seat:
                self.leader = None
            self._elect()

    def _waiting_seats(self, leader: Seat, horizon: float) -> list[Seat]:
        """The leader comes first, and fits at any size."""
        seats: list[Seat] = []
        size = 0
        for name in self._ready:
            for seat in self._lines[name]:
                may_share = seat.stage is Stage.WAITING and not seat.goes_alone and seat.deadline <= horizon
                if not may_share and seat is not leader:
                    break
                size += seat.size
                if seats and (len(seats) == _SHARED_EVENTS_MAX or size > _SHARED_BYTES_MAX):
                    return seats
                seats.append(seat)
        return seats

    def _put_back(self, seats: Sequence[Seat]) -> None:
        for seat in seats:
            seat.stage, seat.sent_at = Stage.WAITING, math.inf
            self._review(seat.name)

    def _unload(self, leader: Seat) -> list[Seat]:
        seats, leader.carried = leader.carried, []
        if seats:
            self._request_count -= 1
            self._event_count -= len(seats)
            if self.leader:
                self.leader.ticket.set()  # It may be waiting for the crowd to thin.
        return seats

    def _review(self, name: Hashable) -> None:
        line = self._lines.get(name)
        if line and next(iter(line)).stage is Stage.WAITING:
            self._ready[name] = None
        else:
            self._ready.pop(name, None)
        if not line:
            self._lines.pop(name, None)

    def _elect(self) -> None:
        has_room = self._request_count < _REQUESTS_MAX and self._event_count < _EVENTS_MAX
        if self.leader is None and self._ready and has_room:
            self.leader = next(iter(self._lines[next(iter(self._ready))]))
            self.leader.ticket.set()
