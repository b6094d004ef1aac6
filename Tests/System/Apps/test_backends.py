"""`Prefer: wait` and webhooks on real nodes. All traffic stays on loopback.

CARILLON_BINARY selects the build to test; the default is the debug build.
"""

import base64
import contextlib
import http.client
import json
import os
import socket
import ssl
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness import APP, BINARY, RELEASES, Cluster, Server, wait_for
from standardwebhooks import Webhook, WebhookVerificationError

OLD, SECRET, WRONG = ("whsec_" + base64.b64encode(os.urandom(32)).decode() for _ in range(3))
UPDATE = {"aps": {"event": "update", "content-state": {"score": 1}}}
START = {
    "aps": UPDATE["aps"]
    | {"event": "start", "attributes-type": "Match", "attributes": {}, "alert": {"title": "Kick-off", "body": "0:0"}}
}


class Receiver(Server):
    """Records requests, and responds with `statuses` first and 204 afterwards."""

    def __init__(self, nodes: "Nodes", *statuses: int, tls: ssl.SSLContext | None = None) -> None:
        self.statuses: list[int] = list(statuses)
        super().__init__(self._respond, tls)
        nodes.enter_context(self)

    def _respond(self, _: object) -> tuple[int, dict[str, str], bytes]:
        return self.statuses.pop(0) if self.statuses else 204, {"Location": "/elsewhere"}, b""

    def data(self, kind: str, count: int) -> list[Any]:
        """Waits for `count` messages of a type, and verifies their signatures."""
        wait_for(kind, lambda: sum(kind.encode() in body for _, body, _ in self.requests) >= count)
        messages = [Webhook(SECRET).verify(body, headers) for _, body, headers in self.requests]
        return [message["data"] for message in messages if message["type"] == kind]


class Nodes(Cluster):
    def __init__(self, count: int = 1) -> None:
        super().__init__(BINARY, RELEASES / "0.2", count)
        (self.directory / "secret").write_text(f"{OLD}\r\n{SECRET}\n")

    def webhook(self, name: str, url: str, **settings: object) -> None:
        with (self.directory / "cluster.toml").open("a") as file:
            file.write(f"\n[webhook.{name}]\n")
            for key, value in ({"url": url, "secret_file": "secret"} | settings).items():
                file.write(f"{key} = {json.dumps(value)}\n")

    def token(self, **kind: str) -> str:
        return self.control("add-devices", count=1, app="com.example.cricket", **kind)["tokens"][0]

    def subscribe(self, activity: str, fate: str = "active", user: str = "anna") -> str:
        token = self.token(tokens="activity")
        self.call(f"POST {APP}/activities/{activity}/tokens", {"token": token, "user": user, "device": "phone"})
        self.control("token-fate", token=token, fate=fate)
        return token

    def post(self, path: str, body: Any = UPDATE, prefer: str = "wait=30", node: str = "n1") -> tuple[Any, list[Any]]:
        """Publishes the event e1. Returns Preference-Applied and the lines of the response."""
        headers = {"Authorization": f"Bearer {self._token}", "Idempotency-Key": "e1", "Prefer": prefer}
        with contextlib.closing(http.client.HTTPConnection(*self.address(node, "HTTP"), timeout=70)) as connection:
            connection.request("POST", f"{APP}/{path}", json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read()
        assert response.status == 202, text
        return response.headers["Preference-Applied"], [json.loads(line) for line in text.splitlines()]

    def publish(self, activity: str, query: str = "", **options: Any) -> Any:
        return self.post(f"activities/{activity}/events{query}", **options)[1][0]

    def has_event(self, activity: str) -> bool:
        with self.open(f"GET {APP}/activities/{activity}/events/e1") as response:
            return response.status == 200

    def counters(self, name: str) -> Any:
        return next(entry for entry in self.call("GET /v1/status")["webhooks"] if entry["name"] == name)

    def check(self) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [self.binary, "node", "--name", "n1", "--check"], cwd=self.directory, env=self._variables, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60, check=False,
        )


