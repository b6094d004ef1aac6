"""The phases of a match on one cluster. Delivery times and counts come from the mock APNs."""

import contextlib
import functools
import itertools
import random
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import workload
from harness import wait_for
from mock_apns import MockAPNs, Record
from nodes import NAMES, Nodes
from producer import Producer, Refused
from report import phase
from singles import KEY_INTERVAL_SECONDS

GOALS = (1, 2, 3)
# Timestamps are whole seconds, so goals compare only if published at the same point of a second.
POINT_OF_SECOND = random.random()
PROBED_DEVICES = 24


@dataclass
class Failover:
    seconds: float
    unknown: int
    unaccounted: int


class Match:
    def __init__(
        self, stack: contextlib.ExitStack, binary: Path, apns: MockAPNs, devices: int, overrides: dict[str, str],
        phone_listener: str = "", cpu_share: float | None = None,
    ) -> None:
        apns.reset()
        self.nodes: Nodes = Nodes(stack, binary, apns, overrides, phones=phone_listener, cpu_share=cpu_share)
        self.producer: Producer = Producer(stack, self.nodes)
        self._apns: MockAPNs = apns
        self._record: Record = apns.record
        self._devices: int = devices
        self._has_kit: bool = bool(phone_listener)
        self._score: int = 0
        self._on_tokens: range = workload.on_ios_17(devices)
        print(f"\n{devices:,} devices, in {self.nodes.directory}", flush=True)

    def register(self) -> float:
        batches = workload.batches(functools.partial(workload.device, has_kit=self._has_kit), range(self._devices))
        with self._phase(f"register (owner {self.nodes.registry_owner()})"):
            began = time.monotonic()
            self.producer.post_all("devices", batches)
            return time.monotonic() - began

    def start(self) -> float:
        record = self._record
        with self._phase(f"start (owner {self.nodes.owner('match-1')})"):
            began = time.monotonic()
            self.producer.publish("match-1", workload.start(), workload.AUDIENCE)
            wait_for("all starts", lambda: min(record.started, record.starts_answered) >= self._devices)
        accepted = self._final_funnel("match-1")["accepted"]
        if (accepted, record.on_channel) != (self._devices, self._devices - len(self._on_tokens)):
            raise RuntimeError(f"of {self._devices} starts, {accepted} accepted and {record.on_channel} on a channel")
        return record.start_answered_at / 1e9 - began

    def report_tokens(self) -> None:
        batches = workload.batches(workload.update_token, self._on_tokens)
        with self._phase("tokens"):
            self.producer.post_all("activities/match-1/tokens", batches)
            self.producer.publish("match-1", workload.update())
            wait_for("the first update", lambda: self._has_everyone(0))

    def wait_for_kick_off(self) -> None:
        """Call it before `goals`. A push just before their first update would shift the key's pacing, and each goal."""
        time.sleep(KEY_INTERVAL_SECONDS)
        time.sleep((POINT_OF_SECOND - time.time()) % 1)

    def goals(self) -> list[float]:
        """Publishes an update every second, and a goal between two updates every five seconds."""
        scored: list[float] = []
        goals = [self._score + goal for goal in GOALS]
        with self._phase("goals"):
            began = time.monotonic()
            for tick in itertools.takewhile(lambda _: not self._has_everyone(goals[-1]), range(240)):
                due = began + tick / 2
                time.sleep(max(0, due - time.monotonic()))
                if tick % 2 == 0:
                    self.producer.publish("match-1", workload.update(self._score, tick + 1))
                elif tick % 10 == 3 and len(scored) < len(goals):
                    scored.append(due)
                    self._score += 1
                    self.producer.publish("match-1", workload.update(self._score, tick + 1, alert="Goal"))
            wait_for("the last goal", lambda: self._has_everyone(goals[-1]), seconds=1)
        print(f"  {self._record.alerts:,} alerts for {len(self._on_tokens):,} tokens and the channel")
        return [self._record.reached_at[goal] / 1e9 - at for goal, at in zip(goals, scored, strict=True)]

    def kill_during_start(self, activity: str, kills_owner: bool) -> Failover:
        """Starts another activity, and kills its owner or another node when a third of the starts have arrived."""
        self._heal()
        self._apns.reset()
        record, owner = self._record, self.nodes.owner(activity)
        victim = owner if kills_owner else min(set(NAMES) - {owner})
        with self._phase(f"kill {victim} (owner {owner})"), ThreadPoolExecutor(PROBED_DEVICES) as pool:
            self.producer.publish(activity, workload.start(), workload.AUDIENCE)
            wait_for("a third of the starts", lambda: record.started >= self._devices // 3, pause=0.002)
            record.longest_pause, killed_at = 0, time.monotonic()
            self.nodes.stop([victim], kill=True)
            # Other nodes may go on sending their part of the audience, so the mock need not see any pause.
            served_at = max(pool.map(functools.partial(self._probe, activity), range(PROBED_DEVICES)))
            unknown = self._final_funnel(activity)["unknown"]
        resumed_at = record.pause_ended_at / 1e9 if record.longest_pause > 0.5e9 else 0
        seconds = max(served_at, resumed_at) - killed_at
        return Failover(seconds, unknown, max(0, self._devices - record.started - unknown))

    def kill_registry(self) -> float:
        """Seconds from the kill until the first success among new registrations, sent every 100 ms."""
        self._heal()
        owner = self.nodes.registry_owner()
        numbers = itertools.count(self._devices)
        successes: list[float] = []

        def register() -> None:
            with contextlib.suppress(Refused):
                self.producer.request("devices", workload.device(next(numbers)).encode(), seconds=0)
                successes.append(time.monotonic())

        def probe() -> bool:
            pool.submit(register)
            return bool(successes)

        with self._phase(f"kill-registry ({owner})"), ThreadPoolExecutor(64) as pool:
            killed_at = time.monotonic()
            self.nodes.stop([owner], kill=True)
            wait_for("a registration to succeed", probe, pause=0.1)
        return min(successes) - killed_at

    def _probe(self, activity: str, number: int) -> float:
        """Returns when the node that would hold an unknown device's card has responded to a request for it."""
        device = {"user": f"probe-{number}", "device": f"probe-{number}"}
        self.producer.request(f"activities/{activity}/tokens/remove", workload.encode(device))
        return time.monotonic()

    def _heal(self) -> None:
        for name in set(NAMES) - set(self.nodes.pids):
            self.nodes.start_node(name)
        self.nodes.wait_until_healthy()

    def _has_everyone(self, goals: int) -> bool:
        return self._record.reached[goals] == len(self._on_tokens) + 1

    def _final_funnel(self, activity: str) -> dict[str, Any]:
        wait_for("the start to finish", lambda: not self.producer.funnel(activity)["in_progress"], pause=0.25)
        funnel = self.producer.funnel(activity)
        print(f"  funnel: {funnel}")
        return funnel

    @contextlib.contextmanager
    def _phase(self, name: str) -> Iterator[None]:
        record = self._record
        try:
            with phase(name, self.nodes.pids | {"apns": self._apns.pid}):
                yield
            print(f"  largest node: {self.nodes.memory() / 1e6:.0f} MB")
        finally:
            scores = record.reached[: self._score + 1]
            print(f"  APNs: {record.started:,} started, {record.on_channel:,} on a channel, scores {scores}")
            self.producer.print_retries()
