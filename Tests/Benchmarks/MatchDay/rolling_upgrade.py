"""Upgrades three nodes during a match for iPhones and Android. Run it with Tests/Scripts/upgrade.sh."""

import contextlib
import http.client
import itertools
import json
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import phones
import workload
from harness import wait_for
from mock_apns import Record
from mock_fcm import MockFCM
from nodes import NAMES, Nodes
from producer import Producer
from singles import Singles

# Each range of numbers has its own tokens. The fans are enough for a split.
FANS = range(20_000)
ANDROID_FANS = range(20_000, 22_000)
FIRST_RIDER = 30_000
TIMELINE_SECONDS = 3


def check(condition: bool, claim: str) -> None:
    if not condition:
        raise AssertionError(f"failed: {claim}")
    print(f"ok: {claim}", flush=True)


def start_riders(producer: Producer, stop: threading.Event) -> range:
    """Registers a device and starts an activity on it, until stopped. Returns their numbers."""
    number = FIRST_RIDER
    while not stop.wait(0.05):
        fields = {"user": f"user-{number}", "device": "phone", "kind": "start", "attributes_type": "Match"}
        token = workload.token(workload.START_TOKEN, number)
        producer.request("devices/tokens", workload.encode(fields | {"token": token}))
        producer.publish(f"ride-{number}", workload.start(), f"event=start&user=user-{number}")
        number += 1
    return range(FIRST_RIDER, number)


class Match:
    """A running activity whose fans have update tokens or Android cards."""

    def __init__(self, producer: Producer, record: Record) -> None:
        self._producer: Producer = producer
        self._record: Record = record
        self._goals: int = 0
        producer.post_all("devices", workload.batches(lambda number: workload.device(number, True), FANS))
        producer.publish(phones.ACTIVITY, workload.start(), workload.AUDIENCE)
        self._await_funnel("accepted", len(FANS))
        producer.post_all(f"activities/{phones.ACTIVITY}/tokens", workload.batches(workload.update_token, FANS))
        producer.post_all("devices", workload.batches(workload.android_device, ANDROID_FANS))
        self._await_funnel("on_android", len(ANDROID_FANS))

    def score(self) -> None:
        self._producer.publish(phones.ACTIVITY, workload.update(self._goals + 1))
        self._await_goal()

    def score_by_timeline(self) -> None:
        entry = {"at_ms": int((time.time() + TIMELINE_SECONDS) * 1000), "payload": workload.update(self._goals + 1)}
        body = workload.encode({"payload": workload.update(self._goals), "timeline": [entry]})
        self._producer.request(f"activities/{phones.ACTIVITY}/events", body, f"timeline-{self._goals}", seconds=30)
        self._await_goal()

    def score_by_put(self, retry_seconds: float) -> None:
        body = workload.encode({"state": workload.update(self._goals + 1)["aps"]["content-state"]})
        self._producer.request(f"activities/{phones.ACTIVITY}", body, seconds=retry_seconds, method="PUT")
        self._await_goal()

    def _await_funnel(self, field: str, count: int) -> None:
        wait_for(f"{count} starts", lambda: self._producer.funnel(phones.ACTIVITY)[field] == count, pause=0.2)

    def _await_goal(self) -> None:
        self._goals += 1
        record, goals, fans = self._record, self._goals, len(FANS) + len(ANDROID_FANS)
        wait_for("the goal", lambda: record.reached[goals] - record.has_reached_channel(goals) == fans)
        print(f"ok: goal {goals} reached {fans} fans", flush=True)


def is_complete(nodes: Nodes) -> bool:
    status = json.loads(nodes.run("status -o json"))
    return all(node["status"]["cluster"]["level_held_by"] == [] for node in status["nodes"])


def served_reports(nodes: Nodes) -> bool:
    """Whether every node takes the list and the check of some fans, as the kit of 0.4 sends them."""
    statuses = set()
    for port, number, form in itertools.product(nodes.phone_ports, FANS[:12], (phones.LIST, phones.CHECK)):
        with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
            connection.sendall(phones.request(form, number).encode())
            with http.client.HTTPResponse(connection) as response:
                response.begin()
                statuses.add(response.status)
                if response.status != 200:
                    print(f"{NAMES[nodes.phone_ports.index(port)]} refused: {response.read().decode()}", flush=True)
    return statuses == {200}


def replace(nodes: Nodes, name: str, binary: Path) -> None:
    nodes.run(f"status --may-stop {name} --within 120s")
    nodes.stop([name], kill=False)
    nodes.binary = binary
    nodes.start_node(name)


def upgrade(nodes: Nodes, match: Match, old: Path, new: Path) -> None:
    """The first node is rolled back once, with its data."""
    for name, binary in [("n1", new), ("n1", old), *((name, new) for name in NAMES)]:
        replace(nodes, name, binary)
        print(f"{name} runs {binary}", flush=True)
        match.score()
        nodes.wait_until_healthy()
        check(served_reports(nodes), "phones' lists and checks are served")
        match.score_by_timeline()
        if binary == new:
            match.score_by_put(retry_seconds=30)
        nodes.run("app resume football --dry-run")
    wait_for("the completed upgrade", lambda: is_complete(nodes), pause=1)
    print("ok: the upgrade is complete")


def main(old: Path, new: Path) -> None:
    with contextlib.ExitStack() as stack:
        providers = MockFCM(stack)
        android = {"CARILLON_APP_FOOTBALL_FCM_KEY_FILE": str(providers.key_file)}
        nodes = Nodes(stack, old, providers, android, phones="plain")
        record, stop = providers.record, threading.Event()
        producer = Producer(stack, nodes)
        match = Match(producer, record)
        with Singles(producer, record).running() as latencies, ThreadPoolExecutor(1) as thread:
            starts = thread.submit(start_riders, producer, stop)
            try:
                upgrade(nodes, match, old, new)
            finally:
                stop.set()
        print(f"ok: {len(latencies)} updates delivered, the slowest in {max(latencies):.1f} s")
        riders = starts.result()
        wait_for("the riders' starts", lambda: all(record.starts[number] for number in riders), seconds=20)
        started = [record.starts[number] for number in (*FANS, *riders)]
        check(set(started) == {1}, f"each of {len(started)} iPhones was started once")

        nodes.binary = new
        replace(nodes, "n3", old)
        wait_for("the old release to exit", lambda: "n3" not in nodes.pids)
        match.score()
        print("ok: the old release refuses to start on the upgraded node, and the cluster still delivers")


if __name__ == "__main__":
    main(*(Path(argument).resolve() for argument in sys.argv[1:]))
