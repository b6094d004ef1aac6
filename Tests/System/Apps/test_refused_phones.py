"""What `why`, the log and acks say when Carillon refuses a phone, or a start's user has no device."""

import json
import time
import unittest
import urllib.error
import urllib.request

import jwt
from harness import APP, BINARY, free_ports, wait_for
from harness.phones import PhoneBench

START = {"event": "start", "attributes-type": "Order", "attributes": {}, "content-state": {}, "alert": {"title": "Hi"}}


class RefusedPhoneTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bench = cls.enterClassContext(PhoneBench(BINARY, "--phones"))
        cls.listener = f"127.0.0.1:{next(free_ports())}"
        cls.bench.override("NODE_N1_PHONES", f"tcp://{cls.listener}")
        cls.bench.start()

    def sign(self, user, secret=None, **changes):
        claims = {"app": "cricket", "sub": user, "device": "d", "exp": time.time() + 600}
        secret = secret or (self.bench.directory / "data/phone-secret").read_text().strip()
        return jwt.encode(claims | {"activities": [f"order/{user}/"]} | changes, secret)

    def post(self, token, path, body):
        headers = {"Authorization": f"Bearer {token}"}
        request = urllib.request.Request(f"http://{self.listener}{APP}/{path}", json.dumps(body).encode(), headers)
        try:
            with urllib.request.urlopen(request, timeout=60) as response:
                return response.status
        except urllib.error.HTTPError as refusal:
            with refusal:
                return refusal.status

    def why(self, text):
        return self.bench.run(f"why {text}", statuses=(0, 1))

    def test_a_pushed_card_needs_no_claim(self):
        bench = self.bench
        phone = bench.add_phone("abel", device_id="d", token=self.sign("abel"))
        bench.send("order/8", "start", {"step": 1}, "user=abel")
        wait_for("the token", lambda: bench.call(f"GET {APP}/activities/order%2F8")["tokens"])
        bench.send("order/8", "update", {"step": 2})
        bench.expect(phone, "state", [{"step": 2}])
        self.assertEqual(self.post(self.sign("bea"), "activities/order%2F8/tokens", {"token": "cd" * 32}), 403)

    def test_a_token_outside_the_claims(self):
        bench = self.bench
        phone = bench.add_phone("anna", kit=False)
        start_token = bench.phone(phone)["start_token"]
        bench.call(f"POST {APP}/devices", {"user": "anna", "device": "d", "start_token": start_token})
        self.assertEqual(self.post(self.sign("anna"), "activities/order%2F9/tokens", {"token": "ef" * 32}), 403)
        bench.send("order/9", "start", {"step": 1}, "user=anna")
        wait_for("the refusal", lambda: self.why("anna").startswith("Carillon refused the update token for order/9"))
        for text in ("anna", "order/9"):
            self.assertIn("No entry in the claim activities matches 'order/9'", self.why(text).splitlines()[0])
        self.assertNotIn("Allow", self.why("anna"))
        for number in range(20):
            self.assertEqual(self.post(self.sign("flood"), f"activities/{number}/tokens", {"token": "ab" * 32}), 403)
        self.assertEqual(self.why("flood").count("Carillon refused"), 4)
        lines = [line for line in bench.log("n1").splitlines() if "phone request refused" in line]
        self.assertIn(len(lines), (1, 2))
        self.assertIn("phone-not-allowed", lines[0])
        self.assertNotIn("anna", lines[0])
        # Once the token has arrived, here from the backend, the refusal explains nothing.
        bench.expect(phone, "state", [{"step": 1}])
        token = bench.control("device", device=bench.phone(phone)["device"])["activities"][0]["token"]
        bench.call(f"POST {APP}/activities/order%2F9/tokens", {"token": token, "user": "anna", "device": "d"})
        wait_for("the token", lambda: "refused the update token" not in self.why("anna") + self.why("order/9"))

    def test_a_phone_that_never_got_in(self):
        self.assertEqual(self.post(self.sign("ben", secret="x" * 32), "devices", {}), 401)
        self.assertRegex(self.why("ben"), "^No match was found for ben.\n.*from an unknown phone.*phone_keys")
        self.assertEqual(self.post(self.sign("ben", exp=1), "devices", {}), 401)
        wait_for("the refusal", lambda: self.why("ben").startswith("Carillon refused a request from the device"))
        self.assertIn("The JWT has expired", self.why("ben"))
        self.assertEqual(self.post(self.sign("ben"), "devices", {"os_version": "18.2"}), 200)
        wait_for("the device", lambda: "refused" not in self.why("ben"))

    def test_a_refused_topic_is_forgotten_with_its_user(self):
        self.assertEqual(self.post(self.sign("cleo"), "devices", {"add_topics": ["red"]}), 403)
        self.assertIn("claim topics matches 'red'", self.why("cleo"))
        self.bench.run("user erase cleo --app cricket")
        wait_for("the erasure", lambda: "claim topics" not in self.why("cleo"))

    def test_a_start_for_a_user_without_devices_is_warned_of(self):
        self.bench.call(f"POST {APP}/devices", {"user": "dara", "device": "d", "os_version": "18.2"})
        for number, (query, expected) in enumerate([
            ("user=dara", []), ("user=dara&device=d", []), ("topic=red", []),
            ("user=dora", ["No device is registered for the user 'dora'."]),
            ("user=dara&device=e", ["No device 'e' is registered for the user 'dara'."]),
            ("user=dara&user=x&user=y", ["No device is registered for the user 'x'. Other recipients without one: 1."]),
        ]):
            ack = self.bench.call(f"POST {APP}/activities/ride-{number}/events?{query}", {"aps": START}, "start")
            found = [warning["text"] for warning in ack.get("warnings", []) if warning["rule"] == "no-devices"]
            self.assertEqual(found, expected)


if __name__ == "__main__":
    unittest.main()
