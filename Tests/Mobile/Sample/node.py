"""A node with a phone listener and simulated phones, and the sample's scripts against it."""

import os
import shutil
import subprocess
import sys

from harness import BINARY, ROOT, free_ports
from harness.phones import PhoneBench

EXAMPLES = ROOT / "Docs/Examples"


class Node(PhoneBench):
    def __init__(self):
        super().__init__(BINARY, "--phones")
        self.ports = free_ports()
        self.phones_url = f"http://127.0.0.1:{next(self.ports)}"
        self.override("NODE_N1_PHONES", self.phones_url.replace("http", "tcp"))
        # With the app's own type as its schema, the node refuses any state that the widget could not decode.
        shutil.copy(EXAMPLES / "iOS/Shared/MatchAttributes.swift", self.directory)
        (self.directory / "schema.json").write_text(self.run("schema MatchAttributes.swift"))
        self.override("APP_CRICKET_SCHEMA_FILE", "schema.json")

    def secret(self, name):
        return (self.directory / "data" / name).read_text().strip()

    def launch(self, script, *arguments, **variables):
        """Runs one of the sample's scripts until the node stops."""
        credentials = {
            "PRODUCER_TOKEN": self.secret("token"), "PHONE_SECRET": self.secret("phone-secret"),
            "CONSOLE_PASSWORD": self.password,
        }
        process = self.enter_context(subprocess.Popen(
            [sys.executable, EXAMPLES / "Backend" / script, "--url", self.url, *arguments],
            env=os.environ | credentials | variables, cwd=self.directory, text=True, stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        ))
        self.callback(process.kill)
        return process
