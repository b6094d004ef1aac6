"""The HTTP requests and the polling of `carillon.testing`.

It avoids httpx, the environment's proxies and later patches of `time.sleep`, which the tests of a backend often use.
"""

import http.client
import json
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping
from time import monotonic, sleep
from typing import Any

from ._encoding import encode
from ._errors import CarillonError

_PAUSE_S: float = 0.02
_TIMEOUT_S: float = 30
_ATTEMPTS: int = 30


class NodeError(CarillonError):
    """The node cannot be used for tests, or refused one of their requests. `status` is the HTTP status, or 0."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status: int = status


def wait_until(condition: Callable[[], object], timeout_s: float) -> bool:
    """Returns whether the condition came true in time. It also counts its pauses, as a test may freeze the clock."""
    deadline = monotonic() + timeout_s
    paused_s: float = 0
    while not condition():
        if paused_s >= timeout_s or monotonic() >= deadline:
            return False
        sleep(_PAUSE_S)
        paused_s += _PAUSE_S
    return True


def is_ready(url: str) -> bool:
    try:
        return _send(urllib.request.Request(url + "/ready"))[0] == 200
    except NodeError:
        return False


def call(method: str, url: str, token: str, body: Mapping[str, object] | None = None) -> dict[str, Any]:
    """Returns the JSON response. It repeats a request that the node asks to have repeated, and raises NodeError."""
    __tracebackhide__ = True  # pytest would print the token among the arguments.
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    request = urllib.request.Request(url, None if body is None else encode(body), headers, method=method)
    for _ in range(_ATTEMPTS):
        status, document = _send(request)
        if status < 300:
            return document
        if "retry_ms" not in document:
            break
        sleep(min(document["retry_ms"] / 1000, 1))
    detail = document.get("detail") or document.get("title") or "no Carillon response"
    raise NodeError(f"{method} {url} got status {status}: {detail}", status)


def _send(request: urllib.request.Request) -> tuple[int, dict[str, Any]]:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        try:
            response = opener.open(request, timeout=_TIMEOUT_S)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            status, content = response.status, response.read()
    except (OSError, http.client.HTTPException) as error:
        raise NodeError(f"{request.full_url} did not respond: {error}") from None
    try:
        document = json.loads(content)
    except ValueError:
        return status, {}
    return status, document if isinstance(document, dict) else {}
