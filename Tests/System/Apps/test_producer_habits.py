"""What scripts and plain ZeroMQ producers ordinarily do: exit at once, stop reading, reconnect, share a routing ID."""

import json
import os
import re
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

import zmq
import zmq.auth
from harness import BINARY, ROOT
from harness.phones import PhoneBench
from harness.waiting import wait_for

# It has more unread responses than libzmq's default limit when the node goes away.
SLOW_READER = """
import json, sys, time, zmq
endpoint, options = json.loads(sys.stdin.readline())
socket = zmq.Context().socket(zmq.DEALER)
for name, value in options.items():
    setattr(socket, name, value.encode() if isinstance(value, str) else value)
socket.connect(endpoint)
for seq, command in enumerate(["hello"] + ["ping"] * 3000):
    socket.send_multipart([b"CRL1", json.dumps({"command": command, "seq": seq}).encode()])
sys.stdin.readline()
time.sleep(5 * socket.heartbeat_ivl / 1000)
count = 0
while socket.poll(0 if count > 3000 else 10_000):
    count += len(socket.recv_multipart()) // 2
print(count)
"""


def put(name, **body):
    header = {"command": "put", "seq": 1, "app": "cricket", "activity": name}
    return [b"CRL1", json.dumps(header).encode(), json.dumps({"state": {"n": 1}} | body).encode()]


class Bench(PhoneBench):
    def __init__(self, **variables):
        super().__init__(BINARY)
        self.set(**variables)

    def start(self):
        super().start()
        access = json.loads(self.run("keys export"))
        [node] = access["nodes"]
        self.endpoint = node["endpoint"]
        self.curve = {
            "curve_publickey": access["public_key"], "curve_secretkey": access["secret_key"],
            "curve_serverkey": node["server_key"],
        }

    def connect(self, context, **options):
        socket = context.socket(zmq.REQ)
        for name, value in ({key: text.encode() for key, text in self.curve.items()} | options).items():
            setattr(socket, name, value)
        socket.connect(self.endpoint)
        return socket

    def wait_for_status(self, text):
        wait_for(text, lambda: text in self.attempt("status").stdout, pause=0.5)

    def messages(self):
        [node] = json.loads(self.run("status -o json", statuses=(0, 5)))["nodes"]
        return node["status"]["stages"]["ingest"]["messages"]

    def use_up_admin_connections(self, context):
        public, secret = zmq.auth.load_certificate(self.directory / "data/keys/admin/ops.key_secret")
        for _ in range(200):
            with self.connect(context, curve_publickey=public, curve_secretkey=secret, linger=0) as socket:
                socket.send_multipart([b"CRL1", b'{"command":"ping","seq":1}'])
                if not socket.poll(200):
                    return


