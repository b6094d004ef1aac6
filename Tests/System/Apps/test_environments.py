"""One app with tokens of both APNs environments: a real node, and a simulator with its own key for each."""

import json
import unittest
from typing import Any

from harness import APP, BINARY, RELEASES, Cluster, wait_for

KEY = "data/simulator/AuthKey_SIMKEY0001.p8"


class Host(Cluster):
    """A simulator that stands for one environment."""

    def __init__(self, environment: str) -> None:
        super().__init__(BINARY, RELEASES / "0.2", 1)
        self.environment: str = environment
        self._devices: dict[str, int] = {}
        self.start_simulator(["--environment", environment])

    def section(self) -> str:
        ports = [self._variables[f"CARILLON_SIMULATOR_{name}_PORT"] for name in ("SEND", "MANAGE")]
        return (
            f'\n[environment.{self.environment}]\nsend_host = "127.0.0.1"\nmanage_host = "127.0.0.1"\n'
            f'send_port = {ports[0]}\nmanage_port = {ports[1]}\nserver_name = "localhost"\n'
            f'ca_file = "{self.directory}/data/simulator/ca.pem"\n'
        )

    def token(self, kind: str, **fields: str) -> str:
        added = self.control("add-devices", count=1, app="com.example.cricket", tokens=kind, **fields)
        self._devices[added["tokens"][0]] = added["first"]
        return added["tokens"][0]

    def phone(self, token: str) -> Any:
        return self.control("device", device=self._devices[token])

    def card(self, token: str, runs: int) -> Any:
        """Waits until the token's phone shows this score."""
        def cards() -> list[Any]:
            return self.phone(token)["activities"]

        wait_for(f"{runs} runs in {self.environment}", lambda: any(c["state"] == {"runs": runs} for c in cards()))
        return cards()[0]


def configure(node: Cluster, old: str, new: str) -> None:
    file = node.directory / "cluster.toml"
    file.write_text(file.read_text().replace(f"\n{old}", f"\n{new}", 1))


def publish(node: Cluster, runs: int) -> None:
    payload = {"aps": {"event": "update", "content-state": {"runs": runs}}}
    node.call(f"POST {APP}/activities/match/events", payload, key=f"e{runs}")


class Environments(unittest.TestCase):
    def setUp(self) -> None:
        self.production: Host = self.enterContext(Host("production"))
        self.sandbox: Host = self.enterContext(Host("sandbox"))

    def add_hosts(self, node: Cluster) -> None:
        configure(node, "[delivery]", self.production.section() + self.sandbox.section() + "[delivery]")

    def add_second_key(self, node: Cluster) -> None:
        key = f'other_environment_key_id = "SIMKEY0001"\nother_environment_key_file = "{self.sandbox.directory / KEY}"'
        configure(node, "[app.cricket]", f"[app.cricket]\n{key}")

    def start_node(self, has_second_key: bool) -> Cluster:
        node = self.enterContext(Cluster(BINARY, RELEASES / "0.2", 1))
        self.add_hosts(node)
        configure(node, 'environment = "simulator"', 'environment = "production"')
        configure(node, f'key_file = "{KEY}"', f'key_file = "{self.production.directory / KEY}"')
        if has_second_key:
            self.add_second_key(node)
        node.create_keys()
        node.start_nodes()
        return node

    def test_one_app_serves_both(self) -> None:
        node = self.start_node(has_second_key=False)
        store, xcode, batched = self.production.token("activity"), *(self.sandbox.token("activity") for _ in "ab")
        register = f"POST {APP}/activities/match/tokens"
        with node.open(register, {"token": store, "environment": "staging"}) as response:
            self.assertEqual((response.status, json.load(response)["field"]), (400, "environment"))
        node.call(register, {"token": store, "environment": "production"})
        publish(node, 1)
        self.production.card(store, 1)
        self.assertEqual(self.sandbox.control("state")["connections"], 0)

        # The sandbox refuses the production key.
        node.call(register, {"token": xcode, "environment": "sandbox"})
        publish(node, 2)
        wait_for("the outcome", lambda: "apns_accepted" in node.call(f"GET {APP}/activities/match/events/e2").values())
        wait_for("the warning", lambda: "other-environment-failing" in node.run("status -o json"))
        listed = {t["environment"]: t.get("quarantine") for t in node.call(f"GET {APP}/activities/match")["tokens"]}
        self.assertEqual(listed, {"production": None, "sandbox": "environment-unavailable"})

        self.add_second_key(node)
        node.call("POST /v1/reload")
        node.call(register, {"token": xcode})
        line = json.dumps({"token": batched, "environment": "development"})
        node.run("register --app cricket --activity match --file -", stdin=line)
        self.sandbox.card(xcode, 2)
        self.sandbox.card(batched, 2)
        wait_for("the recovery", lambda: "other-environment-failing" not in node.run("status -o json"))

        starts = [host.token("start", attributes_type="Match") for host in (self.production, self.sandbox)]
        add = "device add --app cricket --os-version 18.2 --topic red --device"
        node.run(f"{add} store --start-token {starts[0]}")
        node.run(f"{add} xcode --start-token {starts[1]} --environment sandbox")
        node.run(f"{add} xcode --start-token {starts[1]}")
        node.run(f"{add} plain")
        ordinary = self.sandbox.token("ordinary")
        node.run(f"register {ordinary} --app cricket --kind ordinary --device plain --environment sandbox")

        restored = self.start_node(has_second_key=True)
        restored.run("import -", stdin=node.run("export"))
        publish(restored, 3)
        for host, token in ((self.production, store), (self.sandbox, xcode), (self.sandbox, batched)):
            host.card(token, 3)
        self.check_topic_start(restored, starts, ordinary)
        self.check_channel_lookup(restored)

    def check_topic_start(self, node: Cluster, starts: list[str], ordinary: str) -> None:
        start = {"event": "start", "attributes-type": "Match", "attributes": {}, "content-state": {"runs": 0}}
        alert = {"alert": {"title": "Final", "body": "Play has begun"}}
        node.call(f"POST {APP}/activities/final/events?topic=red&fallback=true", {"aps": start | alert}, key="start")
        self.assertIsNotNone(self.production.card(starts[0], 0)["channel"])
        self.assertIsNone(self.sandbox.card(starts[1], 0)["channel"])
        wait_for("the fallback", lambda: self.sandbox.phone(ordinary)["banners"] == 1)

    def check_channel_lookup(self, node: Cluster) -> None:
        node.call(f"PUT {APP}/channels/news?environment=production")
        with node.open(f"GET {APP}/channels/news?environment=sandbox") as response:
            self.assertEqual(response.status, 409)
            self.assertIn(b"channel-other-environment", response.read())

    def test_a_simulator_app_sends_nowhere_else(self) -> None:
        node = self.enterContext(Host("sandbox"))
        self.add_hosts(node)
        node.create_keys()
        node.start_nodes()
        tokens = {environment: node.token("activity") for environment in ("sandbox", "production")}
        for environment, token in tokens.items():
            node.call(f"POST {APP}/activities/match/tokens", {"token": token, "environment": environment})
        publish(node, 1)
        for token in tokens.values():
            node.card(token, 1)
        self.assertEqual([host.control("state")["connections"] for host in (self.production, self.sandbox)], [0, 0])


if __name__ == "__main__":
    unittest.main()
