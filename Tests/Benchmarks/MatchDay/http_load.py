"""Builds and runs http_load.c."""

import itertools
import json
import subprocess
import weakref
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
_LOADS = itertools.count()


@dataclass
class Result:
    requests: int
    # Served without a 503 before.
    served_at_once: int
    # The number of 503 responses, after which the request was repeated.
    unavailable: int
    seconds: float
    # Of each request that was served in the end.
    latencies: list[float]
    # How many acks of `put` had each `result`.
    results: Counter[str] = field(default_factory=Counter)

    @property
    def served(self) -> int:
        return len(self.latencies)

    def percentile_ms(self, share: float) -> float | None:
        return sorted(self.latencies)[int(self.served * share)] * 1000 if self.latencies else None

    def __add__(self, other: "Result") -> "Result":
        return Result(**{name: value + getattr(other, name) for name, value in vars(self).items()})

    def __str__(self) -> str:
        p50, p99 = (self.percentile_ms(share) or 0 for share in (0.5, 0.99))
        return (
            f"{self.served:,} of {self.requests:,} served in {self.seconds:.1f} s, p50 {p50:.1f} ms, "
            f"p99 {p99:.1f} ms, {self.unavailable:,} x 503"
        )


def post(path: str, bearer: str, body: str, closes: bool = False, event_id: str = "") -> str:
    return _request("POST", path, bearer, body, closes, event_id)


def put(path: str, bearer: str, body: str) -> str:
    return _request("PUT", path, bearer, body)


def _request(method: str, path: str, bearer: str, body: str, closes: bool = False, event_id: str = "") -> str:
    """A request with the header fields that URLSession sends. A proxy that `closes` adds one."""
    key = f"Idempotency-Key: {event_id}\r\n" if event_id else ""
    return (
        f"{method} /v1/apps/football/{path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        "Accept: */*\r\nAccept-Language: en-GB,en;q=0.9\r\nAccept-Encoding: gzip, deflate, br\r\n"
        f"User-Agent: Football/1 CFNetwork/1568.300.101 Darwin/24.2.0\r\nAuthorization: Bearer {bearer}\r\n{key}"
        f"Connection: {'close' if closes else 'keep-alive'}\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    )


class HTTPLoad:
    """Prepared requests, which can be sent more than once, `in_flight` at a time at most."""

    def __init__(self, directory: Path, requests: Iterable[str], in_flight: int = 240) -> None:
        self._program: Path = directory / "http_load"
        self._file: Path = directory / f"requests-{next(_LOADS)}"
        self._in_flight: int = in_flight
        weakref.finalize(self, self._file.unlink, missing_ok=True)
        if not self._program.exists():
            subprocess.run(["cc", "-O2", "-o", self._program, HERE / "http_load.c", "-lssl", "-lcrypto"], check=True)
        with self._file.open("w", newline="") as file:
            file.writelines(request + "\0" for request in requests)

    def send(self, connections: str, per_second: float, ports: Iterable[int]) -> Result:
        """`connections` is kept, plain or tls."""
        if not self._file.stat().st_size:
            return Result(0, 0, 0, 0, [])
        command = (self._program, connections, per_second, self._in_flight, self._file, *ports)
        fields = json.loads(subprocess.check_output([str(word) for word in command]))
        return Result(**fields | {"results": +Counter(fields["results"])})

    def send_all(self, connections: str, per_second: float, ports: Iterable[int]) -> Result:
        """Fails unless every request is served."""
        result = self.send(connections, per_second, ports)
        if result.served < result.requests:
            raise RuntimeError(f"requests failed: {result}")
        print(f"  {result}")
        return result
