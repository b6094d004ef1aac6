"""The phone check against a simulated phone that behaves as Carillon assumes."""

import re
import unittest

from harness import wait_for
from node import Node
from person import Person


class PassingCheckTests(unittest.TestCase):
    def test_every_step_passes_within_the_start_budget(self):
        node = self.enterContext(Node())
        node.start()
        old = node.add_phone("anna", ios=18)
        person = Person(node, node.add_phone("anna", ios=18), patience_s=60)
        # test_check_in_real_time.py waits for the silence of step 2.
        status, report = person.run("--wait", "60", steps=[1, *range(3, 28)])

        self.assertEqual(status, 0, person.transcript)
        summary = "26 of 27 passed (0 refuted), 0 failed, 1 not tested. Starts sent: 10."
        self.assertIn(summary, report, person.transcript)
        self.assertEqual(len(person.history()) + person.look()["starts_dropped"], 12)  # The app starts two.
        self.assertNotIn("| refuted", report)
        self.assertEqual(node.phone(old)["cards"], [])
        wait_for("an empty Lock Screen", lambda: not person.look()["cards"])

        secrets = [node.secret("token"), node.secret("phone-secret"), "anna", person.look()["device_id"]]
        tokens = [card["token"][:8] for card in person.history() if card.get("token")]
        self.assertTrue(tokens)
        for secret in secrets + tokens:
            self.assertNotIn(secret, report)
        self.assertEqual(re.findall(r"[0-9a-f]{6,}|\w{24,}|eyJ|crl_", report), [])
