"""Activities as they are listed and reported, and the verdict on a card."""

from collections.abc import Mapping
from typing import Any, NotRequired, Required, TypedDict, cast


class _Recipient(TypedDict):
    user: str
    device: str
    """Empty for all devices of the user."""


class _ScheduledStart(TypedDict):
    """Lists the first five topics and recipients."""

    id: str
    not_before_ms: int
    topics: list[str]
    topic_count: int
    recipients: list[_Recipient]
    recipient_count: int


class _LostPlan(TypedDict):
    kind: str
    """start, update, end or timeline."""
    id: str
    due_at_ms: int


class _ListedActivity(TypedDict):
    activity: str
    instance: int
    status: str
    """scheduled, live, ended, lost or none."""
    updated_at_ms: int
    token_count: int
    scheduled_count: int
    scheduled: list[_ScheduledStart]
    """The earliest 20."""
    ends_at_ms: NotRequired[int]
    """The time of a scheduled end."""
    lost_count: NotRequired[int]
    lost: NotRequired[list[_LostPlan]]
    """The earliest 20 plans that a recovery or restore has dropped."""
    is_channel: NotRequired[bool]
    """Only the status `lost` lists channels."""


class ActivityPage(TypedDict):
    activities: list[_ListedActivity]
    next: str | None
    """The `cursor` of the next page, or None after the last."""


class CardVerdict(TypedDict, total=False):
    keep: Required[bool]
    reason: str
    payload: dict[str, Any]
    timestamp: int
    began: int


class Funnel(TypedDict):
    """Counts the devices of all starts of the latest instance. The steps are cumulative."""

    targeted: int
    sent: int
    accepted: int
    on_channel: int
    on_android: int
    token_reported: int
    dismissed: int
    unknown: int
    failed: dict[str, int]
    """By reason, such as no-start-token."""
    in_progress: bool
    topics: list[str]
    channel_id: str
    no_channel: NotRequired[str]
    """Why iPhones got update tokens: limit, reserved or unavailable."""


class _Token(TypedDict):
    kind: str
    token: str
    """Abbreviated."""
    user: str
    device: str
    registered_at_ms: int
    behind: bool
    """It lacks the latest state."""
    android: bool
    quarantine: str
    environment: str


class _Start(TypedDict):
    user: str
    device: str
    instance: int
    state: str
    since_ms: int
    reason: str
    card: str
    """Why the device has or lacks a card now."""


class _TimelineEntry(TypedDict):
    id: str
    """The ID of the event that it becomes."""
    at_ms: int
    event: str
    """update or end."""
    alert: bool
    result: str
    """pending, published, or why the entry or its alert was left out."""
    handled_at_ms: NotRequired[int]


class _Timeline(TypedDict):
    id: str
    """The ID of the event that carried it."""
    entries: list[_TimelineEntry]


class Activity(TypedDict):
    """Lists up to 100 tokens, 100 starts and 20 scheduled starts."""

    activity: str
    instance: int
    state: str
    """live, ended, or none before the first event."""
    token_count: int
    tokens: list[_Token]
    starts: list[_Start]
    funnel: Funnel | None
    scheduled_count: int
    scheduled: list[_ScheduledStart]
    ends_at_ms: int
    """The time of a scheduled end, or 0."""
    timeline: _Timeline | None


def read_activity(fields: Mapping[str, Any]) -> Activity:
    """Fills in what a node omits: false flags, zero counts, and empty strings and lists."""

    def complete(shape: type, entry: Mapping[str, Any]) -> dict[str, Any]:
        return {name: entry[name] if name in entry else kind() for name, kind in shape.__annotations__.items()}

    return cast(Activity, complete(Activity, {"instance": 1, "funnel": None, "timeline": None, **fields}) | {
        "tokens": [complete(_Token, token) for token in fields.get("tokens", [])],
        "starts": [complete(_Start, start) for start in fields.get("starts", [])],
    })
