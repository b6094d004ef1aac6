"""Builds and runs http_load.c."""

import json
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent


@dataclass
class Result:
    served: int
    unserved: int
    # The number of 503 responses, after which the request was repeated.
    unavailable: int
    seconds: float
    p50: float
    p99: float

    def __str__(self) -> str:
        return (
            f"{self.served:,} served in {self.seconds:.1f} s, p50 {self.p50 * 1000:.1f} ms, "
            f"p99 {self.p99 * 1000:.1f} ms, {self.unavailable:,} x 503"
        )


def post(path: str, bearer: str, body: str, closes: bool = False) -> str:
    """A request with the header fields that URLSession sends. A proxy that `closes` adds one."""
    return (
        f"POST /v1/apps/football/{path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        "Accept: */*\r\nAccept-Language: en-GB,en;q=0.9\r\nAccept-Encoding: gzip, deflate, br\r\n"
        f"User-Agent: Football/1 CFNetwork/1568.300.101 Darwin/24.2.0\r\nAuthorization: Bearer {bearer}\r\n"
        f"Connection: {'close' if closes else 'keep-alive'}\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    )


class HTTPLoad:
    """Prepared requests, which can be sent more than once. `directory` holds those of one load at a time."""

    def __init__(self, directory: Path, requests: Iterable[str]) -> None:
        self._program: Path = directory / "http_load"
        self._file: Path = directory / "requests"
        if not self._program.exists():
            subprocess.run(["cc", "-O2", "-o", self._program, HERE / "http_load.c", "-lssl", "-lcrypto"], check=True)
        with self._file.open("w", newline="") as file:
            file.writelines(request + "\0" for request in requests)

    def send(self, connections: str, per_second: float, ports: Iterable[int]) -> Result:
        """`connections` is kept, plain or tls."""
        command = [self._program, connections, str(per_second), self._file, *map(str, ports)]
        return Result(**json.loads(subprocess.check_output(command)))

    def send_all(self, connections: str, per_second: float, ports: Iterable[int]) -> Result:
        """Fails unless every request is served."""
        result = self.send(connections, per_second, ports)
        if result.unserved:
            raise RuntimeError(f"{result.unserved:,} requests failed; {result}")
        print(f"  {result}")
        return result
