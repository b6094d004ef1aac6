"""The operations of both clients, as steps without I/O."""

import logging
import time
from collections.abc import Iterable, Mapping
from datetime import datetime
from types import EllipsisType
from typing import Any, Literal, TypeAlias, Unpack, cast

from ._activities import Activity, ActivityPage, CardVerdict, Funnel, read_activity
from ._batches import chunks, rounds
from ._devices import Device, DevicePage, Environment
from ._encoding import Seconds, encode, request_fields, seconds, unix_microseconds, without_none
from ._errors import BatchError, PausedError, RefusedError, UnavailableError, read_error
from ._process import PerProcess
from ._results import Ack, Moved, Outcome, State, read_ack, read_findings, read_outcome, read_state
from ._retries import Retries, Steps, deadline_after
from ._transport import Request, Response
from .events import (
    Alert,
    Channel,
    EndOptions,
    Event,
    PutOptions,
    StartOptions,
    UpdateOptions,
    _Label,
    _Object,
    end,
    put,
    start,
    update,
)

_Timeout: TypeAlias = Seconds | None
_Instance: TypeAlias = int | EllipsisType | None
"""None is the latest, and `...` the client's `default_instance`."""
_PAYLOAD_OVERHEAD: int = 16
_log: logging.Logger = logging.getLogger("carillon")


