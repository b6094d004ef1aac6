"""Sends one activity to a large Android audience and compares the results with their targets (Docs/Performance.md).

CARILLON_BINARY names the build to measure. Exits with status 1 if a target is missed. The target of `start` needs
release 0.7 as --baseline.
"""

import argparse
import contextlib
import statistics
import sys
import time

import options
import rounds
import workload
from harness import wait_for
from mock_apns import DELAY_MS, AndroidPhone, Record
from mock_fcm import MockFCM
from nodes import Nodes
from producer import Producer
from report import Report, Usage, phase

PHASES = ("start", "update", "memory", "quota")
ACTIVITY = "match-1"
DEFAULT_QUOTA = 600_000
QUOTA_SECONDS = 75
# Longer than the interval between two updates of an activity, so that no measured update waits for it.
PAUSE_SECONDS = 2
# The last records of a start are written and replicated after its last response.
SETTLING_SECONDS = 1


class AndroidMatch:
    """Three nodes on which the activity has started for all devices."""

    def __init__(self, stack: contextlib.ExitStack, arguments: argparse.Namespace, fcm: MockFCM, quota: int) -> None:
        fcm.reset()
        settings = {"CARILLON_APP_FOOTBALL_FCM_KEY_FILE": str(fcm.key_file)}
        if quota != DEFAULT_QUOTA:
            settings["CARILLON_APP_FOOTBALL_FCM_PER_MINUTE"] = str(quota)
        self.nodes: Nodes = Nodes(stack, arguments.binary, fcm, settings | arguments.overrides)
        self.nodes.wait_until_balanced()
        self.empty_memory: int = self.nodes.memory()
        self._producer: Producer = Producer(stack, self.nodes)
        self._fcm: MockFCM = fcm
        self._record: Record = fcm.record
        self._devices: int = arguments.devices
        # The time for three messages to each device, and a minute for a failover.
        self._patience: float = 60 + 3 * 60 * self._devices / quota
        print(f"\n{self._devices:,} devices, {quota:,} messages a minute, in {self.nodes.directory}", flush=True)
        self.start_cpu_seconds: float = self._start()

    def phones(self) -> list[AndroidPhone]:
        return self._record.fcm.phones[: self._devices]

    def update(self, goals: int) -> float:
        """Seconds from the request until FCM has accepted the update for every device."""

        def has_everyone() -> bool:
            # The start has created a channel for iOS, whose broadcast counts too.
            return self._record.reached[goals] - self._record.has_reached_channel(goals) == self._devices

        time.sleep(PAUSE_SECONDS)
        with self._phase(f"update {goals}"):
            began = time.monotonic()
            self._producer.publish(ACTIVITY, workload.update(goals))
            wait_for("the update", has_everyone, seconds=self._patience)
        return self._record.reached_at[goals] / 1e9 - began

    def connections(self) -> int:
        """Open connections to FCM, of all nodes together."""
        return self.nodes.metric("carillon_fcm_connections")

    def update_through_failover(self) -> None:
        """Publishes an update every second, and kills the activity's owner halfway."""
        with self._phase("updates"):
            began = time.monotonic()
            for serial in range(1, QUOTA_SECONDS + 1):
                time.sleep(max(0, began + serial - time.monotonic()))
                if serial == QUOTA_SECONDS // 2:
                    self.nodes.stop([self.nodes.owner(ACTIVITY)], kill=True)
                self._producer.publish(ACTIVITY, workload.update(serial=serial))
        self._producer.print_retries()

    def wait_for_last_update(self) -> int:
        """Returns the number of devices that still lack it."""

        def behind() -> int:
            return sum(phone.serial != QUOTA_SECONDS for phone in self.phones())

        with contextlib.suppress(TimeoutError):
            wait_for("the last update", lambda: not behind(), pause=0.5, seconds=self._patience)
        return behind()

    def _start(self) -> float:
        """Returns the CPU seconds of all nodes for the start, without the registrations."""
        batches = workload.batches(workload.android_device, range(self._devices))
        with self._phase("register"):
            self._producer.post_all("devices", batches)
        with self._phase(f"start (owner {self.nodes.owner(ACTIVITY)})") as usage:
            self._producer.publish(ACTIVITY, workload.start(), workload.AUDIENCE)
            # Polling the funnel all along would add a tenth to the nodes' CPU time.
            wait_for("all messages", lambda: self._record.fcm.messages >= self._devices, seconds=self._patience)
            time.sleep(SETTLING_SECONDS)
            wait_for(
                "all starts", lambda: self._producer.funnel(ACTIVITY)["on_android"] == self._devices, pause=0.25,
                seconds=self._patience,
            )
        self._producer.print_retries()
        return usage.total(self.nodes.pids)

    def _phase(self, name: str) -> contextlib.AbstractContextManager[Usage]:
        return phase(name, self.nodes.pids | {"fcm": self._fcm.pid})


