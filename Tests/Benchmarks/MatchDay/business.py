"""A cluster whose clocks can be moved, and what a backend and its phones do with it."""

import argparse
import contextlib
import json
import struct
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import workload
from cpu_shares import memory_group
from harness import ROOT, wait_for
from http_load import HTTPLoad, post
from mock_apns import Record
from mock_fcm import MockFCM
from nodes import Nodes
from producer import Producer
from report import Report, cpu_seconds

NODE_BYTES = 4 << 30


class SlowProviders(MockFCM):
    STREAMS: int = 1000
    DELAY_MS: int = 200


def event(activity: str, kind: str, serial: int, **fields: Any) -> str:
    aps = (workload.start() if kind == "start" else workload.update())["aps"] | {"event": kind}
    aps["content-state"]["serial"] = serial
    del aps["timestamp"]
    return json.dumps({"activity": activity, "id": f"{kind}-{serial}", "payload": {"aps": aps}} | fields)


class Business:
    """A request that is refused for good, or a card that stays wrong, ends the run with an error."""

    def __init__(self, stack: contextlib.ExitStack, arguments: argparse.Namespace, count: int = 3) -> None:
        self._providers: SlowProviders = SlowProviders(stack)
        self._clock: Path = self._providers.directory / "machine"
        self._clock.write_bytes(bytes(24))
        self._skipped: int = 0
        self._memory: list[int] = []
        variables = {
            "CARILLON_PRODUCER_SCORES_MAKES_CHANNELS": "true",
            "LD_PRELOAD": self._providers.library(ROOT / "Tests/Tools/faulty-machine.c"),
            "CARILLON_MACHINE_FILE": str(self._clock),
            "CARILLON_APP_FOOTBALL_FCM_KEY_FILE": str(self._providers.key_file),
        }
        groups = [memory_group(stack, NODE_BYTES) for _ in range(count)]
        self.nodes: Nodes = Nodes(stack, arguments.binary, self._providers, variables | arguments.overrides, count)
        for group, pid in zip(groups, self.nodes.pids.values(), strict=True):
            (group / "cgroup.procs").write_text(str(pid))
        self.producer: Producer = Producer(stack, self.nodes)
        self.record: Record = self._providers.record

    @property
    def now_ms(self) -> int:
        return int((time.time() + self._skipped) * 1000)

    @property
    def keys(self) -> int:
        return sum(self.nodes.get(name, "status")["stages"]["route"]["keys"] for name in self.nodes.pids)

    def skip(self, seconds: int) -> None:
        """To the nodes, their machines have been suspended."""
        self._memory.append(self.nodes.memory())
        print(f"  {self._skipped / 3600:.1f} h: {self.keys:,} keys, {self._memory[-1] / 1e6:.0f} MB", flush=True)
        self._skipped += seconds
        with self._clock.open("r+b") as file:
            file.write(struct.pack("qqq", 0, 0, self._skipped))
        time.sleep(2)
        self.nodes.wait_until_healthy()

    def post(self, path: str, line: Callable[[int], str], numbers: Sequence[int]) -> None:
        self.producer.post_all(path, workload.batches(line, numbers))

    def await_channels(self) -> None:
        """Waits while channels are created or deleted, which takes real time."""
        count = -1
        while count != self.record.management_requests:
            count = self.record.management_requests
            time.sleep(2)

    def await_starts(self, devices: Iterable[int], count: int = 1) -> None:
        for device in devices:
            wait_for(f"the start of device {device}", lambda n=device: self.record.starts[n] >= count)

    def report_tokens(self, cards: Iterable[tuple[str, int]]) -> None:
        """Each card is an activity and a device. Those on a channel or on Android have no token."""
        requests = (
            post(f"activities/{activity}/tokens", self.nodes.token, workload.card_token(activity, device))
            for activity, device in cards
            if not self.record.channels[device] and not self.record.fcm.phones[device].messages
        )
        HTTPLoad(self._providers.directory, requests).send_all("kept", 0, self.nodes.http_ports.values())

    def await_cards(self, devices: Iterable[int], serial: int) -> None:
        for device in devices:
            wait_for(f"state {serial} on device {device}", lambda n=device: self.record.shown(n) == serial)

    def conclude(self, name: str, report: Report) -> None:
        conditions = [line["code"] for line in self.nodes.logged("health condition raised")]
        report.add(f"{name}: warnings of limits", sum(map(conditions.count, ("CRL-T180", "CRL-T181", "CRL-T188"))), 0)
        report.add(f"{name}: peak memory of a node", self.nodes.memory("VmHWM") / 1e6, 0.8 * NODE_BYTES / 1e6, "MB")
        report.add(f"{name}: memory, last step / peak before", self._memory[-1] / max(self._memory[:-1]), 1.05)
        report.add(f"{name}: CPU of all nodes", sum(cpu_seconds(self.nodes.pids).values()), None, "s")
        self.producer.print_retries()
