"""Does what a page says, word by word.

A page that runs `carillon init` starts its own node in an empty directory. All others are tutorials, which share one
node and one shell. `tutorials` plays them all in order. The blocks of a page are:

sh          Run in the shell. What a `text` block after it says must be printed, line by line, with anything for "…".
            What a phone shows is asked for again until it is so.
bash        In Cluster.md, run without containers, in place of the `sh` blocks that need an engine.
env         The node is restarted with these variables.
python, ts  The examples of Libraries.md, one program for each language. After each, Anna's cards must be current.
"""

import argparse
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# released-guides.sh names the pages of the previous release.
PAGES = Path(os.environ.get("CARILLON_PAGES", ROOT)).resolve()
README, LIBRARIES = PAGES / "README.md", PAGES / "Docs/Libraries.md"
DELIVERY = PAGES / "Docs/Guides/Delivery.md"
OTHERS = [PAGES / "Docs/Events.md", PAGES / "Docs/Guides/Examples.md"]
CLUSTER = PAGES / "Docs/Guides/Cluster.md"
SECRETS = {"PRODUCER_TOKEN": "token", "PHONE_SECRET": "phone-secret", "CONSOLE_PASSWORD": "console-password"}
PHONES = {"CARILLON_SIMULATOR_STRICT_PHONES": "true"}
CARDS_ARE_CURRENT = """
def cards_are_current():
    import time, delivery, phones
    deadline = time.monotonic() + 30
    while True:
        phone = phones.phone_of("anna")
        # The token of a card that has just been replaced comes too late, which the app expects.
        assert not phone["error"] or "instance has ended" in phone["error"], phone["error"]
        shown = {card["activity"]: card["state"] for card in phone["cards"] if card["status"] != "ended"}
        states = {name: delivery.carillon.state(name) for name in NAMES}
        live = {name: state.content_state for name, state in states.items() if state and not state.ended}
        if shown == live:
            return print("Anna's phone shows", shown)
        assert time.monotonic() < deadline, f"the phone shows {shown} instead of {live}"
        time.sleep(0.1)
"""


def blocks(page, kinds):
    pattern = rf"^```({kinds})\n(.*?)^```\n(?:\n?```text\n(.*?)^```\n)?"
    return re.findall(pattern, page.read_text(), re.MULTILINE | re.DOTALL)


def misses(output, expected):
    pattern = r"(.*\n)*?.*".join(".*".join(map(re.escape, line.split("…"))) for line in expected.splitlines())
    return not re.search(pattern, output)


class Shell:
    def __init__(self, home, prefix=()):
        self.home = home
        (home / ".curlrc").write_text("silent\nshow-error\n")
        self.process = subprocess.Popen(
            [*prefix, "bash", "-e", "-o", "pipefail"], cwd=home, text=True, start_new_session=True,
            env=os.environ | PHONES,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )
        # A container engine does not keep the order of two streams.
        self.run("exec 2>&1; export CURL_HOME=$PWD")

    def run(self, commands):
        self.process.stdin.write(commands + "\necho; echo '== done'\n")
        self.process.stdin.flush()
        lines = []
        for line in self.process.stdout:
            if line == "== done\n":
                return "".join(lines)
            lines.append(line)
        self.process.wait()
        print(f"This failed:\n{commands}\n{''.join(lines)}", flush=True)
        sys.exit("".join(f"{log.name}: {log.read_text()[-1000:]}" for log in self.home.rglob("*.log")) or 1)

    def expect(self, commands, expected):
        output, end = self.run(commands), time.monotonic() + 30
        reads_phones = re.search(r"apns-simulator state|android-state|\Acards\b[ \w]*\n\Z", commands)
        while misses(output, expected) and reads_phones and time.monotonic() < end:
            time.sleep(0.2)
            output = self.run(commands)
        print(commands + output.rstrip("\n"), flush=True)
        if misses(output, expected):
            sys.exit(f"\nThe page says that this is printed:\n{expected}")

    def close(self):
        """What the page has started ends before the next one needs its ports."""
        if self.process.poll() is None:
            self.process.communicate("kill $(jobs -p) || true; wait || true\n")
        else:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)


