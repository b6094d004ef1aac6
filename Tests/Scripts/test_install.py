"""The build scripts stop at once on a system that cannot build Carillon, and wait while apt is busy."""

import fcntl
import hashlib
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


class WithBusyApt(unittest.TestCase):
    """The real apt, on a directory of its own with one package, which it only downloads."""

    def install(self, package, locked=""):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("etc/apt/apt.conf.d", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial", "dpkg"):
            (root / name).mkdir(parents=True)
        (root / "dpkg/status").touch()
        (root / "etc/apt/sources.list").write_text(f"deb [trusted=yes] copy:{root} ./\n")
        (root / "example.deb").write_text("example")
        (root / "Packages").write_text(
            "Package: example\nVersion: 1\nArchitecture: all\nFilename: example.deb\nSize: 7\n"
            f"SHA256: {hashlib.sha256(b'example').hexdigest()}\n"
        )
        (root / "apt.conf").write_text(
            f'Dir "{root}"; Dir::State::status "{root}/dpkg/status"; APT::Sandbox::User "root";\n'
            'APT::Get::Download-Only "true";\n'
        )
        lock = self.enterContext((root / (locked or "unused")).open("w"))
        fcntl.lockf(lock, fcntl.LOCK_EX)
        script = f'source Deploy/install.sh; as_root() {{ "$@"; }}; need_packages {package}'
        process = self.enterContext(subprocess.Popen(
            ["bash", "-c", script], cwd=ROOT, env=os.environ | {"APT_CONFIG": str(root / "apt.conf")}, text=True,
            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
        ))
        self.addCleanup(process.kill)
        return process, lock, root / "var/cache/apt/archives"

    def test_scripts_wait_for_each_lock_and_say_so(self):
        locks = ("var/lib/apt/lists/lock", "dpkg/lock-frontend", "var/cache/apt/archives/lock")
        runs = {name: self.install("example", locked=name) for name in locks}
        for name, (process, lock, _) in runs.items():
            said = next((line for line in process.stderr if line.startswith("Waiting")), "")
            self.assertRegex(said, rf"apt's lock \S+{name}")
            lock.close()
        for process, _, archives in runs.values():
            self.assertEqual(process.wait(120), 0, process.stderr.read())
            self.assertTrue(list(archives.glob("example*.deb")))

    def test_another_error_ends_them(self):
        process, _, _ = self.install("no-such-package")
        self.assertIn("Unable to locate package no-such-package", process.stderr.read())
        self.assertEqual(process.wait(), 100)


if __name__ == "__main__":
    unittest.main()
