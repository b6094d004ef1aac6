"""Builds and runs mock_apns.c, reads its record, and measures h2load against it."""

import contextlib
import ctypes
import mmap
import os
import re
import secrets
import subprocess
import tempfile
from pathlib import Path

from workload import token

HERE = Path(__file__).resolve().parent
DELAY_MS = 50
DEVICES_MAX = 1 << 24
ANDROIDS_MAX = 1 << 21
CARDS_MAX = 1 << 21
SCORES = 16


class Label(ctypes.Structure):
    """What a device's last start said. `age_ms` is its age on arrival, or 65,535 if it carried no time."""

    _fields_ = (("is_on_channel", ctypes.c_bool), ("generation", ctypes.c_uint8), ("age_ms", ctypes.c_uint16))


class AndroidPhone(ctypes.Structure):
    _fields_ = (("messages", ctypes.c_uint32), ("timestamp", ctypes.c_uint32), ("serial", ctypes.c_uint32))


class FCMRecord(ctypes.Structure):
    """`peak` is the most messages in any 60 s. `sample` is the last request body for device 0."""

    _fields_ = (
        ("messages", ctypes.c_int64),
        ("peak", ctypes.c_int64),
        ("in_window", ctypes.c_int64),
        ("window_end_ms", ctypes.c_int64),
        ("by_millisecond", ctypes.c_uint32 * 60_001),
        ("sample", ctypes.c_char * 1024),
        ("phones", AndroidPhone * ANDROIDS_MAX),
    )


class Record(ctypes.Structure):
    """The `record` of mock_apns.c. `reached[n]` counts the destinations that have been sent n goals or more."""

    _fields_ = (
        ("started", ctypes.c_int64),
        ("started_twice", ctypes.c_int64),
        ("on_channel", ctypes.c_int64),
        ("starts_answered", ctypes.c_int64),
        ("start_answered_at", ctypes.c_int64),
        ("start_received_at", ctypes.c_int64),
        ("longest_pause", ctypes.c_int64),
        ("pause_ended_at", ctypes.c_int64),
        ("reached", ctypes.c_int64 * SCORES),
        ("reached_at", ctypes.c_int64 * SCORES),
        ("alerts", ctypes.c_int64),
        ("updates_answered", ctypes.c_int64),
        ("updates_received", ctypes.c_int64),
        ("management_requests", ctypes.c_int64),
        ("pushes", ctypes.c_int64),
        ("update_answered_at", ctypes.c_int64 * (1 << 20)),
        ("starts", ctypes.c_uint8 * DEVICES_MAX),
        ("next_score", ctypes.c_uint8 * DEVICES_MAX),
        ("labels", Label * DEVICES_MAX),
        ("fcm", FCMRecord),
        ("channels", ctypes.c_uint32 * CARDS_MAX),
        ("device_serials", ctypes.c_uint32 * CARDS_MAX),
        ("channel_serials", ctypes.c_uint32 * CARDS_MAX),
    )

    def shown(self, device: int) -> int:
        """The serial of the last update for the device's card, by channel, token or FCM."""
        if channel := self.channels[device]:
            return self.channel_serials[channel]
        return self.fcm.phones[device].serial or self.device_serials[device]

    def has_reached_channel(self, goals: int) -> bool:
        return self.next_score[DEVICES_MAX - 1] > goals


class MockAPNs:
    """Listens on loopback until `stack` closes."""

    STREAMS: int = 1000
    DELAY_MS: int = DELAY_MS

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.directory: Path = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="carillon-apns-")))
        self._prepare()
        memory = os.memfd_create("record")
        stack.callback(os.close, memory)
        os.ftruncate(memory, ctypes.sizeof(Record))
        self.record: Record = Record.from_buffer(mmap.mmap(memory, 0))
        server = stack.enter_context(subprocess.Popen(
            ["./mock_apns", "server.pem", "server.key", str(self.DELAY_MS), f"/dev/fd/{memory}", str(self.STREAMS)],
            cwd=self.directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pass_fds=[memory],
        ))
        assert server.stdout
        self.pid: int = server.pid
        self.port: int = int(server.stdout.readline())

    def library(self, source: Path, *flags: str) -> str:
        """Builds a library for LD_PRELOAD."""
        self._run(f"cc -O2 -shared -fPIC -o {source.stem}.so", source, *flags)
        return str(self.directory / f"{source.stem}.so")

    def reset(self) -> None:
        """Call it only while nothing is being sent."""
        ctypes.memset(ctypes.addressof(self.record), 0, ctypes.sizeof(Record))

    def h2load(self, requests: int, kind: str, body: bytes, connections: int) -> float:
        """Seconds that h2load needs for these pushes, with 1,000 streams per connection."""
        paths = [f"/3/device/{token(kind, number)}" for number in range(1000)]
        headers = [
            f"authorization: bearer {secrets.token_urlsafe(138)}", "apns-push-type: liveactivity", "apns-priority: 10",
            "apns-topic: com.example.football.push-type.liveactivity", "apns-expiration: 1767225600",
        ]
        return self._h2load(requests, paths, headers, body, connections)

    def _h2load(self, requests: int, paths: list[str], headers: list[str], body: bytes, connections: int) -> float:
        (self.directory / "addresses").write_text("".join(f"https://127.0.0.1:{self.port}{path}\n" for path in paths))
        (self.directory / "body").write_bytes(body)
        output = self._run(
            f"h2load -n {requests} -c {connections} -m {self.STREAMS} -i addresses -d body",
            *(f"--header={header}" for header in headers),
        )
        self.reset()
        rate = re.search(r"finished in \S+, ([\d.]+) req/s", output)
        if not rate or f" {requests} succeeded" not in output:
            raise RuntimeError(f"h2load failed:\n{output}")
        return requests / float(rate[1])

    def _prepare(self) -> None:
        server = HERE.parent / "CBaseline"
        self._run(
            "cc -O2 -o mock_apns -I", server / "include", HERE / "mock_apns.c", server / "neutral_server.c",
            "-lnghttp2", "-lssl", "-lcrypto", "-ljemalloc",
        )
        for key in ("server.key", "provider.p8"):
            self._run(f"openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out {key}")
        self._run(
            "openssl req -x509 -key server.key -out server.pem -days 365 -subj /CN=localhost"
            " -addext subjectAltName=DNS:localhost"
        )

    def _run(self, command: str, *more: str | Path) -> str:
        return subprocess.check_output([*command.split(), *more], cwd=self.directory, text=True)
