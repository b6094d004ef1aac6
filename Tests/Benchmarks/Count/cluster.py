"""Nodes under callgrind."""

import contextlib
import http.client
import json
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from callgrind import CALLGRIND, Cost, functions_apart, read_threads
from commands import ENV, run, wait_for
from configuration import PHONE_SECRET, configuration
from mock_apns import APNS_PORT
from payloads import compact


class Cluster:
    def __init__(self, stack, home, mock, binary, name, size, keep):
        self.dir = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=home)))
        self.stack, self.mock, self.binary, self.name, self.keep = stack, mock, binary, name, keep
        (self.dir / "slow").write_bytes(bytes(8))
        (self.dir / "cluster.toml").write_text(configuration(size))
        (self.dir / "phone.secret").write_text(PHONE_SECRET)
        for file in "server.pem", "provider.p8":
            shutil.copy(home / file, self.dir)
        for role, who in [("admin", "ops"), ("producer", "z")] + [("node", f"n{n}") for n in range(1, size + 1)]:
            self.carillon("keys", "new", "--role", role, who)
        self.token = re.findall(r"crl_\w+", self.carillon("keys", "new", "--role", "producer", "--http", "p"))[0]
        self.pids, apart = [], functions_apart(binary)
        for n in range(1, size + 1):
            log = stack.enter_context((self.dir / f"n{n}.log").open("w"))
            node = stack.enter_context(subprocess.Popen(
                CALLGRIND + ["--instr-atstart=no", "--separate-threads=yes", f"--callgrind-out-file={name}.n{n}",
                             f"--vgdb-prefix={self.dir}/vgdb",
                             *(f"--dump-{when}={f}" for when in ("before", "after") for f in apart),
                             binary, "node", "--name", f"n{n}"],
                cwd=self.dir, env=ENV | {"LD_PRELOAD": str(home / "slow.so")}, stdout=log, stderr=log))
            stack.callback(node.kill)
            self.pids.append(node.pid)
        self.carillon("status", "--exit-when-healthy", "--within", "600s")
        wait_for(lambda: size == 1 or self.is_balanced(size), "the shards to spread")
        time.sleep(1)  # a node that has noticed a pause refuses requests for half a second
        with open(self.dir / "slow", "r+b") as file:
            file.write(struct.pack("q", time.monotonic_ns()))

    def carillon(self, *words):
        return run(self.dir, self.binary, *words)

    def is_balanced(self, size):
        time.sleep(2)
        owners = [s["owner"] for s in json.loads(self.carillon("shards", "--all", "-o", "json"))]
        return min(owners.count(f"n{n}") for n in range(1, size + 1)) > 0.99 * 4096 / size

    def connect(self):
        return contextlib.closing(http.client.HTTPConnection("127.0.0.1", APNS_PORT + 13, timeout=120))

    def post(self, path, body, **headers):
        headers["Authorization"] = "Bearer " + self.token
        headers["Content-Type"] = "application/x-ndjson" if isinstance(body, list) else "application/json"
        data = b"".join(compact(line) + b"\n" for line in body) if isinstance(body, list) else compact(body)
        with self.connect() as connection:
            connection.request("POST", "/v1/apps/a/" + path, data, headers)
            response = connection.getresponse()
            text = response.read().decode()
        lines = [json.loads(line) for line in text.splitlines()]
        if response.status >= 300 or any(line.get("refused") for line in lines):
            sys.exit(f"{path}: {text[:300]}")
        return lines[0]

    def register(self, path, line, numbers):
        for first in range(0, len(numbers), 1000):
            self.post(path, [{"user": f"u{n}", "device": f"d{n}"} | line(n) for n in numbers[first:first + 1000]])

    def deliver(self, path, body, event, audience):
        goal = self.mock.requests + audience
        self.post(path, body, **{"Idempotency-Key": event})
        wait_for(lambda: self.mock.requests >= goal, "pushes")
        outcome = self.post(path, body, **{"Idempotency-Key": event, "Prefer": "wait=60"})
        if (outcome.get("outcome"), outcome.get("reached")) != ("apns_accepted", audience):
            sys.exit(f"{event}: {outcome}")

    def send_command(self, *command):
        for pid in self.pids:
            run(self.dir, "vgdb", f"--vgdb-prefix={self.dir}/vgdb", f"--pid={pid}", *command)

    def rest(self):
        """Waits until the nodes have written their last outcomes."""
        def ticks():
            fields = [Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in self.pids]
            return sum(int(f[11]) + int(f[12]) for f in fields)
        before = -100
        while (now := ticks()) > before + 2 * len(self.pids):
            before = now
            time.sleep(1.5)

    def count(self, warm_up, work, operations):
        """Runs `work`, and returns its cost. `warm_up` lets callgrind translate the code first."""
        self.send_command("instrumentation", "on")
        warm_up()
        self.rest()
        self.send_command("dump")
        earlier, before = set(self.dir.iterdir()), self.mock.requests
        work()
        self.rest()
        self.send_command("dump")
        note = f"{self.mock.requests - before} pushes for {operations} operations"
        files = set(self.dir.glob(f"{self.name}.n*.*-*")) - earlier
        return Cost(note, operations, *read_threads(files, self.keep))
