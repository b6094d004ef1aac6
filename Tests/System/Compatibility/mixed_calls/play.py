"""One story's way through one entry node, to names of one owner. It has its own names, users and phones."""

import itertools
import json
import time
from collections.abc import Callable
from functools import cached_property
from typing import Any, TypeVar

from harness import wait_for

from .calls import APP_NAME, Call, Response
from .nodes import Nodes
from .phones import Android, IPhone
from .throttle import unthrottled
from .transcripts import Transcript
from .web import HTTP, Request
from .zeromq import ZeroMQ

WAIT_SECONDS = 15
POLL_SECONDS = 0.15
SOON_SECONDS = 2
Phone = TypeVar("Phone", IPhone, Android)
_numbers = itertools.count(1000)


class Play:
    def __init__(self, nodes: Nodes, transport: str, entry: str, owner: str) -> None:
        self.nodes: Nodes = nodes
        self.entry: str = entry
        self.owner: str = owner
        self._transport_kind: str = transport
        self.transport: HTTP | ZeroMQ = nodes.transport(transport, entry)
        self.prefix: str = f"play-{next(_numbers)}"
        self._began_s: float = time.time()
        self.transcript: Transcript = Transcript(self._began_s)
        self.transcript.aliases[self.prefix] = "PLAY"
        self._phones: list[IPhone | Android] = []

    @cached_property
    def activity(self) -> str:
        return self.owned_name("activity", "match")

    @cached_property
    def channel(self) -> str:
        return self.owned_name("channel", "live")

    def owned_name(self, kind: str, stem: str) -> str:
        """A name whose shard belongs to this play's owner."""
        for name in (f"{self.prefix}/{stem}-{number}" for number in range(100, 200)):
            if self.nodes.owner(kind, name) == self.owner:
                self.transcript.aliases[name] = f"PLAY/{stem}"
                return name
        raise AssertionError(f"{self.owner} owns none of 100 names")

    def switch_to(self, node: str) -> None:
        """Sends the further calls through another node, as a load balancer may."""
        self.transport = self.nodes.transport(self._transport_kind, node)

    def name(self, word: str) -> str:
        """A user or topic of this play."""
        return f"{self.prefix}-{word}"

    def after(self, seconds: int) -> int:
        """A time in milliseconds, counted from the beginning of the play."""
        return int(self._began_s + seconds) * 1000

    def soon(self) -> int:
        """A time in milliseconds that a story can wait for, and that is still ahead when its call arrives."""
        return int((time.time() + SOON_SECONDS) * 1000)

    def offers(self, feature: str) -> bool:
        """Whether the old release has this command or field."""
        return feature in self.nodes.checklist.commands or feature in self.nodes.checklist.api.field_names

    def phone(self, user: str, kind: type[Phone] = IPhone) -> Phone:
        phone = kind(self.nodes, self.name(user))
        self._phones.append(phone)
        return phone

    def call(
        self, name: str, /, *, role: str = "producer", refused: str = "", only: tuple[str, ...] | None = None,
        until: Callable[[Any], object] | None = None, **fields: Any,
    ) -> Any:
        """Makes a call that must succeed, or be `refused` with that slug, and returns its document.

        `only` limits the comparison to some fields, in reports that cover other plays too. A query with `until` is
        repeated while it succeeds without that result.
        """
        call = Call(name, fields, role)
        responses: list[Response] = []

        def is_done() -> bool:
            responses[:] = [unthrottled(lambda: self.transport.send(call))]
            return bool(responses[0].refusal or not until or until(responses[0].document))

        self.wait(is_done, lambda: f"{name} still returns {json.dumps(responses[0].document)}")
        return self.record(name, responses[0], refused, only)

    def on_app(self, name: str, /, **fields: Any) -> Any:
        return self.call(name, app=APP_NAME, **fields)

    def on_activity(self, name: str, /, **fields: Any) -> Any:
        return self.on_app(name, activity=self.activity, **fields)

    def on_channel(self, name: str, /, **fields: Any) -> Any:
        return self.on_app(name, channel=self.channel, **fields)

    def request(self, request: Request, only: tuple[str, ...] | None = None) -> Any:
        """For what only HTTP has."""
        return self.record(request.route, self.transport.request(request), only=only)

    def record(self, step: str, response: Response, refused: str = "", only: tuple[str, ...] | None = None) -> Any:
        document = response.document
        if response.refusal != refused:
            wanted = f" instead of {refused}" if refused else ""
            got = f"{response.status} {response.refusal or 'success'}{wanted}"
            raise AssertionError(f"{self._next_step(step)}: got {got}: {response.summary}")
        compared = document if only is None else {name: document[name] for name in only}
        self.transcript.add(step, {"status": response.status, "response": compared})
        return document

    def expect(self, phone: IPhone | Android, **wanted: Any) -> None:
        """Waits until the phone shows this. `cards` is their number, and other fields may be the newest card's."""
        seen: dict[str, Any] = {}

        def shown() -> dict[str, Any]:
            facts = (seen["cards"] or [{}])[-1] | seen | {"cards": len(seen["cards"])}
            return {name: facts.get(name) for name in wanted}

        def is_shown() -> bool:
            seen.update(phone.look())
            return shown() == wanted

        step = f"the phone of {phone.owner['user'].removeprefix(self.name(''))}"
        self.wait(is_shown, lambda: f"{step} shows {json.dumps(shown())} instead of {json.dumps(wanted)}")
        self.transcript.add(step, seen)

    def wait_for_registry(self, user: str) -> None:
        """Warnings such as `no-devices` depend on whether a registration has reached the node."""

        def is_known() -> bool:
            reports = (self.nodes.report(name, "node-status phone", text=user) for name in {self.entry, self.owner})
            return all(report["devices"] for report in reports)

        self.wait(is_known, lambda: f"a node does not know the devices of {user}")

    def finish(self) -> None:
        """Looks at the phones once more, for pushes that nothing waited for."""
        for phone in self._phones:
            self.transcript.add(f"the last look at {phone.owner['user']}", phone.look())

    def wait(self, condition: Callable[[], object], complaint: Callable[[], str]) -> None:
        deadline = time.monotonic() + WAIT_SECONDS

        def is_over() -> bool:
            if not (is_met := bool(condition())) and time.monotonic() > deadline:
                raise AssertionError(self._next_step(f"after {WAIT_SECONDS} s, {complaint()}"))
            return is_met

        wait_for("the story", is_over, pause=POLL_SECONDS)

    def _next_step(self, text: str) -> str:
        return f"step {len(self.transcript.steps) + 1}, {text}"
