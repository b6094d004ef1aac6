"""project.env reaches every release file, and a release without it is refused. Needs Helm on the PATH."""

import os
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FILES = [
    "CHANGELOG.md",
    "compose.yaml",
    "Sources/Clients/Python/pyproject.toml",
    "Sources/Clients/TypeScript/package.json",
    "Sources/Formats/Wire/Mesh/ProgramVersion.swift",
]


class Release(unittest.TestCase):
    def setUp(self):
        self.clone = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ["Deploy", "Sources/Clients/CarillonKit"]:
            shutil.copytree(ROOT / folder, self.clone / folder, ignore=shutil.ignore_patterns(".*"))
        for file in FILES:
            (self.clone / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / file, self.clone / file)
        self.set_project("Example/Bells", "Example Team <team@example.com>")

    def set_project(self, repository, maintainer):
        text = f'REPOSITORY="{repository}"\nMAINTAINER="{maintainer}"\n'
        (self.clone / "Deploy/release/project.env").write_text(text)

    def run_in_clone(self, *command, status=0, repository="Example/Bells"):
        variables = os.environ | {"GITHUB_REPOSITORY": repository, "CARILLON_PACKAGES": "out"}
        result = subprocess.run(command, cwd=self.clone, env=variables, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, status, result.stderr)
        return result.stderr if status else result.stdout

    def test_files_name_the_repository_and_the_image(self):
        outputs = dict(line.split("=") for line in self.run_in_clone("Deploy/release/check-release.sh", "").split())
        version = outputs["version"]
        self.assertEqual(outputs["image"], "ghcr.io/example/bells")
        self.run_in_clone("Deploy/release/check-release.sh", f"v{version}")

        self.run_in_clone("Deploy/package.sh", "chart")
        lines = self.run_in_clone("helm", "template", f"out/carillon-{version}.tgz").splitlines()
        images = {line.split()[-1] for line in lines if line.lstrip(" -").startswith("image:")}
        self.assertEqual(images, {f'"ghcr.io/example/bells:{version}"'})

        self.run_in_clone("Deploy/package.sh", "kit")
        podspec = (self.clone / "out/CarillonKit.podspec").read_text()
        self.assertIn('repository = "https://github.com/Example/Bells"', podspec)
        with tarfile.open(self.clone / f"out/CarillonKit-{version}.tar.gz") as archive:
            self.assertIn("CarillonKit/LICENSE", archive.getnames())
        self.assertEqual(len(self.run_in_clone("sh", "-c", "cd out && sha256sum --check SHA256SUMS").splitlines()), 3)

    def test_refusals(self):
        check = "Deploy/release/check-release.sh"
        self.assertIn("The tag is v99.0.0", self.run_in_clone(check, "v99.0.0", status=78))
        self.assertIn("this repository is Other/Fork", self.run_in_clone(check, status=78, repository="Other/Fork"))
        self.set_project("", "")
        (self.clone / "Sources/Clients/CarillonKit/CarillonKit.podspec").write_text('  spec.version = "0.0.1"\n')
        (self.clone / "compose.yaml").write_text("  image: localhost/carillon:latest\n")
        message = self.run_in_clone(check, status=78)
        for name in ["REPOSITORY", "MAINTAINER", "CarillonKit.podspec", "compose.yaml"]:
            self.assertIn(name, message)


if __name__ == "__main__":
    unittest.main()