class DebianNode:
    def __init__(self, home):
        self.home, self.process = home / "hello", None
        self.home.mkdir()
        self.carillon(*re.search(r"^carillon (init .*)", README.read_text(), re.MULTILINE)[1].split())

    def carillon(self, *arguments):
        return subprocess.run(["carillon", *arguments], cwd=self.home, check=True, capture_output=True).stdout

    def start(self, variables=""):
        self.close()
        environment = os.environ | PHONES | dict(line.split("=", 1) for line in variables.splitlines())
        with (self.home / "n1.log").open("a") as log:
            command = ["carillon", "node", "--end-with-parent"]
            self.process = subprocess.Popen(command, cwd=self.home, env=environment, stdout=log, stderr=log)
        self.carillon("status", "--exit-when-healthy")

    def read(self, name):
        return (self.home / "data" / name).read_text().strip()

    def close(self):
        if self.process:
            self.process.terminate()
            self.process.wait()


class ContainerNode:
    def __init__(self, home, engine, image):
        self.file, self.engine, self.image = home / "node.env", engine, image
        names = self.ask("ps", "--all", "--format", "{{.Names}}").split() + self.ask("volume", "ls", "--quiet").split()
        if {"carillon", "carillon-simulator"} & set(names):
            sys.exit("The engine has Carillon's container or volume, which the tutorials would delete.")

    def ask(self, *arguments):
        return subprocess.check_output([self.engine, *arguments], text=True).strip()

    def start(self, variables=""):
        self.file.write_text("".join(f"{name}={value}\n" for name, value in PHONES.items()) + variables)
        options = ["--engine", self.engine, "--image", self.image, "--", "--env-file", self.file]
        subprocess.run([ROOT / "Deploy/start.sh", *options], check=True, stdout=subprocess.DEVNULL)

    def read(self, name):
        return self.ask("exec", "carillon", "cat", f"data/{name}")

    def close(self):
        if containers := self.ask("ps", "-aqf", "label=carillon.started-by").split():
            self.ask("stop", "-t", "0", *containers)
            self.ask("rm", "--force", *containers)
        if volumes := [name for name in self.ask("volume", "ls", "-q").split() if "carillon-simulator" in name]:
            self.ask("volume", "rm", *volumes)


def play_cluster(node, home):
    """The page runs on the host. It grows the single node, whose token must then work on the others."""
    token, clone = node.read("token"), home / "clone"
    (clone / "Deploy").mkdir(parents=True)
    (clone / "Docs").symlink_to(ROOT / "Docs")
    start = clone / "Deploy/start.sh"
    start.write_text(f'#!/bin/sh\nexec "{ROOT}/Deploy/start.sh" --engine "{node.engine}" --image {node.image} "$@"\n')
    start.chmod(0o755)
    with contextlib.closing(Shell(clone)) as shell:
        shell.run(f'docker() {{ "{node.engine}" "$@"; }}')
        play(CLUSTER, shell)
        for port in (7781, 7782, 7783):
            url = f"http://127.0.0.1:{port}/v1/apps/cricket/activities/match%2F9"
            shell.run(f"curl --fail --noproxy '*' -H 'Authorization: Bearer {token}' {url}")


def play_cluster_without_containers(shell):
    for name in ("Docs", "cluster.toml"):
        (shell.home / name).symlink_to(ROOT / name)
    for _, commands, expected in blocks(CLUSTER, "sh|bash"):
        if not re.search(r"docker |start\.sh", commands):
            shell.expect(commands, expected)


