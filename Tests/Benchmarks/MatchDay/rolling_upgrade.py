"""Upgrades three nodes under load, then starts an activity by topic. Run it with Tests/Scripts/upgrade.sh."""

import contextlib
import shutil
import signal
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import workload
from mock_apns import MockAPNs
from nodes import NAMES, Nodes, wait_for
from producer import Producer, Refused
from singles import Singles


def check(condition: bool, claim: str) -> None:
    if not condition:
        raise AssertionError(f"failed: {claim}")
    print(f"ok: {claim}", flush=True)


def start_users(producer: Producer, stop: threading.Event) -> int:
    """Registers a device and starts an activity on it, with the API of 0.2, until stopped. Returns how many."""
    count = 0
    while not stop.wait(0.05):
        fields = {"user": f"user-{count}", "device": "phone", "kind": "start", "attributes_type": "Match"}
        token = workload.token(workload.START_TOKEN, count)
        producer.request("devices/tokens", workload.encode(fields | {"token": token}))
        producer.publish(f"ride-{count}", workload.start(), f"event=start&user=user-{count}")
        count += 1
    return count


def follower(number: int) -> str:
    return f'{{"user":"user-{number}","device":"phone","os_version":"18.2","topics":["team.red"]}}'


def refusals_of_topics(producer: Producer) -> list[str]:
    refusals = []
    for _ in range(10):
        try:
            producer.request(f"activities/early/events?{workload.AUDIENCE}", workload.encode(workload.start()), "a", 0)
        except Refused as refusal:
            refusals.append(str(refusal))
    return refusals


def replace(nodes: Nodes, name: str, binary: Path, wipes: bool = False) -> None:
    nodes.run(f"status --may-stop {name} --within 120s")
    nodes.stop(name, signal.SIGTERM)
    if wipes:
        shutil.rmtree(nodes.directory / "data" / name)
    nodes.binary = binary
    nodes.start(name)


def upgrade(nodes: Nodes, producer: Producer, old: Path, new: Path) -> None:
    for name, binary in [("n1", new), ("n1", old), *((name, new) for name in NAMES)]:
        refusals = refusals_of_topics(producer)
        check(len(refusals) == 10, "topic starts are refused while a node runs 0.2")
        print(*set(refusals), sep="\n")
        replace(nodes, name, binary, wipes=binary == old)
        nodes.wait_until_healthy()
        print(f"{name} runs {binary}", flush=True)


def main(old: Path, new: Path) -> None:
    with contextlib.ExitStack() as stack:
        apns = MockAPNs(stack)
        nodes, record, stop = Nodes(stack, old, apns, {}), apns.record, threading.Event()
        producer = Producer(stack, nodes)
        with Singles(producer, record).running() as latencies, ThreadPoolExecutor(1) as thread:
            starts = thread.submit(start_users, producer, stop)
            try:
                upgrade(nodes, producer, old, new)
            finally:
                stop.set()
        print(f"ok: {len(latencies)} updates delivered, the slowest in {max(latencies):.1f} s")
        users = starts.result()
        with contextlib.suppress(TimeoutError):
            wait_for("the starts", lambda: record.started == users, seconds=20)
        for number in range(users):
            if not record.starts[number]:
                print(producer.request(f"activities/ride-{number}").decode())
        check((record.started, record.started_twice) == (users, 0), f"each of {users} users was started once")

        apns.reset()
        producer.post_all("devices", workload.batches(follower, range(users)))
        producer.publish("match", workload.start(), workload.AUDIENCE)
        wait_for("the topic start", lambda: producer.funnel("match")["accepted"] == users, pause=0.2)
        check(record.started == record.on_channel == users, "a topic start reaches each of their tokens once")

        replace(nodes, "n3", old)
        wait_for("0.2 to exit", lambda: "n3" not in nodes.pids)
        check("CRL-S102" in nodes.log("n3"), "0.2 refuses the upgraded data directory")
        shutil.rmtree(nodes.directory / "data/n3")
        nodes.start("n3")
        wait_for("0.2 to report node-left-behind", lambda: "CRL-T129" in nodes.log("n3"), pause=0.2)
        producer.publish("match", workload.update(goals=1))
        wait_for("a broadcast", lambda: record.reached[1])
        print("ok: 0.2 with an empty directory stays out, and the cluster still delivers")


if __name__ == "__main__":
    main(*(Path(argument).resolve() for argument in sys.argv[1:]))
