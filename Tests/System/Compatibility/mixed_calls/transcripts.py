"""Reduces what a story saw to what must be the same in every play, and finds where two plays differ."""

import json
import re
from collections.abc import Iterator
from typing import Any

# Their values are random, or depend on the node and the moment. Only their presence is compared.
ARBITRARY = {"epoch", "activity_epoch", "copies", "token", "channel_id", "next", "cursor", "node"}
# Lists in the order of a hash table.
UNORDERED = {"tokens", "starts"}
# The prose of errors and warnings, which any release may reword. Codes, rules, fields and paths are compared.
PROSE = {"text", "detail", "title", "action"}
# 0.10 describes every channel with these, and 0.11 does not.
CHANNEL_CONSTANTS = {"instance", "created_at_ms"}
# Stories give their future times and durations in multiples of this.
TIME_STEP_S = 600
YEAR_S = 366 * 86_400


class Transcript:
    def __init__(self, began_s: float) -> None:
        self.steps: list[tuple[str, Any]] = []
        # What stands for the names that are particular to this play.
        self.aliases: dict[str, str] = {}
        # Fields that the release after the old one has changed on purpose, for what this story does.
        self.excused: set[str] = set()
        self._began_s: float = began_s

    def add(self, step: str, value: Any) -> None:
        self.steps.append((self._reduced(step), self._reduced(value)))

    def _reduced_field(self, name: str, value: Any) -> Any:
        if name in ARBITRARY and value:
            return "…"
        if name in UNORDERED and isinstance(value, list):
            return sorted(self._reduced(value), key=lambda item: [item.get(key, "") for key in ("user", "kind")])
        return self._reduced(value)

    def _reduced(self, value: Any) -> Any:
        if isinstance(value, dict):
            dropped = self.excused | (PROSE if value.keys() & {"code", "rule"} else set())
            if value.get("created_at_ms") == 0:
                dropped = dropped | CHANNEL_CONSTANTS
            return {name: self._reduced_field(name, member) for name, member in value.items() if name not in dropped}
        if isinstance(value, list):
            return [self._reduced(item) for item in value]
        if isinstance(value, str):
            for name in sorted(self.aliases, key=len, reverse=True):
                value = value.replace(name, self.aliases[name])
            return re.sub(r"^[\w+/]{22}==$", "A CHANNEL", re.sub(r"\b\d{13}\b", "TIME", value))
        if isinstance(value, int):
            for seconds in (value, value / 1000):
                if abs(seconds - self._began_s) < YEAR_S:
                    return f"at {round((seconds - self._began_s) / TIME_STEP_S) * TIME_STEP_S} s"
        return value


def differences(old: Transcript, mixed: Transcript, old_fields: set[str]) -> Iterator[str]:
    """A response may gain a field that the old release does not have anywhere."""
    for number, ((step, expected), (other, found)) in enumerate(zip(old.steps, mixed.steps, strict=False), 1):
        if step != other:
            yield f"step {number} is {other}, and on the old release {step}"
            return
        yield from (f"step {number}, {step}: {text}" for text in _compare("", expected, found, old_fields))


def _compare(path: str, old: Any, mixed: Any, old_fields: set[str]) -> Iterator[str]:
    if isinstance(old, dict) and isinstance(mixed, dict):
        for name in [*old, *(name for name in mixed if name not in old and name in old_fields)]:
            yield from _compare(f"{path}.{name}".lstrip("."), old.get(name), mixed.get(name), old_fields)
    elif isinstance(old, list) and isinstance(mixed, list) and len(old) == len(mixed):
        for index, pair in enumerate(zip(old, mixed, strict=True)):
            yield from _compare(f"{path}[{index}]", *pair, old_fields)
    elif old != mixed:
        yield f"{path} is {json.dumps(mixed)}, and on the old release {json.dumps(old)}"
