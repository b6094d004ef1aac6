"""Creates events without publishing them. Pass a list of them to `Carillon.publish`."""

import json
import threading
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Any, ClassVar, Literal, NotRequired, Protocol, TypeAlias, TypedDict, Unpack
from uuid import UUID, uuid4

from ._encoding import Seconds, encode, request_fields, unix_microseconds, without_none
from ._process import PerProcess
from ._signatures import with_listed_options

__all__ = [
    "Alert", "Channel", "EndOptions", "EntryOptions", "Event", "PutOptions", "StartOptions", "TimelineEntry",
    "UpdateOptions", "at", "end", "put", "start", "update",
]


class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[dict[str, Any]]


class _PydanticModel(Protocol):
    def model_dump(self, *, by_alias: bool) -> Any: ...


_Object: TypeAlias = Mapping[str, object] | _Dataclass | _PydanticModel
_Label: TypeAlias = str | int | UUID
_LocalizedText = TypedDict("_LocalizedText", {"loc-key": str, "loc-args": NotRequired[list[str]]})


class Alert(TypedDict):
    title: str | _LocalizedText
    body: str | _LocalizedText
    sound: NotRequired[str]


class _TitleAlert(TypedDict):
    title: str | _LocalizedText
    sound: NotRequired[str]


@dataclass(frozen=True)
class Channel:
    """Names a channel where a plain string would name an activity."""

    name: str


@dataclass(frozen=True)
class TimelineEntry:
    """A future update or end, from `events.at`."""

    _fields: Mapping[str, object]
    _payload: bytes


class _DeviceName(TypedDict):
    user: NotRequired[str]
    device: str


class _Options(TypedDict, total=False):
    id: str
    """Default: a random ID. Use your own if you may publish the same event again."""
    instance: int | None
    """None is the latest. Default: the client's `default_instance`, but 1 for a start, which then reopens nothing."""
    revision: int | datetime
    """Default for updates: the current time. A datetime counts as microseconds since 1970."""
    priority: Literal[5, 10]
    important: bool
    fallback: bool
    no_store: bool
    not_before: datetime
    expires_at: datetime
    relevance_score: float


class _RunningOptions(_Options, total=False):
    begin: bool
    """Begins the next instance if the latest has ended. `instance` then defaults to None."""
    stale_after_s: Seconds
    stale_from_event: bool
    """Counts `stale_after_s` from this event, not from the timeline's next entry."""
    end_after_idle_s: Seconds
    dismiss_after_s: Seconds
    timeline: Iterable[TimelineEntry] | None
    """Entries from `events.at`, the earliest first. They replace the pending ones, so [] clears those."""


class StartOptions(_RunningOptions, total=False):
    replace: bool
    """Ends the name's previous run, removes its cards, and begins the next instance. Do not set `instance`."""
    topics: list[str]
    users: list[str]
    devices: list[_DeviceName]
    localized_alerts: Mapping[str, Alert]
    channel_id: str
    """Subscribes the cards to this channel instead of an automatic one."""
    channel_storage: Literal["newest", "none"]
    start_expiration_s: Seconds


class UpdateOptions(_RunningOptions, total=False):
    conflate: bool


class EndOptions(_Options, total=False):
    dismiss_after_s: Seconds
    run: _Label | None
    """Ends only this run of `put`. It implies `missing_ok`."""
    missing_ok: bool
    """Succeeds if the activity has ended already."""
    allow_reopen: bool
    """Lets a `put` without `run` open the next run at once, instead of after a minute. It implies `missing_ok`."""
    alert_id: _Label | None
    """As for `put`. It needs `run` or `missing_ok`."""
    notification: Mapping[str, object] | None
    """As for `put`. It implies `missing_ok`."""


class PutOptions(TypedDict, total=False):
    run: _Label | None
    """Your ID for this job, ride or match. Another one begins a new run, and one that has ended is refused."""
    alert_id: _Label | None
    """The alert is sent once per run. Without it, an alert is sent if it differs from the previous call's."""
    ignore_changes: list[str]
    """Keys of the state whose change alone sends nothing."""
    timeline: Iterable[TimelineEntry] | None
    """Entries from `events.at`, the earliest first. A call without them clears the pending ones."""
    topics: list[str]
    users: list[str]
    devices: list[_DeviceName]
    attributes_type: str
    """Starts cards for `topics`, `users` and `devices`. Without it, the app starts them."""
    attributes: _Object
    channel: str | Channel | None
    """One of your channels. The run then also reaches the cards that the app has started on it."""
    start_at: datetime | None
    """When the cards appear. A call without it keeps the time."""
    min_interval_s: Seconds
    """The shortest time between pushes without an alert. The last state always follows."""
    fallback: bool
    notification: Mapping[str, object] | None
    """Further keys of the fallback notification, such as "thread-id", "apns-collapse-id" and your app's own."""
    revision: int | datetime
    """Default: the current time. Set it if several processes call for one name."""
    id: str
    """None is needed. A call with a known one changes nothing."""
    priority: Literal[5, 10]
    relevance_score: float
    stale_at: datetime | None
    """When the cards turn stale. It takes the place of `stale_after_s`."""
    stale_after_s: Seconds
    stale_from_event: bool
    end_after_idle_s: Seconds
    dismiss_after_s: Seconds
    channel_storage: Literal["newest", "none"]
    start_expiration_s: Seconds


