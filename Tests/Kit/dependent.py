"""Builds and runs an app that depends on a tagged Carillon, and has its own modules named like Carillon's folders."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The modules without a prefix: the products, what their users can import, and CToml.
RESERVED = {"carillon", "CarillonClient", "CarillonKit", "LiveActivity", "Codes", "Wire", "Messaging", "Loops", "CToml"}

MANIFEST = """// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "app",
    dependencies: [.package(url: URL, exact: "1.0.0")],
    targets: NAMES.map { Target.target(name: $0) } + [
        .executableTarget(
            name: "App",
            dependencies: [
                "Storage", "API", "Configuration",
                .product(name: "CarillonKit", package: "carillon"),
                .product(name: "CarillonClient", package: "carillon"),
            ])
    ])
"""
PROGRAM = """import API
import CarillonClient
import CarillonKit
import Configuration
import Messaging
import Storage
import Wire

print(Storage.name, API.name, Configuration.name, Carillon.self, CarillonProducer.self, Certificate.self, Key.self)
"""
EXPECTED = "Storage API Configuration Carillon CarillonProducer Certificate Key\n"


def publish(repository: Path) -> None:
    for folder in ["Sources", "Tests"]:
        shutil.copytree(ROOT / folder, repository / folder, ignore=shutil.ignore_patterns("Fixtures", "node_modules"))
    shutil.copy(ROOT / "Package.swift", repository)
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
    for command in ["init -q -b main", "add .", "commit -qm release", "tag --no-sign 1.0.0"]:
        subprocess.run(git + command.split(), cwd=repository, check=True)


def write_app(app: Path, repository: Path) -> None:
    folders = [*ROOT.glob("Sources/*/*"), *ROOT.glob("Sources/Core/Activities/*"), *ROOT.glob("Tests/*Tests")]
    names = sorted({folder.name for folder in folders} - RESERVED)
    sources = {f"{name}/Name.swift": f'public let name = "{name}"\n' for name in names} | {"App/main.swift": PROGRAM}
    for path, text in sources.items():
        (app / "Sources" / path).parent.mkdir(parents=True)
        (app / "Sources" / path).write_text(text)
    manifest = MANIFEST.replace("NAMES", json.dumps(names)).replace("URL", json.dumps(repository.as_uri()))
    (app / "Package.swift").write_text(manifest)


def main() -> None:
    variables = {key: value for key, value in os.environ.items() if not key.startswith("CARILLON_")}
    with tempfile.TemporaryDirectory() as scratch:
        repository, app = Path(scratch, "carillon"), Path(scratch, "app")
        publish(repository)
        write_app(app, repository)
        build = ["swift", "build", "--product", "App", "-debug-info-format", "none", "--disable-index-store"]
        build += ["--cache-path", scratch, "--security-path", scratch]
        result = subprocess.run(build, cwd=app, env=variables, capture_output=True, text=True, check=False)
        if result.returncode != 0:
            sys.exit(f"package: a dependent app does not build:\n{result.stdout[-3000:]}{result.stderr[-3000:]}")
        output = subprocess.check_output([app / ".build/debug/App"], text=True)
    if output != EXPECTED:
        sys.exit(f"package: the dependent app printed {output!r} instead of {EXPECTED!r}")
    print("package: an app with its own Storage, API and Configuration can use CarillonKit and CarillonClient")


if __name__ == "__main__":
    main()
