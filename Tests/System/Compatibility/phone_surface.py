"""What a released kit or Kotlin library can depend on in the phone listener: the status and shape of each response."""

import contextlib
import http.client
import json
import time
from collections.abc import Iterator
from typing import Any

from harness import APP, Cluster, free_ports
from harness.backend import sign
from stored_data import deliver, payload
from surface import shape

SECRET = b"0123456789abcdef" * 4
CARD = {"instance": 1, "generation": 1}


def start(cluster: Cluster) -> None:
    (cluster.directory / "phone.secret").touch(0o600)
    (cluster.directory / "phone.secret").write_bytes(SECRET)
    cluster.override("NODE_N1_PHONES", f"tcp://127.0.0.1:{next(free_ports())}")
    cluster.override("APP_CRICKET_PHONE_KEYS", "HS256=phone.secret")
    cluster.override("APP_CRICKET_IDENTIFY_CARDS", "true")
    cluster.start()


def response(cluster: Cluster, case: str, line: str, body: Any = None, **changes: Any) -> Iterator[str]:
    claims = {"app": "cricket", "sub": "ann", "device": "phone", "exp": time.time() + 600}
    token = sign(claims | {"topics": ["team."], "activities": ["match", "match*"]} | changes, SECRET)
    method, path = line.split()
    with contextlib.closing(http.client.HTTPConnection(*cluster.address("n1", "PHONES"), timeout=60)) as connection:
        connection.request(method, f"{APP}/{path}", body and json.dumps(body), {"Authorization": f"Bearer {token}"})
        reply = connection.getresponse()
        prefix, document = f"phone {line} ({case}) {reply.status}", json.load(reply)
    yield f"{prefix} {reply.headers['Content-Type']}"
    yield from (f"{prefix} {name}={document[name]}" for name in ("code", "keep") if name in document)
    yield from shape(f"{prefix} $", document)


def read(cluster: Cluster) -> Iterator[str]:
    """Goes through the life of one card on a node from `start`."""
    start_token, update_token = (
        cluster.run(f"apns-simulator add --tokens {kind}").split()[-1]
        for kind in ("start --attributes-type Order", "activity")
    )
    device = {"start_token": start_token, "attributes_type": "Order", "os_version": "17.4", "add_topics": ["team.red"]}
    yield from response(cluster, "register", "POST devices", device)
    yield from response(cluster, "invalid language", "POST devices", device | {"language": "?"})
    yield from response(cluster, "forbidden topic", "POST devices", {"add_topics": ["other"]})
    yield from response(cluster, "unknown field", "POST devices", {"colour": "red"})
    yield from response(cluster, "expired", "POST devices", device, exp=1)
    deliver(cluster, f"{APP}/activities/match", "topic=team.red", payload(0, "start"), "kick-off")
    yield from response(cluster, "register", "POST activities/match/tokens", {"token": update_token, **CARD})
    yield from response(cluster, "forbidden name", "POST activities/other/tokens", {"token": update_token})
    deliver(cluster, f"{APP}/activities/match", "", payload(1), "goal")
    cards = [{"activity": "match", "status": "running", **CARD}]
    yield from response(cluster, "list", "POST devices", {"cards": cards})
    yield from response(cluster, "running", "POST activities/match/cards/check", CARD)
    check = {"path": "activities/match/cards/check", "body": CARD}
    yield from response(cluster, "list and check", "POST devices", {"cards": cards, "then": [check]})
    removal = {"token": update_token, "reason": "dismissed", **CARD}
    yield from response(cluster, "swipe", "POST activities/match/tokens/remove", removal)
    yield from response(cluster, "swiped", "POST activities/match/cards/check", CARD)
    yield from response(cluster, "swiped", "POST activities/match/cards/restart", {"instance": 1})
    yield from response(cluster, "unknown", "POST activities/match2/cards/restart", {"instance": 1})
    cluster.call(f"PUT {APP}/channels/match")
    yield from response(cluster, "known", "GET channels/match")
    yield from response(cluster, "unknown", "GET channels/match2")
    yield from response(cluster, "unknown route", "GET nothing")
    yield from response(cluster, "sign out", "POST devices/remove", {"device": "phone"})
