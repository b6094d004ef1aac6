"""The options of `carillon simulate`, and the command that it prints for a failed seed."""

import json
import shlex
import subprocess
import unittest

from harness import BINARY


def simulate(*arguments):
    return subprocess.run([BINARY, "simulate", *arguments], capture_output=True, text=True, timeout=120, check=False)


class SimulateTests(unittest.TestCase):
    def test_the_printed_command_repeats_the_run(self):
        options = "--seeds 27 --nodes 3 --features topics --chaos 40s --faults crashes,cuts --mutant majorityTooSmall"
        first = json.loads(simulate(*options.split(), "-o", "json").stdout)
        [violation] = first["violations"]
        again = json.loads(simulate(*shlex.split(violation["repeat"])[2:], "-o", "json").stdout)
        self.assertEqual((again["trace"], again["violations"]), (first["trace"], [violation]))

    def test_wrong_features_are_named(self):
        for arguments, words in [
            (["--features", "put,reset"], "no 'reset'"), (["--features", ""], "no ''"),
            (["--features", "put", "--plan", "renewal"], "renewal has its own workload"),
        ]:
            result = simulate(*arguments)
            self.assertEqual(result.returncode, 64)
            self.assertIn(words, result.stderr)
