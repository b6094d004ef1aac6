"""The client's CPU time for 10,000 concurrent updates, as a ratio to that for ten at a time.

Run it with Tests/Scripts/libraries.sh -p 'bench_*.py'.
"""

import time
import unittest

from nodes import Nodes
from variants import AsyncHTTP, AsyncZeroMQ, TypeScript

CALLS = 10_000
RATIO_MAX = 1.5


class Burst(unittest.TestCase):
    def measure(self, variant, client, count, size):
        cpu_seconds = variant.library.cpu_seconds if isinstance(variant, TypeScript) else time.process_time
        calls = [(f"ride/{number}", {"step": 1}) for number in range(count)]
        began, results = cpu_seconds(), []
        for first in range(0, count, size):
            results += variant.burst(client, "update", calls[first : first + size])
        seconds = cpu_seconds() - began
        self.assertEqual([getattr(result, "target", result) for result in results], [name for name, _ in calls])
        return seconds

    def test_a_burst_costs_little_more_than_ten_at_a_time(self):
        nodes = self.enterContext(Nodes(count=1))
        nodes.start()
        for kind in (AsyncHTTP, AsyncZeroMQ, TypeScript):
            with self.subTest(kind.__name__), kind(nodes) as variant:
                client = variant.connect()
                self.measure(variant, client, 200, 10)  # warms up
                paced, burst = (self.measure(variant, client, CALLS, size) for size in (10, CALLS))
                print(f"{variant.name}: {paced:.1f} s ten at a time, {burst:.1f} s at once, ratio {burst / paced:.2f}")
                self.assertLessEqual(burst / paced, RATIO_MAX)
