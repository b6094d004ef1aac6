"""The build scripts stop before they install or compile anything on a system that cannot build Carillon."""

import os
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


class WithOldSwift(unittest.TestCase):
    def test_scripts_stop_and_name_both_versions(self):
        swift = Path(self.enterContext(tempfile.TemporaryDirectory())) / "swift"
        for script, version in [("build.sh", "6.2.4"), ("demo.sh", "5.10"), ("test.sh", "6.0")]:
            with self.subTest(script):
                swift.write_text(f"#!/bin/sh\necho 'Swift version {version} (swift-{version}-RELEASE)'\n")
                swift.chmod(0o755)
                path = {"PATH": f"{swift.parent}:{os.defpath}"}
                result = subprocess.run(
                    [ROOT / "Deploy" / script], env=path, capture_output=True, text=True, check=False
                )
                self.assertEqual(result.returncode, 69, result.stderr)
                self.assertIn(f"needs Swift 6.3, but {swift} is {version}.", result.stderr)
                self.assertNotIn("Debian packages", result.stdout)


if __name__ == "__main__":
    unittest.main()
