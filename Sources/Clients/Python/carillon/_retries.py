"""Queueing and retries across nodes. This code does no I/O, so that the sync and async clients share it."""

import logging
import math
import random
import time
from collections.abc import Generator, Hashable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypeAlias, TypeVar

from ._encoding import Seconds, seconds
from ._errors import PausedError, ThrottledError, UnavailableError
from ._outbox import Exchange, Outbox, Seat
from ._transport import Attempt, Request, Response


@dataclass(frozen=True)
class TakeTurn:
    """Joins the queue unless the call is in it, and waits this long. The result is whether the call has its turn."""

    wait_s: float


class EndTurn:
    """Leaves the queue, and lets the next call send."""


class FindOutbox:
    """The result is the outbox of the call's process or event loop, and the call's ticket."""


@dataclass(frozen=True)
class AwaitTicket:
    """Waits up to this long for the call's ticket to be set, and clears it."""

    wait_s: float


_T = TypeVar("_T")
Steps: TypeAlias = Generator[Attempt | TakeTurn | EndTurn | FindOutbox | AwaitTicket | float, Any, _T]
"""Yields an attempt to get its responses, a step in the queue, or a number of seconds to sleep."""

_ATTEMPT_S: float = 7  # A healthy node responds within 5 s, if only with no-answer.
_SILENCE_S: float = 3  # A node refuses a request without a revision that it has held for 2.5 s.
_QUICK_DEPARTURES: int = 2  # If more nodes are silent, the request itself is probably slow.
_QUICK_BYTES_MAX: int = 65_536
_FAILOVER_S: float = 3.5
_FAILOVER_BACKOFF_S: float = 0.25
_SHORTEST_ATTEMPT_S: float = 0.25
_AVOID_S: float = 15
_GATHER_S: float = 0.025  # The longest that a slow request delays the calls behind it.
_log: logging.Logger = logging.getLogger("carillon")


def deadline_after(timeout_s: Seconds | None) -> float | None:
    """The time by which a call with its own timeout must end."""
    return None if timeout_s is None else time.monotonic() + _positive(timeout_s)


def _positive(timeout_s: Seconds) -> float:
    if not seconds(timeout_s) > 0:
        raise ValueError(f"timeout_s must be positive, not {timeout_s}")
    return seconds(timeout_s)


@dataclass
class _Course:
    """What the attempts of one call have met so far."""

    deadline: float
    is_fixed: bool
    """Whether the deadline is from the call's own timeout, which includes its time in a queue."""
    backoff: float = 0.05
    silences: int = 0
    stay_until: float | None = None
    """Until then, the refusals of a failover do not move the client on."""

    def begin_attempt(self, now: float) -> float:
        """Returns how long the attempt may take."""
        left = max(self.deadline - now, _SHORTEST_ATTEMPT_S)
        # A node that is cut off refuses alike, so some time is kept for another.
        self.stay_until = self.stay_until or now + min(_FAILOVER_S, 0.7 * left)
        return left