class EntryOptions(TypedDict, total=False):
    alert_id: _Label | None
    """The entry's alert is sent once per run, wherever the entry moves."""
    priority: Literal[5, 10]
    """Default: 10."""
    fallback: bool
    notification: Mapping[str, object] | None
    """As for `put`. Only its timeline takes it."""
    relevance_score: float
    stale_after_s: Seconds
    end_after_idle_s: Seconds
    dismiss_after_s: Seconds


@dataclass(frozen=True)
class Event:
    """A put, start, update or end. Its ID and revision are fixed, so publishing it again is a safe retry."""

    target: str | Channel
    id: str
    """Empty for a put without `id`."""
    _fields: Mapping[str, object]
    _payload: bytes
    _entry_payloads: tuple[bytes, ...] = ()
    _takes_default_instance: bool = False
    _command: Literal["publish", "put", "end"] = "publish"
    """For put and end, `_payload` is the JSON body, which has all the fields."""


@with_listed_options
def put(activity: str, state: _Object, *, alert: Alert | None = None, **options: Unpack[PutOptions]) -> Event:
    """States what the activity shows now. The node opens or updates its run, and skips a repeat."""
    fields = _checked("put", options, PutOptions.__optional_keys__)
    if fields.get("revision") is None:
        fields |= {"revision": _clock.next_revision(), "revision_is_clock": True}
    if fields.get("timeline") is not None:
        fields["timeline"] = [_plain_entry(entry) for entry in _entries(fields["timeline"])]
    if isinstance(channel := fields.get("channel"), Channel):
        fields["channel"] = channel.name
    _convert_times(fields, "stale_at", "start_at")
    return _plain_event("put", activity, {"state": state, "alert": alert, **fields})


@with_listed_options
def start(
    activity: str, state: _Object, *, attributes_type: str, attributes: _Object, alert: Alert,
    **options: Unpack[StartOptions],
) -> Event:
    """Starts the activity on the devices of `topics`, `users` and `devices`. A later start adds devices."""
    aps = {
        "event": "start", "content-state": state, "alert": alert, "attributes-type": attributes_type,
        "attributes": attributes,
    }
    return _event(activity, aps, options, StartOptions.__optional_keys__)


@with_listed_options
def update(
    target: str | Channel, state: _Object, *, alert: Alert | None = None, **options: Unpack[UpdateOptions]
) -> Event:
    """Replaces the state of an activity or channel."""
    if options.get("revision") is None:
        options["revision"] = _clock.next_revision()
    aps = {"event": "update", "content-state": state, "alert": alert}
    return _event(target, aps, options, UpdateOptions.__optional_keys__)


@with_listed_options
def end(
    target: str | Channel, state: _Object | None = None, *, alert: Alert | None = None, **options: Unpack[EndOptions]
) -> Event:
    """Ends an activity or channel. Without `state`, the cards keep their last one.

    With `run` or `missing_ok`, it also succeeds if the activity has ended already.
    """
    if not options.get("allow_reopen"):
        options.pop("allow_reopen", None)
    is_call = "allow_reopen" in options or options.get("run") is not None or options.get("notification") is not None
    if options.pop("missing_ok", False) or is_call:
        return _repeatable_end(target, state, alert, _checked("end", options, EndOptions.__optional_keys__))
    if options.get("alert_id") is not None:
        raise TypeError("end() takes alert_id only with run or missing_ok")
    aps = {"event": "end", "content-state": state, "alert": alert}
    return _event(target, aps, options, EndOptions.__optional_keys__)


