"""The requests that CarillonKit sends after a start, each with its phone's JWT."""

import base64
import contextlib
import hmac
import http.client
import json
import time
from pathlib import Path

import workload
from http_load import post
from mock_apns import Label
from nodes import PHONE_SECRET

LIST, CHECK, TOKEN = "list", "check", "token"
ACTIVITY = "match-1"
# For an app that last ran a week ago and has an ended card. MatchDayRequestsTests compares it with the kit.
KIT = json.loads(Path(__file__).with_name("kit_requests.json").read_text())
_TEMPLATES = {
    kind: [(request["path"], workload.encode(request["body"]).decode()) for request in KIT[kind]]
    for kind in ("only_token", "with_token", "on_channel")
}


def _base64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


_JWT_HEADER = _base64(workload.encode({"alg": "HS256", "typ": "JWT"}))


def jwt(number: int) -> str:
    claims = {
        "app": "football", "sub": f"user-{number}", "device": f"phone-{number}", "exp": int(time.time()) + 3600,
        "topics": ["team."], "activities": ["match-", "match-*"],
    }
    signed = f"{_JWT_HEADER}.{_base64(workload.encode(claims))}"
    return f"{signed}.{_base64(hmac.digest(PHONE_SECRET.encode(), signed.encode(), 'sha256'))}"


def request(form: str, number: int, closes: bool = False) -> str:
    """A request that does one thing."""
    fields: dict[str, object] = {"user": f"user-{number}", "device": f"phone-{number}"}
    card = {"instance": 1, "generation": 1}
    if form == LIST:
        path, fields = "devices", fields | {"cards": [{"activity": ACTIVITY} | card | {"status": "running"}]}
    elif form == CHECK:
        path, fields = f"activities/{ACTIVITY}/cards/check", fields | card
    else:
        path, fields = f"activities/{ACTIVITY}/tokens", fields | card | {"token": _update_token(number)}
    return post(path, jwt(number), workload.encode(fields).decode(), closes)


def current_kit(number: int, label: Label) -> list[str]:
    """A phone sends at most its update token if its start was the first, and arrived soon after its label's time."""
    is_prompt = label.generation == 1 and label.age_ms <= KIT["silent_within_ms"]
    if is_prompt and label.is_on_channel:
        return []
    kind = "only_token" if is_prompt else "on_channel" if label.is_on_channel else "with_token"
    values = {
        "USER": f"user-{number}", "DEVICE": f"phone-{number}", "UPDATE_TOKEN": _update_token(number),
        "START_TOKEN": workload.token(workload.START_TOKEN, number),
    }
    requests = []
    for path, body in _TEMPLATES[kind]:
        for placeholder, value in values.items():
            body = body.replace(placeholder, value)
        requests.append(post(path, jwt(number), body, closes=True))
    return requests


def kit_of_0_4(number: int, label: Label) -> list[str]:
    """The least that it sends: a token replaces the check, but not the list. An app unused for 48 hours sends more."""
    return [request(form, number, closes=True) for form in ((LIST, CHECK) if label.is_on_channel else (TOKEN, LIST))]


def takes_combined_requests(port: int) -> bool:
    """Release 0.4 refuses the field `then`."""
    card = {"instance": 1, "generation": 1}
    check = f"activities/{ACTIVITY}/cards/check"
    body = workload.encode({"user": "user-1", "device": "phone-1", "then": [{"path": check, "body": card}]} | card)
    headers = {"Authorization": f"Bearer {jwt(1)}", "Content-Type": "application/json"}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
        connection.request("POST", f"/v1/apps/football/{check}", body, headers)
        response = connection.getresponse()
        answer = json.loads(response.read())
    if response.status != 200 and answer.get("field") != "then":
        raise RuntimeError(f"a combined request failed with status {response.status}: {answer}")
    return response.status == 200


def _update_token(number: int) -> str:
    """It differs from the token that the backend may have registered, so that it has to be stored."""
    return "00000000" + workload.token(workload.MATCH_TOKEN, number)[8:]
