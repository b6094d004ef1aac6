"""The whole phone check on a default simulated iPhone, whose app stops between the steps. It takes three minutes."""

import time
import unittest

from node import Node
from person import Person

AWAKE_S = 30


class ForceQuitter(Person):
    def respond(self, text):
        response = super().respond(text)
        if "force-quit it again" in text or "Turn the ringer on" in text and "channel" in self.transcript[-300:]:
            time.sleep(AWAKE_S + 1)  # A simulated app stops only by itself.
        return response


class RealTimeTests(unittest.TestCase):
    def test_the_default_phone_passes_every_step(self):
        node = self.enterContext(Node())
        node.start()
        person = ForceQuitter(node, node.add_phone("anna"), patience_s=60)
        status, report = person.run("--wait", "15")

        summary = "27 of 27 passed (0 refuted), 0 failed, 0 not tested. Starts sent: 10."
        self.assertIn(summary, report, person.transcript)
        self.assertIn("may wake the app | confirmed | The app did not report it", report)
        self.assertEqual(status, 0)
