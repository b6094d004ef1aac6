"""Keeps upgrade_calls.py ready for the next release, although CI has no old binary. test_releases.py runs this."""

import unittest
from typing import Any

from harness import BINARY
from mixed_calls.nodes import Nodes
from mixed_calls.rounds import play_round
from mixed_calls.transcripts import Transcript, differences


class Stories(unittest.TestCase):
    maxDiff: int | None = None

    def test_they_hold_on_one_node_and_send_every_route_command_and_field(self) -> None:
        nodes = self.enterContext(Nodes(BINARY, 1))
        nodes.start()
        results = play_round(nodes, [("n1", "n1")])
        self.assertEqual([f"{result.title}: {problem}" for result in results for problem in result.problems], [])
        self.assertEqual(nodes.checklist.missing, [], "Send these in a story of mixed_calls/stories.")


class Comparison(unittest.TestCase):
    def test_only_what_a_caller_could_rely_on_differs(self) -> None:
        def transcript(began_s: int, response: dict[str, Any]) -> Transcript:
            result = Transcript(began_s)
            result.add("put", response)
            return result

        old_s, mixed_s = 1_800_000_000, 1_800_000_500
        for old, mixed, is_same in [
            ({"cards": 1}, {"cards": 0}, False),
            ({"cards": 1}, {}, False),
            ({}, {"repeated": True}, False),
            ({}, {"unknown_to_the_old_release": 1}, True),
            ({"epoch": 1}, {"epoch": 5}, True),
            ({"epoch": 1}, {"epoch": 0}, False),
            ({"rule": "a", "text": "Old words"}, {"rule": "a", "text": "New words"}, True),
            ({"alert": {"title": "Goal"}}, {"alert": {"title": "Foul"}}, False),
            ({"warnings": [{"rule": "a"}]}, {"warnings": [{"rule": "a"}, {"rule": "b"}]}, False),
            ({"at_ms": (old_s + 3600) * 1000}, {"at_ms": (mixed_s + 3605) * 1000}, True),
            ({"at_ms": (old_s + 3600) * 1000}, {"at_ms": (mixed_s + 1800) * 1000}, False),
        ]:
            with self.subTest(old=old, mixed=mixed):
                found = list(differences(transcript(old_s, old), transcript(mixed_s, mixed), {"cards", "repeated"}))
                self.assertEqual(not found, is_same, found)


if __name__ == "__main__":
    unittest.main()
