"""Records a release for test_releases.py, from its binary and the folder of its .swiftmodule files."""

import argparse
import json
import lzma
import re
import subprocess
import time
from collections.abc import Iterable
from pathlib import Path

import phone_surface
import put_data
import run_data
import stored_data
import surface
import swift_api
from harness import RELEASES, Cluster

# A crash can lose the event log's last seconds.
EVENT_LOG_SECONDS = 10


def write_lines(path: Path, lines: Iterable[str]) -> None:
    path.write_text("".join(f"{line}\n" for line in sorted(set(lines))))


def record_data(binary: Path, release: Path, nodes: int) -> None:
    """One node is shut down cleanly. Three nodes are killed, so their last commits are in the write-ahead logs."""
    archive = release / f"stored-{nodes}.tar.xz"
    with Cluster(binary, release, nodes) as cluster:
        cluster.start()
        requests = [*stored_data.write(cluster, int(time.time())), *run_data.write(cluster), put_data.pause(cluster)]
        time.sleep(EVENT_LOG_SECONDS)
        cluster.stop(cluster.names, kill=nodes > 1)
        options = ["--owner=0", "--group=0", "--numeric-owner", "-C", str(cluster.directory / "data")]
        subprocess.run(["tar", "-cJf", archive, *options, *cluster.names], check=True)
    now = int(time.time())
    with Cluster(binary, release, nodes) as cluster:
        stored_data.resume(cluster, archive, now)
        checks = [{"request": request, "response": stored_data.read(cluster, request)} for request in requests]
    (release / f"stored-{nodes}.json").write_text(json.dumps({"time": now, "checks": checks}, indent=1) + "\n")


def record_export(binary: Path, release: Path) -> None:
    with Cluster(binary, release, 1) as cluster:
        recorded_at = json.loads((release / "stored-1.json").read_text())["time"]
        stored_data.resume(cluster, release / "stored-1.tar.xz", recorded_at)
        (release / "export.ndjson.xz").write_bytes(lzma.compress(cluster.run("export").encode()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", help="for example 0.2")
    parser.add_argument("binary", type=Path)
    parser.add_argument("modules", type=Path)
    arguments = parser.parse_args()
    release, binary = RELEASES / arguments.release, arguments.binary.resolve()
    if (release / "stored-1.json").exists():
        parser.error(f"{release} is already recorded")
    release.mkdir(exist_ok=True)
    for nodes, read in ((1, surface.one_node), (3, surface.three_nodes)):
        text = subprocess.check_output([binary, "config", "default", "--nodes", str(nodes)], text=True)
        text = text.replace('# fcm_key_file = ""', 'fcm_key_file = "data/simulator/service-account.json"')
        text = text.replace('# event_log = "disk"', 'event_log = "disk"')
        (release / f"cluster-{nodes}.toml").write_text(re.sub(r"(?m)^(#.*)?\n", "", text))
        with Cluster(binary, release, nodes) as cluster:
            cluster.start()
            write_lines(release / f"surface-{nodes}.txt", read(cluster))
        record_data(binary, release, nodes)
    record_export(binary, release)
    write_lines(release / "swift-api.txt", swift_api.read(arguments.modules))
    write_lines(release / "kit-api.txt", swift_api.read_kit(arguments.modules))
    with Cluster(binary, release, 1) as cluster:
        phone_surface.start(cluster)
        write_lines(release / "surface-phones.txt", phone_surface.read(cluster))


if __name__ == "__main__":
    main()
