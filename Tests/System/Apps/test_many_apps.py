"""Commands and probes can read the status of a node with more apps than a payload may have fields."""

import json
import unittest

from harness import BINARY
from harness.apps import ManyApps


class ManyAppsTests(unittest.TestCase):
    def test_the_status_is_readable(self) -> None:
        with ManyApps(BINARY, 260) as node:
            node.start()
            self.assertEqual(len(json.loads(node.run("budget -o json"))["apps"]), 260)
            self.assertIn('app="tenant-1"', node.run("metrics"))
            with node.open("GET /metrics", listener="PROBES") as response:
                self.assertIn(b"carillon_events_ingested_total", response.read())