@with_listed_options
def at(
    moment: datetime, state: _Object | None = None, *, alert: Alert | _TitleAlert | None = None, end: bool = False,
    **options: Unpack[EntryOptions],
) -> TimelineEntry:
    """An entry for `timeline`: an update at that time, or with `end` the end. Without `state`, it takes the latest."""
    fields = _checked("at", options, EntryOptions.__optional_keys__) | {"at_ms": unix_microseconds(moment) // 1000}
    payload = _take_payload({"event": "end" if end else "update", "content-state": state, "alert": alert}, fields)
    return TimelineEntry(request_fields(fields), payload)


_APS_KEYS: dict[str, str] = {
    "relevance_score": "relevance-score", "localized_alerts": "localized-alerts", "channel_id": "input-push-channel",
}
_PUBLISH_ONLY: tuple[str, ...] = ("instance", "important", "no_store", "not_before", "expires_at")


def _repeatable_end(target: str | Channel, state: _Object | None, alert: Alert | None, fields: dict[str, Any]) -> Event:
    for name in _PUBLISH_ONLY:
        if (value := fields.pop(name, None)) is not None and value is not False:
            raise TypeError(f"end() cannot combine {name} with run or missing_ok")
    # With an ID, a retry cannot end a run that has opened since the first attempt.
    if fields.get("id") is None:
        fields["id"] = str(uuid4())
    return _plain_event("end", target, {"state": state, "alert": alert, **fields})


def _plain_event(command: Literal["put", "end"], target: str | Channel, fields: dict[str, Any]) -> Event:
    if isinstance(target, Channel):
        raise TypeError("put(), and end() with run or missing_ok, take an activity's name, not a Channel")
    if isinstance(revision := fields.get("revision"), datetime):
        fields["revision"] = unix_microseconds(revision)
    return Event(target, fields.get("id") or "", {}, encode(request_fields(fields)), _command=command)


def _plain_entry(entry: TimelineEntry) -> dict[str, object]:
    """The entry as the body of a put has it, without `aps`."""
    aps = json.loads(entry._payload, parse_float=Decimal)["aps"]
    return without_none({
        **entry._fields, "state": aps.get("content-state"), "alert": aps.get("alert"),
        "relevance_score": aps.get("relevance-score"), "end": aps["event"] == "end" or None,
    })


def _event(
    target: str | Channel, aps: Mapping[str, object], options: Mapping[str, Any], known: frozenset[str]
) -> Event:
    fields = _checked(str(aps["event"]), options, known)
    fields["replace"] = fields.get("replace") or None
    takes_default = "instance" not in fields and not (fields.get("begin") or fields["replace"])
    if takes_default and aps["event"] == "start":
        fields["instance"] = 1
    if fields.get("id") is None:
        fields["id"] = str(uuid4())
    if isinstance(revision := fields.get("revision"), datetime):
        fields["revision"] = unix_microseconds(revision)
    _convert_times(fields, "not_before", "expires_at")
    entries: list[TimelineEntry] = []
    if fields.get("timeline") is not None:
        entries = _entries(fields["timeline"])
        if any("notification" in entry._fields for entry in entries):
            raise TypeError("Only the timeline of put() takes notification")
        fields["timeline"] = [entry._fields for entry in entries]
    payload = _take_payload(aps, fields)
    entry_payloads = tuple(entry._payload for entry in entries)
    return Event(target, fields["id"], request_fields(fields), payload, entry_payloads, takes_default)


def _convert_times(fields: dict[str, Any], *names: str) -> None:
    for name in names:
        if (moment := fields.pop(name, None)) is not None:
            fields[f"{name}_ms"] = unix_microseconds(moment) // 1000


def _checked(function: str, options: Mapping[str, Any], known: frozenset[str]) -> dict[str, Any]:
    if unknown := sorted(options.keys() - known):
        raise TypeError(f"{function}() has no option {unknown[0]!r}. It takes {', '.join(sorted(known))}.")
    return dict(options)


def _entries(timeline: Any) -> list[TimelineEntry]:
    if isinstance(timeline, Iterable) and not isinstance(timeline, str | Mapping):
        entries = list(timeline)
        if all(isinstance(entry, TimelineEntry) for entry in entries):
            return entries
    raise TypeError("timeline must be a list of entries from events.at()")


def _take_payload(aps: Mapping[str, object], fields: dict[str, Any]) -> bytes:
    """Encodes the payload, into which it moves those of the fields that belong in `aps`."""
    return encode({"aps": without_none({**aps, **{key: fields.pop(name, None) for name, key in _APS_KEYS.items()}})})


class _Clock:
    """Microseconds since 1970 that increase with every reading, even if the system clock steps back."""

    def __init__(self) -> None:
        self._lock: PerProcess[threading.Lock] = PerProcess(threading.Lock)
        self._last: int = 0

    def next_revision(self) -> int:
        with self._lock.get():
            self._last = max(self._last + 1, time.time_ns() // 1000)
            return self._last


_clock: _Clock = _Clock()
