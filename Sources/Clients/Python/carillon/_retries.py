"""Queueing and retries across nodes. This code does no I/O, so that the sync and async clients share it."""

import logging
import random
import time
from collections.abc import Generator, Sequence
from dataclasses import dataclass
from typing import Any, TypeAlias, TypeVar

from ._encoding import Seconds, seconds
from ._errors import PausedError, UnavailableError
from ._transport import Attempt, Request, Response


@dataclass(frozen=True)
class TakeTurn:
    """Joins the queue unless the call is in it, and waits this long. The result is whether the call has its turn."""

    wait_s: float


class EndTurn:
    """Leaves the queue, and lets the next call send."""


_T = TypeVar("_T")
Steps: TypeAlias = Generator[Attempt | TakeTurn | EndTurn | float, Any, _T]
"""Yields an attempt to get its responses, a step in the queue, or a number of seconds to sleep."""

_ATTEMPT_S: float = 7  # A healthy node responds within 5 s, if only with no-answer.
_SILENCE_S: float = 3  # A node refuses a request without a revision that it has held for 2.5 s.
_QUICK_DEPARTURES: int = 2  # If more nodes are silent, the request itself is probably slow.
_QUICK_BYTES_MAX: int = 65_536
_FAILOVER_S: float = 3.5
_FAILOVER_BACKOFF_S: float = 0.25
_SHORTEST_ATTEMPT_S: float = 0.25
_AVOID_S: float = 15
_log: logging.Logger = logging.getLogger("carillon")


def deadline_after(timeout_s: Seconds | None) -> float | None:
    """The time by which a call with its own timeout must end."""
    return None if timeout_s is None else time.monotonic() + _positive(timeout_s)


def _positive(timeout_s: Seconds) -> float:
    if not seconds(timeout_s) > 0:
        raise ValueError(f"timeout_s must be positive, not {timeout_s}")
    return seconds(timeout_s)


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
        deadline = call_deadline or time.monotonic() + self._timeout_s
        responses: dict[int, Response] = {}
        waiting = list(range(len(requests)))
        backoff, silences = 0.05, 0
        stay_until: float | None = None
        while waiting and (extended := (yield from self._queue(deadline, is_fixed=call_deadline is not None))):
            deadline, node = extended, self._node
            left = max(deadline - time.monotonic(), _SHORTEST_ATTEMPT_S)
            total_s = None if call_deadline is None else left
            # A node that is cut off refuses alike, so some time is kept for another.
            stay_until = stay_until or time.monotonic() + min(_FAILOVER_S, 0.7 * left)
            sent = [requests[index] for index in waiting]
            silence_s = _SILENCE_S if silences < _QUICK_DEPARTURES and self._may_hurry(node, sent) else _ATTEMPT_S
            received = yield Attempt(node, sent, min(_ATTEMPT_S, left), total_s, min(silence_s, left))
            responses.update(zip(waiting, received, strict=True))
            failed = {index: error for index in waiting if isinstance(error := responses[index], UnavailableError)}
            if not awaits_resume:
                failed = {index: error for index, error in failed.items() if not isinstance(error, PausedError)}
            self._record(len(waiting), list(failed.values()))
            if time.monotonic() < stay_until and all(map(_awaits_failover, failed.values())):
                backoff = min(backoff, _FAILOVER_BACKOFF_S)
            elif failed:
                responded = any(error.slug for error in failed.values())
                silences += not responded
                self._leave(node, responded)
            pause = backoff * random.uniform(0.5, 1)
            left = deadline - time.monotonic()
            waiting = [index for index, error in failed.items() if max(pause, error.retry_after_s) < left]
            if not any(_affects_every_call(failed[index]) for index in waiting):
                yield EndTurn()
            if waiting:
                _log.info("Retrying %d of %d requests: %s", len(waiting), len(requests), failed[waiting[0]])
                yield max(pause, *(failed[index].retry_after_s for index in waiting))
                backoff = min(2 * backoff, 1)
        if not responses:
            return [UnavailableError(f"The call timed out before it was sent.{self._last_failure}")] * len(requests)
        return [responses[index] for index in range(len(requests))]

    def _queue(self, deadline: float, is_fixed: bool) -> Steps[float | None]:
        """Waits for a turn, and returns the new deadline, or None if it passed.

        Time in a queue that moves does not count, so a burst of any size succeeds, and an outage fails it all at once.
        """
        joined_at = time.monotonic()

        def extended() -> float:
            return deadline if is_fixed else deadline + max(0, self._progress_at - joined_at)

        while (left := extended() - time.monotonic()) > 0:
            if (yield TakeTurn(left)) and extended() > time.monotonic():
                return extended()
        yield EndTurn()
        return None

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
