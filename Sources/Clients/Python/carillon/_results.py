"""What a node reports about an event."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .events import Channel, Event


@dataclass(frozen=True)
class Finding:
    """A lint error, or a warning about an accepted event."""

    rule: str
    severity: str
    path: str
    text: str

    def __str__(self) -> str:
        return f"{self.path}: {self.text} ({self.rule})" if self.path else f"{self.text} ({self.rule})"


@dataclass(frozen=True)
class Ack:
    """The event is stored. `Carillon.outcome` tells whether APNs accepted it."""

    target: str | Channel
    id: str
    instance: int
    repeated: bool
    """The ID was already known, so nothing new is sent."""
    warnings: tuple[Finding, ...]
    result: str | None = None
    """opened, updated, refreshed, unchanged or ended. Only `put`, and `end` with `run` or `missing_ok`, report it."""
    cards: int | None = None
    """An upper bound on the cards that show the activity. It comes with `result`."""
    watched: bool | None = None
    """Whether a card exists or may soon. A poller may stop once it is False. It comes with `result`."""
    notes: tuple[Finding, ...] = field(default=(), compare=False)
    """What a real iPhone may drop, delay or play silently. They are not logged."""


@dataclass(frozen=True)
class Outcome:
    """The delivery status of an event."""

    target: str | Channel
    id: str
    instance: int
    outcome: str
    """accepted, deferred, apns_accepted, superseded, expired, failed or unknown."""
    reason: str
    destinations: int
    reached: int
    fallbacks: int

    @property
    def final(self) -> bool:
        return self.outcome not in ("accepted", "deferred")


@dataclass(frozen=True)
class State:
    """The latest event of an activity or channel."""

    target: str | Channel
    id: str
    instance: int
    event: str
    """start, update or end."""
    revision: int | None
    stored_at_ms: int
    outcome: str
    payload: dict[str, Any]

    @property
    def ended(self) -> bool:
        return self.event == "end"

    @property
    def content_state(self) -> dict[str, Any] | None:
        """None after an end without a state. Dates are seconds since 2001, as they were sent."""
        state: dict[str, Any] | None = self.payload["aps"].get("content-state")
        return state


class Moved(int):
    """The number of moved starts. `timeline` is "moved" or "stayed", or None if the node reports none."""

    timeline: str | None = None


def read_findings(entries: list[dict[str, Any]]) -> tuple[Finding, ...]:
    return tuple(Finding(*(entry.get(name, "") for name in ("rule", "severity", "path", "text"))) for entry in entries)


def read_ack(event: Event, fields: Mapping[str, Any]) -> Ack:
    warnings = read_findings(fields.get("warnings", []))
    return Ack(
        event.target, fields["id"] if "result" in fields else event.id, fields["instance"],
        fields.get("repeated", False), warnings, fields.get("result"), fields.get("cards"), fields.get("watched"),
        read_findings(fields.get("notes", [])),
    )


def read_outcome(fields: Mapping[str, Any]) -> Outcome:
    return Outcome(
        target=Channel(fields["channel"]) if "channel" in fields else fields["activity"],
        id=fields["id"],
        instance=fields.get("instance", 0),
        outcome=fields["outcome"],
        reason=fields.get("reason", ""),
        destinations=fields.get("destinations", 0),
        reached=fields.get("reached", 0),
        fallbacks=fields.get("fallbacks", 0),
    )


def read_state(target: str | Channel, fields: Mapping[str, Any]) -> State:
    return State(
        target=target,
        id=fields["id"],
        instance=fields.get("instance", 1),
        event=fields["event"],
        revision=fields.get("revision"),
        stored_at_ms=fields["stored_at_ms"],
        outcome=fields["outcome"],
        payload=fields["payload"],
    )
