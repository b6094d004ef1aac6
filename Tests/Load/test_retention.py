"""Rounds of short activities on the node that `carillon init` makes. Only its keep times are shortened.

ROUNDS (6) and ACTIVITIES (4000 in each) set the size. A round takes about two minutes, mostly of waiting.
"""

import json
import os
import re
import time
import unittest
from typing import Any, NamedTuple

from harness import APP, BINARY, wait_for
from harness.phones import PhoneBench

ROUNDS = int(os.environ.get("ROUNDS", "6"))
ACTIVITIES = int(os.environ.get("ACTIVITIES", "4000"))
KEEP_S = 60
COURSES = ["end"] * 5 + ["idle", "cancelled", "overtaken", "replaced", "topic"]
MIB = 1 << 20


class Sample(NamedTuple):
    peak_keys: int
    peak_channels: int
    seconds: int
    resident: int
    database: int


def event(activity: str, kind: str, event_id: str, **fields: Any) -> dict[str, Any]:
    aps: dict[str, Any] = {"event": kind, "content-state": {"note": "x" * 300}}
    if kind == "start":
        aps |= {"attributes-type": "Order", "attributes": {}, "alert": {"title": "On its way", "body": activity}}
    return {"activity": activity, "id": event_id, "payload": {"aps": aps}} | fields


def story(name: str, course: str, user: str) -> list[dict[str, Any]]:
    """The events of one activity. A cancelled one has only its start."""
    later = int(time.time() + 30 * 86400) * 1000
    start, update, end = event(name, "start", "s", users=[user]), event(name, "update", "u"), event(name, "end", "e")
    return {
        "end": [start, update, end],
        "idle": [start, update | {"end_after_idle_s": 2}],
        "cancelled": [start | {"not_before_ms": later}],
        "overtaken": [start, event(name, "end", "planned", not_before_ms=later), end],
        "replaced": [start, start | {"id": "again", "replace": True}, end],
        "topic": [event(name, "start", "s", topics=[user]), update, end],
    }[course]


class Shop(PhoneBench):
    def __init__(self) -> None:
        super().__init__(BINARY)
        self.override("STORAGE_ACTIVITY_KEEP_MS", str(KEEP_S * 1000))
        self.override("STORAGE_TOMBSTONE_KEEP_MS", "10000")

    def load(self, path: str, lines: list[dict[str, Any]]) -> list[Any]:
        results = []
        for first in range(0, len(lines), 500):
            body = "\n".join(json.dumps(line) for line in lines[first : first + 500])
            with self.open(f"POST {APP}/{path}", body) as response:
                results += [json.loads(line) for line in response.read().decode().splitlines()]
        return results

    def publish(self, events: list[dict[str, Any]]) -> None:
        """Sends each event until it is accepted."""

        def is_done() -> bool:
            results = list(zip(events, self.load("events", events), strict=True))
            refused = [(line, result) for line, result in results if result["status"] >= 300]
            assert all("retry_ms" in result["answer"] for _, result in refused), refused[:3]
            events[:] = [line for line, _ in refused]
            return not events

        wait_for("the events", is_done, pause=0.2)

    def post(self, path: str, body: dict[str, Any]) -> None:
        """Sends a request again for as long as its refusal has a retry time."""

        def is_done() -> bool:
            with self.open(f"POST {APP}/{path}", body) as response:
                result = json.load(response)
                assert response.status < 300 or "retry_ms" in result, result
                return response.status < 300

        wait_for(path, is_done, pause=0.2)

    def gauge(self, name: str) -> int:
        """A node that is too busy to collect its metrics leaves them out."""
        values: list[str] = []

        def is_reported() -> bool:
            with self.open("GET /metrics", listener="PROBES") as response:
                values.extend(re.findall(rf"^carillon_{name} (\d+)", response.read().decode(), re.MULTILINE))
            return bool(values)

        wait_for(f"the metric {name}", is_reported, pause=0.2)
        return int(values[0])

    def add_users(self) -> None:
        added = self.control(
            "add-devices", count=ACTIVITIES, app="com.example.cricket", tokens="start", attributes_type="Order"
        )
        devices = [
            {"user": f"u{n}", "device": "d", "os_version": "18.2", "topics": [f"u{n}"], "start_token": token}
            for n, token in enumerate(added["tokens"])
        ]
        assert sum(result["accepted"] for result in self.load("devices", devices)) == ACTIVITIES

    def register_tokens(self, courses: dict[str, str]) -> None:
        """Gives each order that simply ends the update token of a new phone."""
        orders = [(n, name) for n, (name, course) in enumerate(courses.items()) if course == "end"]
        added = self.control("add-devices", count=len(orders), app="com.example.cricket", tokens="activity")
        for (n, name), token in zip(orders, added["tokens"], strict=True):
            self.post(f"activities/{name}/tokens", {"user": f"u{n}", "device": "d", "token": token})

    def play(self, number: int) -> Sample:
        courses = {f"order-{number}-{n}": COURSES[(n + number) % len(COURSES)] for n in range(ACTIVITIES)}
        stories = [story(name, course, f"u{n}") for n, (name, course) in enumerate(courses.items())]
        self.publish([events[0] for events in stories])
        topics = list(courses.values()).count("topic")
        wait_for("the channels", lambda: self.gauge("channels") >= topics, pause=0.2)
        peaks = self.gauge("keys"), self.gauge("channels")
        self.register_tokens(courses)
        for step in (1, 2):
            self.publish([events[step] for events in stories if step < len(events)])
        for name in (name for name, course in courses.items() if course == "cancelled"):
            self.post(f"activities/{name}/schedule/cancel", {})
        ended = time.monotonic()
        wait_for("the keys to go", lambda: self.gauge("keys") == 0, KEEP_S + 30, pause=0.5)
        seconds = round(time.monotonic() - ended)
        wait_for("the channels to go", lambda: self.gauge("channels") == 0, pause=0.5)
        database = sum(file.stat().st_size for file in (self.directory / "data/n1").glob("node.sqlite*"))
        return Sample(*peaks, seconds, self.gauge("resident_bytes"), database)


class RetentionTests(unittest.TestCase):
    def test_keys_channels_memory_and_the_database_level_off(self) -> None:
        shop = self.enterContext(Shop())
        shop.start()
        shop.add_users()
        print("\nround  peak keys  peak channels  all gone after  resident MiB  database MiB")
        samples = []
        for number in range(1, ROUNDS + 1):
            samples.append(sample := shop.play(number))
            print(
                f"{number:5}  {sample.peak_keys:9}  {sample.peak_channels:13}  {sample.seconds:12} s"
                f"  {sample.resident / MIB:12.1f}  {sample.database / MIB:12.1f}",
                flush=True,
            )
        # The first half fills caches. The database is first compacted at 32 MiB, and has its log beside it.
        early, last = samples[: (ROUNDS + 1) // 2], samples[-1]
        self.assertLessEqual(last.resident, max(sample.resident for sample in early) * 1.1 + 2 * MIB)
        self.assertLessEqual(last.database, max(48 * MIB, *(sample.database * 1.1 for sample in early)))


if __name__ == "__main__":
    unittest.main()
