"""Type-checks CarillonKit's ActivityKit adapter, the docs' app code and the sample against this folder's declarations.

It also checks that a guide's whole app needs at most 15 lines beside its types, and that iOS apps can use the package.
"""

import itertools
import json
import os
import plistlib
import re
import subprocess
import sys
from pathlib import Path

HERE: Path = Path(__file__).resolve().parent
ROOT: Path = HERE.parents[2]
KIT: Path = ROOT / "Sources/Clients/CarillonKit"
OUTPUT: Path = ROOT / ".build/kit"
GUIDES: list[str] = ["Guides/Examples.md"]
OTHER_PAGES: list[str] = ["Kit.md", "Guides/DeliveryApp.md", "Guides/Plugins.md"]
# A page that uses the types of an earlier one.
CONTINUES: dict[str, list[str]] = {"Guides/DeliveryApp.md": ["Guides/Delivery.md"]}
SAMPLE: Path = ROOT / "Docs/Examples/iOS"
APP_LINES_MAX: int = 15
# The second is the default of new projects in Xcode 26.
ISOLATIONS: list[list[str]] = [[], ["-default-isolation", "MainActor"]]
FEATURES: list[str] = ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"]
# Apple's five categories: file timestamps, boot time, disk space, active keyboards and user defaults.
REQUIRED_REASON: re.Pattern[str] = re.compile(
    r"\b(\w*[cC]reationDate\w*|\w*[mM]odificationDate\w*|f?getattrlist\w*|[fl]?stat(at|v?fs)?\(|systemUptime"
    r"|mach_absolute_time|volume(Available|Total)Capacity\w*|system(Free)?Size|activeInputModes|UserDefaults)"
)


def compile_module(name: str, files: list[Path], flags: list[str]) -> None:
    """Compiles as far as SIL, because -typecheck alone does not report data races."""
    command = [
        "swiftc", "-module-name", name, "-swift-version", "6", "-warnings-as-errors", "-parse-as-library", "-wmo",
        "-I", OUTPUT, "-emit-module", "-no-emit-module-separately-wmo", "-o", OUTPUT / f"{name}.swiftmodule", *files,
        *flags,
    ]
    if subprocess.run(command, check=False).returncode:
        sys.exit(f"kit: {name} does not compile")


def count_app_lines(block: str) -> int:
    """Counts the lines that are not blank. Attributes types are free, with their imports if the block has no more."""
    rest, types = re.subn(r"^struct \w+: ActivityAttributes\b.*?^}\n", "", block, flags=re.MULTILINE | re.DOTALL)
    lines = [line for line in rest.splitlines() if line.strip()]
    return 0 if types and all(line.startswith("import ") for line in lines) else len(lines)


def check_page(page: str) -> None:
    text = "".join((ROOT / "Docs" / name).read_text() for name in [*CONTINUES.get(page, []), page])
    blocks = re.findall(r"^(?:```swift|cat >\w+\.swift <<'END')\n(.*?)^(?:```|END)\n", text, re.MULTILINE | re.DOTALL)
    source = OUTPUT / f"{Path(page).stem}App.swift"
    source.write_text("\n".join(blocks))
    for flags in ISOLATIONS:
        compile_module(source.stem, [source], flags)
    lines = sum(map(count_app_lines, blocks))
    print(f"kit: Docs/{page}: {lines} lines of app code")
    if page in GUIDES and not 0 < lines <= APP_LINES_MAX:
        sys.exit(f"kit: a guide must have 1 to {APP_LINES_MAX} lines of app code")


def check_sample() -> None:
    for target in ["App", "Widget"]:
        files = [*SAMPLE.glob(f"{target}/*.swift"), *SAMPLE.glob("Shared/*.swift")]
        # On iOS, URLSession is part of Foundation.
        flags = ["-Xfrontend", "-import-module", "-Xfrontend", "FoundationNetworking"]
        compile_module(f"Sample{target}Target", files, flags)


def check_manifest() -> None:
    variables = {key: value for key, value in os.environ.items() if not key.startswith("CARILLON_")}
    command = ["swift", "package", "--scratch-path", OUTPUT / "package", "dump-package"]
    text = subprocess.check_output(command, cwd=ROOT, env=variables, text=True)
    package = json.loads(text)
    kit = next(target for target in package["targets"] if target["name"] == "CarillonKit")
    platforms = {platform["platformName"]: platform["version"] for platform in package["platforms"]}
    if platforms.get("ios") != "15.0" or kit["dependencies"] or "unsafeFlags" in json.dumps(kit):
        sys.exit("kit: Package.swift must support iOS 15, and give CarillonKit no unsafe flags or dependencies")
    needs = {target["name"]: {item["target"][0] for item in target["dependencies"]} for target in package["targets"]}
    for name, direct in needs.items():
        if any(not needs[other] <= direct for other in direct):
            sys.exit(f"kit: {name} has indirect dependencies, so an incremental build may leave it outdated")


def check_availability() -> None:
    """The compiler ignores iOS versions on Linux, so this looks for the annotation of each top-level declaration."""
    for file in (KIT / "Apple").glob("*.swift"):
        if re.search(r"\bActivityStyle\b|\bstyle:", file.read_text()):
            sys.exit(f"kit: {file.name}: iOS 17 lacks ActivityStyle, so an app that links it crashes at launch")
        for before, line in itertools.pairwise(file.read_text().splitlines()):
            declares = re.match(r" {4}(@?\w+ )*(class|struct|enum|actor|protocol|extension|func|let|var) ", line)
            if declares and "@available(iOS " not in before:
                sys.exit(f"kit: {file.name}: an iOS 15 app needs @available before `{line.strip()}`")


def check_privacy_manifest() -> None:
    declares = "NSPrivacyAccessedAPITypes" in plistlib.loads((KIT / "PrivacyInfo.xcprivacy").read_bytes())
    files = [*KIT.glob("*.swift"), *KIT.glob("[A-Z]*/**/*.swift")]
    calls = [match[0] for file in files for match in REQUIRED_REASON.finditer(file.read_text())]
    if calls and not declares:
        sys.exit(f"kit: it uses {calls[0]}, which needs a reason in PrivacyInfo.xcprivacy")


def main() -> None:
    OUTPUT.mkdir(parents=True, exist_ok=True)
    check_manifest()
    check_availability()
    check_privacy_manifest()
    for framework in ["ActivityKit", "UIKit"]:
        compile_module(framework, [HERE / f"{framework}.swift"], [])
    files = [file for file in [*KIT.glob("*.swift"), *KIT.glob("[A-Z]*/**/*.swift")] if file.name != "Package.swift"]
    features = [word for feature in FEATURES for word in ("-enable-upcoming-feature", feature)]
    compile_module("CarillonKit", sorted(files), features)
    for framework in ["SwiftUI", "AppIntents", "WidgetKit", "UserNotifications", "ExpoModulesCore"]:
        compile_module(framework, [HERE / f"{framework}.swift"], [])
    for page in OTHER_PAGES + GUIDES:
        check_page(page)
    check_sample()


if __name__ == "__main__":
    main()
