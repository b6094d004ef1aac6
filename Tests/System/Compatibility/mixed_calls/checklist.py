"""Every route, command and field of a release, and which of them were sent. A zero or empty value does not count."""

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from harness import ROOT

from .calls import APP_NAME, EVENTS, ROUTES, Call, Response, selector, without
from .openapi import API, EVERYTHING

JSON = "application/json"
# Their frames are private to the command-line tool. The story `backup` runs that instead.
PRIVATE_COMMANDS = {"devices transfer"}


class Checklist:
    def __init__(self, api: API, release: Path, ask: Callable[[Call], Response]) -> None:
        """`ask` sends a call to a node of the release over ZeroMQ."""
        page = (ROOT / "Docs/Protocol/Producer.md").read_text()
        self.api: API = api
        self.commands: set[str] = set(_commands(page, ask)) - PRIVATE_COMMANDS
        self._sent: set[str] = set()
        self.items: set[str] = {f"ZeroMQ {name}" for name in self.commands}
        self.items |= {*_recorded_fields(release), *_report_fields(page, self.commands)}
        for route in api.routes:
            parameters = dict.fromkeys(api.parameters(route), True)
            for media in api.bodies(route) or [JSON]:
                self.items.update(self._of_request(route, parameters, media, EVERYTHING))
        for name in self.commands:
            self.items.update(self._shared_with_http(name, EVERYTHING))

    @property
    def missing(self) -> list[str]:
        return sorted(self.items - self._sent)

    def tick_request(self, route: str, parameters: dict[str, Any], media: str, body: Any) -> None:
        self._sent.update(list(self._of_request(route, parameters, media, body)))

    def tick_message(self, call: Call) -> None:
        header, _ = call.header_and_documents()
        self._sent.update([*_of_header(header), *self._shared_with_http(call.name, call.fields)])

    def _of_request(self, route: str, parameters: dict[str, Any], media: str, body: Any) -> Iterator[str]:
        yield f"HTTP {route}"
        yield from (f"HTTP {route} ?{name}" for name, value in parameters.items() if value)
        if body is not None and (bodies := self.api.bodies(route)):
            yield f"HTTP {route} as {media}"
            yield from (f"HTTP {item}" for item in self.api.fields(bodies.get(JSON, {}), route, body))

    def _shared_with_http(self, name: str, fields: Any) -> Iterator[str]:
        """A command has the fields of its routes, and `publish` those of an event in a batch."""
        is_all = fields is EVERYTHING
        for route in [EVENTS] if name == "publish" else ROUTES.get(name, ()):
            body = fields if is_all else {"events": [fields]} if name == "publish" else fields.get("lines", fields)
            items = list(self.api.fields(self.api.bodies(route).get(JSON, {}), name, body))
            items += [f"{name} {key}" for key in self.api.parameters(route, ("query",)) if is_all or fields.get(key)]
            yield from (f"ZeroMQ {item}" for item in items)


def _of_header(header: dict[str, Any]) -> Iterator[str]:
    command = header["command"]
    name = f"{command} {header.get(selector(command), '')}".strip()
    yield f"ZeroMQ {name}"
    fields = without(header, "command", selector(command))
    yield from (f"ZeroMQ {name} {field}" for field, value in fields.items() if value)


def _recorded_fields(release: Path) -> Iterator[str]:
    """What the release's own client sent."""
    for line in (release / "requests.ndjson").read_text().splitlines():
        for request in json.loads(line)["requests"]:
            if "header" in request:
                yield from _of_header(request["header"])


def _table(page: str, heading: str) -> list[list[list[str]]]:
    """The quoted words in each cell of each row."""
    rows = page.split(f"\n{heading}\n")[1].split("\n\n")[0].splitlines()[1:]
    return [[re.findall(r"`([\w-]+)`", cell) for cell in row.split("|")[1:]] for row in rows]


def _report_fields(page: str, commands: set[str]) -> Iterator[str]:
    for [what], fields, *_ in _table(page, "| `what` | Fields | Document |"):
        if f"node-status {what}" in commands:
            yield from (f"ZeroMQ node-status {what} {field}" for field in fields)


def _commands(page: str, ask: Callable[[Call], Response]) -> Iterator[str]:
    """The documented commands that the node knows, each with the actions that it names when it refuses a wrong one."""
    for command in (command for row in _table(page, "| Request | Response | Purpose |") for command in row[0]):
        # Calls are strict, so a command without actions refuses this one too.
        response = ask(Call(f"{command} unknown", {"app": APP_NAME, "activity": "unknown", "payload": {}}, "admin"))
        choices = re.search(r"must be ([a-z, -]+)", response.document.get("text", ""))
        if choices and response.document.get("field") == selector(command):
            yield from (f"{command} {action}" for action in choices[1].split(", "))
        elif response.refusal != "unknown-command":
            yield command
