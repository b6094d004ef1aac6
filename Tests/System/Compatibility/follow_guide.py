"""Follows one guide of a release in an empty directory, by the rules under which that release tested it.

Each `sh` block must succeed, and print the `text` block after it, in which "…" stands for anything. These rules are
kept apart from guides.sh, which changes with today's guides.
"""

import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PHONE_WAIT_S = 30


def run(shell: subprocess.Popen[str], commands: str) -> str:
    print(f"{commands}\necho; echo '== done'", file=shell.stdin, flush=True)
    output = ""
    for line in shell.stdout:
        if line == "== done\n":
            return output
        output += line
    sys.exit(f"This failed:\n{commands}\n{output}")


def follow(shell: subprocess.Popen[str], commands: str, expected: str) -> None:
    pattern = r"(.*\n)*?.*".join(".*".join(map(re.escape, line.split("…"))) for line in expected.splitlines())
    reads_phones = "apns-simulator state" in commands or "android-state" in commands or commands == "cards\n"
    deadline = time.monotonic() + PHONE_WAIT_S
    while not re.search(pattern, output := run(shell, commands)):
        if not reads_phones or time.monotonic() > deadline:
            sys.exit(f"{commands}\nprinted:\n{output}\nThe guide says:\n{expected}")
        time.sleep(0.2)


def main(page: Path) -> None:
    blocks = re.findall(r"(?ms)^```sh\n(.*?)^```\n(?:\n?```text\n(.*?)^```\n)?", page.read_text())
    if not blocks:
        sys.exit(f"{page} has no commands.")
    with tempfile.TemporaryDirectory() as home, subprocess.Popen(
        ["bash", "-e", "-o", "pipefail"], cwd=home, env=os.environ | {"CURL_HOME": home}, text=True,
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True,
    ) as shell:
        Path(home, ".curlrc").write_text("silent\nshow-error\n")
        try:
            for commands, expected in blocks:
                follow(shell, commands, expected)
            run(shell, "kill $(jobs -p) || true; wait || true")
        except SystemExit:
            for log in Path(home).glob("*.log"):
                print(f"{log.name}: {log.read_text()[-1000:]}", file=sys.stderr)
            raise
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
    print(f"{page}: {len(blocks)} blocks passed")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
