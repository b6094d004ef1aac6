"""Measures what many apps cost one node: the core's time for its reports, and the APNs thread's time for a push."""

import argparse
import json
import statistics
import sys
import time
from pathlib import Path

from harness import APP, BINARY, wait_for
from harness.apps import ManyApps

REPORT_MS_MAX, PUSH_RATIO_MAX = 100, 1.2
ACTIVITIES, BATCH, ROUNDS = 2000, 10, 9


class Node(ManyApps):
    def connect(self) -> None:
        self.start()
        wait_for("the connections", lambda: all(app["connections"] for app in self._apps()), pause=1)

    def request_ms(self, path: str, listener: str) -> float:
        samples: list[float] = []
        seconds = 0.5
        for _ in range(5):
            time.sleep(1 + 4 * seconds)  # A status is cached for four times as long as it took.
            began, before = time.monotonic(), self._cpu_ms("core")
            with self.open(f"GET {path}", listener=listener) as response:
                if response.status != 200 or not response.read():
                    sys.exit(f"{path}: status {response.status}")
            samples.append(self._cpu_ms("core") - before)
            seconds = time.monotonic() - began
        return statistics.median(samples)

    def health_check_ms(self) -> float:
        """The busiest second of an idle core, which checks its health every 5 s."""
        readings = []
        for _ in range(70):
            readings.append(self._cpu_ms("core"))
            time.sleep(0.1)
        return max(later - earlier for earlier, later in zip(readings, readings[10:], strict=False))

    def subscribe(self) -> None:
        for first in range(0, ACTIVITIES, 500):
            tokens = self.control("add-devices", count=500, app="com.example.cricket", tokens="activity")["tokens"]
            for number, token in enumerate(tokens, first):
                self.call(f"POST {APP}/activities/a{number}/tokens", {"token": token})

    def push_us(self, serial: int) -> float:
        """Updates each activity of one app once, at up to 1,000 a second."""
        payload = {"aps": {"event": "update", "content-state": {"n": serial}}}
        goal, before = self._apps()[0]["accepted"] + ACTIVITIES, self._cpu_ms("apns-0")
        began = time.monotonic()
        for first in range(0, ACTIVITIES, BATCH):
            time.sleep(max(0, began + first / 1000 - time.monotonic()))
            events = [{"activity": f"a{first + n}", "id": f"e{serial}", "payload": payload} for n in range(BATCH)]
            with self.open(f"POST {APP}/events", json.dumps(events)) as response:
                response.read()
        wait_for("the pushes", lambda: self._apps()[0]["accepted"] >= goal, seconds=30, pause=0.2)
        return (self._cpu_ms("apns-0") - before) * 1000 / ACTIVITIES

    def _apps(self) -> list[dict[str, int]]:
        return self.call("GET /v1/status")["apps"]

    def _cpu_ms(self, thread: str) -> float:
        tasks = Path(f"/proc/{self.pids['n1']}/task").iterdir()
        task = next(task for task in tasks if (task / "comm").read_text().strip() == thread)
        return int((task / "schedstat").read_text().split()[0]) / 1e6


def judge(name: str, value: float, limit: float) -> bool:
    print(f"{name}: {value:.2f} (at most {limit}){'' if value <= limit else ' MISSED'}", flush=True)
    return value <= limit


def measure_reports() -> bool:
    with Node(BINARY, 1000) as node:
        node.connect()
        times = {
            "status": node.request_ms("/v1/status", "HTTP"), "metrics": node.request_ms("/metrics", "PROBES"),
            "health check": node.health_check_ms(),
        }
    verdicts = [judge(f"{name} with 1,000 apps, ms of the core", ms, REPORT_MS_MAX) for name, ms in times.items()]
    return all(verdicts)


def measure_pushes() -> bool:
    with Node(BINARY, 1) as one, Node(BINARY, 100) as many:
        for node in one, many:
            node.connect()
            node.subscribe()
        # The nodes take turns, so that both see the same machine. The first round uses the connections for new tokens.
        rounds = [(one.push_us(serial), many.push_us(serial)) for serial in range(ROUNDS + 1)][1:]
    alone, shared = map(statistics.median, zip(*rounds, strict=True))
    print(f"a push, µs of the APNs thread: {alone:.1f} with one app, {shared:.1f} with 100")
    return judge("median ratio of the rounds", statistics.median(b / a for a, b in rounds), PUSH_RATIO_MAX)


def main() -> int:
    parts = {"reports": measure_reports, "pushes": measure_pushes}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", nargs="?", choices=parts, help="run only this part")
    chosen = parser.parse_args().part
    verdicts = [measure() for name, measure in parts.items() if chosen in (None, name)]
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
