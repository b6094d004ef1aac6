"""Asks a node when a phone last listed its cards. Only a reader may know that, so the client has no method for it."""

import json
import struct
import time
from collections.abc import Iterator
from typing import Any

import httpx

TIMEOUT_S: int = 30


class CardLists:
    def __init__(self, url: str, reader_token: str) -> None:
        self._url: str = url.split(",")[0].strip().rstrip("/")
        self._token: str = reader_token.strip()

    def latest_ms(self, activity: str, device: str) -> int:
        """The time of the latest list that the device's card knows of; 0 without one. Raises OSError if refused."""
        for row in self._search(device)["found"]:
            if "card" in row and row["name"]["name"] == activity and row["card"]["device"] == device:
                return int(row["card"].get("reported_at_ms", 0))
        raise OSError("the node does not have the card")

    def _search(self, text: str) -> Any:
        """A node limits the time that it spends on such queries, and then says when to ask again."""
        deadline = time.monotonic() + TIMEOUT_S
        while True:
            _, header, *documents = self._send({"command": "node-status", "seq": 1, "what": "phone", "text": text})
            if documents:
                return json.loads(documents[0])
            refusal = json.loads(header)
            if "retry_ms" not in refusal or time.monotonic() > deadline:
                raise OSError(f"the node refused the query as {refusal.get('slug')}")
            time.sleep(refusal["retry_ms"] / 1000)

    def _send(self, header: dict[str, object]) -> Iterator[bytes]:
        frames = [b"CRL1", json.dumps(header).encode()]
        body = struct.pack(">H", len(frames)) + b"".join(struct.pack(">I", len(frame)) + frame for frame in frames)
        try:
            headers = {"Authorization": f"Bearer {self._token}"}
            response = httpx.post(f"{self._url}/v1/requests", content=body, headers=headers, timeout=TIMEOUT_S)
        except httpx.HTTPError as error:
            raise OSError("the node did not respond") from error
        if response.status_code == 401:
            raise OSError("the node refused CONSOLE_PASSWORD")
        if not response.is_success:
            raise OSError(f"the node returned status {response.status_code}")
        return _frames(response.content)


def _frames(body: bytes) -> Iterator[bytes]:
    position = 2
    while position < len(body):
        [size] = struct.unpack_from(">I", body, position)
        position += 4 + size
        yield body[position - size : position]
