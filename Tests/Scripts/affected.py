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
    "suite Activities": ("Sources/Core/Activities/Cards/*",),
    "suite CardStory": ("Sources/Core/Activities/Cards/*", "Sources/Clients/CarillonKit/*.swift"),
    "suite Gateway": ("Sources/Core/Activities/*/Put/*", "Sources/Core/Activities/Operations/Incidents/*"),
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
    "script Tests/Scripts/released-guides.sh": ("Tests/System/Compatibility/follow_guide.py",),
    "script Tests/Scripts/guides.sh {}": (
        "Docs/Guides/[!CDP]*.md", "Docs/Guides/Delivery.md", "Docs/Guides/P[ao]*.md", "Docs/Events.md",
        "Docs/Recipes.md",
    ),
    "script Tests/Scripts/guides.sh": ("Docs/Libraries.md", "Docs/Examples/phones.py", "Tests/System/Guides/*"),
    "script python3 Tests/Mobile/Kit/check.py": (
        "Sources/Clients/CarillonKit/*", "Tests/Mobile/Kit/*", "Docs/Examples/iOS/*",
    ),
    "script python3 Tests/Mobile/Kit/dependent.py": (
        "Package.swift", "Sources/Clients/CarillonKit/*", "Tests/Mobile/Kit/dependent.py", "Deploy/package.sh",
    ),
}
# The modules that ClusterTests covers besides its own.
CLUSTER_PARTS = {"Membership", "Consensus", "Replication", "Coordination", "Channels", "CoreTypes"}


def nearest_suite(target: dict, targets: list[dict]) -> str | None:
    """The target itself, the suite that bears its name, or else the suite that builds the least besides it."""
    suites = {suite["name"]: suite for suite in targets if suite["type"] == "test"}
    module = Path(target["path"]).name
    for name in (target["name"], "ClusterTests" if module in CLUSTER_PARTS else module + "Tests"):
        if name in suites:
            return name
    # CardsTests has tables of pure rules, and runs none of the modules below them.
    users = [suite for name, suite in suites.items() if target["name"] in suite["uses"] and name != "CardsTests"]
    return min(users, key=lambda suite: len(suite["uses"]))["name"] if users else None


def checks(file: str, targets: list[dict]) -> Iterator[str]:
    for check, patterns in RULES.items():
        if any(fnmatch(file, pattern) for pattern in patterns) and ("{}" not in check or Path(file).exists()):
            yield check.replace("{}", file)
    for target in targets:
        if file.startswith(target["path"] + "/") and (suite := nearest_suite(target, targets)):
            yield "suite " + suite.removesuffix("Tests")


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
