"""A year of an operator's chores, from the manual, on three hosts under traffic. Prints a table of them.

    Tests/Scripts/chores.sh [WORD...]

It also runs with ENGINE=docker, beside an engine in a network namespace without a way out. No call may fail, and after
each chore every card must show its latest state. Callers pause during the two disasters, as the manual asks, and while
memory is full. Arguments limit it to the chores whose titles contain one of them.
"""

import itertools
import json
import os
import secrets
import ssl
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path

from carillon import BatchError, Carillon, UnavailableError, sign_phone_jwt
from carillon.zeromq import ZeroMQ
from chore_hosts import NETWORK, Apple, Operator, container_commands, laptop_function, remove
from chore_traffic import Caller, Cards, balance, status_of
from clusters import ENGINE, run
from harness import wait_for

RIDES = f"""
[app.ride]
bundle_id = "com.example.ride"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "{Apple.KEYS}/AuthKey_SIMKEY0001.p8"

[producer.rides]
apps = ["ride"]
prefixes = [""]
"""
SETTINGS = {"THIS_NODE_HTTP": "tcp://*:7781", "THIS_NODE_PHONES": "tcp://*:7771", "READER_EYES_EXPORT": "true"}


class Installation(ExitStack):
    """The cluster and its callers."""

    def set_up(self) -> None:
        assert not run("ip", "route", "show", "default"), "this needs a network namespace of its own"
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        (self.folder / "tls").mkdir()
        run(ENGINE, "network", "create", "--subnet", "10.0.0.0/24", "--gateway", "10.0.0.254", NETWORK)
        self.callback(run, ENGINE, "network", "rm", NETWORK)
        for name in ("apple", "n1", "n2", "n3", "n4"):
            self.callback(remove, f"chores-{name}")
        self.apple = Apple()
        self.operator = Operator(self.folder, self.apple.variables | SETTINGS | {"SECRET": secrets.token_hex(32)})
        self.nodes = self.operator.addresses
        self.credentials: dict[str, str] = {}
        self.cards: dict[str, Cards] = {}
        self.revoked_tokens: list[str] = []
        self.ca_file = ""

    def read_credentials(self) -> None:
        lines = self.operator.admin("n1", "keys export --env").splitlines()
        self.credentials |= dict(line.removeprefix("CARILLON_").split("=", 1) for line in lines)

    def deploy_backends(self) -> None:
        """Gives the backends the current addresses and credentials."""
        urls, access = [f"http://{address}:7781" for address in self.nodes.values()], self.folder / "producer.json"
        access.write_text(self.operator.look("n1", "keys export server"))
        backends = {
            "http": ("cricket", urls, self.credentials["PRODUCER_TOKEN"]),
            "zeromq": ("cricket", ZeroMQ.from_file(access), None),
        }
        if token := self.operator.variables.get("PRODUCER_RIDES_TOKEN"):
            backends["ride"] = ("ride", urls, token)
        for name, (app, nodes, token) in backends.items():
            client = Carillon(nodes, app=app, token=token)
            if name in self.cards:
                self.cards[name].switch_to(client)
            else:
                self.cards[name] = Cards(self.apple, app, name, client)
                self.callback(self.cards[name].close)

    def start_callers(self) -> list[Caller]:
        calls = [lambda it=it: balance(list(self.nodes.values()), it) for it in (self._register, self._open_console)]
        return [Caller(call) for call in calls + [cards.update for cards in self.cards.values()]]

    def _register(self, address: str) -> int:
        user = secrets.token_hex(8)
        jwt = sign_phone_jwt(self.credentials["PHONE_SECRET"], app="cricket", user=user, device=user, topics=["red"])
        request = (address, 7771, "/v1/apps/cricket/devices", jwt, {"add_topics": ["red"]})
        try:
            return status_of(*request, self.ca_file)
        except (ssl.SSLError, TimeoutError):  # This node has no certificate yet.
            return status_of(*request)

    def _open_console(self, address: str) -> int:
        return status_of(address, 7781, "/v1/status", self.credentials["CONSOLE_PASSWORD"])

    def verify(self) -> None:
        for cards in self.cards.values():
            cards.expect_current()
        for address in self.nodes.values():
            for token in self.revoked_tokens:
                assert status_of(address, 7781, "/v1/apps/cricket/activities", token) == 401, f"{address} accepts it"


