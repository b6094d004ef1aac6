"""The frames of the producer protocol, which ZeroMQ and `POST /v1/requests` both carry."""

import json
from typing import Any

from .calls import Call, Response, without

TAG = b"CRL1"


def encode(call: Call, seq: int) -> list[bytes]:
    """The header and what follows it."""
    header, documents = call.header_and_documents()
    ending = "\n" if "lines" in call.fields else ""
    return [json.dumps(header | {"seq": seq}).encode(), *((json.dumps(part) + ending).encode() for part in documents)]


def decode(frames: list[bytes]) -> Response:
    """Joins the header and the document, as HTTP does."""
    header: dict[str, Any] = json.loads(frames[1])
    command, document = header["command"], without(header, "command", "seq")
    if frames[2:]:
        content = json.loads(frames[2])
        document |= {"payload": content} if command == "state" else content
    return Response(command, document, header["slug"] if command == "nack" else "")
