"""The requests that CarillonKit sends after a start, each with its phone's JWT."""

import base64
import hmac
import http.client
import time
from collections.abc import Iterable, Iterator

import workload
from http_load import post
from nodes import PHONE_SECRET

# CARDS is the list of release 0.3, which has no statuses.
CARDS, LIST, CHECK, TOKEN = "cards", "list", "check", "token"
ACTIVITY = "match-1"


def _base64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def jwt(number: int) -> str:
    claims = {
        "app": "football", "sub": f"user-{number}", "device": f"phone-{number}", "exp": int(time.time()) + 3600,
        "topics": ["team."], "activities": ["match-"],
    }
    signed = ".".join(_base64(workload.encode(part)) for part in ({"alg": "HS256", "typ": "JWT"}, claims))
    return f"{signed}.{_base64(hmac.digest(PHONE_SECRET.encode(), signed.encode(), 'sha256'))}"


def request(form: str, number: int, closes: bool = False) -> str:
    fields: dict[str, object] = {"user": f"user-{number}", "device": f"phone-{number}"}
    card = {"instance": 1, "generation": 1}
    if form in (CARDS, LIST):
        status = {"status": "running"} if form == LIST else {}
        path, fields = "devices", fields | {"cards": [{"activity": ACTIVITY} | card | status]}
    elif form == CHECK:
        path, fields = f"activities/{ACTIVITY}/cards/check", fields | card
    else:
        # It differs from the token that the backend may have registered, so that it has to be stored.
        token = "00000000" + workload.token(workload.MATCH_TOKEN, number)[8:]
        path, fields = f"activities/{ACTIVITY}/tokens", fields | card | {"token": token}
    return post(path, jwt(number), workload.encode(fields).decode(), closes)


def report_form(port: int) -> str:
    """How the kit of this node's release reports a card. Release 0.3 has no route for a check."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    connection.request("POST", f"/v1/apps/football/activities/{ACTIVITY}/cards/check", "{}")
    status = connection.getresponse().status
    connection.close()
    return {401: LIST, 404: CARDS}[status]


def after_start(form: str, numbers: Iterable[int], closes: bool = False) -> Iterator[str]:
    """A card that is not on a channel sends its token. That replaces its check, but not the list of cards."""
    for number in numbers:
        has_token = workload.is_on_ios_17(number)
        if has_token:
            yield request(TOKEN, number, closes)
        yield request(form, number, closes)
        if form == LIST and not has_token:
            yield request(CHECK, number, closes)
