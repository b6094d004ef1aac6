"""One phone, or many idle ones, cannot keep other phones from being served."""

import contextlib
import http.client
import re
import socket
import time
import unittest

from test_phone_listener import APP, Nodes, sign, wait_for

CONNECTIONS = 40


class IsolationTests(unittest.TestCase):
    nodes: Nodes

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(Nodes(1))
        cls.nodes.override("LIMITS_HTTP_CONNECTIONS", str(CONNECTIONS))
        cls.nodes.override("LIMITS_KEYS", "200")
        cls.nodes.override("NETWORK_TRUSTED_PROXIES", "127.0.0.1")
        cls.nodes.start()

    def metric(self, name: str, **labels: str) -> float:
        with self.nodes.open("GET /metrics", listener="PROBES") as response:
            lines = re.findall(rf"^carillon_{name}{{(.*)}} (\S+)$", response.read().decode(), re.MULTILINE)
        return sum(float(value) for text, value in lines if all(f'{k}="{v}"' in text for k, v in labels.items()))

    def connect(self, stack: contextlib.ExitStack, user: str) -> http.client.HTTPConnection:
        """Sends a request except for its body."""
        connection = http.client.HTTPConnection(*self.nodes.address("n1", "PHONES"), timeout=60)
        stack.callback(connection.close)
        connection.putrequest("POST", f"{APP}/devices")
        connection.putheader("Authorization", f"Bearer {sign(user)}")
        connection.putheader("Content-Length", "2")
        connection.endheaders()
        return connection

    def finish(self, connection: http.client.HTTPConnection) -> int:
        connection.send(b"{}")
        with connection.getresponse() as response:
            response.read()
            return response.status

    def register(self, user: str, device: str, activity: str, token: str) -> tuple[int, str]:
        jwt = sign(user, device=device, activities=[""])
        status, body = self.nodes.phone(jwt, f"POST activities/{activity}/tokens", {"token": token})
        return status, body.get("detail", "")

    def test_idle_connections_give_way_and_refusals_are_reported(self) -> None:
        served = self.metric("http_responses_total", listener="phones", status="200")
        with contextlib.ExitStack() as stack:
            for number in range(CONNECTIONS):
                self.assertEqual(self.finish(self.connect(stack, f"idle{number}")), 200)
            slow = [self.connect(stack, f"slow{number}") for number in range(CONNECTIONS - 5)]
            self.assertEqual({self.finish(connection) for connection in slow}, {200})
            wanted = served + 2 * CONNECTIONS - 5
            wait_for(
                "the count", lambda: self.metric("http_responses_total", listener="phones", status="200") >= wanted
            )
            self.assertGreaterEqual(self.metric("http_connections_evicted_total", listener="phones"), CONNECTIONS - 5)
            self.assertEqual(self.metric("http_connections_refused_total"), 0)
            self.assertNotIn("was reached", self.nodes.run("status"))
            for _ in range(2 * CONNECTIONS):
                stack.enter_context(socket.create_connection(self.nodes.address("n1", "PHONES")))
            wait_for("the refusals", lambda: self.metric("http_connections_refused_total", listener="phones") > 0)
            wait_for("the condition", lambda: "`limits.http_connections` was reached" in self.nodes.run("status"))

    def test_one_user_cannot_fill_the_shared_limit_and_many_get_a_retry(self) -> None:
        statuses = [self.register("greedy", f"d{n}", f"greedy-{n}", f"a0{n:04}")[0] for n in range(120)]
        self.assertEqual(statuses, [200] * 5 + [429] * 115)
        results = [self.register(f"user{n}", "d", f"own-{n}", f"a1{n:04}") for n in range(100)]
        self.addCleanup(lambda: [self.nodes.call(f"DELETE {APP}/activities/own-{n}/state") for n in range(100)])
        self.assertEqual({status for status, _ in results[:90]}, {200})
        self.assertEqual(results[-1][0], 503)
        self.assertIn("limits.keys", results[-1][1])

    def test_the_token_of_another_users_card_does_no_harm(self) -> None:
        self.nodes.call(f"POST {APP}/activities/unowned/tokens", {"token": "b0"})
        self.assertEqual(self.register("ann", "d", "elsewhere", "b0")[0], 403)
        self.nodes.phone(sign("ann", activities=[""]), "POST activities/unowned/tokens/remove", {"token": "b0"})
        self.register("ann", "d", "unowned", "b0")
        self.nodes.phone(sign("ann"), "POST devices/remove", {"end": True})
        self.assertEqual(self.nodes.call(f"GET {APP}/activities/unowned")["token_count"], 1)
        self.assertEqual(self.register("bob", "d", "bobs", "b1")[0], 200)
        self.nodes.phone(sign("ann"), "POST devices", {"start_token": "b1"})
        self.assertEqual(self.register("bob", "d", "bobs", "b1")[0], 200)

    def test_expired_jwts_are_logged_once_a_minute(self) -> None:
        for number in range(200):
            self.assertEqual(
                self.nodes.phone(sign("u", exp=time.time() - 9), "POST devices", client=f"192.0.2.{number}")[0], 401
            )
        self.nodes.phone("a.b.c", "POST devices")
        log = self.nodes.directory / "n1.log"
        wait_for("the log", lambda: "not a signed JWT" in log.read_text())
        self.assertIn(log.read_text().count("expired"), (1, 2))


if __name__ == "__main__":
    unittest.main()
