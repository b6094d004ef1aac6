"""The phones' replies to a start, first alone for their cost and then amid goals."""

import random
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from http_load import HTTPLoad, Result
from match import Match
from mock_apns import Label, MockAPNs
from report import phase
from singles import Singles

PHONES_PER_SECOND = 100_000 / 60
# They reply for as long as three goals take.
PHONES_AMID_GOALS = 25_000
# Goals use up the channel's burst, which must refill before further ones can be compared with them.
HALF_TIME_SECONDS = 4
# Lists are relayed and stored after their responses, which belongs to their cost.
SETTLE_SECONDS = 0.5

Kit = Callable[[int, Label], list[str]]


@dataclass
class Replies:
    phones: int
    silent: int
    # Seconds of all nodes, from the part without goals.
    cpu_per_phone: float
    alone: Result
    amid_goals: Result
    goals: list[float]
    singles: list[float]


class KitLoad:
    """Each `play` takes `count` other phones from all over the audience. Each request has a new plain connection."""

    def __init__(
        self, match: Match, singles: Singles, apns: MockAPNs, devices: int, count: int, connections: int
    ) -> None:
        self._match: Match = match
        self._singles: Singles = singles
        self._apns: MockAPNs = apns
        self._connections: int = connections
        numbers = random.Random(1).sample(range(devices), 2 * count)
        self._samples: list[list[int]] = [numbers[:count], numbers[count:]]

    def play(self, kit: Kit) -> Replies:
        second_half_at = time.monotonic() + HALF_TIME_SECONDS
        labels, nodes = self._apns.record.labels, self._match.nodes
        phones = [kit(number, labels[number]) for number in self._samples.pop()]
        count_alone = len(phones) - min(PHONES_AMID_GOALS, len(phones) // 2)
        send_alone, send_amid_goals = self._prepare(phones[:count_alone]), self._prepare(phones[count_alone:])
        with phase(f"phones alone, {kit.__name__}", nodes.pids | {"apns": self._apns.pid}) as usage:
            alone = send_alone()
            time.sleep(SETTLE_SECONDS)
        print(f"  {alone}")
        time.sleep(max(0, second_half_at - time.monotonic()))
        self._match.wait_for_kick_off()
        with self._singles.running() as latencies, ThreadPoolExecutor(1) as thread:
            sending = thread.submit(send_amid_goals)
            goals, amid_goals = self._match.goals(), sending.result()
        print(f"  {amid_goals}")
        cpu_per_phone = usage.total(nodes.pids) / count_alone
        return Replies(len(phones), phones.count([]), cpu_per_phone, alone, amid_goals, goals, latencies)

    def _prepare(self, phones: list[list[str]]) -> Callable[[], Result]:
        requests = [request for phone in phones for request in phone]
        load = HTTPLoad(self._apns.directory, requests, self._connections)
        per_second = PHONES_PER_SECOND * len(requests) / len(phones)
        return lambda: load.send("plain", per_second, self._match.nodes.phone_ports)