class Chores(Installation):
    def install(self) -> None:
        self.nodes |= {f"n{number}": f"10.0.0.{number}" for number in (1, 2, 3)}
        self._create_all()
        self.read_credentials()
        self.deploy_backends()

    def _create_all(self) -> None:
        for node in self.nodes:
            self.operator.create(node)
        self.operator.await_health("n1")

    def add_node(self) -> None:
        self.nodes["n4"] = "10.0.0.4"
        self.operator.create("n4")
        self.operator.await_health("n4")
        self.operator.admin("n4", "rebalance --wait")

    def retire_voter(self) -> None:
        self.operator.admin("n1", "node drain n3")
        self.operator.type("n3", "docker stop -t 30 carillon && docker rm carillon")
        self.operator.admin("n1", "node remove n3")
        del self.nodes["n3"]
        self.operator.roll()
        self.deploy_backends()

    def move_voter(self) -> None:
        self.operator.admin("n2", "status --may-stop n2")
        self.operator.type("n2", "docker stop -t 30 carillon && docker rm carillon")
        self.nodes["n2"] = "10.0.0.12"
        self.replace_disk()
        self.operator.roll()
        self.deploy_backends()

    def replace_disk(self) -> None:
        remove("chores-n2")
        self.operator.create("n2")
        self.operator.await_health("n2")
        self.operator.look("n1", "rebalance --wait")

    def change_apples_key(self) -> None:
        key = self.apple.control("add-key", key="SIMKEY0002", team="SIMTEAM001", scope="classic")
        file = Path(key["key_file"]).name
        self.operator.roll(APP_CRICKET_KEY_ID="SIMKEY0002", APP_CRICKET_KEY_FILE=f"{Apple.KEYS}/{file}")

    def add_app(self) -> None:
        self.apple.control("add-app", app="com.example.ride", team="SIMTEAM001")
        self.operator.roll(EXTRA_CONFIG=RIDES, PRODUCER_RIDES_TOKEN=secrets.token_hex(32))
        self.deploy_backends()

    def rotate_credentials(self) -> None:
        names = ("PRODUCER_TOKEN", "PRODUCER_KEY", "PHONE_SECRET", "CONSOLE_PASSWORD")
        new = {name: secrets.token_hex(20) for name in names}
        self.operator.roll(**{f"{name}_NEXT": value for name, value in new.items()})
        self.revoked_tokens += [self.credentials["PRODUCER_TOKEN"], self.credentials["CONSOLE_PASSWORD"]]
        self.credentials |= new
        self.deploy_backends()
        self.operator.roll(**new, **{f"{name}_NEXT": "" for name in new})

    def rotate_secret(self) -> None:
        old, new = self.operator.variables["SECRET"], secrets.token_hex(32)
        self.operator.roll(SECRET_NEXT=new)
        self.deploy_backends()
        self.operator.roll(SECRET=new, SECRET_NEXT=old)
        self.revoked_tokens.append(self.credentials["PRODUCER_TOKEN"])
        self.read_credentials()
        self.deploy_backends()
        self.operator.roll(SECRET_NEXT="")

    def turn_on_tls(self) -> None:
        names = ",".join(f"IP:{address}" for address in self.nodes.values())
        self.operator.type(
            "n1", "openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=chores -keyout tls/key.pem -out tls/chain.pem "
            f"-addext subjectAltName={names} && chown 900 tls/key.pem",
        )
        self.ca_file = str(self.folder / "tls/chain.pem")
        self.operator.roll(THIS_NODE_PHONES_CERTIFICATE_FILE="/tls/chain.pem", THIS_NODE_PHONES_KEY_FILE="/tls/key.pem")
        for address in self.nodes.values():
            assert status_of(address, 7771, "/ready", "", ca_file=self.ca_file) == 200

    def open_metrics(self) -> None:
        self.operator.roll(THIS_NODE_PROBES="tcp://*:7791")
        for address in self.nodes.values():
            assert status_of(address, 7791, "/metrics", "") == 200

    def kill_all(self) -> None:
        for verb in ("kill", "start"):
            for node in self.nodes:
                self.operator.type(node, f"docker {verb} carillon")
        self.operator.await_health("n1")

    def back_up(self) -> None:
        self.operator.type("n1", container_commands("Backup.md")[0])
        self.verify_backup(self.folder / "backup.ndjson")

    def verify_backup(self, file: Path) -> None:
        records = map(json.loads, file.read_text().splitlines())
        names = {record["activity"] for record in records if "activity" in record}
        assert len(names) == Cards.COUNT * len(self.cards), names

    def back_up_from_laptop(self) -> None:
        """As a user who is neither root nor the image's."""
        home = self.folder / "laptop"
        home.mkdir()
        os.chown(home, 1234, 1234)
        function = laptop_function().replace("docker run", f"docker run --network {NETWORK}")
        access = f"CARILLON_URL=http://{self.nodes['n1']}:7781 CARILLON_TOKEN={self.credentials['CONSOLE_PASSWORD']}"
        steps = f"cd laptop; export {access}; id() {{ echo 1234; }}; {function}; carillon export backup.ndjson"
        self.operator.type("n1", steps)
        self.verify_backup(home / "backup.ndjson")
        assert (home / "backup.ndjson").stat().st_uid == 1234

    def cure_full_memory(self) -> None:
        """The roll's last node is full, so the cluster is unhealthy until its end."""
        *_, last = self.nodes
        self.operator.type(last, "docker stop -t 30 carillon && docker rm carillon")
        self.operator.create(last, "--memory 128m")
        numbers = itertools.count()

        def is_full() -> bool:
            devices = [{"device": f"d{n}", "start_token": f"{n:0160x}"} for n in itertools.islice(numbers, 5000)]
            with suppress(UnavailableError, BatchError):
                client.register_devices(devices)
            return "memory-full" in self.operator.look("n1", "status -o json", check=False)

        urls = [f"http://{address}:7781" for address in self.nodes.values()]
        with Carillon(urls, app="cricket", token=self.credentials["PRODUCER_TOKEN"], timeout_s=2) as client:
            wait_for("memory-full", is_full, 300)
        self.operator.commands = 0
        self.operator.roll()

    def recover(self) -> None:
        stop, inspect, accept, start, members, shards = container_commands("Recovery.md")
        lost = [node for node in self.nodes if node != "n1"]
        self.operator.type("n1", stop)
        assert "is still running" in self.operator.type("n1", accept, check=False), "the others must prevent it"
        self.operator.commands -= 1
        for node in lost:
            remove(f"chores-{node}")
        assert "last term" in self.operator.type("n1", inspect, check=False)
        for line in (accept, start):
            self.operator.type("n1", line)
        for node in lost:
            self.operator.create(node)
        wait_for("all nodes", lambda: self.operator.look("n1", "members", check=False).count("alive") == 3, pause=1)
        for line in (members, shards):
            self.operator.type("n1", line)
        self.operator.await_health("n1")
        self._publish_again()

    def restore(self) -> None:
        for node in self.nodes:
            remove(f"chores-{node}")
        self._create_all()
        for line in container_commands("Backup.md")[1:]:
            self.operator.type("n1", line)
        self._publish_again()

    def _publish_again(self) -> None:
        for cards in self.cards.values():
            cards.update_all()

    def play(self, title: str, chore: Callable[[], None]) -> list[str]:
        """Prints the chore's row, and returns its failed calls."""
        is_quiet = chore in (self.install, self.recover, self.restore, self.cure_full_memory)
        callers = [] if is_quiet else self.start_callers()
        self.operator.commands, begun = 0, time.monotonic()
        try:
            chore()
            wait_for("some calls", lambda: all(len(caller.seconds) >= Cards.COUNT for caller in callers))
        finally:
            for caller in callers:
                caller.stop()
        seconds = [each for caller in callers for each in caller.seconds]
        failures = [f"{title}: {each}" for caller in callers for each in caller.failures]
        calls = f"{len(failures)} of {len(seconds)} | {max(seconds):.1f} s" if callers else "no traffic |"
        print(f"| {title} | {self.operator.commands} | {time.monotonic() - begun:.0f} s | {calls} |", flush=True)
        for failure in sorted(set(failures))[:5]:
            print(failure, file=sys.stderr)
        self.verify()
        return failures


