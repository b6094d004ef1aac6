"""The sample's backend against a node with simulated phones, which register with the JWTs that it signs."""

import json
import socket
import unittest

import httpx
from harness import wait_for
from node import Node


class BackendTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node())
        cls.node.override("SIMULATOR_STRICT_PHONES", "true")
        cls.node.start()
        cls.backend = cls.launch()

    @classmethod
    def launch(cls, **variables):
        port = next(cls.node.ports)
        line = cls.node.launch("backend.py", "--port", str(port), "--seconds", "12", **variables).stdout.readline()
        assert line == f"Listening on http://127.0.0.1:{port}\n", line
        return cls.enterClassContext(httpx.Client(base_url=line.split()[-1], timeout=60, trust_env=False))

    def jwt(self, user):
        return self.backend.post("/jwt", json={"user": user, "device": "phone"}).raise_for_status().text

    def add_fan(self, user, topic, ios):
        url = self.node.phones_url
        return self.node.add_phone(user, topics=[topic], ios=ios, device_id="phone", url=url, token=self.jwt(user))

    def test_followers_see_a_whole_match(self):
        fans = [self.add_fan("anna", "team.red", 18), self.add_fan("ben", "team.blue", 17)]
        stranger = self.add_fan("cleo", "team.green", 18)
        match = self.backend.post("/kickoff").raise_for_status().json()
        self.assertEqual(self.backend.post("/kickoff").json()["activity"], match["activity"])
        self.backend.post("/cheer", json={"activity": match["activity"]}).raise_for_status()

        def cards(fan):
            return self.node.phone(fan)["cards"]

        for fan in fans:
            wait_for("full time", lambda fan=fan: [card["status"] for card in cards(fan)] == ["ended"])
            [card] = cards(fan)
            self.assertEqual(card["state"], {"home": 2, "away": 1, "minute": 90, "cheers": 1, "isOver": True})
            self.assertEqual((card["activity"], card["attributes"]["teams"]), (match["activity"], match["teams"]))
            self.assertEqual(card["alert"]["body"], "2:1")
        self.assertEqual([cards(fan)[0]["channel"] for fan in fans], [True, False])
        self.assertEqual(cards(stranger), [])
        self.assertEqual(self.backend.post("/cheer", json={"activity": match["activity"]}).status_code, 404)
        self.assertNotEqual(self.backend.post("/kickoff").json()["activity"], match["activity"])

    def test_a_jwt_permits_only_the_teams(self):
        response = httpx.post(
            self.node.phones_url + "/v1/apps/cricket/devices", json={"add_topics": ["staff"]},
            headers={"Authorization": f"Bearer {self.jwt('dara')}"}, trust_env=False, timeout=60,
        )
        self.assertEqual(response.status_code, 403)

    def test_other_addresses_and_web_pages_get_no_jwt(self):
        with socket.socket() as probe:  # A listener on all interfaces would accept this loopback address too.
            self.assertNotEqual(probe.connect_ex(("127.0.0.2", self.backend.base_url.port)), 0)
        response = self.backend.post("/jwt", json={"user": "a", "device": "b"}, headers={"Origin": "http://a.test"})
        self.assertEqual(response.status_code, 403)

    def test_bad_requests_are_refused(self):
        for body in ["", "{", "[]", '{"user":"anna"}', '{"user":1,"device":"d"}', b"\xff"]:
            with self.subTest(body):
                self.assertEqual(self.backend.post("/jwt", content=body).status_code, 400)
        self.assertEqual(self.backend.post("/jwt", content=json.dumps("x" * 5000)).status_code, 413)
        self.assertEqual(self.backend.post("/other").status_code, 404)

    def test_a_refusal_by_carillon_reaches_the_app(self):
        response = self.launch(PRODUCER_TOKEN="crl_wrong").post("/kickoff")
        self.assertEqual(response.status_code, 502)
        self.assertIn("token", response.text)
