"""The operations of both clients, as steps without I/O."""

import logging
import time
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, Literal, cast

from ._activities import ActivityPage, CardVerdict
from ._batches import chunks, rounds
from ._devices import Device, DevicePage, Environment
from ._encoding import encode, unix_microseconds, without_none
from ._errors import BatchError, RefusedError, UnavailableError, read_error
from ._results import Ack, Outcome, read_ack, read_outcome
from ._retries import Retries, Steps
from ._transport import Request, Response
from .events import Channel, Event

_LINE_OVERHEAD: int = 16
_log: logging.Logger = logging.getLogger("carillon")


class Operations:
    def __init__(self, app: str, retries: Retries) -> None:
        self._app: str = app
        self._retries: Retries = retries

    def publish_one(self, event: Event) -> Steps[Ack]:
        return _acknowledge(event, (yield from self._call(self._publish_request(event))))

    def publish(self, events: Iterable[Event]) -> Steps[list[Ack]]:
        """Publishes any number of events, in order for each target. Raises BatchError if any of them fails."""
        items = list(events)
        requests = [self._publish_request(event) for event in items]
        sizes = [len(encode(request.fields)) + len(request.body or b"") + _LINE_OVERHEAD for request in requests]
        acks: dict[int, Ack] = {}
        errors: dict[int, RefusedError | UnavailableError] = {}
        outage: UnavailableError | None = None
        for chunk in (chunk for group in rounds(event.target for event in items) for chunk in chunks(group, sizes)):
            if outage:
                errors.update(dict.fromkeys(chunk, outage))
                continue
            responses = yield from self._retries.send([requests[index] for index in chunk])
            for index, response in zip(chunk, responses, strict=True):
                if isinstance(response, dict):
                    acks[index] = _acknowledge(items[index], response)
                else:
                    errors[index] = response
                if isinstance(response, UnavailableError):
                    outage = UnavailableError(f"Not sent, because event {index} failed: {response}")
        if errors:
            raise _batch_error("events", len(items), errors, acks)
        return [acks[index] for index in range(len(items))]

    def outcome(self, ack: Ack, *, wait_s: float = 0) -> Steps[Outcome]:
        """Gets the outcome of one of a target's last 16 events, and waits up to `wait_s` for it to be final."""
        request = self._request("status", {**_key(ack.target), "id": ack.id, "instance": ack.instance})
        deadline = time.monotonic() + wait_s
        pause = 0.02
        while True:
            outcome = read_outcome((yield from self._call(request)))
            left = deadline - time.monotonic()
            if outcome.final or left <= 0:
                return outcome
            yield min(pause, left)
            pause = min(2 * pause, 0.5)

    def register_devices(self, devices: Iterable[Device]) -> Steps[None]:
        """Creates or changes any number of devices and their topics. Raises BatchError if any of them fails."""
        if isinstance(devices, Mapping):
            raise TypeError("register_devices() takes a list of devices")
        lines = [encode(device) + b"\n" for device in devices]
        errors: dict[int, RefusedError | UnavailableError] = {}
        for chunk in chunks(range(len(lines)), [len(line) for line in lines]):
            request = self._request("devices", {"action": "update"}, b"".join(lines[index] for index in chunk))
            [response] = yield from self._retries.send([request])
            if isinstance(response, UnavailableError):
                errors.update(dict.fromkeys(range(chunk[0], len(lines)), response))
                break
            if isinstance(response, RefusedError):
                errors.update(dict.fromkeys(chunk, response))
            else:
                errors.update({chunk[0] + line["line"] - 1: read_error(line) for line in response.get("errors", [])})
                for line in response.get("ignored", []):
                    index = chunk[0] + line["line"] - 1
                    _log.warning("Carillon ignored part of the device at index %d: %s", index, read_error(line))
        if errors:
            raise _batch_error("devices", len(lines), errors, {})

    def remove_devices(self, *, user: str | None = None, device: str | None = None, end: bool = False) -> Steps[int]:
        """Signs out a device, or all devices of a user, and returns their number. `end` also ends their cards."""
        fields = {"action": "remove", "user": user, "device": device, "end": end}
        return int((yield from self._call(self._request("devices", fields)))["devices"])

    def list_devices(
        self, *, user: str | None = None, device: str | None = None, topic: str | None = None,
        cursor: str | None = None, limit: int | None = None,
    ) -> Steps[DevicePage]:
        """Gets one page of devices."""
        fields = {"action": "list", "user": user, "device": device, "topic": topic, "cursor": cursor, "limit": limit}
        return cast(DevicePage, (yield from self._call(self._request("devices", fields))))

    def topic_size(self, topic: str) -> Steps[int]:
        """Counts the devices that follow a topic."""
        return int((yield from self._call(self._request("devices", {"action": "topic", "topic": topic})))["size"])

    def register_token(
        self, activity: str, token: str, *, user: str | None = None, device: str | None = None,
        instance: int | None = 1, generation: int | None = None, environment: Environment | None = None,
    ) -> Steps[None]:
        """Subscribes a card's update token to an activity. The card gets the latest state."""
        fields = {
            "activity": activity, "token": token, "user": user, "device": device, "instance": instance,
            "generation": generation, "environment": environment,
        }
        yield from self._call(self._request("register", fields))

    def remove_tokens(
        self, activity: str, *, token: str | None = None, user: str | None = None, device: str | None = None,
        instance: int | None = 1, generation: int | None = None, reason: Literal["dismissed", "ended"] | None = None,
    ) -> Steps[None]:
        """Unsubscribes an update token, or those of a user or device."""
        fields = {
            "activity": activity, "token": token, "user": user, "device": device, "instance": instance,
            "generation": generation, "reason": reason,
        }
        yield from self._call(self._request("unregister", fields))

    def restart_cards(
        self, activity: str, *, user: str | None = None, device: str | None = None, instance: int | None = 1
    ) -> Steps[int]:
        """Quietly starts the card of a user or device again, even after a swipe. Returns the number of devices."""
        fields = {"action": "restart", "activity": activity, "user": user, "device": device, "instance": instance}
        return int((yield from self._call(self._request("cards", fields)))["devices"])

    def end_cards(
        self, activity: str, *, user: str | None = None, device: str | None = None, instance: int | None = 1
    ) -> Steps[int]:
        """Ends the card of a user or device until `restart_cards`. Returns the number of devices."""
        fields = {"action": "end", "activity": activity, "user": user, "device": device, "instance": instance}
        return int((yield from self._call(self._request("cards", fields)))["devices"])

    def check_card(
        self, activity: str, *, user: str | None = None, device: str, generation: int, instance: int | None = 1
    ) -> Steps[CardVerdict]:
        """Asks whether a phone should keep a card. A relay passes the result back to CarillonKit."""
        fields = {
            "action": "check", "activity": activity, "user": user, "device": device, "instance": instance,
            "generation": generation,
        }
        return cast(CardVerdict, (yield from self._call(self._request("cards", fields))))

    def move_schedule(self, activity: str, not_before: datetime, *, id: str | None = None) -> Steps[int]:
        """Gives the start with this ID, or all unsent starts, a new time. Returns their number."""
        time_ms = unix_microseconds(not_before) // 1000
        fields = {"action": "move", "activity": activity, "not_before_ms": time_ms, "id": id}
        return int((yield from self._call(self._request("schedule", fields)))["starts"])

    def cancel_schedule(self, activity: str, *, id: str | None = None) -> Steps[int]:
        """Cancels the start with this ID, or all unsent starts. Returns their number."""
        fields = {"action": "cancel", "activity": activity, "id": id}
        return int((yield from self._call(self._request("schedule", fields)))["starts"])

    def list_activities(
        self, *, prefix: str | None = None, status: Literal["scheduled", "live", "ended"] | None = None,
        cursor: str | None = None, limit: int | None = None,
    ) -> Steps[ActivityPage]:
        """Gets one page of activities with their scheduled starts."""
        fields = {"prefix": prefix, "status": status, "cursor": cursor, "limit": limit}
        return cast(ActivityPage, (yield from self._call(self._request("activities", fields))))

    def create_channel(self, name: str, *, storage: Literal["newest", "none"] | None = None) -> Steps[str]:
        """Creates a channel unless it exists, and returns its APNs channel ID."""
        fields = {"action": "create", "channel": name, "storage": storage}
        return str((yield from self._call(self._request("channel", fields)))["channel_id"])

    def delete_channel(self, name: str) -> Steps[None]:
        """Deletes a channel, without waiting for its end to be delivered."""
        yield from self._call(self._request("channel", {"action": "delete", "channel": name}))

    def _request(self, command: str, fields: Mapping[str, object], body: bytes | None = None) -> Request:
        return Request(command, without_none({"app": self._app, **fields}), body)

    def _publish_request(self, event: Event) -> Request:
        if not isinstance(event, Event):
            raise TypeError(f"Expected an event from carillon.events, got {type(event).__name__}")
        return self._request("publish", {**_key(event.target), **event._fields}, event._payload)

    def _call(self, request: Request) -> Steps[dict[str, Any]]:
        response: Response = (yield from self._retries.send([request]))[0]
        if isinstance(response, dict):
            return response
        raise response


def _key(target: str | Channel) -> dict[str, str]:
    return {"channel": target.name} if isinstance(target, Channel) else {"activity": target}


def _acknowledge(event: Event, fields: Mapping[str, Any]) -> Ack:
    ack = read_ack(event, fields)
    for warning in ack.warnings:
        _log.warning("Carillon accepted event %s for %s with a warning: %s", ack.id, ack.target, warning)
    return ack


def _batch_error(
    noun: str, count: int, errors: Mapping[int, RefusedError | UnavailableError], acks: Mapping[int, Ack]
) -> BatchError:
    first = min(errors)
    message = f"{len(errors)} of {count} {noun} failed. At index {first}: {errors[first]}"
    return BatchError(message, dict(sorted(errors.items())), acks)
