"""What only one of the two protocols has: headers, streams, sessions and the routes without a command."""

import json
from http.client import HTTPResponse
from typing import Any

from ..calls import APP_NAME, EVENTS, ROUTES, Call
from ..play import Play
from ..web import NDJSON, Request
from .story import HOUR, Story, card_of_app, payload

WAIT = {"Prefer": "wait=20"}
SWIFT = b"struct Match: ActivityAttributes { struct ContentState: Codable { var n: Int } }"
APP = "/v1/apps/{app}"


def _headers(play: Play) -> dict[str, str]:
    return WAIT | {"apns-priority": "5", "apns-expiration": str(play.after(HOUR) // 1000)}


def headers_and_lines(play: Play) -> None:
    ann = card_of_app(play, "ann")
    path, item = {"app": APP_NAME, "activity": play.activity}, {"activity": play.activity}
    keyed = _headers(play) | {"Idempotency-Key": "first"}
    play.request(Request(ROUTES["publish"][1], path, headers=keyed, body=payload("update", 1)))
    play.expect(ann, state={"n": 1})
    event = item | {"id": "second", "payload": payload("update", 2)}
    play.request(Request(EVENTS, path, headers=_headers(play), body=[event], media=NDJSON))
    play.expect(ann, state={"n": 2})
    play.request(Request(ROUTES["put"][0], path, headers=WAIT, body={"state": {"n": 3}}))
    play.expect(ann, state={"n": 3})
    put = item | {"put": {"state": {"n": 4}}}
    play.request(Request(play.transport.route_of_put_batches, path, headers=_headers(play), body=[put], media=NDJSON))
    play.expect(ann, state={"n": 4})
    play.request(Request(ROUTES["end"][0], path, headers=WAIT, body={"state": {"n": 5}}))
    play.expect(ann, state={"n": 5}, status="ended")


def _next_event(stream: HTTPResponse, containing: str) -> Any:
    if stream.status == 200:
        for line in stream:
            if line.startswith(b"data:") and containing.encode() in line:
                return json.loads(line.removeprefix(b"data:"))
    raise AssertionError(f"a stream with status {stream.status} ended without {containing}")


def streams(play: Play) -> None:
    card_of_app(play, "ann")
    play.on_channel("channel create")
    path = {"app": APP_NAME, "activity": play.activity, "channel": play.channel}
    keyed = _headers(play) | {"Idempotency-Key": "broadcast"}
    play.request(Request(ROUTES["publish"][0], path, headers=keyed, body=payload("update", 1)))
    event = play.name("goal")
    with play.transport.open(Request("GET /v1/receipts")) as receipts:
        play.on_activity("publish", id=event, payload=payload("update", 2), receipts=True)
        play.transcript.add("the receipt", _next_event(receipts, event))
    for key in ("activities/{activity}", "channels/{channel}"):
        with play.transport.open(Request(f"GET {APP}/{key}/changes", path)) as changes:
            play.transcript.add(f"the changes of {key}", _next_event(changes, play.prefix))


def tools(play: Play) -> None:
    path = {"app": APP_NAME, "activity": play.activity, "channel": play.channel, "slug": "ended"}
    for key in ("activities/{activity}", "channels/{channel}"):
        play.request(Request(f"POST {APP}/{key}/lint", path, body=payload("update", 1)))
    play.request(Request("POST /v1/lint", query={"kind": "start"}, body=payload("start", 1)))
    play.request(Request("POST /v1/schema", body=SWIFT, media="text/plain"))
    play.request(Request("GET /v1/errors/{slug}", path), only=("code", "slug"))
    play.request(Request("GET /v1/budget", role="admin"), only=("missing",))
    for name in ("openapi", "openapi-backend"):
        play.request(Request(f"GET /v1/{name}.json"), only=("openapi",))


def session(play: Play) -> None:
    card_of_app(play, "ann")
    event = {"app": APP_NAME, "activity": play.activity, "id": "goal", "payload": payload("update", 1)}
    with play.nodes.open_session(play.entry, "producer") as socket:

        def ask(name: str, only: tuple[str, ...] | None, **fields: Any) -> None:
            play.nodes.checklist.tick_message(call := Call(name, fields))
            play.record(name, socket.ask(call), only=only)

        ask("hello", ("producer", "role", "credit"), client="scores/1.4", capabilities=["x-example"])
        ask("ping", None)
        ask("publish", None, receipts=True, **event)
        play.wait(lambda: socket.receipts, lambda: "no receipt has come")
        play.transcript.add("the receipts", socket.receipts)
        ask("bye", None)


STORIES = [
    Story(headers_and_lines, ("HTTP",)),
    Story(streams, ("HTTP",)),
    Story(tools, ("HTTP",), is_alone=True),
    Story(session, ("ZeroMQ",)),
]
