"""Plain ZeroMQ producers: `keys export`, REQ sockets and Docs/Examples/producer.py."""

import json
import subprocess
import sys
import unittest

import zmq
from harness import BINARY, RELEASES, ROOT, Cluster
from harness.phones import PhoneBench


def payload(number):
    return json.dumps({"aps": {"event": "update", "content-state": {"n": number}}})


def ask(socket, command, *frames, **fields):
    header = json.dumps({"command": command, "seq": 1} | fields)
    socket.send_multipart([frame.encode() for frame in ("CRL1", header, *frames)])
    return json.loads(socket.recv_multipart()[1])


def publish(socket, number, **fields):
    event = {"seq": number, "app": "cricket", "activity": "match/7", "id": f"e{number}"}
    return ask(socket, "publish", payload(number), **event | fields)


def connect(test, access, **options):
    socket, [node] = test.enterContext(zmq.Context.instance().socket(zmq.REQ)), access["nodes"]
    keys = {"publickey": access["public_key"], "secretkey": access["secret_key"], "serverkey": node["server_key"]}
    options |= {f"curve_{name}": key.encode() for name, key in keys.items()} | {"rcvtimeo": 60_000, "linger": 0}
    for name, value in options.items():
        setattr(socket, name, value)
    socket.connect(node["endpoint"])
    return socket


class ZeroMQTests(unittest.TestCase):
    def test_a_req_socket_gets_one_response_to_each_request(self):
        with PhoneBench(BINARY) as bench:
            bench.set(CARILLON_PRODUCER_SERVER_PREFIXES="match/", CARILLON_PRODUCER_SERVER_CONNECTIONS="2")
            bench.start()
            access = json.loads(bench.run("keys export"))
            self.assertEqual(json.loads(bench.run("keys export server")), access)
            plain, correlated = connect(self, access), connect(self, access, req_correlate=1, req_relaxed=1)
            self.assertNotIn("receipts", ask(correlated, "hello")["capabilities"])
            for number in range(100):
                response = publish([plain, correlated][number % 2], number)
                self.assertEqual((response["command"], response["seq"]), ("ack", number), response)
            self.assertEqual(publish(connect(self, access), 100)["field"], "connections")
            self.assertEqual(publish(plain, 101, activity="order/1")["slug"], "not-allowed")
            self.assertIn("DEALER", publish(plain, 102, receipts=True)["text"])
            for junk in (b"", b'{"command":"ping"}'):
                plain.send(junk)
                self.assertEqual(json.loads(plain.recv_multipart()[1])["command"], "nack")
            self.assertEqual([ask(plain, command)["command"] for command in ("bye", "ping")], ["bye", "pong"])

    def test_the_example_loses_nothing_in_a_failover_and_fails_without_a_quorum(self):
        with Cluster(BINARY, RELEASES / "0.6", 3) as cluster:
            cluster.start()
            owner = json.loads(cluster.run("shards --key cricket/activity/match/7 -o json"))["owner"]
            access, file = json.loads(cluster.run("keys export")), cluster.directory / "producer.json"
            access["nodes"].sort(key=lambda node: node["name"] != owner)
            file.write_text(json.dumps(access))
            command = [sys.executable, ROOT / "Docs/Examples/producer.py", file, "--activity", "match/7"]
            with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as producer:
                print("e0", payload(0), file=producer.stdin, flush=True)
                next(line for line in producer.stdout if line.startswith("outcome"))
                cluster.stop([owner], kill=True)
                output, _ = producer.communicate("".join(f"e{n} {payload(n)}\n" for n in range(1, 11)))
            self.assertEqual((producer.returncode, output.count('"command":"ack"')), (0, 10), output)

            cluster.stop([access["nodes"][1]["name"]], kill=True)
            result = subprocess.run(
                [*command, "--timeout", "1"], input=f"end {payload(11)}", capture_output=True, text=True, check=False
            )
            self.assertEqual(result.returncode, 1)
            self.assertIn("end was not acknowledged", result.stderr)


if __name__ == "__main__":
    unittest.main()
