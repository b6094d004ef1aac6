"""The phone check against simulated phones that misbehave, and without a phone."""

import re
import unittest

from node import Node
from person import Person


class FailingCheckTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node())
        cls.node.start()
        cls.node.control("rules", quiet_starts_alert=True)

    def test_each_fault_fails_its_step(self):
        phone = self.node.add_phone("anna", ios=17, start_wakes_app=False, cards_max=6, keeps_last_low_priority=True)
        person = Person(self.node, phone, patience_s=3)
        status, report = person.run("--wait", "1", steps=[1, *range(3, 9), 13])

        self.assertEqual(status, 1, person.transcript)
        for row in [
            "token is registered | refuted, FAILED | The card appeared, but the app did not report it.",
            "after a force quit | refuted, FAILED | The card appeared, but the app did not report it.",
            "may wake the app | not tested | Channels need iOS 18.",
            "drops the sixth | refuted, FAILED | The sixth card appeared.",
            "three cards all arrive | refuted, FAILED | An update was lost or late.",
            "old card disappears | refuted, FAILED | The app did not report the new card.",
        ]:
            self.assertIn(row, report)
        self.assertLess(len(person.history()), 10)
        self.assertEqual(re.findall(r"[0-9a-f]{6,}|\w{24,}|eyJ|crl_|anna", report), [])

    def test_a_phone_that_shows_four_cards_fails(self):
        person = Person(self.node, self.node.add_phone("dara", ios=17, cards_max=4), patience_s=60)
        status, report = person.run("--wait", "2", steps=[7])
        self.assertIn("drops the sixth | refuted, FAILED | The phone shows only four cards.", report, person.transcript)
        self.assertEqual(status, 1)
        self.assertNotIn("Tap Allow if it asks", person.transcript)

    def test_a_check_that_tested_nothing_is_no_success(self):
        person = Person(self.node, self.node.add_phone("finn"), patience_s=60)
        status, report = person.run(steps=[2], CONSOLE_PASSWORD="")
        self.assertIn("no list | not tested | CONSOLE_PASSWORD is not set.", report)
        self.assertEqual(status, 2, person.transcript)
        self.assertIn("The check has tested nothing", person.transcript)

    def test_a_wrong_password_does_not_pass_for_silence(self):
        person = Person(self.node, self.node.add_phone("gil"), patience_s=60)
        report = person.run("--idle", "0", steps=[2], CONSOLE_PASSWORD="wrong")[1]
        self.assertIn("no list | not tested | The check cannot see the app's lists: the node refused", report)

    def test_a_list_after_the_start_and_a_renewal_that_rings_fail(self):
        """Without the idle minute, the app's last request may have crossed the start, so it lists its cards."""
        person = Person(self.node, self.node.add_phone("emil", ios=18), patience_s=60)
        report = person.run("--wait", "60", "--idle", "0", steps=[2, 13])[1]
        self.assertIn("no list | refuted, FAILED | The app also listed its cards", report)
        self.assertIn("old card disappears | refuted, FAILED | It was noticeable.", report)

    def test_an_interrupted_check_keeps_its_results(self):
        self.node.add_phone("ben", ios=18)
        early = self.node.launch("phone_check.py", "--user", "ben", "--report", "ben.md")
        self.assertIn("Press Enter, or type s", early.communicate("y\n", timeout=120)[0])
        self.assertFalse((self.node.directory / "ben.md").exists())

        check = self.node.launch("phone_check.py", "--user", "ben", "--report", "ben.md")
        output, _ = check.communicate("\nn\ns\ns\n", timeout=120)
        self.assertEqual(check.returncode, 2, output)
        report = (self.node.directory / "ben.md").read_text()
        self.assertIn("out of backups | refuted, FAILED", report)
        self.assertIn("registered | not tested | Skipped.", report)
        self.assertIn("Interrupted in step", report)
        self.assertIn("not a real phone", report)
        self.assertNotIn("paste", output)

        again = self.node.launch("phone_check.py", "--user", "ben", "--report", "ben.md")
        self.assertIn("ben.md exists", again.communicate(timeout=120)[0])
        self.assertEqual((self.node.directory / "ben.md").read_text(), report)

    def test_a_user_without_a_phone_is_told_to_sign_in(self):
        check = self.node.launch("phone_check.py", "--user", "cleo", "--report", "cleo.md")
        self.assertIn("Sign in to the app first", check.communicate(timeout=120)[0])
        self.assertEqual(check.returncode, 2)
        self.assertFalse((self.node.directory / "cleo.md").exists())