class ProducerHabitTests(unittest.TestCase):
    def test_scripts_that_exit_at_once_and_workers_with_one_routing_id(self):
        with Bench() as bench, zmq.Context() as context:
            bench.start()
            # The event log names at most 20 refusals of a kind in a minute.
            names = {f"script/{number}" for number in range(20)}
            for name in names:
                with zmq.Context() as own, bench.connect(own, linger=60_000) as socket:
                    socket.send_multipart(put(name))

            # A machine that stalls the node for seconds makes it refuse some, which it then has to log.
            def accounted_for():
                text = bench.run("activity list -o json") + bench.run("log --failed -o json")
                return names <= set(re.findall(r"script/\d+", text))

            wait_for("every script's request", accounted_for, pause=1)

            with bench.connect(context, routing_id=b"worker", linger=0, rcvtimeo=60_000) as first:
                first.send_multipart(put("match/1"))
                first.recv_multipart()
                others = [bench.connect(context, routing_id=b"worker", linger=0) for _ in range(8)]
                try:
                    bench.wait_for_status("set a ZeroMQ routing ID and delivered no request; above 64")
                finally:
                    for socket in others:
                        socket.close()
            wait_for("the log", lambda: "ROUTING_ID" in bench.log())

    def test_the_options_of_the_protocol_page_survive_a_producer_that_stops_reading(self):
        page = (ROOT / "Docs/Protocol/Producer.md").read_text()
        options = {name.lower(): int(value) for name, value in re.findall(r"\n\| `([A-Z_]+)` \| (\d+) \|", page)}
        options["heartbeat_ivl"] //= 50
        with Bench() as bench:
            bench.start()
            before = bench.messages()
            command = [sys.executable, "-c", SLOW_READER]
            with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as producer:
                self.addCleanup(producer.kill)
                print(json.dumps([bench.endpoint, options | bench.curve]), file=producer.stdin, flush=True)
                wait_for("the requests", lambda: bench.messages() > before + 3000, pause=0.5)
                bench.stop(bench.names, kill=False)
                output, _ = producer.communicate("\n")
            self.assertEqual(producer.returncode, 0)
            self.assertGreater(int(output), 1000)

    def test_whoever_hits_the_limit_on_new_connections_learns_its_name(self):
        limits = {"CARILLON_PRODUCER_SERVER_CONNECTIONS": "2", "CARILLON_PRODUCER_SERVER_CONNECTIONS_PER_MINUTE": "1"}
        with Bench(**limits) as bench:
            bench.start()
            results = (bench.attempt("activity list --as server --timeout 3s") for _ in range(20))
            refused = next(result for result in results if "connections_per_minute" in result.stderr)
            self.assertEqual(refused.returncode, 69, refused.stderr)
            text = "server has reached its limit `connections_per_minute` = 1"
            bench.wait_for_status(text)
            wait_for("the log", lambda: re.search(f"connection refused.*{text}", bench.log()))

    def test_a_script_of_admin_commands_succeeds_and_one_command_does_the_same(self):
        """`soak.sh --scenarios habits` runs it with 200 commands."""
        count = int(os.environ.get("CARILLON_SCRIPT_COMMANDS", "4"))
        with Bench() as bench, zmq.Context() as context:
            bench.start()
            with bench.connect(context, linger=0, rcvtimeo=60_000) as socket:
                for number in range(count + 12):
                    for body in [{"revision": 9}] + 3 * [{"revision": 1, "state": {"n": 2}}]:
                        while True:
                            socket.send_multipart(put(f"order/{number}", **body))
                            if "retry_ms" not in json.loads(socket.recv_multipart()[1]):
                                break
                socket.send_multipart(put("order/right", revision=9))
                socket.recv_multipart()

            # Each of these makes three requests.
            sessions = bench.log().count('"client":"carillon"')
            for _ in range(4):
                bench.run("activity reset --prefix order/ --dry-run")
            self.assertLess(bench.log().count('"client":"carillon"') - sessions, 8)

            bench.use_up_admin_connections(context)
            with ThreadPoolExecutor(4) as pool:
                resets = pool.map(bench.attempt, [f"activity reset --yes order/{number}" for number in range(count)])
                self.assertIn("is paused", bench.attempt("app pause cricket").stderr)
                for result in resets:
                    self.assertEqual((result.returncode, "Reset 1 activity" in result.stderr), (0, True), result)

            listed = bench.attempt("app resume cricket --dry-run").stderr
            [command] = re.findall(r"reset 12 activities at once: carillon (.*)", listed)
            self.assertIn("Reset 12 activities", bench.attempt(command).stderr)
            self.assertNotIn("order/", bench.attempt("app resume cricket --dry-run").stderr)
            self.assertIn("No running channel", bench.attempt("channel reset --not-applied --yes").stderr)

            (bench.directory / "ops.token").write_text("\n")
            result = bench.attempt(f"status --url {bench.url} --token-file ops.token")
            self.assertIn("the token file ops.token is empty", result.stderr)


if __name__ == "__main__":
    unittest.main()
