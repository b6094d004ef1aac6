"""The hosts of chores.py. Each is a container with an address of its own, and runs the manual's commands."""

import json
import re
import shlex
from pathlib import Path
from typing import Any

from clusters import ENGINE, IMAGE, MEMBER, run
from harness import ROOT, wait_for

NETWORK = "chores"
HOME = "/var/lib/carillon/single"


def container_commands(page: str) -> list[str]:
    section = re.search(r"^#+ In containers$(.*?)^##", (ROOT / "Docs" / page).read_text(), re.MULTILINE | re.DOTALL)
    blocks = section[1].split("```")[1::2]
    return [line.split(" # ")[0].strip() for block in blocks for line in block.strip().splitlines()]


def laptop_function() -> str:
    page = (ROOT / "Docs/Guides/DeliveryHosting.md").read_text()
    (function,) = re.findall(r"^carillon\(\) \{$.*?^\}$", page, re.MULTILINE | re.DOTALL)
    return function


def roll_commands() -> list[str]:
    """What the manual's loop runs on each host. The hosts here get their variables as options, not from a file."""
    (script,) = re.findall(r'ssh \$name "(.*?)"', " ".join(container_commands("Upgrading.md")))
    script = script.replace("--env-file carillon.env -e CARILLON_NAME=$name", "OPTIONS").replace(" \\ ", " ")
    return [line.strip() for line in script.split("&&")]


def remove(name: str) -> None:
    for command in (["kill"], ["rm", "--force"], ["volume", "rm", "--force"]):
        run(ENGINE, *command, name, check=False)


class Apple:
    """A simulator with keys of its own, which outlasts the cluster and its secret."""

    NAME, ADDRESS, KEYS = "chores-apple", "10.0.0.100", "/apple/data/simulator"

    def __init__(self) -> None:
        self.variables = {f"ENVIRONMENT_SIMULATOR_{kind}_HOST": self.ADDRESS for kind in ("SEND", "MANAGE")}
        own = self.variables | {"NAME": "n1", "PEERS": "n1,n2,n3", "SECRET": run("openssl", "rand", "-hex", "32")}
        run(
            ENGINE, "run", "-d", "--name", self.NAME, "--network", NETWORK, "--ip", self.ADDRESS,
            "-v", f"{self.NAME}:{HOME}", *(f"--env=CARILLON_{name}={value}" for name, value in own.items()),
            IMAGE, "apns-simulator", "--container",
        )
        wait_for("the simulator", lambda: "send port" in run(ENGINE, "logs", self.NAME, check=False), pause=0.5)
        self.variables |= {
            "SIMULATOR_STARTS_WITH_NODE": "false", "NETWORK_NO_PROXY": self.ADDRESS,
            "ENVIRONMENT_SIMULATOR_CA_FILE": f"{self.KEYS}/ca.pem",
            "APP_CRICKET_KEY_FILE": f"{self.KEYS}/AuthKey_SIMKEY0001.p8",
            "APP_CRICKET_FCM_KEY_FILE": f"{self.KEYS}/service-account.json",
        }

    def control(self, command: str, **fields: object) -> dict[str, Any]:
        request = json.dumps({"command": command} | fields)
        return json.loads(run(ENGINE, "exec", self.NAME, "carillon", "apns-simulator", "control", request))


class Operator:
    """Has the one description of all hosts, and counts the commands that it runs."""

    def __init__(self, folder: Path, variables: dict[str, str]) -> None:
        self.folder, self.variables, self.commands = folder, variables, 0
        self.addresses: dict[str, str] = {}

    def type(self, node: str, line: str, check: bool = True) -> str:
        """Runs a line of the manual on the node's host."""
        self.commands += 1
        peers = ",".join(f"{name}={address}" for name, address in self.addresses.items())
        given = {f"CARILLON_{name}": it for name, it in (self.variables | {"NAME": node, "PEERS": peers}).items() if it}
        line = re.sub(r"(exec|-i|30|stop|rm|kill|start|--volumes-from|--name|-v) carillon\b", rf"\1 chores-{node}", line)
        words = {
            "docker ": f"{shlex.quote(ENGINE)} ", "IMAGE": IMAGE,
            "OPTIONS": " ".join([f"--network {NETWORK}", *(f"-e {name}" for name in given)]),
        }
        line = re.sub("|".join(words), lambda match: words[match[0]], line)
        return run("sh", "-c", f"cd {shlex.quote(str(self.folder))} && {line}", check=check, variables=given)

    def admin(self, node: str, command: str) -> str:
        return self.type(node, f"docker exec carillon carillon {command}")

    def look(self, node: str, command: str, check: bool = True) -> str:
        """Runs a command that is no part of a chore."""
        return run(ENGINE, "exec", f"chores-{node}", "carillon", *command.split(), check=check)

    def create(self, node: str, options: str = "") -> None:
        address = self.addresses[node]
        # With another hardware address, its peers would need half a minute to find it again.
        place = f"--ip {address} --mac-address 02:00:00:00:01:{int(address.split('.')[-1]):02}"
        mounts = f"-v {Apple.NAME}:/apple:ro -v {self.folder}/tls:/tls:ro"
        line = re.sub(r" -[pe] \S+", "", MEMBER)
        self.type(node, f"docker {line} {place} {mounts} {options} OPTIONS IMAGE")
        wait_for(node, lambda: "node started" in run(ENGINE, "logs", f"chores-{node}", check=False), 60, pause=0.3)

    def await_health(self, node: str) -> None:
        self.admin(node, "status --exit-when-healthy")

    def roll(self, **changes: str) -> None:
        self.variables |= changes
        for node in self.addresses:
            for line in roll_commands():
                if line == "sh run.sh":
                    self.create(node)
                else:
                    self.type(node, line.replace("$name", node))
        self.type("n1", container_commands("Upgrading.md")[-1].removeprefix("ssh n1 "))
