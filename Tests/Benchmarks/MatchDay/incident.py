"""Ends 100,000 activities with `carillon activity end` on three nodes, while a backend updates 200 others a second.

Before that it pauses the app, updates all of them, and resumes it. CARILLON_BINARY names the build to measure. A run
takes about three minutes. Fails if a push is missing or leaves during the pause, or if a call is not served.
"""

import argparse
import contextlib
import json
import os
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import wait_for
from http_load import HTTPLoad, put
from polled_cluster import PolledCluster
from polling import Activities, state

OTHERS_PER_SECOND = 200
# Guarantee 14 gives the nodes this long.
STOP_SECONDS = 2


def calls(cluster: PolledCluster, prefix: str, count: int, serial: int) -> list[str]:
    body = json.dumps({"state": state(serial)})
    return [put(f"activities/{prefix}-{number}", cluster.nodes.token, body) for number in range(count)]


def pause_and_resume(cluster: PolledCluster, count: int) -> None:
    record = cluster.apns.record
    cluster.nodes.run("app pause football")
    time.sleep(STOP_SECONDS)
    before = record.pushes
    cluster.prepare(calls(cluster, "bus", count, 2), Counter(updated=count))
    cluster.nodes.run("status")
    held = json.loads(cluster.nodes.run("app resume football --dry-run -o json"))["cards"]
    if (record.pushes - before, held) != (0, count):
        raise RuntimeError(f"{record.pushes - before:,} pushes left during the pause, and {held:,} cards are held")
    began = time.monotonic()
    cluster.nodes.run("app resume football")
    wait_for("the held states", lambda: record.device_serials[:count] == [2] * count, seconds=120, pause=0.2)
    print(f"resume: {record.pushes - before:,} pushes in {time.monotonic() - began:.1f} s")


def reset(cluster: PolledCluster, count: int) -> None:
    before, began = cluster.apns.record.pushes, time.monotonic()
    done = json.loads(cluster.nodes.run("activity reset --prefix bus- --yes -o json"))["reset"]
    if (done, cluster.apns.record.pushes) != (count, before):
        raise RuntimeError(f"{done:,} activities were reset, with {cluster.apns.record.pushes - before:,} pushes")
    print(f"reset: {done:,} activities in {time.monotonic() - began:.1f} s")


def end_beside_traffic(cluster: PolledCluster, count: int) -> None:
    """The other activities have no cards, so every push is an end."""
    record, latencies = cluster.apns.record, list[float]()
    before, began = record.pushes, time.monotonic()
    with ThreadPoolExecutor(1) as pool:
        command = pool.submit(cluster.nodes.run, "activity end --prefix bus- --remove --yes -o json")
        while not command.done():
            load = HTTPLoad(cluster.apns.directory, calls(cluster, "other", 2 * OTHERS_PER_SECOND, len(latencies) + 1))
            latencies += load.send_all("kept", OTHERS_PER_SECOND, cluster.nodes.http_ports.values()).latencies
    ended = json.loads(command.result())["ended"]
    wait_for("the ends", lambda: record.pushes - before >= count, seconds=120)
    p99 = sorted(latencies)[len(latencies) * 99 // 100] * 1000
    print(f"end: {ended:,} activities in {time.monotonic() - began:.1f} s; the other calls' p99 was {p99:.0f} ms")


def main() -> None:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh incident", description=__doc__)
    parser.add_argument("--activities", type=int, default=100_000, metavar="COUNT")
    count: int = parser.parse_args().activities
    with contextlib.ExitStack() as stack:
        cluster = PolledCluster(stack, Path(os.environ["CARILLON_BINARY"]), OTHERS_PER_SECOND)
        Activities(cluster, count, uses_put=True)
        pause_and_resume(cluster, count)
        reset(cluster, count)
        end_beside_traffic(cluster, count)


if __name__ == "__main__":
    main()
