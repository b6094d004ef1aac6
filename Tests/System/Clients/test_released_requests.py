"""Today's clients send what the previous release's sent for the same calls (Tests/Fixtures/releases/README.md)."""

import json
import unittest

from harness import RELEASES
from sent_requests import CLIENTS, Capture

# Up to 0.10, the Python client sent `end: false` unless the call said otherwise. Sending that takes the argument now.
CHANGED_DEFAULTS = {'remove_devices(user="anna")': 'remove_devices(user="anna", end=False)'}


class ReleasedRequests(unittest.TestCase):
    maxDiff = None

    def test_each_documented_call_sends_the_recorded_requests(self):
        files = sorted(RELEASES.glob("*/requests.ndjson"))
        self.assertTrue(files)
        for file in files:
            for client in CLIENTS:
                self.compare(file, client)

    def compare(self, file, client):
        release, lines = file.parent.name, map(json.loads, file.read_text().splitlines())
        recordings = [line for line in lines if line["client"] == client.removeprefix("async ")]
        self.assertTrue(recordings and all(recording["requests"] for recording in recordings))
        with Capture(client) as capture:
            for recording in recordings:
                call = recording["call"]
                if client != "TypeScript" and tuple(map(int, release.split("."))) <= (0, 10):
                    call = CHANGED_DEFAULTS.get(call, call)
                with self.subTest(call, release=release, client=client):
                    # As text, because Python takes 1, 1.0 and True for equal.
                    sent, recorded = (
                        json.dumps(requests, indent=1, sort_keys=True)
                        for requests in (capture.requests(call), recording["requests"])
                    )
                    self.assertEqual(sent, recorded)

    def test_a_sign_out_keeps_the_cards_only_if_it_says_so(self):
        for client in CLIENTS:
            with self.subTest(client), Capture(client) as capture:
                for argument, keeps in (("", False), (", end=False", True)):
                    [request] = capture.requests(f'remove_devices(user="anna"{argument})')
                    self.assertEqual('"end": false' in json.dumps(request), keeps)

    def test_the_default_instance_leaves_a_replacing_start_alone(self):
        for client in CLIENTS:
            with self.subTest(client), Capture(client, default_instance=1) as capture:
                [request] = capture.requests('start("a", {}, users=["ann"], replace=True, **CARD)')
                self.assertNotIn("instance", json.dumps(request))

    def test_no_other_default_instance_is_taken(self):
        for client in ("Python", "TypeScript"):
            with self.subTest(client), self.assertRaisesRegex((TypeError, ValueError), "default_instance must be 1"):
                Capture(client, default_instance=2)
