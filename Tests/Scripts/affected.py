"""Chooses what `Deploy/test.sh --quick` runs for the changed files that are named on standard input.

Prints `suite NAME` for a Swift test target, `python FILE` for Python tests and `script COMMAND` for other checks.
It picks the tests nearest to a change, not all that could notice it.
"""

import json
import subprocess
import sys
from collections.abc import Iterator
from fnmatch import fnmatch
from pathlib import Path

# Checks that the package's dependency graph does not show. `{}` stands for the changed file.
RULES: dict[str, tuple[str, ...]] = {
    "suite CardStory": ("Sources/Core/Activities/Cards/*", "Sources/Clients/CarillonKit/*.swift"),
    "suite Tidy": ("*.swift", "*.md"),
    "python {}": ("Tests/System/Apps/test_*.py", "Tests/System/Network/test_*.py", "Tests/Scripts/test_*.py"),
    "python Tests/System/Compatibility/test_releases.py": ("Tests/System/Compatibility/*", "Tests/Fixtures/releases/*"),
    "python Tests/System/Apps/test_backends.py": ("Tests/harness/*",),
    "python Tests/System/Apps/test_app_phones.py": ("*/APNsSimulator/Apps/*", "*/SimulatorAppPhones.swift"),
    "script Deploy/site.sh --check": ("*.md",),
    "script Deploy/site.sh": ("Deploy/site*",),
    "script Tests/Scripts/libraries.sh": (
        "*/Python/*", "*/TypeScript/*", "Tests/System/Clients/*", ".github/workflows/*", "Docs/Testing.md",
    ),
    "script Tests/Scripts/generated.sh": ("Tests/System/Generated/*", "Docs/Examples/Go/*"),
    "script Tests/Scripts/sample.sh": ("Docs/Examples/Backend/*", "Docs/Examples/iOS/*", "Tests/Mobile/Sample/*"),
    "script Tests/Scripts/android.sh": ("Sources/Clients/Kotlin/*", "Tests/Mobile/Kotlin/*", "Docs/Examples/Android/*"),
    "script Tests/Scripts/console.sh": ("*/Pages/Assets/*", "*/Pages/Simulator/*", "Tests/Browser/*"),
    "script Tests/Scripts/released-guides.sh": ("Tests/Fixtures/releases/*/tutorials/*",),
    "script Tests/Scripts/guides.sh {}": (
        "Docs/Guides/[!CDP]*.md", "Docs/Guides/Delivery.md", "Docs/Guides/P[ao]*.md", "Docs/Events.md",
        "Docs/Put.md", "Docs/Recipes.md",
    ),
    "script Tests/Scripts/guides.sh": ("Docs/Libraries.md", "Docs/Examples/phones.py", "Tests/System/Guides/*"),
    "script python3 Tests/Mobile/Kit/check.py": (
        "Sources/Clients/CarillonKit/*", "Tests/Mobile/Kit/*", "Docs/Examples/iOS/*",
    ),
    "script python3 Tests/Mobile/Kit/dependent.py": (
        "Package.swift", "Sources/Clients/CarillonKit/*", "Tests/Mobile/Kit/dependent.py", "Deploy/package.sh",
    ),
}


def holds(suite: dict, file: Path) -> bool:
    """Whether the suite has this file of the tests, or a link to it."""
    folder = Path(suite["path"])
    return file.is_relative_to(folder) or any(link.resolve() == file.resolve() for link in folder.rglob(file.name))


def has_tests_of(suite: dict, module: Path, file: Path) -> bool:
    """Tests in a suite's `Operations` cover that whole module, and those in `Operations/Put` only that folder of it."""
    folders = file.relative_to(module.parent).parents[:-1]
    return suite["name"] == module.name + "Tests" or any(any((suite["path"] / it).glob("*.swift")) for it in folders)


def nearest_suites(file: Path, target: dict, suites: list[dict]) -> list[dict]:
    users = [suite for suite in suites if target["name"] in suite["uses"]]
    if file.is_relative_to("Tests"):
        near = [suite for suite in suites if holds(suite, file)]
    else:
        near = [suite for suite in users if has_tests_of(suite, Path(target["path"]), file)]
    # Code without tests of its own gets the suite that builds the least besides it.
    return near or sorted(users, key=lambda suite: len(suite["uses"]))[:1]


def checks(file: str, targets: list[dict]) -> Iterator[str]:
    for check, patterns in RULES.items():
        if any(fnmatch(file, pattern) for pattern in patterns) and ("{}" not in check or Path(file).exists()):
            yield check.replace("{}", file)
    suites = [target for target in targets if target["type"] == "test"]
    for target in targets:
        if file.startswith(target["path"] + "/"):
            for suite in nearest_suites(Path(file), target, suites):
                yield "suite " + suite["name"].removesuffix("Tests")


def package_targets() -> list[dict]:
    targets = json.loads(subprocess.check_output(["swift", "package", "dump-package"]))["targets"]
    for target in targets:
        target["path"] = target.get("path") or f"Tests/{target['name']}"
        target["uses"] = [dependency["target"][0] for dependency in target["dependencies"]]
    return targets


if __name__ == "__main__":
    known = package_targets()
    for line in sorted({check for name in sys.stdin.read().splitlines() for check in checks(name, known)}):
        print(line)
