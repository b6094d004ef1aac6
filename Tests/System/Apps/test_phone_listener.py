"""The phone listener of real nodes on loopback, with JWTs from PyJWT.

CARILLON_BINARY selects the build to test; the default is the debug build.
"""

import contextlib
import http.client
import json
import secrets
import ssl
import subprocess
import time
import unittest
from typing import Any

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from harness import APP, BINARY, RELEASES, Cluster, free_ports, wait_for

KEYS: dict[str, Any] = {
    "HS256": secrets.token_hex(32),
    "ES256": ec.generate_private_key(ec.SECP256R1()),
    "RS256": rsa.generate_private_key(65537, 2048),
    "EdDSA": ed25519.Ed25519PrivateKey.generate(),
}
ALL_KEYS = [f"{algorithm}={algorithm}.key" for algorithm in KEYS]


def sign(user: str | None, algorithm: str = "HS256", key: Any = None, **changes: Any) -> str:
    claims = {"app": "cricket", "sub": user, "device": "d", "exp": time.time() + 600}
    claims |= {"topics": ["team."], "activities": ["match/"]} | changes
    return jwt.encode({n: v for n, v in claims.items() if v is not None}, key or KEYS.get(algorithm), algorithm)


class Nodes(Cluster):
    def __init__(self, count: int) -> None:
        super().__init__(BINARY, RELEASES / "0.2", count)
        self._toml: str = (self.directory / "cluster.toml").read_text()
        self._tls: ssl.SSLContext | None = None
        for name in self.names:
            self.override(f"NODE_{name.upper()}_PHONES", f"tcp://127.0.0.1:{next(free_ports())}")
        for algorithm, key in KEYS.items():
            if algorithm != "HS256":
                key = key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()
            (self.directory / f"{algorithm}.key").write_text(key + "\r\n")
        self.set_keys(ALL_KEYS)

    def set_keys(self, keys: list[str]) -> None:
        text = self._toml.replace("[app.cricket]", f"[app.cricket]\nphone_keys = {json.dumps(keys)}")
        (self.directory / "cluster.toml").write_text(text)

    def use_tls(self) -> None:
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem"
        command += " -subj /CN=phones -addext subjectAltName=IP:127.0.0.1"
        subprocess.run(command.split(), cwd=self.directory, check=True, capture_output=True)
        self.override("NODE_N1_PHONES_CERTIFICATE_FILE", "tls.pem")
        self.override("NODE_N1_PHONES_KEY_FILE", "tls.key")
        self._tls = ssl.create_default_context(cafile=self.directory / "tls.pem")

    def phone(
        self, token: str, line: str, body: Any = None, node: str = "n1", listener: str = "PHONES", client: str = ""
    ) -> tuple[int, Any]:
        connection = http.client.HTTPConnection(*self.address(node, listener), timeout=60)
        if self._tls and listener == "PHONES":
            connection = http.client.HTTPSConnection(*self.address(node, listener), timeout=60, context=self._tls)
        method, path = line.split()
        headers = {"Authorization": f"Bearer {token}", "X-Forwarded-For": client}
        with contextlib.closing(connection):
            text = json.dumps(body) if isinstance(body, dict) else body
            connection.request(method, path if path.startswith("/") else f"{APP}/{path}", text, headers)
            response = connection.getresponse()
            return response.status, json.load(response)

    def devices(self, user: str) -> list[Any]:
        return self.call(f"GET {APP}/devices?user={user}")["devices"]

    def subscribers(self, activity: str) -> list[str]:
        return sorted(token["user"] for token in self.call(f"GET {APP}/activities/{activity}").get("tokens", []))


