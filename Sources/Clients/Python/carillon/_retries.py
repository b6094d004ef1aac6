"""Retries across nodes. This code does no I/O, so that the sync and async clients share it."""

import logging
import random
import time
from collections.abc import Generator, Sequence
from typing import Any, TypeAlias, TypeVar

from ._errors import UnavailableError
from ._transport import Attempt, Request, Response

_T = TypeVar("_T")
Steps: TypeAlias = Generator[Attempt | float, Any, _T]
"""Yields an attempt to get its responses, or a number of seconds to sleep."""

_ATTEMPT_S: float = 7  # A healthy node responds within 5 s, if only with no-answer.
_SHORTEST_ATTEMPT_S: float = 0.25
_AVOID_S: float = 15
_log: logging.Logger = logging.getLogger("carillon")


class Retries:
    """Stays with one node until it fails."""

    def __init__(self, node_count: int, timeout_s: float) -> None:
        if node_count == 0:
            raise ValueError("Give the address of at least one node")
        if not timeout_s > 0:
            raise ValueError(f"timeout_s must be positive, not {timeout_s}")
        self._timeout_s: float = timeout_s
        self._node: int = random.randrange(node_count)
        self._avoid_until: list[float] = [0] * node_count

    def send(self, requests: Sequence[Request]) -> Steps[list[Response]]:
        """Repeats each request until it succeeds, is refused for good, or runs out of time."""
        deadline = time.monotonic() + self._timeout_s
        responses: dict[int, Response] = {}
        waiting = list(range(len(requests)))
        backoff = 0.05
        while waiting:
            node = self._node
            timeout_s = min(_ATTEMPT_S, max(deadline - time.monotonic(), _SHORTEST_ATTEMPT_S))
            received = yield Attempt(node, [requests[index] for index in waiting], timeout_s)
            responses.update(zip(waiting, received, strict=True))
            failed = {index: error for index in waiting if isinstance(error := responses[index], UnavailableError)}
            if failed:
                self._leave(node, responded=any(error.slug for error in failed.values()))
            pause = backoff * random.uniform(0.5, 1)
            left = deadline - time.monotonic()
            waiting = [index for index, error in failed.items() if max(pause, error.retry_after_s) < left]
            if waiting:
                _log.info("Retrying %d of %d requests: %s", len(waiting), len(requests), failed[waiting[0]])
                yield max(pause, *(failed[index].retry_after_s for index in waiting))
                backoff = min(2 * backoff, 1)
        return [responses[index] for index in range(len(requests))]

    def _leave(self, node: int, responded: bool) -> None:
        """Moves to the next node. It skips those that were silent recently, because each costs a whole attempt."""
        now, count = time.monotonic(), len(self._avoid_until)
        self._avoid_until[node] = 0 if responded else now + _AVOID_S
        if self._node == node:
            following = [(node + step) % count for step in range(1, count + 1)]
            self._node = min(following, key=lambda index: max(self._avoid_until[index], now))