def play_libraries(shell, node):
    """In a container, the examples that need more than the Python client are left out."""
    is_debian = isinstance(node, DebianNode)
    names = sorted(set(re.findall(r'"(order/anna/\w+)"', LIBRARIES.read_text())))
    check = f"NAMES = {names}\n{CARDS_ARE_CURRENT}"
    *examples, cleanup = [code for _, code, _ in blocks(LIBRARIES, "python")]
    if is_debian:
        (shell.home / "producer.json").write_bytes(node.carillon("keys", "export"))
    else:
        examples = [code for code in examples if not re.search("from (celery|carillon.zeromq)", code)]
    (shell.home / "examples.py").write_text(check + "".join(f"{code}\ncards_are_current()\n" for code in examples))
    shell.expect("python3 examples.py\n", "Anna's phone shows {'order/anna/")
    if is_debian:
        (shell.home / "check.py").write_text(check + "cards_are_current()")
        head = 'import { execSync } from "node:child_process";\n'
        call = 'console.log(String(execSync("python3 check.py")));\n'
        (shell.home / "examples.mjs").write_text(head + "".join(code + call for _, code, _ in blocks(LIBRARIES, "ts")))
        shell.expect("node examples.mjs\n", "Anna's phone shows {'order/anna/")
    shell.expect(f"python3 - <<'END'\n{cleanup}{check}cards_are_current()\nEND\n", "Anna's phone shows {}")


def play_readme(shell):
    """Sends one event at a time, as the page asks."""
    [(_, commands, _)] = blocks(README, "sh")
    definition, *events = commands.rstrip().split("\n\n")
    shell.run(definition)
    shown = [("active", 0), ("active", 1), ("ended", 1)]
    for event, (status, goals) in zip(events, shown, strict=True):
        shell.expect(event + "\n", "")
        shell.expect("cards anna\n", f'match/7 {status} {{"home": {goals}, "away": 0}}')


def play(page, shell, node=None):
    print(f"== {page}", flush=True)
    if page == LIBRARIES:
        play_libraries(shell, node)
        return
    if page == README:
        play_readme(shell)
        return
    if not (found := blocks(page, "sh|env")):
        sys.exit("There is no command on this page.")
    for kind, commands, expected in found:
        if kind == "env":
            node.start(commands)
        else:
            shell.expect(commands, expected)


def play_tutorials(pages, home, options, stack):
    node = ContainerNode(home, options.engine, options.image) if options.engine else DebianNode(home)
    stack.callback(node.close)
    node.start()
    if options.cluster:
        play_cluster(node, home)
    shutil.copy(PAGES / "Docs/Examples/phones.py", home)
    reader = [options.engine, "run", "--rm", "-i", "--network", "host", "-v", f"{home}:/t", "-w", "/t", options.reader]
    shell = Shell(home, reader if options.engine else ())
    stack.callback(shell.close)
    if options.engine:
        shell.run("if command -v carillon jq node docker podman; then exit 1; fi")
    else:
        # It is on the PATH of a reader on Debian, but no tutorial may need it.
        shell.run("carillon() { echo 'A tutorial runs carillon.'; exit 1; }")
    shell.run("".join(f"export {variable}={node.read(file)}\n" for variable, file in SECRETS.items()))
    # The README's reader adds this phone in the console, and watches it there.
    shell.run("""cards() { python3 phones.py "$@"; }; python3 -c 'import phones; phones.new_phone("anna")'""")
    for page in pages:
        play(page, shell, node)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("page", help="a file, or `tutorials`")
    parser.add_argument("--engine", help="run the node with Deploy/start.sh, and the tutorials in another container")
    parser.add_argument("--image", help="the node's image")
    parser.add_argument("--reader", help="an image with Python, the client and curl")
    parser.add_argument("--cluster", action="store_true", help="with --engine: first grow the node as in Cluster.md")
    options = parser.parse_args()
    page = Path(options.page).resolve()
    with contextlib.ExitStack() as stack:
        home = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        if options.page == "tutorials":
            guides = set(DELIVERY.parent.glob("*.md")) - {DELIVERY, CLUSTER, *OTHERS}
            if unplayed := [guide.name for guide in guides if blocks(guide, "sh")]:
                sys.exit(f"Add {unplayed} to the tutorials in {__file__}.")
            play_tutorials([README, DELIVERY, LIBRARIES, *OTHERS], home, options, stack)
        elif page == CLUSTER:
            play_cluster_without_containers(stack.enter_context(contextlib.closing(Shell(home))))
        elif any("carillon init" in commands for _, commands, _ in blocks(page, "sh")):
            shell = Shell(home)
            stack.callback(shell.close)
            play(page, shell)
        else:
            before = [DELIVERY] if page == LIBRARIES else []
            play_tutorials([*before, page], home, options, stack)


if __name__ == "__main__":
    main()
