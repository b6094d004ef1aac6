"""Client for Carillon, a server that delivers iOS Live Activity updates."""

from . import events
from ._activities import Activity, ActivityPage, CardVerdict, Funnel
from ._client import AsyncCarillon, Carillon
from ._devices import Device, DevicePage
from ._errors import BatchError, CarillonError, RefusedError, UnavailableError, WebhookError
from ._phones import sign_phone_jwt
from ._results import Ack, Finding, Moved, Outcome, State
from ._webhooks import WebhookMessage, verify_webhook
from .events import Alert, Channel, Event, TimelineEntry

__all__ = [
    "Ack",
    "Activity",
    "ActivityPage",
    "Alert",
    "AsyncCarillon",
    "BatchError",
    "CardVerdict",
    "Carillon",
    "CarillonError",
    "Channel",
    "Device",
    "DevicePage",
    "Event",
    "Finding",
    "Funnel",
    "Moved",
    "Outcome",
    "RefusedError",
    "State",
    "TimelineEntry",
    "UnavailableError",
    "WebhookError",
    "WebhookMessage",
    "events",
    "sign_phone_jwt",
    "verify_webhook",
]
