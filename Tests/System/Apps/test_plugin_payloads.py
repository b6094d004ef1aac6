"""The calls of Docs/Guides/Plugins.md start a card that the plugin's own type can decode.

Tests/Fixtures/plugins has what `carillon schema` printed for the Swift sources of expo-widgets 58, expo-live-activity
at 3d891d2 and Voltra at be4e2af.
"""

import json
import re
import unittest

from harness import APP, BINARY, ROOT
from harness.phones import PhoneBench

PAGE = (ROOT / "Docs/Guides/Plugins.md").read_text()
CALL = json.loads(re.search(r"```json\n(.*?)```", PAGE, re.DOTALL)[1])
SCHEMAS = ROOT / "Tests/Fixtures/plugins"


def call_in_table(plugin):
    row = re.search(rf"^\| {plugin} \| `(\w+)` \| `(.*?)` \| `(.*?)`", PAGE, re.MULTILINE)
    return CALL | {"attributes_type": row[1], "attributes": json.loads(row[2]), "state": json.loads(row[3])}


class PluginPayloadTests(unittest.TestCase):
    def expect_card(self, plugin, call, link):
        bench = self.enterContext(PhoneBench(BINARY))
        schema = SCHEMAS / f"{plugin}.json"
        bench.override("APP_CRICKET_SCHEMA_FILE", str(schema))
        bench.override("APP_CRICKET_CARD_ATTRIBUTE", link)
        bench.start()
        phone = bench.add_phone("anna")

        self.assertEqual(bench.call(f"PUT {APP}/activities/order%2F9", call).get("warnings", []), [])
        bench.expect(phone, "state", [call["state"]])
        card = bench.phone(phone)["cards"][0]
        self.assertRegex(card["attributes"][link], f"^{call['attributes'][link]}#.*carillon=")

        # A plugin's type reads the card's identity from its link, and ignores the attribute that also has it.
        attributes = {name: value for name, value in card["attributes"].items() if name != "carillon"}
        aps = {
            "event": "start", "attributes-type": call["attributes_type"], "attributes": attributes,
            "content-state": card["state"], "input-push-token": 1, "alert": {"title": "t", "body": "b"},
        }
        (bench.directory / "start.json").write_text(json.dumps({"aps": aps}))
        bench.run(f"lint --strict --publish --kind=start --schema={schema} start.json")

        wrong = call | {"state": {key: [] for key in call["state"]}}
        with bench.open(f"PUT {APP}/activities/wrong", wrong) as response:
            self.assertIn("schema-", response.read().decode())

    def test_expo_widgets(self):
        self.expect_card("expo-widgets", CALL, "url")

    def test_expo_live_activity(self):
        self.expect_card("expo-live-activity", call_in_table("expo-live-activity"), "deepLinkUrl")

    def test_voltra(self):
        self.expect_card("Voltra", call_in_table("Voltra"), "deepLinkUrl")

    def test_the_module_declares_the_type_of_expo_widgets(self):
        bench = self.enterContext(PhoneBench(BINARY))
        (bench.directory / "Cards.swift").write_text(re.search(r"```swift\n(.*?)```", PAGE, re.DOTALL)[1])
        declared = json.loads(bench.run("schema Cards.swift"))
        self.assertEqual(declared, json.loads((SCHEMAS / "expo-widgets.json").read_text()))
