"""A strict phone refutes every doubt that an ordinary one confirms in test_check_passes.py, and fails no step."""

import re
import unittest

from node import Node
from person import Person


class Doubter(Person):
    def answer(self, question):
        """What is not going to happen is not worth a long wait."""
        step = int(re.findall(r"^(\d+)/\d+ ", self.transcript, re.MULTILINE)[-1])
        self.patience_s = 60 if step in (17, 18, 24) or "Lock the phone and wait" in question else 3
        return super().answer(question)


class StrictPhoneTests(unittest.TestCase):
    def test_each_doubt_is_refuted(self):
        node = self.enterContext(Node())
        node.start()
        person = Doubter(node, node.add_phone("anna", strict=True), patience_s=60)
        status, report = person.run(steps=[5, *range(17, 27)])

        results = re.findall(r"^\| .* \| (.*) \| .* \|$", report, re.MULTILINE)[17:27]
        # The alert of an end rings under either reading, because it is sent in an update.
        expected = ["confirmed"] * 2 + ["refuted"] * 3 + ["confirmed", "refuted", "confirmed"] + ["refuted"] * 2
        self.assertEqual((results, status), (expected, 0), person.transcript)
        self.assertRegex(report, r"alert has only a title .* \| confirmed \|")
        self.assertIn("(6 refuted), 0 failed", report)