class Retries:
    """Stays with one node until it fails."""

    def __init__(self, node_count: int, timeout_s: Seconds) -> None:
        if node_count == 0:
            raise ValueError("Give the address of at least one node")
        self._timeout_s: float = _positive(timeout_s)
        self._node: int = random.randrange(node_count)
        self._avoid_until: list[float] = [0] * node_count
        self._progress_at: float = 0
        self._last_failure: str = ""

    def send(
        self, requests: Sequence[Request], call_deadline: float | None, *, awaits_resume: bool = True
    ) -> Steps[list[Response]]:
        """Repeats each request until it succeeds, is refused for good, or runs out of time."""
        course = self._course(call_deadline)
        responses: dict[int, Response] = {}
        waiting = list(range(len(requests)))
        while waiting and (yield from self._await_turn(course)):
            exchange = yield from self._attempt([requests[index] for index in waiting], course)
            responses.update(zip(waiting, exchange.responses, strict=True))
            failed = {index: error for index in waiting if isinstance(error := responses[index], UnavailableError)}
            if not awaits_resume:
                failed = {index: error for index, error in failed.items() if not isinstance(error, PausedError)}
            pauses = self._review(exchange, failed, course)
            waiting = list(pauses)
            if not any(_affects_every_call(failed[index]) for index in waiting):
                yield EndTurn()
            if waiting:
                _log.info("Retrying %d of %d requests: %s", len(waiting), len(requests), failed[waiting[0]])
                yield max(pauses.values())
        if not responses:
            return [UnavailableError(f"The call timed out before it was sent.{self._last_failure}")] * len(requests)
        return [responses[index] for index in range(len(requests))]

    def send_event(self, name: Hashable, event: Request, size: int, call_deadline: float | None) -> Steps[Response]:
        """Like `send` for one event, which shares its requests with the events of other calls."""
        course = self._course(call_deadline)
        outbox, ticket = yield FindOutbox()
        seat = Seat(name, event, size, ticket)
        response: Response | None = None
        try:
            while exchange := (yield from self._share_attempt(outbox, seat, course)):
                [response] = exchange.responses
                # A rate limit that lets other events through is a queue that moves.
                if isinstance(response, ThrottledError) and not course.is_fixed:
                    course.deadline = max(course.deadline, self._progress_at + self._timeout_s)
                failed = {0: response} if isinstance(response, UnavailableError) else {}
                if not (pauses := self._review(exchange, failed, course)):
                    return response
                _log.info("Retrying 1 of 1 requests: %s", response)
                yield pauses[0]
        finally:
            outbox.leave(seat)
        progress = "before it was sent" if math.isinf(seat.sent_at) else "while it waited for the response"
        return UnavailableError(f"The call timed out {progress}.{self._last_failure}") if response is None else response

    def _course(self, call_deadline: float | None) -> _Course:
        return _Course(call_deadline or time.monotonic() + self._timeout_s, is_fixed=call_deadline is not None)

    def _extended(self, course: _Course, joined_at: float, left_at: float = math.inf) -> float:
        """The deadline of a call that has waited in a queue.

        Time in a queue that moves does not count, so a burst of any size succeeds, and an outage fails it all at once.
        """
        return course.deadline + (0 if course.is_fixed else max(0, min(self._progress_at, left_at) - joined_at))

    def _await_turn(self, course: _Course) -> Steps[bool]:
        """Returns False if the deadline has passed."""
        joined_at = time.monotonic()
        while (left := self._extended(course, joined_at) - time.monotonic()) > 0:
            if (yield TakeTurn(left)) and (deadline := self._extended(course, joined_at)) > time.monotonic():
                course.deadline = deadline
                return True
        yield EndTurn()
        return False

    def _share_attempt(self, outbox: Outbox, seat: Seat, course: _Course) -> Steps[Exchange | None]:
        """Waits until another call has sent the seat's event, or sends it as the leader. None if time has run out."""
        joined_at = time.monotonic()
        outbox.join(seat, course.deadline)
        while seat.answer is None:
            if (left := self._extended(course, joined_at, seat.sent_at) - time.monotonic()) <= 0:
                return None
            if outbox.leader is seat:
                break
            yield AwaitTicket(left)
        course.deadline = self._extended(course, joined_at, seat.sent_at)
        if seat.answer:
            course.begin_attempt(seat.sent_at)
            return seat.answer
        yield 0.0  # The calls that are about to run join first.
        gather_until = min(time.monotonic() + _GATHER_S, course.deadline)
        while outbox.is_crowded and (left := gather_until - time.monotonic()) > 0:
            yield AwaitTicket(left)
        now = time.monotonic()
        horizon = course.deadline + _SHORTEST_ATTEMPT_S if course.deadline < now + _ATTEMPT_S else math.inf
        events = outbox.depart(seat, now, horizon)
        return outbox.arrive(seat, (yield from self._attempt(events, course)))

    def _attempt(self, requests: Sequence[Request], course: _Course) -> Steps[Exchange]:
        node, left = self._node, course.begin_attempt(time.monotonic())
        hurries = course.silences < _QUICK_DEPARTURES and self._may_hurry(node, requests)
        silence_s, total_s = min(_SILENCE_S if hurries else _ATTEMPT_S, left), left if course.is_fixed else None
        responses = yield Attempt(node, requests, min(_ATTEMPT_S, left), total_s, silence_s)
        return Exchange(node, responses, random.uniform(0.5, 1))

    def _review(self, exchange: Exchange, failed: Mapping[int, UnavailableError], course: _Course) -> dict[int, float]:
        """Moves on if the node has failed. Returns the pause of each failed request that can still succeed in time."""
        self._record(len(exchange.responses), list(failed.values()))
        if time.monotonic() < (course.stay_until or 0) and all(map(_awaits_failover, failed.values())):
            course.backoff = min(course.backoff, _FAILOVER_BACKOFF_S)
        elif failed:
            responded = any(error.slug for error in failed.values())
            course.silences += not responded
            self._leave(exchange.node, responded)
        backoff, left = course.backoff * exchange.jitter, course.deadline - time.monotonic()
        course.backoff = min(2 * course.backoff, 1)
        return {index: pause for index, error in failed.items() if (pause := max(backoff, error.retry_after_s)) < left}

    def _record(self, count: int, failures: Sequence[UnavailableError]) -> None:
        if len(failures) < count:
            self._progress_at, self._last_failure = time.monotonic(), ""
        if failures:
            self._last_failure = f" The client's last failure: {failures[0]}"

    def _may_hurry(self, node: int, requests: Sequence[Request]) -> bool:
        """Whether the requests are small, and another node could take them."""
        has_other = any(until <= time.monotonic() for index, until in enumerate(self._avoid_until) if index != node)
        return has_other and sum(len(request.body or b"") for request in requests) <= _QUICK_BYTES_MAX

    def _leave(self, node: int, responded: bool) -> None:
        """Moves to the next node. It skips those that were silent recently, because each costs a whole attempt."""
        now, count = time.monotonic(), len(self._avoid_until)
        self._avoid_until[node] = 0 if responded else now + _AVOID_S
        if self._node == node:
            following = [(node + step) % count for step in range(1, count + 1)]
            self._node = min(following, key=lambda index: max(self._avoid_until[index], now))


def _awaits_failover(error: UnavailableError) -> bool:
    """Whether the refusal is about another node, which could be the next one in the list."""
    return error.slug in ("shard-moves", "no-answer", "no-coordinator")


def _affects_every_call(error: UnavailableError) -> bool:
    """Whether the next call would fail alike. The failed one then keeps its turn while it waits to retry."""
    return error.slug in ("", "producer-limit")
