#!/usr/bin/env bash
# Does what Docs/Guides and Docs/Recipes.md say, word by word: every block marked `sh` is run, and what stands in the
# block marked `text` after it has to be printed, line by line, with anything in place of "…". What a phone shows is
# asked for again until it is so. Arguments are pages, all without any. CARILLON_BINARY names a program that is built
# already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

need_packages python3 openssl curl jq
carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
PATH="$(dirname "$carillon"):$PATH"
export PATH
source Tests/Clients/tools.sh
use_clients_from_source
GLOBIGNORE=Docs/Guides/Plugins.md # It has only Swift code, which Tests/Kit/check.py compiles.
if [ $# -eq 0 ]; then set -- Docs/Guides/*.md Docs/Recipes.md; fi

for page in "$@"; do
    stage "$page"
    python3 - "$page" <<'END'
import contextlib, os, pathlib, re, signal, subprocess, sys, tempfile, time

text = open(sys.argv[1]).read()
blocks = re.findall(r"^```sh\n(.*?)^```\n(?:\n?```text\n(.*?)^```\n)?", text, re.M | re.S)
if not blocks: sys.exit("There is no command on this page.")
home = tempfile.TemporaryDirectory()
open(home.name + "/.curlrc", "w").write("silent\nshow-error\n")
shell = subprocess.Popen(
    ["bash", "-e", "-o", "pipefail"], cwd=home.name, env={**os.environ, "CURL_HOME": home.name}, text=True,
    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)

def run(commands):
    shell.stdin.write(commands + "\necho; echo '== done'\n")
    shell.stdin.flush()
    lines = []
    for line in shell.stdout:
        if line == "== done\n": return "".join(lines)
        lines.append(line)
    shell.wait()
    print(f"This failed:\n{commands}\n{''.join(lines)}", flush=True)
    sys.exit("".join(f"{log.name}: {log.read_text()[-1000:]}" for log in pathlib.Path(home.name).glob("*.log")))

def misses(output, expected):
    pattern = r"(.*\n)*?.*".join(".*".join(map(re.escape, line.split("…"))) for line in expected.splitlines())
    return not re.search(pattern, output)

try:
    for commands, expected in blocks:
        output, end = run(commands), time.monotonic() + 10
        reads_phones = "apns-simulator state" in commands or "android-state" in commands or commands == "cards\n"
        while misses(output, expected) and reads_phones and time.monotonic() < end:
            time.sleep(0.2)
            output = run(commands)
        print(commands + output.rstrip("\n"), flush=True)
        if misses(output, expected): sys.exit(f"\nThe page says that this is printed:\n{expected}")
finally:  # what the page has started ends before the next one needs its ports
    if shell.poll() is None: shell.communicate("kill $(jobs -p) || true; wait || true\n")
    else:
        with contextlib.suppress(ProcessLookupError): os.killpg(shell.pid, signal.SIGTERM)
END
done
stage "done: $# pages"
