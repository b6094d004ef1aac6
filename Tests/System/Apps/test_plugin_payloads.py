"""The payloads of Docs/Guides/Plugins.md start a card whose type has the fields that the plugin declares."""

import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import BINARY, ROOT

PAGE = (ROOT / "Docs/Guides/Plugins.md").read_text()
# The attributes and states of the plugins' sources of 2026, without the optional fields that the page does not use.
TYPES = {
    "expo-widgets": ("LiveActivityAttributes", {"url": "String?"}, {"name": "String", "props": "String?"}),
    "expo-live-activity": (
        "LiveActivityAttributes", {"name": "String", "deepLinkUrl": "String?"},
        {"title": "String", "timerEndDateInMilliseconds": "Double?"},
    ),
    "Voltra": ("VoltraAttributes", {"name": "String", "deepLinkUrl": "String?"}, {"uiJsonData": "String"}),
}


def payload_of(plugin):
    if row := re.search(rf"^\| {plugin} \| `(\w+)` \| `(.*?)` \| `(.*?)`", PAGE, re.MULTILINE):
        return row[1], json.loads(row[2]), json.loads(row[3])
    call = json.loads(re.search(r"```json\n(.*?)```", PAGE, re.DOTALL)[1])
    return call["attributes_type"], call["attributes"], call["state"]


class PluginPayloadTests(unittest.TestCase):
    def test_each_payload_decodes_and_a_note_is_no_warning(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for plugin, (name, attributes, state) in TYPES.items():
            schema = {"format": 1, "types": {name: {"attributes": attributes, "contentState": state}}}
            (folder / "schema.json").write_text(json.dumps(schema))
            aps = dict(zip(["attributes-type", "attributes", "content-state"], payload_of(plugin), strict=True))
            aps |= {"event": "start", "input-push-token": 1, "alert": {"title": "t", "body": "b"}}
            (folder / "start.json").write_text(json.dumps({"aps": aps}))
            command = [BINARY.resolve(), "lint", "--strict", "--publish", "--kind=start", "--schema=schema.json"]
            result = subprocess.run([*command, "start.json"], cwd=folder, capture_output=True, text=True, check=False)
            self.assertEqual(result.returncode, 0, f"{plugin}: {result.stdout}{result.stderr}")
            self.assertIn("(alert-without-sound)", result.stderr)
