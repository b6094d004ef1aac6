"""Drops random conditions and statements in a copy of the checkout, and says which of them the nearest tests catch.

    python3 Tests/Scripts/plant_faults.py --count 20 --since HEAD~50 Sources/Core/Replication

Each fault is behind a switch, so one build serves all. A first run without faults notes which suites reach each switch.
Only those then run with its fault, the quickest first. Run Deploy/test.sh once before, for the packages.
It builds only the nearest test targets, or those that CARILLON_TESTS names.
"""

import argparse
import json
import os
import random
import re
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import astuple, dataclass
from pathlib import Path

from affected import checks, package_targets
from faulty_lines import Fault, faults_in

# These start the program, as in quick.sh.
SUITES_WITH_NODES = {"CarillonKit", "Command", "EndToEnd"}
# It imports nothing, because Glibc conflicts with the package's own bindings.
SWITCH = """@_silgen_name("secure_getenv") private func variable(_ name: UnsafePointer<CChar>) -> UnsafePointer<CChar>?
@_silgen_name("mkdirat") private func makeFolder(_ base: Int32, _ path: UnsafePointer<CChar>, _ mode: UInt32) -> Int32

private let chosen: Int? = variable("PLANTED_FAULT").flatMap { Int(String(cString: $0)) }
// Threads may race on a flag, which at worst makes its folder twice.
nonisolated(unsafe) private let reached: UnsafeMutableBufferPointer<Bool> = {
    let flags = UnsafeMutableBufferPointer<Bool>.allocate(capacity: 10_000)
    flags.initialize(repeating: false)
    return flags
}()

@usableFromInline func isPlanted(_ number: Int) -> Bool {
    if !reached[number] {
        reached[number] = true
        if let folder = variable("PLANTED_REACHED") { _ = makeFolder(0, "\\(String(cString: folder))/\\(number)", 0o700) }
    }
    return number == chosen
}

@usableFromInline func planted(_ number: Int, _ condition: Bool, as value: Bool) -> Bool {
    condition != value && isPlanted(number) ? value : condition
}
"""


@dataclass
class Run:
    suite: str
    passed: bool
    seconds: float
    reached: set[int]


def git(*arguments: str) -> list[str]:
    return subprocess.check_output(["git", "-c", "core.quotePath=false", *arguments], text=True).splitlines()


def candidates(path: str) -> list[Fault]:
    """The simulation is itself a test, and code under `#if` may not be compiled here."""
    # With an excluding pathspec, git 2.39 lists nothing for some long paths.
    files = [file for file in git("ls-files", path) if not file.startswith("Sources/Simulation/")]
    sources = {file: Path(file).read_text() for file in files if file.endswith(".swift")}
    return [fault for file, text in sources.items() if "#if " not in text for fault in faults_in(file, text)]


def changed_since(commit: str) -> list[Fault]:
    changed: set[tuple[str, int]] = set()
    file = ""
    for line in git("diff", "--unified=0", "--find-renames", "-l0", commit, "--", "Sources"):
        if line.startswith("+++ b/"):
            file = line.removeprefix("+++ b/")
        elif hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))?", line):
            changed.update((file, int(hunk[1]) + offset) for offset in range(int(hunk[2] or 1)))
    return [fault for fault in candidates("Sources") if (fault.file, fault.line) in changed]


def draw(pool: list[Fault], taken: list[Fault], dice: random.Random) -> Fault:
    lines = {(fault.file, fault.line) for fault in taken}
    free = [fault for fault in pool if (fault.file, fault.line) not in lines]
    if not free:
        sys.exit("There are too few lines to draw from. Name more code, or lower --count.")
    return dice.choice(free)