class Waiting(unittest.TestCase):
    nodes: Nodes

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(Nodes(3))
        cls.nodes.start()

    def test_every_node_returns_the_outcome_of_a_new_or_repeated_event(self) -> None:
        self.nodes.subscribe("a")
        soon = f"?not_before_ms={int(time.time() * 1000) + 300}"
        for node in self.nodes.names:
            ack = self.nodes.publish("a", soon, node=node)
            self.assertEqual((ack["outcome"], ack["reached"], "repeated" in ack), ("apns_accepted", 1, node != "n1"))

    def test_each_line_and_each_key_has_its_own_outcome(self) -> None:
        self.nodes.call(f"PUT {APP}/channels/b")
        self.nodes.subscribe("b", "unregistered")
        self.nodes.subscribe("c")
        targets = [{"channel": "b", "activity": "b"}, {"channel": "missing"}, {"activity": "c"}]
        events = [target | {"id": "e1", "payload": UPDATE} for target in targets]
        applied, lines = self.nodes.post("events", events, 'respond-async, Wait = "999"; x')
        both, missing, single = (line["answer"] for line in lines)
        self.assertEqual((applied, missing["status"], single["outcome"]), ("wait=60", 404, "apns_accepted"))
        self.assertEqual((both["outcome"], both["activity_outcome"]), ("apns_accepted", "failed"))

    def test_returns_the_plain_ack_after_a_timeout_or_for_an_unusable_preference(self) -> None:
        began = time.monotonic()
        self.assertEqual(set(self.nodes.publish("d", prefer="wait=1")), {"instance", "epoch", "version", "copies"})
        self.assertGreater(time.monotonic() - began, 0.9)
        for prefer in ("wait=0", "wait=-1", "wait=soon", "wait", "return=minimal"):
            self.assertIsNone(self.nodes.post("activities/d/events", prefer=prefer)[0])

    def test_openapi_describes_the_header(self) -> None:
        for path, methods in self.nodes.call("GET /v1/openapi.json")["paths"].items():
            for method, operation in methods.items():
                waits = method != "get" and path.endswith(("/events", "/batch", "{activity}", "{activity}/end"))
                self.assertEqual("Prefer" in [parameter["name"] for parameter in operation["parameters"]], waits, path)