class OneNodeTests(unittest.TestCase):
    nodes: Nodes

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(Nodes(1))
        cls.nodes.use_tls()
        cls.nodes.override("LIMITS_PHONE_REQUESTS_PER_MINUTE", "20")
        cls.nodes.override("LIMITS_PHONE_TOKENS_PER_DAY", "3")
        cls.nodes.override("NETWORK_TRUSTED_PROXIES", "127.0.0.1")
        cls.nodes.start()

    def expect(self, status: int, token: str, line: str = "POST devices", body: Any = None, **options: str) -> Any:
        actual, response = self.nodes.phone(token, line, body, **options)
        self.assertEqual(actual, status, (line, body, response))
        return response

    def test_each_algorithm_verifies_its_signature(self) -> None:
        for algorithm in KEYS:
            token = sign("signer", algorithm, aud=["carillon"], nbf=time.time() + 5)
            self.assertEqual(self.expect(200, token), {})
            signed, signature = token.rsplit(".", 1)
            for wrong in (sign("other", algorithm).rsplit(".", 1)[1], signature[:20], ""):
                self.expect(401, f"{signed}.{wrong}")

    def test_a_certificate_serves_as_key(self) -> None:
        directory = self.nodes.directory
        token = sign("certified", "ES256", (directory / "tls.key").read_text())
        self.expect(401, token, client="192.0.2.8")
        pem = (directory / "tls.pem").read_text()
        self.nodes.set_keys([*ALL_KEYS, "ES256=issuer"])
        self.addCleanup(self.nodes.set_keys, ALL_KEYS)
        (directory / "issuer").write_text(pem + pem)
        with self.assertRaisesRegex(AssertionError, "2 certificates"):
            self.nodes.run("reload")
        for form in (pem.encode(), ssl.PEM_cert_to_DER_cert(pem), json.dumps({"kid": pem}).encode()):
            (directory / "issuer").write_bytes(form)
            self.nodes.run("reload")
            self.expect(200, token)

    def test_eddsa_may_be_named_by_its_curve(self) -> None:
        header = jwt.utils.base64url_encode(b'{"alg":"Ed25519"}').decode()
        signed = f"{header}.{sign('curve').split('.')[1]}"
        self.expect(200, f"{signed}.{jwt.utils.base64url_encode(KEYS['EdDSA'].sign(signed.encode())).decode()}")

    def test_invalid_jwts_are_refused_with_the_reason(self) -> None:
        now = time.time()
        for reason, token in [
            ("Authorization", ""), ("not a signed JWT", "a.b.c"), ("phone_keys", sign("u", "none")),
            ("phone_keys", sign("u", "HS512", KEYS["HS256"])), ("phone_keys", sign("u", key="x" * 32)),
            ("expired", sign("u", exp=now - 1)), ("`exp`", sign("u", exp=None)), ("24 h", sign("u", exp=now + 90_000)),
            ("`nbf`", sign("u", nbf=now + 500)), ("`aud`", sign("u", aud="shop")), ("`app`", sign("u", app="shop")),
            ("`sub`", sign(None)), ("`device`", sign("u", device="")), ("`topics`", sign("u", topics="team.")),
        ]:
            self.assertIn(reason, self.expect(401, token, client="192.0.2.7")["detail"])
        self.expect(401, sign("u", app="shop"), "POST /v1/apps/shop/devices")
        self.expect(401, sign("u"), listener="HTTP")
        self.assertEqual(self.nodes.devices("u"), [])
        wait_for("the client's address", lambda: "192.0.2.7" in (self.nodes.directory / "n1.log").read_text())

    def test_only_seven_routes_of_the_api_are_served(self) -> None:
        served = set()
        for path, methods in self.nodes.call("GET /v1/openapi.json")["paths"].items():
            for method in methods.keys() - {"parameters"}:
                line = f"{method.upper()} {path.replace('{app}', 'cricket').replace('{', '').replace('}', '')}"
                if self.nodes.phone(sign("routes"), line)[0] != 404:
                    served.add(line.replace(f"{APP}/", ""))
        tokens = "POST activities/activity/tokens"
        expected = {"POST devices", "POST devices/remove", tokens, f"{tokens}/remove", "GET channels/channel"}
        self.assertEqual(served, expected | {f"POST activities/activity/cards/{name}" for name in ("restart", "check")})

    def test_requests_stay_within_the_claims(self) -> None:
        token = sign("anna")
        for line, body in [
            ("POST devices", {"user": "ben"}), ("POST devices", {"device": "pad"}),
            ("POST devices", {"topics": ["team.red", "staff"]}), ("POST devices", {"add_topics": ["staff"]}),
            ("POST devices", {"remove_topics": ["staff"]}), ("POST devices", {"topic_prefixes": [""]}),
            ("POST devices/remove", {"device": ""}), ("POST activities/order%2F1/tokens", {"token": "a1"}),
            ("POST activities/order%2F1/tokens/remove", {}), ("GET channels/staff", None),
            ("POST devices", {"mute_topics": ["staff"]}), ("POST devices", {"end_topics": ["staff"]}),
            ("POST activities/match%2F1/cards/restart", {"device": "pad"}),
            ("POST activities/order%2F1/cards/check", {"generation": 1}),
        ]:
            self.expect(403, token, line, body)
        self.expect(403, sign("anna", topics=None), body={"topics": ["team.red"]})
        for text in ('{}\n{"user":"ben"}', "[{}]", '{"user":"anna","user":"ben"}', '{"frequent_updates":1}'):
            self.expect(400, token, body=text)
        self.expect(413, token, body=" " * 70_000)
        self.assertEqual(self.nodes.devices("anna") + self.nodes.devices("ben"), [])

    def test_requests_in_then_are_served_in_order_until_one_fails(self) -> None:
        token, line = sign("thea"), "POST activities/match%2Fthen/tokens"
        follow = {"path": "devices", "body": {"add_topics": ["team.red"]}}
        check = {"path": "activities/match%2Fthen/cards/check", "body": {"generation": 0}}
        leave = {"path": "devices", "body": {"remove_topics": ["team.red"]}}
        for then in ({}, [{"path": "devices"}], [leave | {"path": "users/erase"}], [follow] * 17):
            self.assertEqual(self.expect(400, token, line, {"token": "7e01", "then": then})["field"], "then")
        self.expect(403, token, body={"user": "ben", "then": [follow]})
        self.assertEqual(self.nodes.devices("thea"), [])
        foreign = check | {"path": "activities/order%2F1/cards/check"}
        results = self.expect(200, token, line, {"token": "7e01", "then": [follow, check, foreign, leave]})["then"]
        self.assertEqual([result["status"] for result in results], [200, 200, 403])
        self.assertTrue(results[1]["body"]["keep"])
        self.assertEqual(self.nodes.devices("thea")[0]["topics"], ["team.red"])
        last = self.expect(200, token, body={"then": [follow] * 16})["then"][-1]
        self.assertEqual((last["status"], last["body"]["field"]), (429, "phone_requests_per_minute"))
        self.assertGreater(last["body"]["retry_ms"], 0)

    def test_a_phone_changes_only_its_own_device_and_topics(self) -> None:
        for device in ("d", "pad"):
            self.nodes.call(f"POST {APP}/devices", {"user": "cleo", "device": device, "topics": ["staff", "team.blue"]})
        self.expect(200, sign("cleo"), body='{"topics":[],"topic_prefixes":1e999}')
        switches = {"activities_enabled": True, "frequent_updates": False}
        self.expect(200, sign("cleo"), body=switches | {"topics": ["team.red"], "cards": [{"activity": "match/1"}]})
        device = next(entry for entry in self.nodes.devices("cleo") if entry["device"] == "d")
        self.assertEqual(device, device | switches | {"topics": ["staff", "team.red"]})
        export = self.nodes.run("export")
        self.expect(200, sign("cleo"), "POST devices/remove")
        self.assertEqual([entry["device"] for entry in self.nodes.devices("cleo")], ["pad"])
        self.nodes.run("import -", stdin=export.replace('"cleo"', '"copy"'))
        self.assertIn(device | {"user": "copy"}, self.nodes.devices("copy"))

    def test_a_phone_and_the_command_line_control_a_card(self) -> None:
        token, match, run = sign("dora"), "activities/match%2Fcard", self.nodes.run

        def publish(event_id: str, event: str, query: str = "", **fields: Any) -> Any:
            payload = {"aps": {"event": event, "content-state": {"step": event_id}} | fields}
            return self.nodes.call(f"POST {APP}/{match}/events?{query}", payload, event_id)

        start = {"attributes-type": "Score", "attributes": {}, "alert": {"title": "Toss", "body": "Now"}}
        self.expect(404, token, f"POST {match}/cards/restart")
        self.expect(200, token, body={"os_version": "18", "cards": [{"activity": "match/0", "status": "vanished"}]})
        for user in ("dora", "nobody"):
            publish(user, "start", f"user={user}&not_before_ms={int(time.time() + 3600) * 1000}", **start)
        self.assertEqual(json.loads(run("schedule cancel match/card --id nobody -o json")), {"starts": 1})
        for command in ("activity list --status scheduled", "activity show match/card"):
            self.assertRegex(run(command), r"scheduled .* dora at 20\S+ for dora\n")
        run(f"schedule move match/card --to {int(time.time())}")
        self.assertEqual(self.expect(200, token, f"POST {match}/cards/restart"), {"devices": 1})
        run("card end match/card --user dora")
        self.assertEqual(self.expect(200, token, f"POST {match}/cards/restart"), {"devices": 0})
        self.assertIn("card: ended-by-producer", run("activity show match/card"))
        wait_for("the audit log", lambda: "card end" in (self.nodes.directory / "n1.log").read_text())

        publish("over", "end")
        self.expect(409, token, f"POST {match}/cards/restart")
        check, other = f"{match}/cards/check", {"device": "x", "generation": 0}
        wait_for("the end", lambda: "payload" in self.nodes.call(f"POST {APP}/{check}", other))
        verdict = self.expect(200, sign("emil"), f"POST {check}", {"generation": 0})
        self.assertEqual(verdict["payload"]["aps"]["content-state"], {"step": "over"})
        self.assertAlmostEqual(verdict["timestamp"], time.time(), delta=60)
        warnings = publish("late", "start", "user=dora", **start)["warnings"]
        self.assertIn("activity-reopened", [warning["rule"] for warning in warnings])

    def test_an_invalid_optional_field_is_named_and_costs_no_token(self) -> None:
        body = {"user": "olga", "device": "d", "start_token": "01a7", "os_version": "iOS 18.2", "language": "?"}
        for response in (self.expect(200, sign("olga"), body=body), self.nodes.call(f"POST {APP}/devices", body)):
            self.assertEqual([(entry["line"], entry["field"]) for entry in response["ignored"]], [(1, "language")])
        [device] = self.nodes.devices("olga")
        self.assertEqual((device["os_version"], len(device["tokens"])), ("18.2", 1))

    def test_a_phone_cannot_cut_off_other_subscribers(self) -> None:
        line = "POST activities/match%2Fshared/tokens"
        self.assertEqual(self.expect(200, sign("dora"), line, {"token": "d1"}), {})
        self.expect(403, sign("eve"), f"{line}/remove", {"token": "d1", "reason": "dismissed"})
        self.expect(403, sign("eve"), "POST activities/match%2Fother/tokens", {"token": "d1"})
        self.expect(503, sign("eve"), line, {"token": "e1", "instance": 9})
        self.expect(200, sign("eve"), f"{line}/remove")
        self.expect(200, sign(""), f"{line}/remove")
        self.assertEqual(self.nodes.subscribers("match%2Fshared"), ["dora"])

    def test_a_phone_without_a_user_cannot_dismiss_a_users_start(self) -> None:
        path = f"{APP}/activities/match%2Fstarted"
        bundle = "com.example.cricket"
        device = self.nodes.control("add-devices", count=1, app=bundle)["first"]
        token = self.nodes.control("start-token", device=device, app=bundle, attributes_type="Match")["token"]
        self.expect(200, sign("hana"), body={"start_token": token})
        start = {"event": "start", "attributes-type": "Match", "attributes": {}, "content-state": {"score": 0}}
        self.nodes.call(f"POST {path}/events?user=hana", {"aps": start | {"alert": {"title": "A", "body": "B"}}}, "s")
        wait_for("the start", lambda: self.nodes.call(f"GET {path}").get("starts"))
        for user, status in (("", 403), ("hana", 200)):
            self.expect(status, sign(user), f"POST {path}/tokens/remove", {"reason": "dismissed"})
            self.assertEqual(self.nodes.call(f"GET {path}")["starts"][0]["state"] == "dismissed", status == 200)

    def test_limits_apply_to_each_device(self) -> None:
        for number, status in ((1, 200), (1, 200), (2, 200), (3, 200), (4, 429)):
            body = {"token": f"f{number}"}
            response = self.expect(status, sign("finn"), f"POST activities/match%2Ff{number}/tokens", body)
        self.assertEqual(response["field"], "phone_tokens_per_day")
        responses = [self.nodes.phone(sign("finn"), "GET channels/match%2Fnone") for _ in range(25)]
        self.assertEqual([status for status, _ in responses[:15]], [404] * 15)
        self.assertIn((429, "phone_requests_per_minute"), [(status, body.get("field")) for status, body in responses])
        self.expect(200, sign("finn", device="pad"), "POST activities/match%2Ff4/tokens", {"token": "f4"})

    def test_reload_rotates_keys_and_refuses_unusable_ones(self) -> None:
        def reload(keys: list[str]) -> Any:
            self.nodes.set_keys(keys)
            return self.nodes.call("POST /v1/reload")

        self.addCleanup(reload, ALL_KEYS)
        secret = secrets.token_hex(16)
        (self.nodes.directory / "next").write_text(secret)
        (self.nodes.directory / "short").write_text("changeme")
        for keys, old, new in ((ALL_KEYS, 200, 401), ([*ALL_KEYS, "HS256=next"], 200, 200), (["HS256=next"], 401, 200)):
            self.assertTrue(reload(keys)["taken"])
            self.expect(old, sign("gus"))
            self.expect(new, sign("gus", key=secret))
        (self.nodes.directory / "next").write_text(secret + "\n")
        self.assertEqual(reload(["HS256=next"])["changed"], ["app.cricket.phone_keys[0]"])
        for entry, reason in [
            ("HS256=short", "32 bytes"), ("HS256=ES256.key", "PEM key"), ("ES256=RS256.key", "for RS256"),
            ("ES256=tls.key", "private key"), (f"HS256={secret}", "No such file"), (secret, "ALGORITHM=FILE"),
        ]:
            report = reload([entry])
            self.assertIn(reason, report["errors"][0]["text"])
            self.assertNotIn(secret, json.dumps(report))
        self.expect(200, sign("gus", key=secret))

    def test_a_public_listener_needs_tls(self) -> None:
        with Nodes(1) as nodes:
            nodes.override("NODE_N1_PHONES", "tcp://*:7771")
            with self.assertRaisesRegex(AssertionError, "phones_certificate_file"):
                nodes.run("config check")


