"""Backups, bulk loads and the HTTP requests that carry them, on real nodes. The data is generated from seeds."""

import contextlib
import http.client
import json
import random
import re
import signal
import struct
import time
import unittest
from collections.abc import Callable, Iterator
from typing import Any

import zmq
import zmq.auth
from harness import APP, BINARY, RELEASES, Cluster, wait_for

ALPHABETS = ["abcdefghij0123456789", 'a"\\/,:{}[] ', "aäß€𝄞\ufeff\u2028"]


def name(rng: random.Random, bytes_max: int) -> str:
    text = "".join(rng.choices(rng.choice(ALPHABETS), k=rng.choice([1, 8, bytes_max])))
    return text.encode()[:bytes_max].decode(errors="ignore")


def largest_device() -> dict[str, Any]:
    quotes = '"' * 124
    tokens = [{"kind": "start", "token": f"{n:02x}" * 256, "attributes_type": f"{n:04}{quotes}"} for n in range(32)]
    topics = [f"{n:04}{quotes}" for n in range(1000)]
    return {"user": f"user{quotes}", "device": f"name{quotes}", "topics": topics, "tokens": tokens}


def update(note: str = "") -> dict[str, Any]:
    return {"aps": {"event": "update", "content-state": {"note": note}}}


def records(export: str) -> list[str]:
    """Two clusters have different shards, and so export in different orders."""
    lines = [json.loads(line) for line in export.split("\n")[1:-2]]
    return sorted(json.dumps(line | {"topics": sorted(line.get("topics", []))}, sort_keys=True) for line in lines)


class BackupNodes(Cluster):
    def __init__(self, count: int) -> None:
        super().__init__(BINARY, RELEASES / "0.3", count)

    def start(self) -> None:
        super().start()
        (self.directory / "token").write_text(self._token)
        self.url: str = "--url http://{}:{} --token-file token".format(*self.address("n1", "HTTP"))

    def load(self, path: str, lines: list[dict[str, Any]]) -> None:
        body = "\n".join(json.dumps(line) for line in lines)
        with self.open(f"POST {APP}/{path}", body) as response:
            text = response.read().decode()
        results = [json.loads(line) for line in text.strip().split("\n")]
        refused = [result for result in results if result.get("refused") or result.get("status", 0) >= 300]
        assert response.status < 300 and not refused, str(refused or text)[:500]

    def generate(self, rng: random.Random, count: int) -> None:
        devices = [
            {"user": f"{n}{name(rng, 120)}", "device": name(rng, 128), "start_token": rng.randbytes(32).hex()}
            | {"topics": list({name(rng, 128) for _ in range(rng.randrange(4))})}
            for n in range(count)
        ]
        self.load("devices", [*devices, largest_device()])
        events = [
            {"activity": f"a{n}", "id": "e", "payload": update(name(rng, rng.randrange(1, 600)))} for n in range(200)
        ]
        self.load("events", events)
        tokens = [{"token": rng.randbytes(rng.randrange(8, 200)).hex(), "user": name(rng, 128)} for _ in range(count)]
        self.load("activities/waiting/tokens", [token | {"device": str(n)} for n, token in enumerate(tokens)])

    @contextlib.contextmanager
    def session(self) -> Iterator[Callable[[list[bytes]], list[bytes]]]:
        keys = self.directory / "data/keys"
        with zmq.Context() as context, context.socket(zmq.DEALER) as socket:
            socket.linger, socket.rcvtimeo = 0, 60_000
            socket.curve_publickey, socket.curve_secretkey = zmq.auth.load_certificate(
                next(keys.rglob("ops.key_secret"))
            )
            socket.curve_serverkey = zmq.auth.load_certificate(next(keys.rglob("n1.key")))[0]
            socket.connect("tcp://{}:{}".format(*self.address("n1", "PRODUCERS")))

            def send(frames: list[bytes]) -> list[bytes]:
                socket.send_multipart(frames)
                return socket.recv_multipart()

            send([b"CRL1", b'{"command":"hello","seq":0}'])
            yield send

    def post_frames(self, frames: list[bytes]) -> list[bytes]:
        body = struct.pack(">H", len(frames)) + b"".join(struct.pack(">I", len(frame)) + frame for frame in frames)
        with self.open("POST /v1/requests", body) as response:
            rest, answer = response.read()[2:], []
        assert response.status == 200, rest
        while rest:
            end = 4 + struct.unpack(">I", rest[:4])[0]
            answer.append(rest[4:end])
            rest = rest[end:]
        return answer

    def exchange(self, send: Callable[[list[bytes]], list[bytes]], frames: list[bytes]) -> list[bytes]:
        """Follows the protocol when a busy machine has paused the node: waits as told, or greets again."""
        for _ in range(20):
            response = send(frames)
            header = json.loads(response[1])
            if header.get("slug") == "hello-required":
                send([b"CRL1", b'{"command":"hello","seq":0}'])
            elif "retry_ms" in header:
                time.sleep(header["retry_ms"] / 1000)
            else:
                break
        return response

    @contextlib.contextmanager
    def paused(self, name: str) -> Iterator[None]:
        self.signal(name, signal.SIGSTOP)
        try:
            yield
        finally:
            self.signal(name, signal.SIGCONT)

    def start_with_faulty_disks(self) -> None:
        self.set_clock(int(time.time()))
        for name in self.names:
            (self.directory / f"{name}.machine").write_bytes(bytes(16))
        self.start()

    def fill_disk(self, name: str) -> None:
        with (self.directory / f"{name}.machine").open("r+b") as state:
            state.write(struct.pack("qq", 0, 1))

    def _spawn(self, name: str, arguments: list[str]) -> None:
        if (self.directory / f"{name}.machine").exists():
            self.override("MACHINE_FILE", str(self.directory / f"{name}.machine"))
        super()._spawn(name, arguments)

    def wait_for_status(self, text: str) -> None:
        wait_for(text, lambda: text in self.run("status", statuses=tuple(range(99))))

    def await_full_disks(self) -> None:
        for number in range(6):
            with self.open(f"POST {APP}/activities/refused-{number}/events", update(), "e") as response:
                assert response.status >= 500
        self.wait_for_status(" 0 of 4097")