def main() -> int:
    with Chores() as year:
        year.set_up()
        chores = {
            "Upgrade the image": year.operator.roll,
            "Change Apple's key": year.change_apples_key,
            "Add an app and a producer": year.add_app,
            "Rotate the cluster secret": year.rotate_secret,
            "Rotate the four credentials": year.rotate_credentials,
            "Replace a disk": year.replace_disk,
            "Back up": year.back_up,
            "Back up from a laptop": year.back_up_from_laptop,
            "Add a node": year.add_node,
            "Drain and retire a voter": year.retire_voter,
            "Move a voter": year.move_voter,
            "Turn on TLS for phones": year.turn_on_tls,
            "Open the metrics": year.open_metrics,
            "Kill and restart all": year.kill_all,
            "Recover from one of three": year.recover,
            "Restore after losing all": year.restore,
            "Cure memory-full": year.cure_full_memory,
        }
        print("| Chore | Commands | Time | Failed calls | Slowest call |\n|---|---|---|---|---|")
        try:
            failures = year.play("Install", year.install)
            for title, chore in chores.items():
                if any(word in title for word in sys.argv[1:] or [""]):
                    failures += year.play(title, chore)
        except Exception:
            for node in year.nodes:
                print(f"--- {node}", run(ENGINE, "logs", "--tail", "15", f"chores-{node}", check=False), sep="\n")
            raise
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