class ClusterTests(unittest.TestCase):
    def test_every_node_serves_a_phone_through_an_account_switch(self) -> None:
        nodes = self.enterContext(Nodes(3))
        nodes.start()
        channel = {"channel_id": nodes.call(f"PUT {APP}/channels/match%2F7")["channel_id"]}
        line = "POST activities/match%2F7/tokens"

        def send(node: str, user: str, line: str, body: Any = None) -> tuple[int, Any]:
            """Retries 503 as a phone does, because shards may still be moving."""
            seen: list[tuple[int, Any]] = []
            wait_for(line, lambda: seen.append(nodes.phone(sign(user), line, body, node)) or seen[-1][0] != 503)
            return seen[-1]

        for number, node in enumerate(nodes.names):
            old, new, device = f"old{number}", f"new{number}", {"start_token": f"a{number}", "topics": ["team.red"]}
            self.assertEqual(send(node, old, "GET channels/match%2F7"), (200, channel))
            self.assertEqual(send(node, old, "POST devices", device), (200, {}))
            self.assertEqual(send(node, old, line, {"token": f"b{number}", "generation": 0}), (200, {}))
            self.assertEqual(nodes.subscribers("match%2F7"), [old])
            self.assertEqual(send(node, new, f"{line}/remove", {"token": f"b{number}"})[0], 403)
            self.assertEqual(send(node, new, "POST devices", device), (200, {}))
            self.assertEqual((len(nodes.devices(old)), len(nodes.devices(new))), (0, 1))
            self.assertEqual(send(node, new, line, {"token": f"c{number}"}), (200, {}))
            wait_for("the old user's token to go", lambda new=new: nodes.subscribers("match%2F7") == [new])
            self.assertEqual(send(node, new, f"{line}/remove", {"reason": "dismissed"}), (200, {}))
            self.assertEqual(send(node, new, "POST devices/remove", {"end": True}), (200, {}))
            self.assertEqual(nodes.subscribers("match%2F7") + nodes.devices(new), [])


if __name__ == "__main__":
    unittest.main()