class Copy:
    """The checkout with its faults, which are numbered from 1."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._targets = package_targets()
        self._bundle = [f"{folder}/.build/debug/carillonPackageTests.xctest", "--testing-library", "swift-testing"]

    def module(self, fault: Fault) -> str:
        return next(target["path"] for target in self._targets if fault.file.startswith(target["path"] + "/"))

    def nearest_targets(self, fault: Fault) -> tuple[str, ...]:
        suites = {check for check in checks(fault.file, self._targets) if check.startswith("suite ")} - {"suite Tidy"}
        return tuple(suite.removeprefix("suite ") + "Tests." for suite in suites)

    def plant(self, faults: list[Fault]) -> set[int]:
        """Writes only the files that differ, and returns the faults whose lines still exist."""
        names = git("ls-files", "--cached", "--others", "--exclude-standard")
        files = {name: Path(name).read_bytes() for name in names if Path(name).is_file()}
        planted = set()
        for number, fault in enumerate(faults, 1):
            files[self.module(fault) + "/PlantedFaults.swift"] = SWITCH.encode()
            lines = files.get(fault.file, b"").decode().split("\n")
            if places := [(abs(at + 1 - fault.line), at) for at, text in enumerate(lines) if text == fault.text]:
                lines[min(places)[1]] = fault.planted(number)
                files[fault.file] = "\n".join(lines).encode()
                planted.add(number)
        for old in [*self._folder.glob("Sources/**/*.swift"), *self._folder.glob("Tests/**/*.swift")]:
            if str(old.relative_to(self._folder)) not in files:
                old.unlink()
        for name, content in files.items():
            file = self._folder / name
            if not file.exists() or file.read_bytes() != content:
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_bytes(content)
                file.chmod(0o755 if os.access(name, os.X_OK) else 0o644)
        return planted

    def build(self, faults: list[Fault]) -> set[Fault]:
        """Returns the faults that do not compile."""
        nearest = {target.removesuffix("Tests.") for fault in faults for target in self.nearest_targets(fault)}
        script = f"source Deploy/install.sh; export CARILLON_TESTS=${{CARILLON_TESTS:-{','.join(sorted(nearest))}}}"
        if nearest & SUITES_WITH_NODES:
            script += "; build_debug --product carillon"
        command = ["bash", "-c", script + "; build_debug --product carillonPackageTests"]
        result = subprocess.run(command, cwd=self._folder, stdout=subprocess.PIPE, text=True, check=False)
        errors = re.findall(r"^/.*?/(Sources/[^:]+):(\d+):\d+: error", result.stdout, re.MULTILINE)
        broken = {one for one in faults for file, line in errors if file == one.file and abs(int(line) - one.line) < 30}
        if result.returncode and not broken:
            sys.exit(f"The copy does not build:\n{result.stdout}")
        return broken

    def suites(self) -> list[str]:
        tests = subprocess.check_output([*self._bundle, "--list-tests"], text=True).splitlines()
        return sorted({test.split("/")[0] for test in tests})

    def run(self, suite: str, fault: int = 0, timeout: float = 1800) -> Run:
        began = time.monotonic()
        with tempfile.TemporaryDirectory() as reached:
            variables = {
                "PLANTED_FAULT": str(fault), "PLANTED_REACHED": reached, "SWIFT_BACKTRACE": "enable=no",
                "CARILLON_SHRINK": "0", "CARILLON_BINARY": f"{self._folder}/.build/debug/carillon",
            }
            with subprocess.Popen(
                [*self._bundle, "--no-parallel", "--filter", f"^{re.escape(suite)}(/|$)"],
                cwd=self._folder, env=os.environ | variables, start_new_session=True,
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            ) as process:
                try:
                    process.wait(timeout)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)
            return Run(suite, process.returncode == 0, time.monotonic() - began, set(map(int, os.listdir(reached))))


def prepare(copy: Copy, saved: Path, options: argparse.Namespace) -> dict[int, Fault]:
    """Draws from each path and from the changed lines in turn, and replaces what does not compile."""
    dice = random.Random(options.seed)
    pools = [candidates(path) for path in options.paths]
    pools += [changed_since(options.since)] if options.since else []
    faults = [Fault(*fields) for fields in json.loads(saved.read_text())]
    rejected: list[Fault] = []
    while len(faults) < options.count:
        faults.append(draw(pools[len(faults) % len(pools)], faults, dice))
    while True:
        saved.write_text(json.dumps([astuple(fault) for fault in faults]))
        planted = copy.plant(faults)
        if not (broken := copy.build(faults)):
            return {number: faults[number - 1] for number in sorted(planted)}
        for index in sorted(map(faults.index, broken)):
            rejected.append(faults[index])
            # The modules below it are built already.
            pool = [fault for fault in pools[index % len(pools)] if copy.module(fault) == copy.module(rejected[-1])]
            faults[index] = draw(pool, faults + rejected, dice)


def verdict(copy: Copy, number: int, fault: Fault, baseline: list[Run]) -> str:
    near = [run for run in baseline if number in run.reached and run.suite.startswith(copy.nearest_targets(fault))]
    for run in sorted(near, key=lambda run: run.seconds):
        if not copy.run(run.suite, number, timeout=30 + 5 * run.seconds).passed:
            return f"caught by {run.suite}"
    return f"SURVIVED {len(near)} suites that reach it"


def judge(copy: Copy, faults: dict[int, Fault]) -> None:
    targets = tuple(target for fault in faults.values() for target in copy.nearest_targets(fault))
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        runs = list(threads.map(copy.run, [suite for suite in copy.suites() if suite.startswith(targets)]))
        for run in runs:
            if not run.passed:
                print(f"{run.suite} fails without a fault, and is left out.", flush=True)
        baseline, caught = [run for run in runs if run.passed], 0
        verdicts = threads.map(lambda number: verdict(copy, number, faults[number], baseline), faults)
        for number, text in zip(faults, verdicts, strict=True):
            caught += text.startswith("caught")
            print(f"{number}. {faults[number]}: {text}", flush=True)
    print(f"{caught} of {len(faults)} faults were caught.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("paths", nargs="*", help="files, folders or git patterns, which get equal shares")
    parser.add_argument("--since", metavar="COMMIT", help="also draw from the lines that have changed since")
    parser.add_argument("--count", type=int, default=20, help="how many faults (default: 20)")
    parser.add_argument("--seed", type=int, default=int(time.time()), help="repeats a draw")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the copy and its faults there, or reuse them")
    parser.add_argument("--only", type=int, nargs="+", metavar="NUMBER", help="test only these faults")
    options = parser.parse_args()
    if not options.paths and not options.since:
        parser.error("name a path or --since")
    if not Path("Tests/Scripts/plant_faults.py").exists():
        parser.error("run it in the root of the checkout")
    with tempfile.TemporaryDirectory() as temporary:
        folder = (options.keep or Path(temporary)).resolve()
        saved = folder / "planted-faults.json"
        if folder.is_relative_to(Path.cwd()) or (not saved.exists() and any(folder.glob("*"))):
            parser.error("--keep needs a folder outside the checkout, which is empty or from an earlier run")
        if not saved.exists():
            folder.mkdir(parents=True, exist_ok=True)
            saved.write_text("[]")
        print(f"Building in {folder}, with seed {options.seed}. A first build takes many minutes.", flush=True)
        copy = Copy(folder)
        faults = prepare(copy, saved, options)
        judge(copy, {number: fault for number, fault in faults.items() if number in (options.only or faults)})


if __name__ == "__main__":
    main()
