"""JSON as Swift's default JSONDecoder reads it."""

import base64
import dataclasses
import json
import logging
import math
import re
from collections.abc import Iterator, Mapping
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import TypeAlias
from uuid import UUID, uuid4

Seconds: TypeAlias = float | timedelta

_log: logging.Logger = logging.getLogger("carillon")
# Ends a property's name that says that the app keeps a number, such as endInMilliseconds, end_ms or endEpoch.
_UNIT: re.Pattern[str] = re.compile(r"(?:_|(?<=[a-z\d])(?=[A-Z]))(?i:ms|millis|milliseconds|seconds|epoch|unix)$")
_PLAIN_DIGITS_MAX: int = 40
_UNIX_EPOCH: datetime = datetime(1970, 1, 1, tzinfo=UTC)
_SWIFT_EPOCH: datetime = datetime(2001, 1, 1, tzinfo=UTC)
_REPLACEMENTS: dict[type, str] = {
    date: "a datetime with a time zone, or a string",
    time: "a datetime with a time zone, or a string",
    timedelta: "a number of seconds, from total_seconds()",
    set: "a list",
    frozenset: "a list",
}


def encode(value: object) -> bytes:
    decimals: dict[str, str] = {}
    has_dates = False

    def convert(item: object) -> object:
        nonlocal has_dates
        has_dates = has_dates or isinstance(item, datetime)
        if not isinstance(item, Decimal):
            try:
                return _convert(item)
            except (TypeError, ValueError):
                list(_date_paths(value, ""))  # Raises the error again, with the value's path.
                raise
        # The json module cannot write a number's digits as they are, so a unique string holds their place.
        marker = uuid4().hex
        decimals[marker] = _digits(item)
        return marker

    text = json.dumps(value, default=convert, allow_nan=False, ensure_ascii=False, separators=(",", ":"))
    for marker, digits in decimals.items():
        text = text.replace(f'"{marker}"', digits)
    for path in filter(_UNIT.search, _date_paths(value, "") if has_dates else ()):
        _log.warning(
            "%s is a datetime, which is sent as seconds since 2001 for a Swift Date. If the app's property is a "
            "number, pass one, such as 1000 * moment.timestamp() for Unix milliseconds.", path.removeprefix("aps."),
        )
    return text.encode()


def seconds(duration: Seconds) -> float:
    return duration.total_seconds() if isinstance(duration, timedelta) else duration


def _as_field(value: object) -> object:
    """The numbers in a request's fields are integers. A timedelta is rounded away from 0, which often means never."""
    if isinstance(value, timedelta):
        return math.ceil(seconds(value)) if value > timedelta() else math.floor(seconds(value))
    return int(value) if isinstance(value, float) and value.is_integer() else value


def request_fields(fields: Mapping[str, object]) -> dict[str, object]:
    return {name: _as_field(value) for name, value in without_none(fields).items()}


def without_none(fields: Mapping[str, object]) -> dict[str, object]:
    return {name: value for name, value in fields.items() if value is not None}


def unix_microseconds(moment: datetime) -> int:
    return (_aware(moment) - _UNIX_EPOCH) // timedelta(microseconds=1)


def _aware(moment: datetime) -> datetime:
    if not isinstance(moment, datetime):
        raise TypeError(f"Expected a datetime, got {type(moment).__name__}")
    if moment.utcoffset() is None:
        raise ValueError(f"The datetime {moment} has no time zone. Set its tzinfo, for example to datetime.UTC.")
    return moment


def _digits(number: Decimal) -> str:
    if not number.is_finite():
        raise ValueError(f"The Decimal {number} is not a JSON number")
    return format(number, "f" if abs(number.adjusted()) < _PLAIN_DIGITS_MAX else "e")


def _date_paths(value: object, path: str) -> Iterator[str]:
    """Finds each datetime, and raises at a value that cannot be converted. The json module tells no positions."""
    if isinstance(value, dict):
        for name, item in value.items():
            yield from _date_paths(item, f"{path}.{name}" if path else str(name))
    elif isinstance(value, list | tuple):
        for index, item in enumerate(value):
            yield from _date_paths(item, f"{path}[{index}]")
    elif not isinstance(value, str | int | float | Decimal | None):
        try:
            converted = _convert(value)
        except (TypeError, ValueError) as error:
            kind = TypeError if isinstance(error, TypeError) else ValueError
            raise kind(f"{path.removeprefix('aps.')}: {error}") from None
        yield from [path] if isinstance(value, datetime) else _date_paths(converted, path)


def _convert(value: object) -> object:
    if isinstance(value, datetime):
        return (_aware(value) - _SWIFT_EPOCH).total_seconds()
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, Mapping):
        return dict(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    # Pydantic is recognized by its methods. Its JSON mode would turn dates into strings, which Swift cannot decode.
    if hasattr(value, "model_dump") and not isinstance(value, type):
        return value.model_dump(by_alias=True)
    if hasattr(value, "unicode_string"):  # A Pydantic URL.
        return str(value)
    advice = next((text for kind, text in _REPLACEMENTS.items() if isinstance(value, kind)), "a JSON type")
    raise TypeError(f"Cannot encode a value of type {type(value).__name__}. Use {advice}.")
