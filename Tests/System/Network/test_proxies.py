"""A real node behind tinyproxy, and behind a reverse proxy. All traffic stays on loopback.

CARILLON_BINARY selects the build to test; the default is the debug build.
"""

import contextlib
import http.client
import re
import socket
import subprocess
import unittest

from harness import APP, BINARY, RELEASES, Cluster, free_ports, wait_for

CHANNEL = f"{APP}/channels/match%2F7"
PASSWORD = "hunter2"


class Node(Cluster):
    def __init__(self) -> None:
        super().__init__(BINARY, RELEASES / "0.2", 1)
        self.manage_port: str = self._variables["CARILLON_SIMULATOR_MANAGE_PORT"]
        self.send_port: str = self._variables["CARILLON_SIMULATOR_SEND_PORT"]

    def tinyproxy(self, port: int, *rules: str) -> subprocess.Popen[bytes]:
        config = self.directory / f"{port}.conf"
        config.write_text("\n".join([f"Port {port}", "Listen 127.0.0.1", "MaxClients 50", *rules, ""]))
        with (self.directory / f"{port}.log").open("w") as log:
            process = self.enter_context(subprocess.Popen(["tinyproxy", "-d", "-c", config], stdout=log, stderr=log))
        self.callback(process.kill)
        wait_for("tinyproxy", lambda: "Accepting connections" in self.log(str(port)))
        return process

    def publish(self, event: str) -> None:
        self.call(f"POST {CHANNEL}/events", {"aps": {"event": "update", "content-state": {"id": event}}}, event)

    def is_delivered(self, event: str) -> bool:
        return self.call(f"GET {CHANNEL}/events/{event}").get("outcome") == "apns_accepted"

    def forward(self, line: str, source: str, *forwarded: str, token: str = "") -> http.client.HTTPResponse:
        """Sends a request from `source` on a new connection, which stays open until the response is closed."""
        with socket.create_connection(self.address("n1", "HTTP"), 60, (source, 0)) as connection:
            lines = [f"{line} HTTP/1.1", "Host: localhost", f"Authorization: Bearer {token or self._token}"]
            lines += [f"X-Forwarded-For: {value}" for value in forwarded]
            connection.sendall("\r\n".join([*lines, "", ""]).encode())
            response = self.enter_context(http.client.HTTPResponse(connection))
            response.begin()
            return response


class Proxies(unittest.TestCase):
    def test_delivers_through_the_environment_proxy_and_survives_its_restart(self) -> None:
        node, ports = self.enterContext(Node()), free_ports()
        port = next(ports)
        proxy = node.tinyproxy(port, f"BasicAuth ann {PASSWORD}")
        # The proxy's resolver reads 127.1 as loopback, while the node takes it for a host name.
        node.set(
            CARILLON_ENVIRONMENT_SIMULATOR_SEND_HOST="127.1", CARILLON_ENVIRONMENT_SIMULATOR_MANAGE_HOST="127.1",
            CARILLON_NETWORK_PROXY_FROM_ENVIRONMENT="true", HTTPS_PROXY=f"http://ann:{PASSWORD}@127.0.0.1:{port}",
        )
        node.start()
        node.call(f"PUT {CHANNEL}")
        node.publish("first")
        wait_for("the first event", lambda: node.is_delivered("first"))
        tunnels = set(re.findall(r"CONNECT 127\.1:(\d+)", node.log(str(port))))
        self.assertEqual(tunnels, {node.send_port, node.manage_port})
        report = node.run("doctor")
        self.assertIn(f"through the proxy 127.0.0.1:{port}", report)

        proxy.kill()
        proxy.wait()
        node.publish("second")
        wait_for("the error in the log", lambda: "cannot connect to the proxy" in node.log())
        self.assertFalse(node.is_delivered("second"))
        node.tinyproxy(port, f"BasicAuth ann {PASSWORD}")
        wait_for("the second event", lambda: node.is_delivered("second"))
        self.assertNotIn(PASSWORD, report + node.log() + node.run("status -o json", statuses=(0, 5)))

    def test_doctor_names_each_proxy_failure(self) -> None:
        node, ports = self.enterContext(Node()), free_ports()
        node.start()
        port, closed = next(ports), next(ports)
        node.tinyproxy(port, f"BasicAuth ann {PASSWORD}", f"ConnectPort {node.send_port}")
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        # No resolver accepts an empty label, so the proxy's 403 shows that the node did not look this name up.
        node.set(CARILLON_ENVIRONMENT_SIMULATOR_MANAGE_HOST="manage..test")
        for url, options, expected in [
            (f"127.0.0.1:{port}", "", r"requires credentials \(HTTP 407\) \(CRL-H115"),
            (f"bob:{PASSWORD}@127.0.0.1:{port}", "", "rejected the credentials.*CRL-H115"),
            (f"ann:{PASSWORD}@127.0.0.1:{port}", "", r"CONNECT manage\.\.test.*HTTP 403.*CRL-H116"),
            (f"ann:{PASSWORD}@127.0.0.1:{closed}", "", "cannot connect to the proxy.*CRL-H114"),
            ("proxy..test:1", "", "cannot resolve the proxy.*CRL-H114"),
            (f"127.0.0.1:{silent}", "--skip broadcast --timeout 1s", "did not respond in time.*CRL-H116"),
        ]:
            with self.subTest(expected):
                node.set(CARILLON_NETWORK_PROXY=url)
                report = node.run(f"doctor --skip cluster -o json {options}", statuses=(1,))
                self.assertRegex(report, expected)
                self.assertNotIn(PASSWORD, report)

    def test_audit_log_and_limit_use_the_client_behind_a_trusted_proxy(self) -> None:
        node, proxy = self.enterContext(Node()), "127.0.0.2"
        node.set(CARILLON_NETWORK_TRUSTED_PROXIES="127.0.0.2/31", CARILLON_LIMITS_HTTP_CONNECTIONS_PER_ADDRESS="2")
        node.start()
        self.assertLess(node.forward(f"PUT {CHANNEL}", proxy, "192.0.2.99", "192.0.2.1, 127.0.0.3").status, 300)
        self.assertEqual(node.forward(f"GET {CHANNEL}", proxy, "192.0.2.2", token="wrong").status, 401)
        self.assertEqual(node.forward(f"GET {CHANNEL}", "127.0.0.4", "192.0.2.99", token="wrong").status, 401)
        for entry in ['"command".*"from":"192.0.2.1"', 'refused".*"from":"192.0.2.2"', 'refused".*"from":"127.0.0.4"']:
            wait_for(entry, lambda entry=entry: re.search(entry, node.log()))
        self.assertNotIn("192.0.2.99", node.log())

        streams = [node.forward("GET /v1/receipts", proxy, f"192.0.2.{client}") for client in (5, 5, 5, 6)]
        self.assertEqual([stream.status for stream in streams], [200, 200, 429, 200])
        self.assertIn(b"http_connections_per_address", streams[2].read())
        streams[0].close()

        def has_room() -> bool:
            with contextlib.closing(node.forward(f"GET {CHANNEL}", proxy, "192.0.2.5")) as response:
                return response.status == 200

        wait_for("the closed stream's slot", has_room)


if __name__ == "__main__":
    unittest.main()
