"""The phone check blames no phone for what iOS may do, or for a limit."""

import importlib
import sys
import unittest
from unittest import mock

from harness import wait_for
from node import EXAMPLES, Node
from person import Person


class OrderTests(unittest.TestCase):
    def test_either_of_the_last_two_cards_may_take_the_fifth_place(self):
        """With a stand-in for the phone, because the simulator cannot be told which start arrives first."""
        with mock.patch("sys.path", [str(EXAMPLES / "Backend"), *sys.path]):
            steps = importlib.import_module("steps")
        for winner, loser in [(5, 6), (6, 5)]:
            phone = mock.create_autospec(steps.Phone, instance=True)
            phone.is_shown.side_effect = lambda card, loser=loser: card != loser
            phone.reports.side_effect = lambda condition: condition()
            phone.record.return_value = {"state": "joined", "card": "dismissed"}
            answers = ["", "", *("y" if card == winner else "n" for card in (5, 6)), "y", ""]
            check = steps.Steps(phone, rounds=1, idle_s=0)
            with self.subTest(winner), mock.patch("builtins.input", side_effect=answers) as prompt:
                check.sixth_card()
                phone.end.assert_called_once_with(loser)
                check.priority_10()
                phone.update.assert_called_once_with([1, 2, 3, winner], priority=10)
                check.swipe()
                self.assertIn(f"Swipe card {winner}", prompt.call_args.args[0])


class FairCheckTests(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node())

    def test_a_start_on_a_channel_need_not_wake_the_app(self):
        self.node.start()
        person = Person(self.node, self.node.add_phone("anna", start_wakes_app=False), patience_s=60)
        status, report = person.run("--wait", "1", steps=[6])
        self.assertIn("may wake the app | confirmed | The app did not report it", report, person.transcript)
        self.assertEqual(status, 0)

    def test_names_the_start_budget_of_ios(self):
        self.node.override("LIMITS_STARTS_PER_DEVICE_HOUR", "100")
        self.node.start()
        phone = self.node.add_phone("anna", ios=17)
        self.play_matches(phone, 10)
        report = Person(self.node, phone, patience_s=60).run("--wait", "1", steps=[3])[1]
        self.assertIn("registered | not tested | iOS has probably dropped the start", report)

    def test_names_the_hourly_limit_of_carillon(self):
        self.node.override("LIMITS_STARTS_PER_DEVICE_HOUR", "1")
        self.node.start()
        person = Person(self.node, self.node.add_phone("anna"), patience_s=1)
        report = person.run("--wait", "60", "--idle", "0", steps=[2, 3, 13])[1]
        for step in ("token is registered", "old card disappears"):
            self.assertRegex(report, rf"{step} \| not tested \| .* limits.starts_per_device_hour", person.transcript)

    def play_matches(self, phone, count):
        state = {"home": 0, "away": 0, "minute": 0, "cheers": 0, "isOver": False}
        card = {"attributes_type": "MatchAttributes", "attributes": {"teams": "Red v Blue"}}
        for number in range(count):
            name = f"match/{number}"
            self.node.send(name, "start", state, "user=anna", **card)
            wait_for("the card", lambda: self.node.phone(phone)["cards"])
            self.node.control("use-phone", phone=phone, action="end", activity=name)
