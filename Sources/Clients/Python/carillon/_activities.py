"""Activities as they are listed, and the verdict on a card."""

from typing import Any, Required, TypedDict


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


class _ListedActivity(TypedDict):
    activity: str
    instance: int
    status: str
    """scheduled, live, ended or none."""
    updated_at_ms: int
    token_count: int
    scheduled_count: int
    scheduled: list[_ScheduledStart]
    """The earliest 20."""


class ActivityPage(TypedDict):
    activities: list[_ListedActivity]
    next: str | None
    """The `cursor` of the next page, or None after the last."""


class CardVerdict(TypedDict, total=False):
    keep: Required[bool]
    reason: str
    payload: dict[str, Any]
    timestamp: int
