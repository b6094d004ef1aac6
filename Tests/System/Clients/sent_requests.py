"""Captures the requests that a client sends for a call. As a program, it records those of the documented calls."""

import contextlib
import http.server
import json
import re
import sys
import threading
import time
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qsl

import carillon
import zmq
from carillon.zeromq import ZeroMQ
from harness import ROOT, Server
from variants import AsyncHTTP, SyncHTTP, SyncZeroMQ, TypeScript

REFUSAL = {"code": "CRL-P105", "slug": "bad-field", "text": "recorded"}
ALERT = {"title": "On the way", "body": {"loc-key": "DRIVER", "loc-args": ["Zoë"]}, "sound": "default"}
# Recorded calls use these names, so their values must stay.
NAMES = {
    "ALERT": ALERT, "CARD": {"attributes_type": "Order", "attributes": {"shop": "Luigi's"}, "alert": ALERT},
    "WHEN": datetime(2027, 1, 15, 8, 0, 0, 500_000, UTC), "HOUR": timedelta(hours=1), "Channel": carillon.Channel,
    "Ack": carillon.Ack,
}
CLIENTS = {"Python": SyncHTTP, "async Python": AsyncHTTP, "ZeroMQ": SyncZeroMQ, "TypeScript": TypeScript}


class Capture(contextlib.ExitStack):
    """A client, and a stand-in for a node that keeps each request and refuses it."""

    def __init__(self, client, **options):
        super().__init__()
        self._requests = []
        self._variant = self.enter_context(CLIENTS[client](None))
        if client == "ZeroMQ":
            self._client = self._variant.open(self._serve_zeromq(), app="shop", **options)
        else:
            self._client = self._variant.open(self._serve_http(), app="shop", token="crl_token", **options)

    def requests(self, call):
        """`call` is a method call in Python's syntax, such as `end("a")`."""
        self._requests.clear()
        with contextlib.suppress(carillon.RefusedError, carillon.BatchError):
            eval(f"client.{call}", NAMES | {"client": self._client, "events": self._variant.library.events})
        return list(self._requests)

    def _serve_http(self):
        requests = self._requests

        class Handler(http.server.BaseHTTPRequestHandler):
            def refuse(self):
                path, _, query = self.path.partition("?")
                lines = self.rfile.read(int(self.headers.get("Content-Length", 0))).splitlines()
                request = {
                    "line": f"{self.command} {path}", "query": dict(parse_qsl(query)), "body": _parsed(lines),
                    "authorization": self.headers["Authorization"], "type": self.headers["Content-Type"],
                }
                requests.append({name: value for name, value in request.items() if value})
                self.send_response_only(400)
                self.end_headers()
                self.wfile.write(json.dumps(REFUSAL).encode())

            do_GET = do_POST = do_PUT = do_DELETE = refuse

        server = self.enter_context(Server())
        server.RequestHandlerClass = Handler
        return server.url

    def _serve_zeromq(self):
        def serve():
            with node, contextlib.suppress(zmq.ContextTerminated):
                while True:
                    peer, tag, header, *frames = node.recv_multipart()
                    [fields] = _parsed([header])
                    response = {"command": "nack", "seq": fields.pop("seq"), **REFUSAL}
                    if fields["command"] == "hello":
                        capabilities = ["audiences", "timelines", "replace", "put"]
                        response = {"command": "ready", "credit": 8, "capabilities": capabilities}
                    else:
                        self._requests.append({"header": fields, "body": _parsed(b"\n".join(frames).splitlines())})
                    node.send_multipart([peer, tag, json.dumps(response).encode()])

        context = zmq.Context()
        node = context.socket(zmq.ROUTER)
        node.linger = 0
        endpoint = f"tcp://127.0.0.1:{node.bind_to_random_port('tcp://127.0.0.1')}"
        threading.Thread(target=serve, daemon=True).start()
        self.callback(context.term)
        return ZeroMQ({endpoint: None}, key_file=None)


def _parsed(lines):
    """Replaces the two defaults that differ from call to call."""
    documents = [json.loads(line) for line in lines]
    bodies = [document.get(command) for document in documents for command in ("put", "end")]
    for fields in documents + [body for body in bodies if isinstance(body, dict)]:
        if re.fullmatch(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", str(fields.get("id"))):
            fields["id"] = "RANDOM UUID"
        if abs(fields.get("revision", 0) / 1e6 - time.time()) < 600:
            fields["revision"] = "NOW IN MICROSECONDS"
    return documents


def documented_calls(release):
    """The calls of documented_calls.txt, up to the heading of the first later release."""
    for line in (ROOT / "Tests/System/Clients/documented_calls.txt").read_text().splitlines():
        if heading := re.fullmatch(r"\[(\d+)\.(\d+)]", line):
            if tuple(map(int, heading.groups())) > tuple(map(int, release.split("."))):
                return
        elif line and not line.startswith("#"):
            yield line


if __name__ == "__main__":
    for name in ("Python", "ZeroMQ", "TypeScript"):
        with Capture(name) as capture:
            for call in documented_calls(sys.argv[1]):
                print(json.dumps({"client": name, "call": call, "requests": capture.requests(call)}, sort_keys=True))
