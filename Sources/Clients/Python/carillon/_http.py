"""Converts requests to those of the HTTP API, and reads its responses."""

import json
import os
import re
import ssl
from collections.abc import Mapping, Sequence
from typing import Any
from urllib.parse import quote

import httpx

from ._encoding import encode
from ._errors import RefusedError, UnavailableError, read_error, temporary_line_error
from ._proxies import choose_proxies
from ._transport import Attempt, Request, Response

_USER_AGENT: str = "carillon-client/0.10.0 (Python)"
_CONNECT_S: float = 3
_MISMATCH: str = "it sent the response to another request. Check proxies and caches."
_ECHOED_FIELDS: tuple[str, ...] = ("id", "activity", "channel", "topic")
_ROUTES: dict[tuple[str, str | None], tuple[str, str]] = {
    ("publish", None): ("POST", "events"),
    ("register", None): ("POST", "activities/{activity}/tokens"),
    ("unregister", None): ("POST", "activities/{activity}/tokens/remove"),
    ("status", "activity"): ("GET", "activities/{activity}/events/{id}"),
    ("status", "channel"): ("GET", "channels/{channel}/events/{id}"),
    ("get", "activity"): ("GET", "activities/{activity}/state"),
    ("get", "channel"): ("GET", "channels/{channel}/state"),
    ("activity", None): ("GET", "activities/{activity}"),
    ("devices", "erase"): ("POST", "users/erase"),
    ("devices", "update"): ("POST", "devices"),
    ("devices", "remove"): ("POST", "devices/remove"),
    ("devices", "list"): ("GET", "devices"),
    ("devices", "topic"): ("GET", "topics/{topic}"),
    ("cards", "restart"): ("POST", "activities/{activity}/cards/restart"),
    ("cards", "end"): ("POST", "activities/{activity}/cards/end"),
    ("cards", "check"): ("POST", "activities/{activity}/cards/check"),
    ("schedule", "move"): ("POST", "activities/{activity}/schedule/move"),
    ("schedule", "cancel"): ("POST", "activities/{activity}/schedule/cancel"),
    ("activities", None): ("GET", "activities"),
    ("channel", "create"): ("PUT", "channels/{channel}"),
    ("channel", "delete"): ("DELETE", "channels/{channel}"),
}


class Endpoints:
    """The HTTP API of all nodes."""

    def __init__(
        self, urls: Sequence[str], token: str | None, ca_file: str | os.PathLike[str] | None, headers: Mapping[str, str]
    ) -> None:
        self._urls: list[str] = [_base_url(url) for url in urls]
        self._headers: httpx.Headers = httpx.Headers({"User-Agent": _USER_AGENT})
        self._headers.update({name: _header_value(name, value) for name, value in headers.items()})
        if token is not None:
            if not re.fullmatch(r"[!-~]+", token.strip()):
                raise ValueError("token must be an HTTP token, such as the contents of data/token")
            if "Authorization" in self._headers:
                raise ValueError("headers cannot set Authorization, which carries the token. Use another header.")
            self._headers["Authorization"] = f"Bearer {token.strip()}"
        self.proxies: dict[str, str | None] = choose_proxies(self._urls)
        self.verify: ssl.SSLContext
        if ca_file is not None:
            self.verify = ssl.create_default_context(cafile=ca_file)
        elif any(url.startswith("https:") for url in self._urls):
            self.verify = httpx.create_ssl_context()
        else:
            self.verify = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # Loading the root certificates is slow.

    def request(self, attempt: Attempt) -> httpx.Request:
        first = attempt.requests[0]
        fields = dict(first.fields)
        variant = fields.pop("action", None)
        if first.command in ("status", "get"):
            variant = "channel" if "channel" in fields else "activity"
        method, route = _ROUTES["publish" if first.is_event else first.command, variant]
        path = re.sub(r"{(\w+)}", lambda match: _segment(match[1], fields.pop(match[1], "")), "{app}/" + route)
        timeout = httpx.Timeout(attempt.silence_s, connect=min(_CONNECT_S, attempt.silence_s))
        headers = self._headers.copy()
        body = b"".join(map(_event_line, attempt.requests)) if first.is_event else first.body
        if body is not None:
            headers["Content-Type"] = "application/x-ndjson"
        elif method == "POST":
            headers["Content-Type"], body = "application/json", encode(fields)
        return httpx.Request(
            method, f"{self._urls[attempt.node]}/v1/apps/{path}", params=fields if body is None else None,
            headers=headers, content=body, extensions={"timeout": timeout.as_dict()},
        )

    def failures(self, attempt: Attempt, error: httpx.RequestError | TimeoutError) -> list[Response]:
        message = f"{self._urls[attempt.node]} did not respond: {str(error) or type(error).__name__}"
        return [UnavailableError(message)] * len(attempt.requests)

    def responses(self, attempt: Attempt, result: httpx.Response, content: bytes) -> list[Response]:
        """Raises httpx.RequestError if the response is for another request."""
        url, count = self._urls[attempt.node], len(attempt.requests)
        try:
            if not attempt.requests[0].is_event or not result.is_success:
                document = json.loads(content)
                response = _read(result.status_code, document, result)
                _check_echo(attempt.requests[0], document)
                return [response] * count
            lines = [json.loads(line) for line in content.splitlines()]
            responses = [_read(line["status"], line["answer"], result) for line in lines]
            if lines and len(lines) != count:
                raise httpx.RemoteProtocolError(_MISMATCH)
            for request, line in zip(attempt.requests, lines, strict=True):
                _check_echo(request, line)
            return responses
        except (ValueError, KeyError, TypeError):
            pass
        message = f"{url} returned status {result.status_code} without a Carillon response. Check the URL and proxies."
        wait_s = _retry_after(result.status_code, result)
        return [RefusedError(message) if wait_s is None else UnavailableError(message, "", wait_s)] * count


