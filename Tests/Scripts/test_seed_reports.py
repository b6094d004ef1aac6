"""The soak fails if a pair of features never met."""

import contextlib
import io
import json
import tempfile
import unittest
from pathlib import Path

from seed_reports import check_pairs


class PairTests(unittest.TestCase):
    def check(self, seeds, *counts):
        with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(io.StringIO()) as output:
            for number, pairs in enumerate(counts):
                Path(folder, f"{number}.json").write_text(json.dumps({"seeds": seeds, "feature_pairs": pairs}))
            return check_pairs(Path(folder)), output.getvalue().splitlines()[-1]

    def test_the_reports_add_up(self):
        result = self.check(500, {"a+b": 2, "a+c": 0}, {"a+b": 0, "a+c": 1})
        self.assertEqual(result, (True, "The rarest, a+c, met in 1."))

    def test_a_pair_that_never_met_fails_a_long_run_only(self):
        pairs = {"a+b": 2, "a+c": 0}
        self.assertEqual(self.check(500, pairs, pairs), (False, "These pairs never met: a+c"))
        self.assertEqual(self.check(10, pairs), (True, "1 of 2 pairs of features met in 10 seeds."))
