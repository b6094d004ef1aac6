"""The client's CPU time for a put among concurrent calls, as a ratio to that for one in a list.

Run it with Tests/Scripts/libraries.sh -p bench_puts.py.
"""

import os
import statistics
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from carillon import events
from nodes import Nodes
from variants import AsyncHTTP, AsyncZeroMQ, SyncHTTP, SyncZeroMQ

CALLS, THREADS, ROUNDS = 4000, 16, 3
CONCURRENT_MAX, ZEROMQ_MAX = 5, 2


def seconds(work):
    """The median CPU time of one put."""
    samples = []
    for step in range(ROUNDS):
        calls, began = [(f"ride/{number}", {"step": step}) for number in range(CALLS)], time.process_time()
        assert not [result for result in work(calls) if isinstance(result, Exception)]
        samples.append((time.process_time() - began) / CALLS)
    return statistics.median(samples)


class Puts(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(Nodes(count=1))
        self.nodes.start()
        # The other tests lower the credit, so that they reach it.
        self.nodes.override("LIMITS_CREDIT", "1000")
        self.nodes.stop(["n1"], kill=False)
        self.nodes.start_node("n1")
        self.nodes.wait_until_healthy()

    def compare(self, name, cost, reference, most):
        print(f"{name}: {cost * 1e6:.0f} µs against {reference * 1e6:.0f}, ratio {cost / reference:.1f}")
        with self.subTest(name):
            self.assertLessEqual(cost / reference, most)

    def costs(self, kind):
        """Of a concurrent put, and of one in a list."""
        with kind(self.nodes) as variant, ThreadPoolExecutor(THREADS) as pool:
            client = variant.connect()
            listed = seconds(lambda calls: client.publish([events.put(*call) for call in calls]))
            if isinstance(variant, AsyncHTTP):
                return seconds(lambda calls: variant.burst(client, "put", calls)), listed
            return seconds(lambda calls: pool.map(lambda call: client.put(*call), calls)), listed

    def test_python(self):
        costs = {kind: self.costs(kind) for kind in (AsyncHTTP, SyncHTTP, AsyncZeroMQ, SyncZeroMQ)}
        for kind, (concurrent, listed) in costs.items():
            self.compare(f"{kind.__name__}, concurrent against a list", concurrent, listed, CONCURRENT_MAX)
        self.compare("A list over ZeroMQ against HTTP", costs[SyncZeroMQ][1], costs[SyncHTTP][1], ZEROMQ_MAX)

    def test_typescript(self):
        command = ["node", "bench_puts.mjs", self.nodes.urls[0], str(CALLS)]
        output = subprocess.check_output(command, env=os.environ | {"TOKEN": self.nodes.tokens["backend"]})
        self.compare("TypeScript, concurrent against a list", *map(float, output.split()), CONCURRENT_MAX)
