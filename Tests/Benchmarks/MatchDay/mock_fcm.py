"""Runs mock_apns.c as FCM, and measures h2load against it."""

import contextlib
import json
from pathlib import Path

from mock_apns import MockAPNs

PROJECT = "football"
ACCESS_TOKEN = "0" * 1024


class MockFCM(MockAPNs):
    STREAMS: int = 100

    def __init__(self, stack: contextlib.ExitStack) -> None:
        super().__init__(stack)
        account = {
            "type": "service_account", "project_id": PROJECT, "client_email": f"sender@{PROJECT}.invalid",
            "private_key_id": "1", "private_key": self._run("openssl genpkey -quiet -algorithm RSA"),
        }
        self.key_file: Path = self.directory / "service-account.json"
        self.key_file.touch(0o600)
        self.key_file.write_text(json.dumps(account))

    def h2load_messages(self, requests: int, body: bytes, connections: int) -> float:
        """Seconds that h2load needs for these messages."""
        headers = [f"authorization: Bearer {ACCESS_TOKEN}", "content-type: application/json"]
        return self._h2load(requests, [f"/v1/projects/{PROJECT}/messages:send"], headers, body, connections)