class Operations:
    def __init__(self, app: str, node_count: int, timeout_s: Seconds, default_instance: Literal[1] | None) -> None:
        if default_instance not in (None, 1):
            raise ValueError(f"default_instance must be 1, or None for the latest, not {default_instance!r}")
        self._app: str = app
        self._default_instance: int | None = default_instance and 1
        # Forked workers choose their nodes independently.
        self._retries: PerProcess[Retries] = PerProcess(lambda: Retries(node_count, timeout_s))

    def put(
        self, activity: str, state: _Object, *, alert: Alert | None = None, timeout_s: _Timeout = None,
        **options: Unpack[PutOptions],
    ) -> Steps[Ack]:
        """States what the activity shows now. The node opens or updates its run, and skips a repeat."""
        return self._publish_one(put(activity, state, alert=alert, **options), timeout_s)

    def start(
        self, activity: str, state: _Object, *, attributes_type: str, attributes: _Object, alert: Alert,
        timeout_s: _Timeout = None, **options: Unpack[StartOptions],
    ) -> Steps[Ack]:
        """Starts the activity on the devices of `topics`, `users` and `devices`. A later start adds devices."""
        event = start(activity, state, attributes_type=attributes_type, attributes=attributes, alert=alert, **options)
        return self._publish_one(event, timeout_s)

    def update(
        self, target: str | Channel, state: _Object, *, alert: Alert | None = None, timeout_s: _Timeout = None,
        **options: Unpack[UpdateOptions],
    ) -> Steps[Ack]:
        """Replaces the state of an activity or channel."""
        return self._publish_one(update(target, state, alert=alert, **options), timeout_s)

    def end(
        self, target: str | Channel, state: _Object | None = None, *, alert: Alert | None = None,
        timeout_s: _Timeout = None, **options: Unpack[EndOptions],
    ) -> Steps[Ack]:
        """Ends an activity or channel. Without `state`, the cards keep their last one.

        With `run` or `missing_ok`, it also succeeds if the activity has ended already.
        """
        return self._publish_one(end(target, state, alert=alert, **options), timeout_s)

    def publish(self, events: Iterable[Event], *, timeout_s: _Timeout = None) -> Steps[list[Ack]]:
        """Publishes any number of events, in order for each target. Raises BatchError if any of them fails."""
        deadline, items = deadline_after(timeout_s), list(events)
        requests = [self._publish_request(event) for event in items]
        sizes = [_line_size(request) for request in requests]
        acks: dict[int, Ack] = {}
        errors: dict[int, RefusedError | UnavailableError] = {}
        outage: UnavailableError | None = None
        ordered = rounds(event.target for event in items)
        # Targets that a pause refuses are set aside at first, so that they hold up no others.
        for awaits_resume in (False, True):
            paused: set[str | Channel] = set()
            unsettled = [[index for index in group if index not in acks and index not in errors] for group in ordered]
            for planned in (chunk for group in unsettled for chunk in chunks(group, sizes)):
                chunk = [index for index in planned if items[index].target not in paused]
                if outage:
                    errors.update(dict.fromkeys(chunk, outage))
                    continue
                sent = [requests[index] for index in chunk]
                responses = yield from self._retries.get().send(sent, deadline, awaits_resume=awaits_resume)
                for index, response in zip(chunk, responses, strict=True):
                    if isinstance(response, dict):
                        acks[index] = _acknowledge(items[index], response)
                    elif isinstance(response, PausedError) and not awaits_resume:
                        paused.add(items[index].target)
                    else:
                        errors[index] = response
                        if isinstance(response, UnavailableError):
                            outage = UnavailableError(f"Not sent, because event {index} failed: {response}")
        if errors:
            raise _batch_error("events", len(items), errors, acks)
        return [acks[index] for index in range(len(items))]

    def outcome(self, ack: Ack, *, wait_s: Seconds = 0, timeout_s: _Timeout = None) -> Steps[Outcome]:
        """Gets the outcome of one of a target's last 16 events, and waits up to `wait_s` for it to be final.

        `timeout_s` applies to each poll.
        """
        request = self._request("status", {**_key(ack.target), "id": ack.id, "instance": ack.instance})
        deadline = time.monotonic() + seconds(wait_s)
        pause = 0.02
        while True:
            outcome = read_outcome((yield from self._call(request, timeout_s)))
            left = deadline - time.monotonic()
            if outcome.final or left <= 0:
                return outcome
            yield min(pause, left)
            pause = min(2 * pause, 0.5)

    def state(self, target: str | Channel, *, timeout_s: _Timeout = None) -> Steps[State | None]:
        """Gets the latest event of an activity or channel, or None if it has none."""
        fields = yield from self._find(self._request("get", _key(target)), timeout_s)
        return None if fields is None else read_state(target, fields)

    def activity(self, activity: str, *, timeout_s: _Timeout = None) -> Steps[Activity | None]:
        """Gets an activity's tokens, starts, funnel and timeline, or None if it is unknown."""
        fields = yield from self._find(self._request("activity", {"activity": activity}), timeout_s)
        return None if fields is None else read_activity(fields)

    def funnel(self, activity: str, *, timeout_s: _Timeout = None) -> Steps[Funnel | None]:
        """Counts how far the starts of the latest instance have come. Returns None before the first start."""
        report = yield from self.activity(activity, timeout_s=timeout_s)
        return None if report is None else report["funnel"]

    def register_devices(self, devices: Iterable[Device], *, timeout_s: _Timeout = None) -> Steps[None]:
        """Creates or changes any number of devices and their topics. Raises BatchError if any of them fails."""
        if isinstance(devices, Mapping):
            raise TypeError("register_devices() takes a list of devices")
        deadline = deadline_after(timeout_s)
        lines = [encode(device) + b"\n" for device in devices]
        errors: dict[int, RefusedError | UnavailableError] = {}
        for chunk in chunks(range(len(lines)), [len(line) for line in lines]):
            request = self._request("devices", {"action": "update"}, b"".join(lines[index] for index in chunk))
            [response] = yield from self._retries.get().send([request], deadline)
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

    def remove_devices(
        self, *, user: str | None = None, device: str | None = None, end: bool = True, timeout_s: _Timeout = None
    ) -> Steps[int]:
        """Signs out a device, or all of a user's, and returns their number. Their cards go, unless `end` is false."""
        fields = {"action": "remove", "user": user, "device": device, "end": end}
        return int((yield from self._call(self._request("devices", fields), timeout_s))["devices"])

    def erase_user(self, user: str, *, timeout_s: _Timeout = None) -> Steps[int]:
        """Erases a user's cards, devices, tokens and own activities, and returns the number of devices."""
        request = self._request("devices", {"action": "erase", "user": user})
        return int((yield from self._call(request, timeout_s))["devices"])

    def list_devices(
        self, *, user: str | None = None, device: str | None = None, topic: str | None = None,
        cursor: str | None = None, limit: int | None = None, timeout_s: _Timeout = None,
    ) -> Steps[DevicePage]:
        """Gets one page of devices."""
        fields = {"action": "list", "user": user, "device": device, "topic": topic, "cursor": cursor, "limit": limit}
        return cast(DevicePage, (yield from self._call(self._request("devices", fields), timeout_s)))

    def topic_size(self, topic: str, *, timeout_s: _Timeout = None) -> Steps[int]:
        """Counts the devices that follow a topic."""
        fields = {"action": "topic", "topic": topic}
        return int((yield from self._call(self._request("devices", fields), timeout_s))["size"])

    def register_token(
        self, activity: str, token: str, *, user: str | None = None, device: str | None = None,
        run: _Label | None = None, instance: _Instance = ..., generation: int | None = None,
        environment: Environment | None = None, timeout_s: _Timeout = None,
    ) -> Steps[None]:
        """Subscribes a card's update token to an activity. The card gets the latest state.

        With the `run` of `put`, the card follows only that run: it waits for it to open, or ends if it is over.
        Without one, a card that joins an ended run gets that end, and a warning is logged.
        """
        if run is not None and instance is ...:
            instance = None
        fields = {
            "activity": activity, "token": token, "user": user, "device": device, "instance": instance,
            "generation": generation, "environment": environment, "run": run,
        }
        result = yield from self._call(self._request("register", fields), timeout_s)
        for warning in read_findings(result.get("warnings", [])):
            _log.warning("Carillon registered a token for %s with a warning: %s", activity, warning)
        if result.get("ended") and run is None:
            _log.warning(
                "The token joined run %s of %s, which has ended, so its card gets that end. For a card of the next "
                "run, pass the `run` of its `put`, or publish with `begin` before you register it.",
                result["instance"], activity,
            )

    def remove_tokens(
        self, activity: str, *, token: str | None = None, user: str | None = None, device: str | None = None,
        instance: _Instance = ..., generation: int | None = None, reason: Literal["dismissed", "ended"] | None = None,
        timeout_s: _Timeout = None,
    ) -> Steps[None]:
        """Unsubscribes an update token, or those of a user or device."""
        fields = {
            "activity": activity, "token": token, "user": user, "device": device, "instance": instance,
            "generation": generation, "reason": reason,
        }
        yield from self._call(self._request("unregister", fields), timeout_s)

    def restart_cards(
        self, activity: str, *, user: str | None = None, device: str | None = None, instance: _Instance = ...,
        timeout_s: _Timeout = None,
    ) -> Steps[int]:
        """Quietly starts the card of a user or device again, even after a swipe. Returns the number of devices."""
        fields = {"action": "restart", "activity": activity, "user": user, "device": device, "instance": instance}
        return int((yield from self._call(self._request("cards", fields), timeout_s))["devices"])

    def end_cards(
        self, activity: str, *, user: str | None = None, device: str | None = None, instance: _Instance = ...,
        timeout_s: _Timeout = None,
    ) -> Steps[int]:
        """Ends the card of a user or device until `restart_cards`. Returns the number of devices."""
        fields = {"action": "end", "activity": activity, "user": user, "device": device, "instance": instance}
        return int((yield from self._call(self._request("cards", fields), timeout_s))["devices"])

    def check_card(
        self, activity: str, *, user: str | None = None, device: str, generation: int, instance: _Instance = ...,
        timeout_s: _Timeout = None,
    ) -> Steps[CardVerdict]:
        """Asks whether a phone should keep a card. A relay passes the result back to CarillonKit."""
        fields = {
            "action": "check", "activity": activity, "user": user, "device": device, "instance": instance,
            "generation": generation,
        }
        return cast(CardVerdict, (yield from self._call(self._request("cards", fields), timeout_s)))

    def move_schedule(
        self, activity: str, not_before: datetime, *, id: str | None = None, with_timeline: bool | None = None,
        timeout_s: _Timeout = None,
    ) -> Steps[Moved]:
        """Gives the start with this ID, or all unsent starts, a new time. `with_timeline` shifts the entries too."""
        time_ms = unix_microseconds(not_before) // 1000
        fields = {"action": "move", "activity": activity, "not_before_ms": time_ms, "id": id}
        result = yield from self._call(self._request("schedule", fields | {"with_timeline": with_timeline}), timeout_s)
        moved = Moved(result["starts"])
        moved.timeline = result.get("timeline")
        if moved.timeline == "stayed" and with_timeline is None:
            _log.warning("The start of %s moved, but not its timeline. Publish the timeline again.", activity)
        return moved

    def cancel_schedule(self, activity: str, *, id: str | None = None, timeout_s: _Timeout = None) -> Steps[int]:
        """Cancels the start with this ID, or all unsent starts. Returns their number."""
        fields = {"action": "cancel", "activity": activity, "id": id}
        return int((yield from self._call(self._request("schedule", fields), timeout_s))["starts"])

    def list_activities(
        self, *, prefix: str | None = None,
        status: Literal["scheduled", "live", "ended", "lost"] | None = None,
        cursor: str | None = None, limit: int | None = None, timeout_s: _Timeout = None,
    ) -> Steps[ActivityPage]:
        """Gets one page of activities with their scheduled starts."""
        fields = {"prefix": prefix, "status": status, "cursor": cursor, "limit": limit}
        return cast(ActivityPage, (yield from self._call(self._request("activities", fields), timeout_s)))

    def create_channel(
        self, name: str, *, storage: Literal["newest", "none"] | None = None, permanent: bool = False,
        timeout_s: _Timeout = None,
    ) -> Steps[str]:
        """Creates a channel unless it exists, and returns its APNs channel ID.

        `permanent` exempts it from automatic ends and deletion. A later call without it does not undo that.
        """
        fields = {"action": "create", "channel": name, "storage": storage, "permanent": permanent or None}
        return str((yield from self._call(self._request("channel", fields), timeout_s))["channel_id"])

    def delete_channel(self, name: str, *, timeout_s: _Timeout = None) -> Steps[None]:
        """Deletes a channel, without waiting for its end to be delivered."""
        yield from self._call(self._request("channel", {"action": "delete", "channel": name}), timeout_s)

    def _request(self, command: str, fields: Mapping[str, object], body: bytes | None = None) -> Request:
        if fields.get("instance") is ...:
            fields = {**fields, "instance": self._default_instance}
        return Request(command, request_fields({"app": self._app, **fields}), body)

    def _publish_request(self, event: Event) -> Request:
        if not isinstance(event, Event):
            raise TypeError(f"Expected an event from carillon.events, got {type(event).__name__}")
        fields = {"app": self._app, **_key(event.target), **event._fields}
        if event._takes_default_instance:
            fields.setdefault("instance", self._default_instance)
        return Request(event._command, without_none(fields), event._payload, event._entry_payloads)

    def _publish_one(self, event: Event, timeout_s: _Timeout) -> Steps[Ack]:
        request, deadline = self._publish_request(event), deadline_after(timeout_s)
        response = yield from self._retries.get().send_event(event.target, request, _line_size(request), deadline)
        if isinstance(response, dict):
            return _acknowledge(event, response)
        raise response

    def _find(self, request: Request, timeout_s: _Timeout) -> Steps[dict[str, Any] | None]:
        try:
            return (yield from self._call(request, timeout_s))
        except RefusedError as error:
            if error.slug not in ("unknown-key", "unknown-channel"):
                raise
            return None

    def _call(self, request: Request, timeout_s: _Timeout) -> Steps[dict[str, Any]]:
        response: Response = (yield from self._retries.get().send([request], deadline_after(timeout_s)))[0]
        if isinstance(response, dict):
            return response
        raise response


def _key(target: str | Channel) -> dict[str, str]:
    return {"channel": target.name} if isinstance(target, Channel) else {"activity": target}


def _line_size(request: Request) -> int:
    payloads = [request.body or b"", *request.entry_payloads]
    return len(encode(request.fields)) + sum(len(payload) + _PAYLOAD_OVERHEAD for payload in payloads)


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
