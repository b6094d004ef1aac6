"""Sends the largest permitted shape of each request, and prints how long pings to the core had to wait meanwhile."""

import concurrent.futures
import json
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any

from System.Apps.test_backup import APP, BackupNodes, largest_device, update

# The stall that the default lease is made to survive.
STALL_SECONDS_MAX = 0.5
START = {"event": "start", "attributes-type": "M", "attributes": {}, "content-state": {}}
ALERT = {"alert": {"title": "A", "body": "B"}}


def device(user: str, number: int, topics: list[str]) -> dict[str, Any]:
    return {"user": user, "device": str(number), "start_token": f"{user}-{number}".encode().hex(), "topics": topics}


def largest(user: str, number: int) -> dict[str, Any]:
    line = largest_device()
    for token in line["tokens"]:
        token["token"] = f"{user}-{number}-".encode().hex() + token["token"][:400]
    return line | {"user": user, "device": str(number)}


class LargestRequestTests(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(BackupNodes(1))
        self.nodes.override("LIMITS_STARTS_PER_DEVICE_HOUR", "255")
        self.nodes.start()

    def measure(self, shape: str, request: Callable[[], object]) -> None:
        done = threading.Event()

        def ping() -> float:
            """Goes on for a second after the response, because some requests leave work behind."""
            longest, until = 0.0, float("inf")
            with self.nodes.session() as send:
                while time.monotonic() < until:
                    sent = time.monotonic()
                    send([b"CRL1", b'{"command":"ping","seq":1}'])
                    longest = max(longest, time.monotonic() - sent)
                    if done.wait(0.002):
                        until = min(until, time.monotonic() + 1)
            return longest

        with self.subTest(shape), concurrent.futures.ThreadPoolExecutor() as pool:
            pings, began = pool.submit(ping), time.monotonic()
            try:
                request()
            finally:
                done.set()
            took = time.monotonic() - began
            print(f"{shape:<62} {took:6.2f} s, longest ping {pings.result() * 1000:4.0f} ms", flush=True)
            self.assertLess(pings.result(), STALL_SECONDS_MAX)

    def load(self, shape: str, path: str, lines: list[dict[str, Any]]) -> None:
        body = "\n".join(json.dumps(line) for line in lines)

        def send() -> None:
            with self.nodes.open(f"POST {APP}/{path}", body) as response:
                text = response.read()
            self.assertTrue(response.status < 300 and b'"CRL-' not in text, text[:400])

        self.measure(shape, send)

    def call(self, shape: str, line: str, body: Any = None) -> None:
        self.measure(shape, lambda: self.nodes.call(line.replace(" ", f" {APP}/"), body, "e"))

    def forget(self, activity: str) -> None:
        """Rows are deleted at a limited rate, and the response may time out before the last one."""
        with self.nodes.open(f"DELETE {APP}/activities/{activity}/state") as response:
            self.assertIn(response.status, (200, 504))

    def start(self, activity: str, **audience: Any) -> dict[str, Any]:
        return {"activity": activity, "id": "s", "payload": {"aps": START | ALERT}} | audience

    def test_devices_that_follow_running_topics(self) -> None:
        topics = [f"t{n}" for n in range(1000)]
        self.load("500 topic starts", "events", [self.start(f"m{n}", topics=[topics[n]]) for n in range(500)])
        self.load(
            "2,000 devices, each in 100 running topics",
            "devices",
            [device(f"a{n}", 0, topics[:100]) for n in range(2000)],
        )
        self.load(
            "200 devices, each in 1,000 topics, 500 running",
            "devices",
            [device(f"b{n}", 0, topics) for n in range(200)],
        )
        cards = [{"activity": f"m{n}"} for n in range(64)]
        self.load(
            "200 reports of 64 cards by these",
            "devices",
            [{"user": f"b{n}", "device": "0", "cards": cards} for n in range(200)],
        )
        self.load("A start for 256 topics", "events", [self.start("wide", topics=topics[:256])])
        self.call("Sign-out of such a device", "POST devices/remove", {"user": "b0", "end": True})
        self.assertNotIn("lease lost", (self.nodes.directory / "n1.log").read_text())

    def test_largest_devices(self) -> None:
        self.load(
            "192 devices with 1,000 long topics and 32 long tokens",
            "devices",
            [largest(f"u{n % 3}", n) for n in range(192)],
        )
        self.call("A listing of 1,000 of them", "GET devices?limit=1000")
        self.measure("Export", lambda: self.nodes.run("export backup"))
        self.call("Sign-out of a user with 64 of them", "POST devices/remove", {"user": "u0", "end": True})
        self.call("Erasure of such a user", "POST users/erase", {"user": "u1"})
        backup = self.nodes.directory / "backup"
        self.setUp()
        self.measure("Import", lambda: self.nodes.run(f"import {backup} {self.nodes.url}"))

    def test_large_audiences(self) -> None:
        users = [f"u{n}" for n in range(1000)]
        self.load("64,000 devices", "devices", [device(user, n, ["all"]) for user in users for n in range(64)])
        alerts = {
            "localized-alerts": {
                f"x{n:03}".translate(str.maketrans("0123456789", "abcdefghij")): {"title": "t" * 150, "body": "b"}
                for n in range(128)
            }
        }
        self.load(
            "A start for 1,000 users with 64 devices, 128 languages",
            "events",
            [self.start("listed", users=users) | {"payload": {"aps": START | ALERT | alerts}}],
        )
        self.load("A topic start for them", "events", [self.start("topic", topics=["all"])])
        self.load(
            "200,000 update tokens",
            "activities/big/tokens",
            [{"token": f"{n:0160x}", "user": f"u{n}", "device": "d"} for n in range(200_000)],
        )
        self.call("An update for them", "POST activities/big/events", update())
        self.call("Their activity's document", "GET activities/big")
        self.measure("Forgetting their activity", lambda: self.forget("big"))
        self.load(
            "A batch of 1,000 events and 1 MB",
            "events",
            [{"activity": f"a{n}", "id": "e", "payload": update("x" * 900)} for n in range(1000)],
        )


if __name__ == "__main__":
    unittest.main()
