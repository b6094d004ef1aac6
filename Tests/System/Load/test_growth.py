"""Three nodes on default settings grow, lose a disk and restart under load. DEVICES sets the registry's size."""

import contextlib
import itertools
import json
import os
import shutil
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import APP, BINARY, RELEASES, Cluster, free_ports, wait_for

DEVICES = int(os.environ.get("DEVICES", "1000000"))
ACTIVITIES = 15_000
START = {"event": "start", "attributes-type": "Order", "attributes": {}, "alert": {"title": "Ordered", "body": "Soon"}}


def device(number):
    return {"user": f"u{number}", "device": "d", "start_token": f"{number:0160x}", "topics": [f"t{number % 50}"]}


def payload(step, **fields):
    return {"aps": {"event": "update", "content-state": {"step": step}} | fields}


class Nodes(Cluster):
    log_mode = "a"

    def __init__(self):
        super().__init__(BINARY, RELEASES / "0.6", 3)
        rights = "".join(f'{right} = [""]\n' for right in ("prefixes", "devices", "starts", "topics"))
        with (self.directory / "cluster.toml").open("a") as file:
            file.write(f'[producer.backend]\napps = ["cricket"]\n{rights}')

    def create_keys(self):
        """Requests come from a producer, because an admin's are limited to 100 a second."""
        super().create_keys()
        self._token = json.loads(self.run("keys new --role producer --http backend -o json"))["token"]

    def post(self, path, body, key=""):
        """Retries as a backend would, while a shard moves."""
        def attempt():
            with self.open(f"POST {APP}/{path}", body, key) as response:
                text = response.read()
            assert response.status < 300 or response.status == 503, text
            return b"retry_ms" not in text

        wait_for(path, attempt, pause=0.05)

    def load(self, path, lines):
        lines = map(json.dumps, lines)
        while batch := "\n".join(itertools.islice(lines, 1000)):
            self.post(path, batch)

    def phones(self, count, **fields):
        return self.control("add-devices", count=count, app="com.example.cricket", **fields)["tokens"]

    def push(self, activity, query, body, key):
        """Returns when APNs has accepted the event."""
        def is_sent():
            with self.open(f"GET {APP}/activities/{activity}/events/{key}") as response:
                return b"apns_accepted" in response.read()

        self.post(f"activities/{activity}/events{query}", body, key)
        wait_for(f"the push of {activity}", is_sent, 300, pause=0.05)

    def add_fourth(self):
        ports = zip(("producers", "control", "data"), free_ports(), strict=False)
        listeners = "".join(f'{name} = "tcp://127.0.0.1:{port}"\n' for name, port in ports)
        with (self.directory / "cluster.toml").open("a") as file:
            file.write(f'[node.n4]\ndata_dir = "data/n4"\nzone = "d"\n{listeners}')
        self.run("keys new --role node n4")
        self.start_node("n4")

    def await_balance(self, count):
        def is_balanced():
            report = json.loads(self.run("rebalance --no-wait -o json", statuses=range(99)) or "{}")
            return report.get("state") == "balanced" and sum(node["owned"] > 0 for node in report["nodes"]) == count

        wait_for("the balance", is_balanced, 600, pause=1)

    def leases_lost(self):
        return sum(self.log(name).count('"lease lost"') for name in self.names)

    def pushes(self):
        return self.control("state")["counters"]["accepted"]


class GrowthTests(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(Nodes())
        self.nodes.start()
        self.numbers = itertools.count()

    def order(self):
        """Registers a phone and starts its card, and updates another. Returns the seconds of the slower push."""
        nodes, number = self.nodes, next(self.numbers)
        [start], [update] = nodes.phones(1, tokens="start", attributes_type="Order"), nodes.phones(1, tokens="activity")
        nodes.post("devices", {"user": f"buyer{number}", "device": "d", "start_token": start})
        nodes.post(f"activities/ride{number}/tokens", {"token": update})
        began = time.monotonic()
        nodes.push(f"order{number}", f"?user=buyer{number}", payload(0, **START), "start")
        between = time.monotonic()
        nodes.push(f"ride{number}", "", payload(1), "update")
        return max(between - began, time.monotonic() - between)

    @contextlib.contextmanager
    def under_load(self, name):
        def work():
            while not finished.wait(0.1):
                delays.append(self.order())

        finished, delays, began, lost = threading.Event(), [], time.monotonic(), self.nodes.leases_lost()
        with ThreadPoolExecutor() as pool:
            workers = [pool.submit(work) for _ in range(4)]
            try:
                yield
            finally:
                finished.set()
        for worker in workers:
            worker.result()
        lost, seconds = self.nodes.leases_lost() - lost, time.monotonic() - began
        print(f"\n{name}: {seconds:.0f} s, {len(delays)} orders, slowest push {max(delays):.1f} s, {lost} leases lost")
        with self.subTest(name):
            self.assertEqual(lost, 0)
            self.assertLess(max(delays), 2)

    def test_a_fourth_node_and_its_replaced_disk(self):
        nodes = self.nodes
        nodes.load("devices", map(device, range(DEVICES)))
        with self.under_load("a fourth node"):
            nodes.add_fourth()
            nodes.await_balance(4)
        nodes.stop(["n4"], kill=True)
        shutil.rmtree(nodes.directory / "data/n4")
        wait_for("the failover", lambda: "4097 of 4097" in nodes.run("status", statuses=range(99)))
        with self.under_load("a replaced disk"):
            nodes.start_node("n4")
            nodes.await_balance(4)

    def test_a_graceful_restart_repeats_few_pushes(self):
        nodes = self.nodes
        tokens = [token for _ in range(ACTIVITIES // 1000) for token in nodes.phones(1000, tokens="activity")]
        with ThreadPoolExecutor(16) as pool:
            list(pool.map(lambda n: nodes.post(f"activities/a{n}/tokens", {"token": tokens[n]}), range(ACTIVITIES)))
        nodes.load("events", ({"activity": f"a{n}", "id": "e", "payload": payload(1)} for n in range(ACTIVITIES)))
        wait_for("the pushes", lambda: nodes.pushes() >= ACTIVITIES)
        nodes.stop(["n2"], kill=False)
        nodes.start_node("n2")
        nodes.await_balance(3)
        print(f"\n{nodes.pushes() - ACTIVITIES} pushes repeated")
        self.assertLessEqual(nodes.pushes() - ACTIVITIES, 150)


if __name__ == "__main__":
    unittest.main()
