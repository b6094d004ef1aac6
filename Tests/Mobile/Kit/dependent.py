"""Builds and runs apps that depend on Carillon and have modules of their own with the names of its folders.

One depends on the tagged repository. The other depends on the kit's archive, and may use every name.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FOLDERS = {
    folder.name
    for pattern in ["Sources/*/*", "Sources/Core/Activities/*", "Tests/*Tests", "Tests/*/*Tests"]
    for folder in ROOT.glob(pattern)
}
# The modules without a prefix: the products, what their users can import, and CToml.
RESERVED = {"carillon", "CarillonClient", "CarillonKit", "LiveActivity", "Codes", "Wire", "Messaging", "Loops", "CToml"}

MANIFEST = """// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "app",
    dependencies: [{dependency}],
    targets: {names}.map {{ Target.target(name: $0) }} + [.executableTarget(name: "App", dependencies: [{uses}])])
"""


def publish(repository: Path) -> None:
    ignored = shutil.ignore_patterns("Fixtures", "node_modules", ".build")
    for folder in ["Sources", "Tests"]:
        shutil.copytree(ROOT / folder, repository / folder, ignore=ignored)
    shutil.copy(ROOT / "Package.swift", repository)
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
    for command in ["init -q -b main", "add .", "commit -qm release", "tag --no-sign 1.0.0"]:
        subprocess.run(git + command.split(), cwd=repository, check=True)


def unpack_kit(scratch: Path) -> None:
    variables = os.environ | {"CARILLON_PACKAGES": str(scratch)}
    subprocess.run([ROOT / "Deploy/package.sh", "kit"], env=variables, stdout=subprocess.DEVNULL, check=True)
    subprocess.run(["tar", "-xf", next(scratch.glob("CarillonKit-*.tar.gz"))], cwd=scratch, check=True)


def check_app(app: Path, dependency: str, package: str, names: set[str], own: list[str], types: dict[str, str]) -> None:
    """The app declares `names`. It prints a constant from each of its `own` modules, and a type from each of ours."""
    program = "".join(f"import {module}\n" for module in [*own, *types])
    program += f"print({', '.join([f'{name}.name' for name in own] + [f'{name}.self' for name in types.values()])})\n"
    sources = {f"{name}/Name.swift": f'public let name = "{name}"\n' for name in names} | {"App/main.swift": program}
    for path, text in sources.items():
        (app / "Sources" / path).parent.mkdir(parents=True)
        (app / "Sources" / path).write_text(text)
    products = [f'.product(name: "{name}", package: "{package}")' for name in types if name.startswith("Carillon")]
    uses = ", ".join([*map(json.dumps, own), *products])
    manifest = MANIFEST.format(dependency=dependency, names=json.dumps(sorted(names)), uses=uses)
    (app / "Package.swift").write_text(manifest)

    build(app)
    output = subprocess.check_output([app / ".build/debug/App"], text=True).split()
    if output != [*own, *types.values()]:
        sys.exit(f"package: {app.name} printed {output}")
    if not list(app.glob(".build/debug/*_CarillonKit.resources/PrivacyInfo.xcprivacy")):
        sys.exit(f"package: {app.name} did not get the kit's privacy manifest")
    print(f"package: an app with its own {', '.join(own)} can use the package {package}")


def build(app: Path) -> None:
    variables = {key: value for key, value in os.environ.items() if not key.startswith("CARILLON_")}
    # Both apps share the compiled system modules, and one compiler process for a module repeats less work than many.
    variables["SWIFTPM_MODULECACHE_OVERRIDE"] = str(app.parent / "modules")
    variables["LD_PRELOAD"] = "libjemalloc.so.2"
    command = ["swift", "build", "--product", "App", "-debug-info-format", "none", "--disable-index-store"]
    command += ["--build-system", "native", "--cache-path", app.parent, "--security-path", app.parent]
    command += ["-Xswiftc", "-whole-module-optimization", "-Xswiftc", "-num-threads", "-Xswiftc", "1"]
    command += ["-Xswiftc", "-no-emit-module-separately-wmo"]
    result = subprocess.run(command, cwd=app, env=variables, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        sys.exit(f"package: {app.name} does not build:\n{result.stdout[-3000:]}{result.stderr[-3000:]}")
    if warning := re.search(r"^warning: 'carillon(kit)?': .*\n.*", result.stdout + result.stderr, re.MULTILINE):
        sys.exit(f"package: {app.name} gets a {warning[0]}")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        scratch = Path(folder)
        kit = {"CarillonKit": "Carillon"}
        unpack_kit(scratch)
        check_app(
            scratch / "kit-app", '.package(path: "../CarillonKit")', "CarillonKit",
            FOLDERS - {"CarillonKit"}, ["Wire", "LiveActivity"], kit,
        )
        repository = scratch / "carillon"
        publish(repository)
        check_app(
            scratch / "repository-app", f'.package(url: "{repository.as_uri()}", exact: "1.0.0")', "carillon",
            FOLDERS - RESERVED, ["Storage", "API", "Configuration"],
            kit | {"CarillonClient": "CarillonProducer", "Messaging": "Certificate", "Wire": "Key"},
        )


if __name__ == "__main__":
    main()
