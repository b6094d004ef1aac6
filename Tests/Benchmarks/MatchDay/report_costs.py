"""The CPU time of a phone's request on three nodes, beside that of nginx for the same requests."""

import contextlib
from collections.abc import Iterable
from pathlib import Path

import phones
import workload
from http_load import HTTPLoad
from match import Match
from mock_apns import MockAPNs
from nginx import Nginx
from report import Report, phase

# The rate of 100,000 phones in a minute. Two CPUs cannot play both ends of as many TLS handshakes.
PER_SECOND = {"kept": 100_000 / 60, "tls": 400}


class ReportCosts:
    def __init__(self, binary: Path, apns: MockAPNs, overrides: dict[str, str], report: Report) -> None:
        self._binary: Path = binary
        self._apns: MockAPNs = apns
        self._overrides: dict[str, str] = overrides
        self._report: Report = report

    def measure(self, count: int) -> None:
        """Sends `count` reports of each form on kept connections, and a fifth as many over TLS."""
        with contextlib.ExitStack() as stack:
            match, nginx = self._started_match(stack, count, "plain"), Nginx(stack, self._apns.directory)
            for form in (phones.LIST, phones.TOKEN, phones.CHECK):
                numbers = workload.on_ios_17(count) if form == phones.TOKEN else range(count)
                cost, reference = self._costs(match, nginx, form, numbers, "kept")
                note = f"{cost / reference:.1f} x nginx ({reference:.0f} us)"
                self._report.compare(f"Request `{form}`, kept connection", cost, None, "us", note)
        with contextlib.ExitStack() as stack:
            match, nginx = self._started_match(stack, count, "tls"), Nginx(stack, self._apns.directory)
            cost, reference = self._costs(match, nginx, phones.LIST, range(count // 5), "tls")
            note = f"{cost / reference:.2f} x nginx ({reference:.0f} us)"
            self._report.add("Request `list`, new TLS connection", cost, 2 * reference, "us", note)

    def _started_match(self, stack: contextlib.ExitStack, devices: int, listener: str) -> Match:
        match = Match(stack, self._binary, self._apns, devices, self._overrides, listener)
        match.register()
        match.start()
        match.producer.publish(phones.ACTIVITY, workload.update())
        return match

    def _costs(
        self, match: Match, nginx: Nginx, form: str, numbers: Iterable[int], connections: str
    ) -> tuple[float, float]:
        """Microseconds for each request, on all nodes and on nginx."""
        load = HTTPLoad(self._apns.directory, (phones.request(form, number) for number in numbers))
        nginx_port = nginx.tls_port if connections == "tls" else nginx.plain_port
        costs = []
        for pids, ports in ((match.nodes.pids, match.nodes.phone_ports), ({"nginx": nginx.pid}, [nginx_port])):
            with phase(f"{form}, {connections}", pids) as usage:
                served = load.send_all(connections, PER_SECOND[connections], ports).served
            costs.append(usage.total(pids) / served * 1e6)
        return costs[0], costs[1]
