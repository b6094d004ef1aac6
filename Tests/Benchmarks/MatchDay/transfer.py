"""Exports three nodes with a running match, imports the file into three new ones, and prints rates and peak memory.

CARILLON_BINARY names the build to measure. Fails if the import causes a push or the next update misses a phone.
"""

import argparse
import contextlib
import json
import os
import tempfile
import time
from pathlib import Path

import workload
from harness import wait_for
from match import Match
from mock_apns import MockAPNs
from nodes import Nodes
from report import phase

QUIET_SECONDS = 6


def measure(nodes: Nodes, command: str, file: Path, devices: int) -> tuple[int, str]:
    """Runs `export` or `import`. Returns the number of records and a row of the table."""
    for pid in nodes.pids.values():
        Path(f"/proc/{pid}/clear_refs").write_text("5")  # Resets VmHWM.
    before, usage = nodes.memory(), file.with_suffix(".time")
    with phase(command, nodes.pids):
        began = time.monotonic()
        result = json.loads(nodes.run(f"{command} {file} -o json", prefix=("time", "-f", "%M", "-o", str(usage))))
        seconds = time.monotonic() - began
    records = result["records" if command == "export" else "imported"]
    sizes = (file.stat().st_size, int(usage.read_text()) * 1024, before, nodes.memory("VmHWM"))
    cells = (f"{devices:,}", command, f"{records:,}", f"{seconds:.1f} s", f"{records / seconds:,.0f}")
    return records, row(*cells, *(f"{size / 1e6:.0f} MB" for size in sizes))


def row(*cells: str) -> str:
    return "".join(f"{cell:>13}" for cell in cells)


def round_trip(binary: Path, apns: MockAPNs, file: Path, devices: int) -> list[str]:
    with contextlib.ExitStack() as stack:
        old = Match(stack, binary, apns, devices, {})
        old.register()
        old.start()
        old.report_tokens()
        exported, export_row = measure(old.nodes, "export", file, devices)
        funnel = old.producer.funnel("match-1")
    with contextlib.ExitStack() as stack:
        new = Match(stack, binary, apns, devices, {})
        apns.reset()
        imported, import_row = measure(new.nodes, "import", file, devices)
        time.sleep(QUIET_SECONDS)
        record = apns.record
        if record.started or record.reached[0]:
            raise RuntimeError(f"the import caused {record.started} starts and {record.reached[0]} updates")
        if (imported, restored := new.producer.funnel("match-1")) != (exported, funnel):
            raise RuntimeError(f"exported {exported} records with {funnel}, but imported {imported} with {restored}")
        new.producer.publish("match-1", workload.update(1, 1))
        wait_for("the next update", lambda: record.reached[1] == len(workload.on_ios_17(devices)) + 1)
        print(f"  no push after the import; the next update reached {record.reached[1]:,} subscribers")
    return [export_row, import_row]


def main() -> None:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh transfer", description=__doc__)
    parser.add_argument("--devices", type=int, nargs="+", default=[100_000, 1_000_000], help="default: %(default)s")
    arguments = parser.parse_args()
    if not all(1000 <= devices <= 8_000_000 for devices in arguments.devices):
        parser.error("--devices must be 1,000 to 8,000,000")
    if not os.access(os.environ.get("CARILLON_BINARY", ""), os.X_OK):
        parser.error("CARILLON_BINARY must name an executable")
    rows = [row("DEVICES", "COMMAND", "RECORDS", "TIME", "RECORDS/S", "FILE", "CLI PEAK", "NODE BEFORE", "NODE PEAK")]
    with contextlib.ExitStack() as stack:
        stack.callback(lambda: print("", *rows, sep="\n"))
        apns = MockAPNs(stack)
        file = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="carillon-export-"))) / "export.ndjson"
        for devices in arguments.devices:
            rows.extend(round_trip(Path(os.environ["CARILLON_BINARY"]), apns, file, devices))


if __name__ == "__main__":
    main()