def measure_raised(arguments: argparse.Namespace, fcm: MockFCM, report: Report) -> None:
    devices = arguments.devices
    with contextlib.ExitStack() as stack:
        match = AndroidMatch(stack, arguments, fcm, arguments.raised_quota)
        if "start" in arguments.phases:
            report.compare("Start: CPU per device, all nodes", match.start_cpu_seconds / devices * 1e6, 0.75, "µs")
        if not arguments.phases & {"update", "memory"}:
            return
        times = [match.update(goals) for goals in (1, 2, 3)]
        connections, body = match.connections(), fcm.record.fcm.sample
        if "memory" in arguments.phases:
            total, peak, empty = match.nodes.memory(), match.nodes.memory("VmHWM"), match.empty_memory
            report.add("Memory per device, largest node", total // devices, 1000, "B", f"peak {peak // devices} B")
            note = f"empty node {empty / 1e6:.0f} MB"
            report.add("Memory growth per device, largest node", (total - empty) // devices, 1000, "B", note)
    if "update" in arguments.phases:
        with phase(f"h2load, 3 x {devices:,} requests of {len(body)} bytes", {"fcm": fcm.pid}):
            references = [fcm.h2load_messages(devices, body, connections) for _ in range(3)]
        opening = fcm.h2load_messages(connections, body, connections) - DELAY_MS / 1000
        print(f"  h2load's times include opening its connections, which alone takes {opening:.2f} s")
        own, reference = (", ".join(f"{seconds:.2f}" for seconds in found) for found in (times, references))
        note = f"{own} s against {reference} s, on {connections} connections"
        report.add("One update / h2load", statistics.median(times) / statistics.median(references), 2, "x", note)


def measure_quota(arguments: argparse.Namespace, fcm: MockFCM, report: Report) -> None:
    with contextlib.ExitStack() as stack:
        match = AndroidMatch(stack, arguments, fcm, arguments.quota)
        match.update_through_failover()
        published = time.monotonic()
        behind = match.wait_for_last_update()
        waited, record = time.monotonic() - published, fcm.record.fcm
        counts = [phone.messages for phone in match.phones()]
        note = f"{record.peak / arguments.quota:.1%} of the quota; {record.messages:,} in all"
        report.add("Owner killed: most messages in 60 s", record.peak, arguments.quota, note=note)
        note = f"after {waited:.1f} s; {min(counts)} to {max(counts)} messages per device"
        report.add("Owner killed: devices without the newest state", behind, 0, note=note)


def measure(arguments: argparse.Namespace, report: Report) -> None:
    with contextlib.ExitStack() as stack:
        fcm = MockFCM(stack)
        if arguments.phases & {"start", "update", "memory"}:
            measure_raised(arguments, fcm, report)
        if "quota" in arguments.phases:
            measure_quota(arguments, fcm, report)


def main() -> int:
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh android", description=__doc__)
    parser.add_argument(
        "--quota", type=int, default=DEFAULT_QUOTA, help="fcm_per_minute for `quota` (default: 600,000)"
    )
    parser.add_argument(
        "--raised-quota", type=int, default=60_000_000,
        help="fcm_per_minute for `start`, `update` and `memory` (default: 60,000,000)",
    )
    arguments = options.parse(parser, PHASES, devices=200_000, devices_max=2_000_000)
    if min(arguments.quota, arguments.raised_quota) < 60:
        parser.error("a quota must be at least 60")
    return rounds.run(arguments, measure)


if __name__ == "__main__":
    sys.exit(main())