class Webhooks(unittest.TestCase):
    def setUp(self) -> None:
        self.node: Nodes = self.enterContext(Nodes())

    def test_reports_failures_tokens_and_dismissals(self) -> None:
        node, receiver = self.node, Receiver(self.node)
        node.webhook("backend", receiver.url)
        node.start()
        anna = {"app": "cricket", "user": "anna", "device": "phone"}
        dead = node.subscribe("a", "unregistered")
        self.assertEqual(node.publish("a")["outcome"], "failed")
        event = {"app": "cricket", "activity": "a", "instance": 1, "reason": "Unregistered"}
        self.assertEqual(receiver.data("event.failed", 1), [event | {"id": "e1", "outcome": "failed"}])
        expected = anna | event | {"token": dead, "kind": "update"}
        self.assertLessEqual(expected.items(), receiver.data("token.dead", 1)[0].items())

        start = node.token(tokens="start", attributes_type="Match")
        node.call(f"POST {APP}/devices", {"user": "anna", "device": "phone", "start_token": start})
        node.control("token-fate", token=start, fate="unregistered")
        self.assertEqual(node.publish("b", "?user=anna", body=START)["outcome"], "failed")
        expected = anna | {"token": start, "kind": "start"}
        self.assertLessEqual(expected.items(), receiver.data("token.dead", 2)[1].items())

        user = 'bén "b"'
        foreign = node.subscribe("c", "other-environment")
        tokens = {reason: node.subscribe("c", user=name) for reason, name in [("ended", "cleo"), ("dismissed", user)]}
        self.assertEqual(node.publish("c")["outcome"], "apns_accepted")
        self.assertEqual(receiver.data("token.quarantined", 1)[0]["token"], foreign)
        for reason in ("ended", "dismissed", "dismissed"):
            removal = {"token": tokens[reason], "user": user, "device": "phone", "reason": reason}
            node.call(f"POST {APP}/activities/c/tokens/remove", removal)
        ended = node.subscribe("over")
        node.publish("over", body={"aps": UPDATE["aps"] | {"event": "end"}})
        node.call(f"POST {APP}/activities/over/tokens/remove", {"token": ended, "reason": "dismissed"})
        node.publish("d", f"?expires_at_ms={int(time.time() * 1000) + 1000}")
        node.stop(["n1"], kill=False)
        dismissal = anna | {"user": user, "activity": "c", "instance": 1, "platform": "ios"}
        self.assertEqual(receiver.data("activity.dismissed", 1), [dismissal])
        outcomes = {data["activity"]: data["outcome"] for data in receiver.data("event.failed", 3)}
        self.assertEqual(outcomes, {"a": "failed", "b": "failed", "d": "expired"})
        self.assertEqual(len({headers["webhook-id"] for _, _, headers in receiver.requests}), 7)
        Webhook(OLD).verify(*receiver.requests[0][1:])
        self.assertRaises(WebhookVerificationError, Webhook(WRONG).verify, *receiver.requests[0][1:])

    def test_retries_without_redirects_verifies_tls_and_uses_the_proxy(self) -> None:
        node = self.node
        command = "openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out ca.pem -subj /CN=receiver -addext"
        subprocess.run(
            [*command.split(), "subjectAltName=IP:127.0.0.1"], cwd=node.directory, check=True, capture_output=True
        )
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(node.directory / "ca.pem", node.directory / "key.pem")
        receiver, proxy = Receiver(node, 307, tls=tls), Receiver(node)
        node.webhook("retried", f"{receiver.url}/?key=hunter2", types=["event.failed"], ca_file="ca.pem")
        node.webhook("untrusted", receiver.url, types=["event.failed"], retry_for_ms=1000)
        # The node takes 127.1 for a host name, so it does not bypass the proxy.
        node.webhook("proxied", f"http://127.1:{proxy.server_port}/hook", types=["token.dead"], secret_file="")
        node.set(
            CARILLON_WEBHOOK_PROXIED_SECRET=SECRET, CARILLON_NETWORK_PROXY=proxy.url,
            CARILLON_NETWORK_PROXY_CREDENTIALS="ann:hunter2@:/", CARILLON_NETWORK_NO_PROXY="localhost",
            CARILLON_ENVIRONMENT_SIMULATOR_SEND_HOST="localhost",
            CARILLON_ENVIRONMENT_SIMULATOR_MANAGE_HOST="localhost",
        )
        node.start()
        token = node.subscribe("a", "unregistered")
        node.publish("a")
        receiver.data("event.failed", 2)
        first, second = ((path, body, headers["webhook-id"]) for path, body, headers in receiver.requests)
        self.assertEqual(first, second)
        proxy.data("token.dead", 1)
        login = proxy.requests[0][2]["Proxy-Authorization"].removeprefix("Basic ")
        self.assertEqual(base64.b64decode(login), b"ann:hunter2@:/")
        wait_for("the drop", lambda: node.counters("untrusted")["dropped"]["expired"] == 1)
        wait_for("the retry", lambda: node.counters("retried")["sent"] == 1)
        metrics = node.run("metrics")
        self.assertIn('carillon_webhook_failed_total{webhook="retried"} 1', metrics)
        self.assertIn("HTTP 307", node.log())
        for secret in (SECRET[6:], "hunter2", token):
            self.assertNotIn(secret, node.log() + metrics + node.run("status -o json"))

    def test_a_hanging_receiver_holds_up_neither_delivery_nor_shutdown(self) -> None:
        node, receiver = self.node, Receiver(self.node)
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        node.webhook("hanging", f"http://127.0.0.1:{silent.getsockname()[1]}", queue_size=3, timeout_ms=120_000)
        node.webhook("healthy", receiver.url)
        node.start()
        for activity in "abcde":
            node.subscribe(activity, "unregistered")
            node.subscribe(activity, user="ben")
            self.assertEqual(node.publish(activity)["outcome"], "apns_accepted")
        receiver.data("token.dead", 5)
        wait_for("the drops", lambda: node.counters("hanging")["dropped"]["queue_full"] == 2)
        waiting = self.enterContext(ThreadPoolExecutor()).submit(node.publish, "unwatched", prefer="wait=60")
        wait_for("the waiting publish", lambda: node.has_event("unwatched"))
        began = time.monotonic()
        node.stop(["n1"], kill=False)
        self.assertLess(time.monotonic() - began, 10)
        self.assertNotIn("outcome", waiting.result())
        self.assertRegex(node.log(), r"dropped at shutdown.*count\W+3")

    def test_explains_bad_settings_without_quoting_secrets(self) -> None:
        file = self.node.directory / "cluster.toml"
        original = file.read_text()
        (self.node.directory / "short").write_text("whsec_hunter2=")
        for settings, message in [
            ({"url": "ftp://ann:hunter2@127.0.0.1/"}, "expected a URL"),
            ({"secret_file": ""}, "CARILLON_WEBHOOK_BACKEND_SECRET is not set"),
            ({"secret_file": SECRET}, "not shown"),
            ({"ca_file": SECRET}, "not shown"),
            ({"secret": SECRET}, "unknown key"),
            ({"secret_file": "short"}, "at least 24 bytes"),
            ({"types": ["token.died"]}, "token.dead"),
            ({"apps": ["criket"]}, "no section [app.criket]"),
        ]:
            file.write_text(original)
            self.node.webhook("backend", **({"url": "http://127.0.0.1/"} | settings))
            result = self.node.check()
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(message, result.stdout)
            self.assertNotIn(SECRET[6:], result.stdout)
            self.assertNotIn("hunter2", result.stdout)


if __name__ == "__main__":
    unittest.main()
