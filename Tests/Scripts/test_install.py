"""The scripts that install Debian packages, on a system without apt."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class WithoutApt(unittest.TestCase):
    def test_scripts_stop_and_name_the_container(self):
        programs = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("bash", "dirname", "grep", "id"):
            (programs / name).symlink_to(shutil.which(name))
        for script in ("build.sh", "demo.sh", "test.sh"):
            with self.subTest(script):
                result = subprocess.run(
                    [ROOT / "Deploy" / script], env={"PATH": str(programs)}, capture_output=True, text=True, check=False
                )
                self.assertEqual(result.returncode, 69, result.stderr)
                self.assertIn("Deploy/start.sh", result.stderr)


if __name__ == "__main__":
    unittest.main()
