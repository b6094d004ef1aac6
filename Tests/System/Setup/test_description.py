"""One description of further apps and callers, given to three nodes."""

import http.client
import json
import secrets
import tempfile
import time
import unittest
from contextlib import closing
from pathlib import Path
from typing import Any

from harness.backend import sign
from harness.members import PASSWORD, Member, three_members

EXTRA = """
[app.ride]
bundle_id = "com.example.ride"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "data/simulator/AuthKey_SIMKEY0001.p8"

[producer.rides]
apps = ["ride"]
prefixes = [""]

[reader.wall]
"""
EVENT = {"aps": {"event": "update", "content-state": {"minutes": 3}}}


def post(member: Member, path: str, token: str, body: Any, listener: str = "HTTP") -> int:
    headers = {"Authorization": f"Bearer {token}", "Idempotency-Key": secrets.token_hex(8)}
    with closing(http.client.HTTPConnection("127.0.0.1", member.ports[listener], timeout=60)) as connection:
        connection.request("POST", f"/v1/apps/{path}", json.dumps(body), headers)
        with connection.getresponse() as response:
            return response.status


class DescriptionTests(unittest.TestCase):
    def test_a_check_with_a_new_credential_still_checks_the_node(self) -> None:
        n1, _, _ = self.enterContext(three_members(CARILLON_SECRET=secrets.token_hex(32)))
        self.addCleanup(n1.halt, kill=False)
        n1.set(CARILLON_EXTRA_CONFIG=EXTRA, CARILLON_APP_RIDE_PHONE_SECRET=secrets.token_hex(32))
        check = "node --container --check --output json"
        self.assertEqual(json.loads(n1.run(check)), {"node": "n1", "can_start": True})
        n1.set(CARILLON_APP_RIDE_SCHEMA_FILE="missing.json")
        self.assertIn('"can_start": false', n1.run(check, statuses=tuple(range(1, 100))))
        self.assertFalse((n1.directory / "data/further").exists())

    def test_a_second_app_survives_a_lost_disk(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        token, password, phone_secret = (secrets.token_hex(32) for _ in range(3))
        (folder / "extra.toml").write_text(EXTRA)
        (folder / "token").write_text(token + "\n")
        n1, n2, n3 = self.enterContext(three_members(
            CARILLON_SECRET=secrets.token_hex(32), CARILLON_EXTRA_CONFIG_FILE=str(folder / "extra.toml"),
            CARILLON_PRODUCER_RIDES_TOKEN_FILE=str(folder / "token"), CARILLON_READER_WALL_TOKEN=password,
            CARILLON_APP_RIDE_PHONE_SECRET=phone_secret,
        ))
        n3.lose_disk()
        n3.boot()
        n3.wait_until_ready()
        n1.wait_until_healthy()
        jwt = sign({"app": "ride", "sub": "ann", "device": "d", "exp": int(time.time()) + 600}, phone_secret.encode())
        for member in (n1, n2, n3):
            paths = [f"ride/activities/trip-{member.name}-{number}/events" for number in range(10)]
            self.assertEqual({post(member, path, token, EVENT) for path in paths}, {202})
            self.assertEqual(post(member, "cricket/activities/a/events", token, EVENT), 403)
            self.assertEqual(post(member, "ride/devices", jwt, {"os_version": "18.2"}, "PHONES"), 200)
            self.assertEqual(member.call(PASSWORD, password), 200)
            self.assertNotRegex(member.log(member.name), f"{token}|{password}|{phone_secret}|no setting|CRL-T23")
        self.assertEqual(sum("trip-" in line for line in n1.run("export").splitlines()), 30)

        (folder / "extra.toml").write_text(EXTRA.replace('[""]', '["trip-"]').replace("[reader.wall]", ""))
        successor = secrets.token_hex(32)
        (folder / "token").write_text(successor)
        report = n1.run("reload")
        for variable in ("CARILLON_READER_WALL_TOKEN", "CARILLON_PRODUCER_RIDES_TOKEN_FILE"):
            self.assertIn(variable, report)
        self.assertEqual(post(n2, "ride/activities/other/events", token, EVENT), 401)
        self.assertEqual(post(n2, "ride/activities/other/events", successor, EVENT), 403)
        n2.halt()
        n2.boot()
        n2.wait_until_ready()
        self.assertEqual(n2.call(PASSWORD, password), 401)
