"""A request and its response in the terms of Docs/Reference/Requests.md, and the HTTP routes that carry it."""

import json
from dataclasses import dataclass
from typing import Any

APP_NAME = "cricket"
_APP = "/v1/apps/{app}"
_ACTIVITY, _CHANNEL = _APP + "/activities/{activity}", _APP + "/channels/{channel}"
EVENTS, BATCH = f"POST {_APP}/events", f"POST {_APP}/batch"

# A call takes the first route of its command for which it has the path's fields.
ROUTES: dict[str, tuple[str, ...]] = {
    "put": (f"PUT {_ACTIVITY}",),
    "end": (f"POST {_ACTIVITY}/end",),
    "publish": (f"POST {_CHANNEL}/events", f"POST {_ACTIVITY}/events"),
    "get": (f"GET {_CHANNEL}/state", f"GET {_ACTIVITY}/state"),
    "status": (f"GET {_CHANNEL}/events/{{id}}", f"GET {_ACTIVITY}/events/{{id}}"),
    "forget": (f"DELETE {_CHANNEL}/state", f"DELETE {_ACTIVITY}/state"),
    "register": (f"POST {_ACTIVITY}/tokens", f"POST {_APP}/devices/tokens"),
    "unregister": (f"POST {_ACTIVITY}/tokens/remove", f"POST {_APP}/devices/tokens/remove"),
    "activity": (f"GET {_ACTIVITY}",),
    "activities": (f"GET {_APP}/activities",),
    "devices update": (f"POST {_APP}/devices",),
    "devices tokens": (f"POST {_ACTIVITY}/tokens",),
    "devices remove": (f"POST {_APP}/devices/remove",),
    "devices erase": (f"POST {_APP}/users/erase",),
    "devices list": (f"GET {_APP}/devices",),
    "devices topic": (f"GET {_APP}/topics/{{topic}}",),
    **{f"cards {action}": (f"POST {_ACTIVITY}/cards/{action}",) for action in ("restart", "end", "check")},
    **{f"schedule {action}": (f"POST {_ACTIVITY}/schedule/{action}",) for action in ("move", "cancel")},
    "channel create": (f"PUT {_CHANNEL}",),
    "channel show": (f"GET {_CHANNEL}",),
    "channel delete": (f"DELETE {_CHANNEL}",),
    "channel list": (f"GET {_APP}/channels",),
    "channel reconcile": (f"GET {_APP}/reconcile",),
    "channel discard": (f"POST {_APP}/discard",),
    "channel restore": (f"POST {_CHANNEL}/restore",),
    "node-status status": ("GET /v1/status",),
    "node-status trace": ("GET /v1/events/{id}/trace",),
    "node-status log": ("GET /v1/log",),
    "shard-recover": ("POST /v1/shards/recover",),
    "member-remove": ("POST /v1/members/{node}/remove",),
    "reload": ("POST /v1/reload",),
    "placement status": ("GET /v1/rebalance",),
    **{f"placement {action}": (f"POST /v1/members/{{node}}/{action}",) for action in ("drain", "resume", "weight")},
    "placement reset-weight": ("DELETE /v1/members/{node}/weight",),
    **{f"placement {action}-rebalancing": (f"POST /v1/rebalance/{action}",) for action in ("pause", "resume")},
    **{f"placement {action}-app": (f"POST {_APP}/{action}",) for action in ("pause", "resume")},
}


def selector(command: str) -> str:
    """The field that chooses among a command's operations."""
    return "what" if command == "node-status" else "action"


def without(fields: dict[str, Any], *names: str) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if name not in names}


@dataclass(frozen=True)
class Call:
    """`name` is a command and its action, if it has one. `fields` include the body, `payload` or `lines`."""

    name: str
    fields: dict[str, Any]
    role: str = "producer"

    def header_and_documents(self) -> tuple[dict[str, Any], list[Any]]:
        """The call as a message of the producer protocol, without `seq`."""
        command, _, action = self.name.partition(" ")
        header = {"command": command, "strict": True} | ({selector(command): action} if action else {})
        if command in ("put", "end"):
            return header | {name: self.fields[name] for name in ("app", "activity")}, [self.body]
        header |= without(self.fields, "payload", "lines")
        if command != "publish":
            return header, self.fields.get("lines", [])
        entries = self.fields.get("timeline", [])
        if entries:
            header["timeline"] = [without(entry, "payload") for entry in entries]
        return header, [item["payload"] for item in (self.fields, *entries)]

    @property
    def body(self) -> dict[str, Any]:
        return without(self.fields, "app", "activity")


@dataclass(frozen=True)
class Response:
    """`status` is HTTP's, or the response's command. `refusal` is the slug of an error."""

    status: int | str
    document: Any
    refusal: str = ""

    @property
    def summary(self) -> str:
        """The first sentence of an error, or else the whole document."""
        if not self.refusal:
            return json.dumps(self.document)
        text = self.document.get("detail") or self.document["text"]
        return text.partition(". ")[0] + (f" (field {self.document['field']})" if "field" in self.document else "")
