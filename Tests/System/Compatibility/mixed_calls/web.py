"""Sends calls over HTTP: on their own routes, as the items of a batch, or else through `POST /v1/requests`."""

import contextlib
import http.client
import json
import re
import struct
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlencode

from . import frames
from .calls import BATCH, EVENTS, ROUTES, Call, Response, without
from .checklist import Checklist

JSON, NDJSON = "application/json", "application/x-ndjson"


@dataclass(frozen=True)
class Request:
    """`route` is spelled as in the OpenAPI document, and `path` has the values of its placeholders."""

    route: str
    path: dict[str, Any] = field(default_factory=dict)
    query: dict[str, Any] = field(default_factory=dict)
    headers: dict[str, str] = field(default_factory=dict)
    body: Any = None
    media: str = JSON
    role: str = "producer"

    def content(self) -> bytes | None:
        if self.body is None or isinstance(self.body, bytes):
            return self.body
        return "\n".join(map(json.dumps, self.body if self.media == NDJSON else [self.body])).encode()

    def line(self) -> list[str]:
        method, path = self.route.format_map({name: quote(str(v), safe="") for name, v in self.path.items()}).split()
        query = urlencode({name: "true" if value is True else value for name, value in self.query.items()}, doseq=True)
        return [method, f"{path}?{query}" if query else path]


def _response(status: int, document: Any) -> Response:
    return Response(status, document, document["type"].rpartition("/")[2] if status >= 400 else "")


class HTTP:
    def __init__(self, address: tuple[str, int], tokens: dict[str, str], checklist: Checklist, batches: bool) -> None:
        self._address: tuple[str, int] = address
        self._tokens: dict[str, str] = tokens
        self._checklist: Checklist = checklist
        self._batches: bool = batches
        # Before 0.9, these calls had no route of their own.
        self.route_of_put_batches: str = BATCH if BATCH in checklist.api.routes else EVENTS

    def send(self, call: Call) -> Response:
        # A query has no field for a list of devices.
        needs_batch = call.name == "publish" and "devices" in call.fields
        if needs_batch or (self._batches and call.name in ("publish", "put", "end")):
            return self._send_in_batch(call)
        request = self._on_route(call)
        return self.request(request) if request else self._send_in_envelope(call)

    def request(self, request: Request) -> Response:
        with self.open(request) as response:
            if response.headers.get_content_type() == NDJSON:
                return Response(response.status, {"lines": [json.loads(line) for line in response]})
            return _response(response.status, json.load(response))

    @contextlib.contextmanager
    def open(self, request: Request) -> Iterator[http.client.HTTPResponse]:
        self._checklist.tick_request(request.route, request.query | request.headers, request.media, request.body)
        headers = {"Authorization": f"Bearer {self._tokens[request.role]}"} | request.headers
        if request.body is not None:
            headers["Content-Type"] = request.media
        with contextlib.closing(http.client.HTTPConnection(*self._address, timeout=30)) as connection:
            connection.request(*request.line(), request.content(), headers)
            with connection.getresponse() as response:
                yield response

    def _on_route(self, call: Call) -> Request | None:
        for route in ROUTES.get(call.name, ()):
            if (names := set(re.findall(r"\{(\w+)\}", route))) <= call.fields.keys():
                break
        else:
            return None
        path, rest = {name: call.fields[name] for name in names}, without(call.fields, *names)
        if call.name == "publish":
            query = without(rest, "id", "payload", "timeline")
            query = {{"users": "user", "topics": "topic"}.get(name, name): value for name, value in query.items()}
            body = {name: rest[name] for name in ("payload", "timeline")} if "timeline" in rest else rest["payload"]
            return Request(route, path, query, {"Idempotency-Key": rest["id"]}, body, role=call.role)
        if "lines" in rest:
            if len(rest) > 1:
                return None
            media = JSON if len(rest["lines"]) > 1 else NDJSON
            return Request(route, path, body=rest["lines"], media=media, role=call.role)
        if self._checklist.api.bodies(route):
            return Request(route, path, body=rest, role=call.role)
        fits_query = rest.keys() <= self._checklist.api.parameters(route)
        return Request(route, path, rest, role=call.role) if fits_query else None

    def _send_in_batch(self, call: Call) -> Response:
        route, item = EVENTS, without(call.fields, "app")
        if call.name != "publish":
            route, item = self.route_of_put_batches, {"activity": call.fields["activity"], call.name: call.body}
        response = self.request(Request(route, {"app": call.fields["app"]}, body={"events": [item]}, role=call.role))
        if response.refusal:
            return response
        [result] = response.document["results"]
        return _response(result["status"], result.get("ack") or result["error"])

    def _send_in_envelope(self, call: Call) -> Response:
        parts = [frames.TAG, *frames.encode(call, 1)]
        body = struct.pack(">H", len(parts)) + b"".join(struct.pack(">I", len(part)) + part for part in parts)
        request = Request("POST /v1/requests", body=body, media="application/octet-stream", role=call.role)
        with self.open(request) as response:
            if response.status != 200:
                return _response(response.status, json.load(response))
            count = int.from_bytes(response.read(2))
            return frames.decode([response.read(int.from_bytes(response.read(4))) for _ in range(count)])
