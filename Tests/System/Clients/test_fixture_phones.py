"""The fixture's strict phones, and those of a backend that forwards tokens."""

import contextlib
import json
import os
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

import carillon
import httpx
from carillon.testing import Node
from harness import BINARY, wait_for

CARD = {"attributes_type": "Order", "attributes": {}}


def runs_in(directory):
    """Whether any process works in this directory, or below it."""
    for link in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (link / "cwd").readlink().is_relative_to(directory):
                return True
    return False


class FixturePhoneTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.enterClassContext(mock.patch.dict(os.environ, CARILLON_BINARY=str(BINARY.resolve())))
        cls.node = cls.enterClassContext(Node.start())
        cls.client = cls.node.client

    def setUp(self):
        self.node.reset()

    def test_a_completed_alert_starts_a_strict_phone_and_is_reported_as_given(self):
        strict, ordinary = self.node.add_phone("anna", strict=True), self.node.add_phone("anna")
        with self.assertNoLogs("carillon"):
            ack = self.client.put("a", {"n": 1}, users=["anna"], alert={"title": "Go"}, **CARD)
        self.assertEqual([note.rule for note in ack.notes], ["alert-without-body", "alert-without-sound", "priority-5"])
        self.assertEqual(strict.wait_for_card("a").alerts, 0)
        self.assertEqual(json.dumps(ordinary.wait_for_card("a").alert), '{"title": "Go"}')

        self.client.put("a", {"n": 2})
        ordinary.wait_for_card("a", state={"n": 2})
        with self.assertRaisesRegex(AssertionError, "may hold back"):
            strict.wait_for_card("a", state={"n": 2}, timeout_s=1)
        strict.use("open")
        strict.wait_for_card("a", state={"n": 2})

    def test_a_correct_call_has_only_the_note_of_the_fixtures_setting(self):
        self.node.add_phone("anna")
        alert = {"title": "Go", "body": "Now", "sound": "default"}
        ack = self.client.put("a", {"n": 1}, users=["anna"], alert=alert, **CARD)
        self.assertEqual([note.rule for note in ack.notes], ["priority-5"])

    def test_why_and_lint_give_notes(self):
        anna, alert = self.node.add_phone("anna"), {"title": "Go", "body": "Now"}
        self.client.put("a", {"n": 1}, users=["anna"], alert=alert, **CARD)
        anna.wait_for_card("a")
        with httpx.Client(base_url=self.node.url, trust_env=False) as http:
            reader = {"Authorization": f"Bearer {self.node._password}"}

            def is_noted():
                return "for an alert without a sound" in http.get("/console/why?phone=anna", headers=reader).text

            wait_for("the note of why", is_noted, pause=0.5)
            payload = {"aps": {"timestamp": int(time.time()), "event": "update", "content-state": {}, "alert": alert}}
            producer = {"Authorization": f"Bearer {self.node.token}"}
            report = http.post("/v1/lint?kind=device", json=payload, headers=producer).json()
        self.assertEqual([note["rule"] for note in report["notes"]], ["alert-without-sound"])
        self.assertEqual((report["verdict"], report["findings"]), ("accept", []))

    def test_a_backend_forwards_the_tokens(self):
        anna = self.node.add_phone("anna", kit=False)
        self.assertEqual(self.client.list_devices()["total"], 0)
        self.client.register_devices([{"user": "anna", "device": anna.device, "start_token": anna.start_token}])
        self.client.put("a", {"n": 1}, users=["anna"], **CARD)
        self.client.register_token("a", anna.wait_for_token("a"), user="anna", device=anna.device)
        self.client.put("a", {"n": 2})
        anna.wait_for_card("a", state={"n": 2})

    def test_a_card_without_a_name_is_not_taken_for_gone(self):
        anna = self.node.add_phone("anna")
        for name in ("a", "b"):
            self.client.register_token(name, anna.start_card(None, {}, **CARD))
            self.client.put(name, {"of": name})
            self.assertEqual(anna.wait_for_card(name, state={"of": name}).activity, None)
        with self.assertRaisesRegex(AssertionError, "still shows a"):
            anna.wait_for_no_card("a", timeout_s=0.2)
        self.client.end("a", missing_ok=True, dismiss_after_s=0)
        anna.wait_for_no_card("a")

    def test_a_killed_test_run_leaves_no_node(self):
        script = "from carillon.testing import Node; node = Node.start(); print(node.url, flush=True); input()"
        scratch = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        variables = os.environ | {"TMPDIR": str(scratch), "PYTHONPATH": str(Path(carillon.__file__).parents[1])}
        command = [sys.executable, "-c", script]
        with subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as run:
            self.assertIn(b"http://", run.stdout.readline())
            self.assertTrue(runs_in(scratch))
            run.kill()
        # A node stops being ready well before it has closed its files.
        wait_for("the exit of the node and its simulator", lambda: not runs_in(scratch))
