"""test.sh reports the result of each group of tests that it runs side by side."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "Deploy/internal/test-runs.sh"
OWN_PROCESS_IDS = ["unshare", "--pid", "--fork", "--mount-proc"]


class Groups(unittest.TestCase):
    def finish(self, groups, prefix=()):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / ".build").mkdir()
        program = f'set -euo pipefail; source "$0"\n{groups}\nfinish_tests; print_test_count'
        return subprocess.run(
            [*prefix, "bash", "-c", program, SCRIPT], cwd=folder, capture_output=True, text=True, check=False
        )

    def test_a_failed_group_fails_the_run(self):
        result = self.finish("start_tests good echo Ran 1 test; start_tests bad sh -c 'echo Ran 1 test; exit 3'")
        self.assertEqual(result.returncode, 1)
        self.assertIn("the full output is in .build/tests-bad.log\n", result.stderr)

    def test_a_group_passes_though_its_process_id_was_used_again(self):
        if subprocess.run([*OWN_PROCESS_IDS, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("this machine allows no PID namespace")
        # The script starts a process each second. The slow group gives the next one the id of the quick group.
        result = self.finish(
            """mkfifo idle
            start_tests quick echo Ran 1 test
            start_tests slow bash -c "sleep 2.5; echo $(($! - 1)) >/proc/sys/kernel/ns_last_pid
                read -t 1.5 <>idle; echo Ran 2 tests" """,
            OWN_PROCESS_IDS,
        )
        self.assertEqual(result.stdout.splitlines()[-1], "3 passed, 0 failed", result.stderr)