class OneNodeTests(unittest.TestCase):
    nodes: BackupNodes

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(BackupNodes(1))
        cls.nodes.start()

    def test_requests_of_every_length_get_the_same_response_over_both(self) -> None:
        """The lengths are part of the HTTP body, and so is every byte that text would treat specially."""
        rng = random.Random(45)
        with self.nodes.session() as send:
            for length in [*range(1, 1100), *rng.sample(range(1100, 65_000), 100), 0xBBEF, 0xFEFF]:
                header = {"command": "devices", "seq": 1, "app": "cricket", "action": "update"}
                line = json.dumps({"device": "d", name(rng, 20): 1}, ensure_ascii=False).encode()
                frames = [b"CRL1", json.dumps(header).encode(), line.ljust(length) if length % 2 else b"\xff" * length]
                if length == 500:
                    with self.nodes.paused("n1"):
                        time.sleep(2.2)
                over_http = self.nodes.exchange(self.nodes.post_frames, frames)
                over_zeromq = self.nodes.exchange(send, frames)
                self.assertEqual(len(over_http), 3, (length, over_http))
                self.assertEqual(over_http[2:], over_zeromq[2:], (length, over_zeromq[1]))

    def test_prefer_may_come_in_several_lines(self) -> None:
        body = json.dumps(update()).encode()
        self.nodes.call(f"PUT {APP}/channels/preferred")
        with contextlib.closing(http.client.HTTPConnection(*self.nodes.address("n1", "HTTP"))) as connection:
            connection.putrequest("POST", f"{APP}/channels/preferred/events")
            token = (self.nodes.directory / "token").read_text()
            for field in (
                ("Authorization", f"Bearer {token}"),
                ("Idempotency-Key", "e"),
                ("Content-Length", len(body)),
                ("Prefer", "return=minimal"),
                ("Prefer", "wait=60"),
            ):
                connection.putheader(*field)
            connection.endheaders(body)
            self.assertEqual(json.load(connection.getresponse())["outcome"], "apns_accepted")

    def test_a_broken_array_reports_what_was_not_read(self) -> None:
        items = [json.dumps({"user": "broken", "device": "d", "language": "de"})] * 1000
        stray = [*items[:10], '{"device":"a"b"}', *items[11:]]
        for text, resume in (("[" + ",".join(items[:2]) + ",", 3), ("[" + ",".join(stray) + "]", 11)):
            with self.nodes.open(f"POST {APP}/devices", text) as response:
                problem = json.load(response)
            self.assertEqual((response.status, problem["accepted"], problem["resume_line"]), (400, resume - 1, resume))
            for route in ("", self.nodes.url):
                with self.assertRaisesRegex(AssertionError, f"(?s)status 65.*Nothing from item {resume} on was read"):
                    self.nodes.run(f"device add --app cricket --file - {route}", stdin=text)
        with self.nodes.open(f"POST {APP}/activities/cut/tokens", '[{"token":"aa"},{"token":"bb"}') as response:
            self.assertEqual(response.status, 400)

    def test_an_import_brings_back_nothing_of_an_erased_user(self) -> None:
        start = {"event": "start", "attributes-type": "Order", "attributes": {}, "alert": {"title": "A", "body": "B"}}
        for number, user in enumerate(("erased-user", "kept-user")):
            self.nodes.load("devices", [{"user": user, "device": "d", "topics": [user], "start_token": f"e{number}"}])
            payload = {"aps": start | {"content-state": {"address": f"street of {user}"}}}
            self.nodes.call(f"POST {APP}/activities/order-{number}/events?user={user}", payload, "s")
            self.nodes.call(
                f"POST {APP}/activities/shared/tokens", {"token": f"f{number}", "user": user, "device": "d"}
            )
        backup = self.nodes.run("export")
        self.assertIn("street of erased-user", backup)
        self.nodes.call(f"POST {APP}/users/erase", {"user": "erased-user"})
        wait_for("the erasure", lambda: "erased-user" not in self.nodes.run("export"))
        for options in ("", "--resume", self.nodes.url):
            self.nodes.run(f"import - {options}", stdin=backup)
            after = self.nodes.run("export")
            self.assertNotIn("erased-user", after)
            self.assertIn("street of kept-user", after)


