"""Commands and probes can read the status of a node with more apps than a payload may have fields."""

import json
import unittest

from harness import BINARY, wait_for
from harness.apps import ManyApps


class ManyAppsTests(unittest.TestCase):
    def test_the_status_is_readable(self) -> None:
        with ManyApps(BINARY, 260) as node:
            node.start()
            self.assertEqual(len(json.loads(node.run("budget -o json"))["apps"]), 260)
            self.assertIn('app="tenant-1"', node.run("metrics"))
            wait_for("all apps", lambda: all(app["connections"] for app in node.call("GET /v1/status")["apps"]))
            with node.open("GET /console/devices") as response:
                self.assertRegex(response.read().decode(), "first 100 apps.*No device has registered")
            with node.open("GET /metrics", listener="PROBES") as response:
                self.assertIn(b"carillon_events_ingested_total", response.read())