def _base_url(url: str) -> str:
    # The message does not quote the URL, because a wrong one may hold a secret.
    if not re.fullmatch(r"https?://(\[[\w:.]+\]|[\w.-]+)(:\d+)?(/[^\s?#]*)?", url):
        raise ValueError("A node's URL must look like http://HOST:PORT or https://HOST/PATH, without credentials")
    return url.rstrip("/")


def _header_value(name: str, value: str) -> str:
    # The messages quote no value and no invalid name, because either may hold a secret.
    if not re.fullmatch(r"[\w!#$%&'*+.^`|~-]+", name, re.ASCII):
        raise ValueError("headers has an invalid name. A name has no spaces or colons.")
    if name.lower() in ("content-type", "content-length", "transfer-encoding"):
        raise ValueError(f"headers cannot set {name}, which the client sets for each request")
    if not isinstance(value, str) or not re.fullmatch(r"[ -~]+", value.strip()):
        raise ValueError(f"The header {name} must be one line of ASCII text, and not empty")
    return value.strip()


def _segment(name: str, value: str) -> str:
    if not isinstance(value, str) or value in ("", ".", ".."):
        raise ValueError(f"{value!r} is not a valid {name}")
    return quote(value, safe="")


def _event_line(request: Request) -> bytes:
    fields = {name: value for name, value in request.fields.items() if name != "app"}
    members = {"payload" if request.command == "publish" else request.command: request.body or b""}
    if "timeline" in fields:
        pairs = zip(fields.pop("timeline"), request.entry_payloads, strict=True)
        members["timeline"] = b"[%b]" % b",".join(_object(entry, {"payload": payload}) for entry, payload in pairs)
    return _object(fields, members) + b"\n"


def _object(fields: Mapping[str, object], encoded: Mapping[str, bytes]) -> bytes:
    """A JSON object with at least one field, and with further ones that are encoded already."""
    return b"%b%b}" % (encode(fields)[:-1], b"".join(b',"%b":%b' % (name.encode(), encoded[name]) for name in encoded))


def _check_echo(request: Request, document: dict[str, Any]) -> None:
    """Compares the names that a response repeats with those of its request."""
    asked, devices = request.fields, document.get("devices")
    pairs = [(name, document) for name in _ECHOED_FIELDS]
    pairs += [("user", device) for device in devices] if isinstance(devices, list) else []
    if any(asked.get(name) and name in echo and echo[name] != _as_sent(asked[name]) for name, echo in pairs):
        raise httpx.RemoteProtocolError(_MISMATCH)


def _as_sent(name: object) -> object:
    """Callers also pass UUIDs, enums and numbers as names."""
    return name if type(name) is str else str(json.loads(encode(name)))


def _read(status: int, document: Any, response: httpx.Response) -> Response:
    """Raises TypeError or KeyError if the document is not Carillon's."""
    if not isinstance(document, dict):
        raise TypeError("not a JSON object")
    if 200 <= status < 300:
        return temporary_line_error(document) or document
    if not str(document["code"]).startswith("CRL-"):
        raise KeyError("code")
    error = read_error(document, _retry_after(status, response))
    # A device batch of which every line was refused has the status of its first error.
    if isinstance(error, RefusedError) and document.get("errors") and "resume_line" not in document:
        return temporary_line_error(document) or document
    return error


def _retry_after(status: int, response: httpx.Response) -> float | None:
    """The seconds to wait, or None if a retry cannot help."""
    if status < 500 and status not in (408, 429):
        return None
    seconds = response.headers.get("Retry-After", "")
    return int(seconds) if seconds.isdecimal() else 0