class RestoreTests(unittest.TestCase):
    def test_generated_data_comes_back_equal_over_both_routes(self) -> None:
        source = self.enterContext(BackupNodes(1))
        source.start()
        source.generate(random.Random(1), 3000)
        backup = source.run("export")
        self.assertEqual(len(records(backup)), 6201)
        self.assertEqual(records(source.run(f"export {source.url}")), records(backup))
        for count, is_http in ((1, False), (3, True)):
            with BackupNodes(count) as target:
                target.start()
                route = target.url if is_http else ""
                target.run(f"import - --resume {route}", stdin=backup)
                self.assertEqual(records(target.run(f"export {route}")), records(backup))

    def expect_export(self, nodes: BackupNodes, expected: list[str]) -> None:
        after = records(nodes.run(f"export {nodes.url}"))
        self.assertEqual([line for line in after if "refused-" not in line], expected)

    def test_export_works_when_the_only_disk_is_full(self) -> None:
        nodes = self.enterContext(BackupNodes(1))
        nodes.start_with_faulty_disks()
        nodes.generate(random.Random(2), 2500)
        nodes.call(f"PUT {APP}/channels/match")
        before = records(nodes.run("export"))
        nodes.fill_disk("n1")
        nodes.await_full_disks()
        self.expect_export(nodes, before)

    def test_export_with_full_disks_does_not_read_a_replica_that_fell_behind(self) -> None:
        nodes = self.enterContext(BackupNodes(3))
        nodes.start_with_faulty_disks()
        nodes.fill_disk("n1")
        with nodes.open(f"POST {APP}/devices", {"device": "refused-"}):
            nodes.wait_for_status("n1 cannot write")
        wait_for(
            "n1 to own nothing",
            lambda: re.search(r"\nn1 +\w+ +\w+ +\w+ +0 ", nodes.run("status", statuses=tuple(range(99)))),
        )
        nodes.wait_for_status("4097 of 4097")
        nodes.generate(random.Random(3), 2500)
        before = [line for line in records(nodes.run("export")) if "refused-" not in line]
        nodes.fill_disk("n2")
        nodes.fill_disk("n3")
        nodes.await_full_disks()
        self.expect_export(nodes, before)
        nodes.stop(["n2"], kill=True)
        self.expect_export(nodes, before)

    def test_a_reader_with_the_permission_can_only_export(self) -> None:
        nodes = self.enterContext(BackupNodes(1))
        with (nodes.directory / "cluster.toml").open("a") as file:
            file.write("\n[reader.backup]\nexport = true\n")
        for reader in ("backup", "wall"):
            nodes.run(f"keys new --role reader {reader}")
        nodes.start()
        nodes.load("devices", [{"device": "d", "topics": ["t"]}])
        with nodes.open("GET /metrics", listener="PROBES") as response:
            self.assertRegex(response.read().decode(), r"\ncarillon_last_export_timestamp_seconds\S* 0\n")
        backup = nodes.run("export --as backup")
        self.assertEqual(len(records(backup)), 1)
        for command in ("export --as wall", "import - --as backup", "device add --app cricket --file - --as backup"):
            with self.assertRaisesRegex(AssertionError, "not-allowed"):
                nodes.run(command, stdin=backup)

        def last_export() -> float:
            with nodes.open("GET /metrics", listener="PROBES") as response:
                lines = response.read().decode().split("\n")
            return next(float(line.split()[-1]) for line in lines if line.startswith("carillon_last_export"))

        wait_for("the metric", lambda: abs(last_export() - time.time()) < 300)


if __name__ == "__main__":
    unittest.main()
