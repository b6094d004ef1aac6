"""A cluster that 0.10 ran at the feature level of 0.2. Run this with the binary of 0.10 to record it.

n3 had `mesh_protocol = "previous"`, and was then stopped. n1 and n2 went on, and were killed.
"""

import argparse
import contextlib
import json
import subprocess
import time
from pathlib import Path
from typing import Any

import stored_data
from harness import APP, RELEASES, Cluster, wait_for

RELEASE = RELEASES / "0.10"
ARCHIVE, RESPONSES = RELEASE / "held-3.tar.xz", RELEASE / "held-3.json"
RUNNING = ["n1", "n2"]


def wait_until_served(cluster: Cluster) -> None:
    """Waits until n1 and n2 serve all shards between them."""

    def is_served() -> bool:
        with contextlib.suppress(AssertionError):
            nodes = json.loads(cluster.run("shards -o json --timeout 1s", statuses=(0, 5)))
            return bool(sum(node.get("active") or 0 for node in nodes) == 4097)
        return False

    wait_for("the shards of n3 to move", is_served, pause=0.5)


def resume_without_n3(cluster: Cluster, recorded_at: int) -> None:
    stored_data.unpack(cluster, ARCHIVE, recorded_at)
    cluster.create_keys()
    cluster.start_simulator([])
    for name in RUNNING:
        cluster.start_node(name)
    wait_until_served(cluster)


def write(cluster: Cluster) -> list[dict[str, Any]]:
    cluster.create_keys()
    cluster.start_simulator([])
    cluster.override("CLUSTER_MESH_PROTOCOL", "previous")
    cluster.start_node("n3")
    cluster.override("CLUSTER_MESH_PROTOCOL", "current")
    for name in RUNNING:
        cluster.start_node(name)
    cluster.wait_until_healthy()
    requests = stored_data.write(cluster, int(time.time()), is_held=True)
    cluster.stop(["n3"], kill=True)
    wait_until_served(cluster)
    late = f"{APP}/activities/without-n3"
    cluster.call(f"POST {late}/events", stored_data.payload(1), "late")
    return [*requests, {"line": f"GET {late}/state"}]


def record(binary: Path) -> None:
    with Cluster(binary, RELEASE, 3) as cluster:
        requests = write(cluster)
        cluster.stop(RUNNING, kill=True)
        options = ["--owner=0", "--group=0", "--numeric-owner", "-C", str(cluster.directory / "data")]
        subprocess.run(["tar", "-cJf", ARCHIVE, *options, *cluster.names], check=True)
    now = int(time.time())
    with Cluster(binary, RELEASE, 3) as cluster:
        resume_without_n3(cluster, now)
        checks = [{"request": request, "response": stored_data.read(cluster, request)} for request in requests]
    RESPONSES.write_text(json.dumps({"time": now, "checks": checks}, indent=1) + "\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    record(parser.parse_args().binary.resolve())
