"""JSON as Swift's default JSONDecoder reads it."""

import base64
import dataclasses
import json
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from enum import Enum
from uuid import UUID

_UNIX_EPOCH: datetime = datetime(1970, 1, 1, tzinfo=UTC)
_SWIFT_EPOCH: datetime = datetime(2001, 1, 1, tzinfo=UTC)


def encode(value: object) -> bytes:
    return json.dumps(value, default=_convert, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode()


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
    raise TypeError(f"Cannot encode a value of type {type(value).__name__}. Convert it to a JSON type or a datetime.")
