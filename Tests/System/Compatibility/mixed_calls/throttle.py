"""A node spends at most a fifth of its time on reports, and tells further queries when to come back."""

import time
from collections.abc import Callable

from harness import wait_for

from .calls import Response


def unthrottled(query: Callable[[], Response]) -> Response:
    """Repeats the query only after that refusal."""
    responses: list[Response] = []

    def is_served() -> bool:
        responses.append(response := query())
        if is_throttled := response.refusal == "overloaded" and "Too many status queries" in str(response.document):
            time.sleep(response.document["retry_ms"] / 1000)
        return not is_throttled

    wait_for("a report", is_served, seconds=30)
    return responses[-1]
