"""What the console and `activity show` tell of an activity, and the commands that they print for it."""

import html
import json
import re
import subprocess
import unittest
import urllib.parse
from typing import Any

from harness import APP, BINARY, wait_for
from harness.phones import PhoneBench
from test_diagnoses import page

ALERT = {"title": "Ordered", "body": "We are on it", "sound": "default"}


class HistoryTests(unittest.TestCase):
    bench: PhoneBench
    tokens: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.bench = cls.enterClassContext(PhoneBench(BINARY))
        with (cls.bench.directory / "cluster.toml").open("a") as file:
            file.write("[reader.support]\npayloads = true\n")
        cls.tokens = {
            name: re.findall(r"crl_\w+", cls.bench.run(f"keys new --role reader --http {name}"))[0]
            for name in ("wall", "support")
        }
        cls.bench.start()

    def put(self, name: str, number: int, **fields: Any) -> Any:
        path = f"PUT {APP}/activities/{urllib.parse.quote(name, safe='')}"
        with self.bench.open(path, {"state": {"n": number}, "revision": number} | fields) as response:
            return json.load(response)

    def page(self, path: str, reader: str, text: str) -> str:
        """A busy node refuses queries for a moment."""
        found = [""]

        def has_text() -> bool:
            try:
                found[0] = page(self.bench, path, self.tokens[reader])
            except OSError:
                return False
            return text in found[0]

        wait_for(f"{text} in {path}", has_text, 60, 0.5)
        return found[0]

    def why(self, name: str) -> str:
        """The harness would split a name at its line separator."""
        result = subprocess.run(
            [BINARY, "why", name], cwd=self.bench.directory, env=self.bench._variables, capture_output=True, check=False
        )
        return result.stdout.decode()

    def show(self, name: str, kind: str) -> Any:
        """The output of `activity show`, once its history has a step of that kind."""
        found: list[Any] = [None]

        def has_step() -> bool:
            found[0] = json.loads(self.bench.run(f"activity show {name} -o json"))
            return any(step["kind"] == kind for step in found[0]["history"] or [])

        wait_for(kind, has_step, 60, 0.5)
        return found[0]

    def test_an_order_keeps_its_story_through_many_calls_and_a_restart(self) -> None:
        bench, anna = self.bench, self.bench.add_phone("anna")
        audience = {"users": ["anna"], "attributes_type": "Order", "attributes": {"shop": "Trattoria"}}
        opening = self.put("order", 1, alert=ALERT, **audience)["id"]
        self.show("order", "token")
        self.put("order", 2, priority=10, **audience)
        steps = self.show("order", "token")["history"]
        kinds = [step.get("event", step["kind"]) for step in steps]
        self.assertEqual(kinds, ["update", "start", "start", "token", "update"])
        self.assertEqual((steps[0]["id"], steps[0]["has_alert"], steps[1]["has_alert"]), (opening, True, True))

        bench.control("use-phone", phone=anna, action="swipe", activity="order")
        self.show("order", "swipe")
        for number in range(3, 21):
            self.put("order", number, **audience)
        bench.call(f"POST {APP}/activities/order/end", {})
        shown = self.show("order", "swipe")
        kinds = [step.get("event", step["kind"]) for step in shown["history"]]
        self.assertEqual(kinds, ["update", "start", "start", "swipe"] + ["update"] * 15 + ["end"])
        self.assertEqual(shown["history"][0]["id"], opening)
        self.assertEqual((shown["revision"], shown["attributes"]), (20, {"shop": "Trattoria"}))
        self.assertRegex(bench.run("activity show order"), r"\nrevision +20\n(.*\n)+\S+Z +swipe +anna ")

        bench.restart("n1")
        first = self.show("order", "swipe")["history"][0]
        self.assertEqual((first["event"], first["payload"]["aps"]["alert"]["title"]), ("start", "Ordered"))
        path = "name?app=cricket&activity=order"
        self.assertIn("Trattoria", self.page(path, "support", "card swiped away"))
        hidden = self.page(path, "wall", "card swiped away")
        self.assertIn("<dt>Revision</dt><dd>20</dd>", hidden)
        self.assertNotRegex(hidden, "Trattoria|Ordered")

    def test_a_quiet_start_has_no_alert(self) -> None:
        self.put("quiet", 1, users=["nobody"], attributes_type="Order")
        self.assertEqual([step["has_alert"] for step in self.show("quiet", "call")["history"]], [False, False])

    def test_a_producer_gets_no_history_and_causes_no_refusal(self) -> None:
        self.put("plain", 1)
        producer = f"--url {self.bench.url} --token-file data/token"
        shown = json.loads(self.bench.run(f"activity show plain {producer} -o json"))
        self.assertEqual((shown["state"], shown["history"], shown["attributes"]), ("live", None, None))
        self.assertEqual(json.loads(self.bench.run("log --reason not-allowed -o json"))["entries"], [])

    def test_a_printed_command_names_its_activity_exactly(self) -> None:
        for name in ("a`b`c", "bus/\u00c3\u0085re", "a\u202eb\u2028c"):
            with self.subTest(name):
                self.put(name, 100)
                refusal = [self.put(name, 1) for _ in range(3)][-1]["detail"]
                why = self.why(name)
                shown = self.page(f"why?phone={urllib.parse.quote(name)}", "wall", "carillon activity reset")
                commands = re.findall(r"`(carillon activity reset [^`]+)`", refusal + why)
                commands += map(html.unescape, re.findall(r"<code>(carillon (?:activity reset|why) [^<]+)<", shown))
                self.assertGreaterEqual(len(commands), 4)
                self.assertNotRegex(why, "[\u0085\u202e\u2028]")
                for command in commands:
                    script = f'carillon() {{ for last; do :; done; printf %s "$last"; }}; {command}'
                    self.assertEqual(subprocess.check_output(["/bin/sh", "-c", script]).decode(), name)
