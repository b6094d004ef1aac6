"""`why` and the console speak of the phone that was asked about, and show its card only to those who may see it."""

import json
import re
import time
import unittest
import urllib.request
from typing import Any

from harness import APP, BINARY, Cluster, wait_for
from harness.phones import PhoneBench
from test_android import AndroidNodes


def page(nodes: Cluster, path: str, token: str) -> str:
    url = "http://{}:{}/console/{}".format(*nodes.address("n1", "HTTP"), path)
    with urllib.request.urlopen(urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"})) as response:
        return response.read().decode()


class ClusterTests(unittest.TestCase):
    nodes: AndroidNodes
    tokens: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(AndroidNodes(3))
        with (cls.nodes.directory / "cluster.toml").open("a") as file:
            file.write("[reader.support]\npayloads = true\n")
        cls.tokens = {
            name: re.findall(r"crl_\w+", cls.nodes.run(f"keys new --role reader --http {name}"))[0]
            for name in ("wall", "support")
        }
        cls.nodes.override("DELIVERY_KEY_INTERVAL_MS", "100")
        cls.nodes.start()

    def why(self, text: str) -> Any:
        return json.loads(self.nodes.run(f"why {text} -o json", statuses=(0, 1)))

    def complete_page(self, path: str, reader: str) -> str:
        """A busy node refuses queries for a moment."""
        for _ in range(30):
            if "is incomplete" not in (text := page(self.nodes, path, self.tokens[reader])):
                return text
            time.sleep(1)
        raise TimeoutError(text)

    def test_an_iphone_does_not_wait_for_android(self) -> None:
        nodes = self.nodes
        token = nodes.android("andy", "red")
        nodes.begin("red", "red")
        nodes.subscribe("red", user="ivy")
        nodes.score("red", 0)
        nodes.expect(token, {"red": 0})

        owner = next(name for name in nodes.names if self.why(f"red --node {name}")["findings"])

        def facts(text: str) -> str:
            return nodes.run(f"why {text} --node {owner}", statuses=(0, 1))

        def is_served_while_android_is_paced() -> bool:
            nodes.score("red", 1)
            wait_for("the iPhone's update", lambda: "APNs accepted" in facts("ivy"))
            return all("paces the messages" in facts(text) for text in ("andy", "red"))

        wait_for("the pacing", is_served_while_android_is_paced)
        self.assertNotIn("activity=red", self.complete_page("names?status=failing", "support"))

    def test_a_card_is_shown_to_those_who_may_see_payloads(self) -> None:
        for number in range(6):  # on several owners
            self.nodes.subscribe(f"order-{number}", user="olga")
            self.nodes.score(f"order-{number}", "at the door")
        states = [{"score": "at the door"}] * 6
        wait_for("the cards", lambda: [card["content_state"] for card in self.why("olga")["cards"]] == states, pause=1)
        for reader, count in ("support", 6), ("wall", 0):
            self.assertEqual(self.complete_page("why?phone=olga", reader).count("at the door"), count)

    def test_a_new_channel_is_found(self) -> None:
        self.nodes.run("channel create fresh")
        facts = ["fresh has no events yet."]
        wait_for("the owner", lambda: [found["fact"] for found in self.why("fresh")["findings"]] == facts, pause=0.2)
        self.assertIn("APNs channel ID", page(self.nodes, "name?app=cricket&channel=fresh", self.tokens["support"]))

    def test_an_unsent_start_is_not_called_rejected(self) -> None:
        device = {"user": "off", "device": "d", "topics": ["dark"], "activities_enabled": False}
        self.nodes.call(f"POST {APP}/devices", device | {"start_token": "ab" * 32})
        self.nodes.begin("dark", "dark")
        wait_for("the reason", lambda: "are turned off" in self.nodes.run("names dark"))

    def test_budgets_have_their_units(self) -> None:
        text = page(self.nodes, "cluster", self.tokens["support"])
        self.assertRegex(text, r"(?s)Limit a second.*>10,000<small[^>]*>fcm_per_minute = 600,000<")


class PhonesPageTests(unittest.TestCase):
    def test_a_full_page_stays_within_the_rate_limit(self) -> None:
        with PhoneBench(BINARY) as bench:
            bench.start()
            for number in range(24):
                bench.control("add-phone", user=f"u{number}")
            for _ in range(3):
                self.assertIn("u23", page(bench, "phones", bench.password))
            self.assertNotRegex(bench.run("status -o json", statuses=(0, 1)), r'"requests_per_second": [1-9]')
