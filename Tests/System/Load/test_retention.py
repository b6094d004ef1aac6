"""Rounds of short activities on the node that `carillon init` makes, with its settings (Docs/Performance.md).

After each round, the clocks skip the keep time. ROUNDS (16) and ACTIVITIES (3000 in each) set the size.
"""

import json
import os
import re
import struct
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

from harness import APP, BINARY, wait_for
from harness.phones import PhoneBench

ROUNDS = int(os.environ.get("ROUNDS", "16"))
ACTIVITIES = int(os.environ.get("ACTIVITIES", "3000"))
KEEP_S = 12 * 3600
COURSES = ["end"] * 5 + ["idle", "cancelled", "overtaken", "replaced", "topic"]
MIB = 1 << 20
# The store's default limits: `sweepBytesMin`, and `storage.checkpoint_pages`.
SWEEP_BYTES = 32 * MIB
CHECKPOINT_BYTES = 4000 * 8192
# Each shard's tables keep room for the most activities that it has held, about 1 KiB for each. Twice as many rounds
# raise that maximum by less than one, on average.
SHARD_GROWTH_BYTES = 4096 * 1024


class Sample(NamedTuple):
    peak_keys: int
    peak_channels: int
    allocated: int
    resident: int
    batches: int
    database: int
    log: int


def event(activity: str, kind: str, event_id: str, **fields: Any) -> dict[str, Any]:
    aps: dict[str, Any] = {"event": kind, "content-state": {"note": "x" * 300}}
    if kind == "start":
        aps |= {"attributes-type": "Order", "attributes": {}, "alert": {"title": "On its way", "body": activity}}
    return {"activity": activity, "id": event_id, "payload": {"aps": aps}} | fields


def story(name: str, course: str, user: str, now: float) -> list[dict[str, Any]]:
    """The events of one activity. A cancelled one has only its start."""
    later = int(now + 30 * 86400) * 1000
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
        self._skipped = 0

    def start(self) -> None:
        self.set_clock(int(time.time()))
        # Started by the node, the simulator would write its allocator's statistics to the same log.
        self.start_simulator([])
        preloaded = f"{self._variables['LD_PRELOAD']} libjemalloc.so.2"
        # Skipped time stalls the thread by which jemalloc returns free pages, so it must return them at once.
        options = "dirty_decay_ms:0,tcache:false,stats_interval:1048576,stats_interval_opts:gmdablxeh"
        self.set(LD_PRELOAD=preloaded, MALLOC_CONF=options)
        self.start_node("n1")
        self.set(MALLOC_CONF="")
        self.wait_until_healthy()

    def skip(self, seconds: int) -> None:
        """Moves the clocks of the node and the simulator, as if their machine had been suspended."""
        self._skipped += seconds
        with (self.directory / "machine").open("r+b") as state:
            state.write(struct.pack("qqq", 0, 0, self._skipped))

    def allocated(self) -> int:
        """jemalloc's next count of the bytes in use. It prints one whenever the node has allocated another MiB."""
        known = len(self.log())
        counts: list[str] = []

        def is_printed() -> bool:
            self.gauge("keys")
            counts.extend(re.findall(r"Allocated: (\d+),", self.log()[known:]))
            return bool(counts)

        wait_for("the allocator's statistics", is_printed)
        return int(counts[-1])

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

    def rows(self) -> int:
        """The rows of all shards, with tombstones."""
        return json.loads(self.run("status -o json"))["nodes"][0]["status"]["shards"]["rows"]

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
        paths = [f"activities/{name}/tokens" for _, name in orders]
        bodies = [{"user": f"u{n}", "device": "d", "token": added["tokens"][i]} for i, (n, _) in enumerate(orders)]
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(self.post, paths, bodies))

    def has_ended(self, name: str) -> bool:
        return self.call(f"GET {APP}/activities/{name}")["state"] == "ended"

    def play(self, number: int) -> Sample:
        rows = self.rows()
        courses = {f"order-{number}-{n}": COURSES[(n + number) % len(COURSES)] for n in range(ACTIVITIES)}
        now = time.time() + self._skipped
        stories = [story(name, course, f"u{n}", now) for n, (name, course) in enumerate(courses.items())]
        self.publish([events[0] for events in stories])
        topics = list(courses.values()).count("topic")
        wait_for("the channels", lambda: self.gauge("channels") >= topics, pause=0.2)
        peaks = self.gauge("keys"), self.gauge("channels")
        self.register_tokens(courses)
        for step in (1, 2):
            self.publish([events[step] for events in stories if step < len(events)])
        for name in (name for name, course in courses.items() if course == "cancelled"):
            self.post(f"activities/{name}/schedule/cancel", {})
        for name in (name for name, course in courses.items() if course == "idle"):
            wait_for(f"the end of {name}", lambda name=name: self.has_ended(name), pause=0.2)
        wait_for("the pushes", lambda: self.gauge("newest_unsent_age_seconds") == 0, pause=0.2)
        self.skip(KEEP_S + 60)
        wait_for("the keys to go", lambda: self.gauge("keys") == 0, pause=0.5)
        wait_for("the channels to go", lambda: self.gauge("channels") == 0, pause=0.5)
        self.skip(120)  # An activity's record of its channel goes at the next check, a minute after the channel.
        wait_for("the rows to go", lambda: self.rows() == rows, pause=1)
        files = [(self.directory / "data/n1" / name).stat().st_size for name in ("node.sqlite", "node.sqlite-wal")]
        return Sample(*peaks, self.allocated(), self.gauge("resident_bytes"), self.gauge("store_batch_bytes"), *files)


class RetentionTests(unittest.TestCase):
    def test_keys_channels_memory_and_the_database_level_off(self) -> None:
        shop = self.enterContext(Shop())
        shop.start()
        shop.add_users()
        print(f"\nAfter each round, {shop.rows()} rows are left. Sizes are in MiB.")
        print("round", *(f"{name:>13}" for name in Sample._fields))
        samples = []
        for number in range(1, ROUNDS + 1):
            samples.append(sample := shop.play(number))
            sizes = (f"{size / MIB:13.1f}" for size in sample[2:])
            print(f"{number:5} {sample.peak_keys:13} {sample.peak_channels:13}", *sizes, flush=True)
        # The first half fills the histories and caches, which takes about 12,000 activities.
        early, last = samples[: (ROUNDS + 1) // 2], samples[-1]
        self.assertLessEqual(last.allocated, early[-1].allocated + SHARD_GROWTH_BYTES)
        self.assertLessEqual(last.resident, max(sample.resident for sample in early) * 1.1 + 2 * MIB)
        # A sweep begins at twice the live data, which is less than one round writes. A quarter more may arrive
        # meanwhile, and SQLite's pages add up to a tenth.
        self.assertLessEqual(last.database, max(SWEEP_BYTES, 2 * samples[0].batches) * 1.25 * 1.1)
        # The commit that passes the limit is written whole.
        self.assertLessEqual(last.log, CHECKPOINT_BYTES + samples[0].batches)


if __name__ == "__main__":
    unittest.main()
