"""Three real nodes with a phone listener and a webhook receiver, on loopback."""

import base64
import http.client
import http.server
import json
import os
import re
import secrets
import socket
import sys
import threading
from contextlib import closing
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Compatibility"))
from cluster import APP, BINARY, RELEASES, Cluster, free_ports, wait_for

__all__ = ["APP", "Nodes", "Server", "wait_for"]

# The Fetch standard forbids these ports.
FORBIDDEN_PORTS = {2049, 3659, 4045, 4190, 5060, 5061, 6000, 6566, *range(6665, 6670), 6679, 6697}
CREDIT = 8
ATTRIBUTES = """
struct Order: ActivityAttributes {
    struct ContentState: Codable, Hashable { var step: Int; var eta: Date?; var note: String?; var photo: Data? }
    var driver: String
    var carillon: CarillonCard?
}
"""
PRODUCERS = """
[producer.backend]
apps = ["cricket"]
prefixes = [""]
devices = [""]
starts = [""]
topics = [""]
connections_per_minute = 6000

[producer.limited]
apps = ["cricket"]
prefixes = [""]
devices = [""]
requests_per_second = 50
connections_per_minute = 6000
"""


class Server(http.server.ThreadingHTTPServer):
    """Records POST requests. `respond` returns a status, headers and a body, or None to drop the connection."""

    def __init__(self, respond=lambda request: (204, {}, b""), tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.respond = respond
        self.requests = []
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        request = (self.path, self.rfile.read(int(self.headers["Content-Length"])), dict(self.headers))
        self.server.requests.append(request)
        if response := self.server.respond(request):
            status, headers, body = response
            self.send_response_only(status)
            for name, value in (headers | {"Content-Length": len(body)}).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)


class Nodes(Cluster):
    def __init__(self):
        super().__init__(BINARY, RELEASES / "0.2", 3)
        ports = (port for port in free_ports() if port not in FORBIDDEN_PORTS)
        for name in self.names:
            for listener in ("HTTP", "PHONES"):
                self._variables[f"CARILLON_NODE_{name.upper()}_{listener}"] = f"tcp://127.0.0.1:{next(ports)}"
        self.urls = ["http://{}:{}".format(*self.address(name, "HTTP")) for name in self.names]
        self.endpoints = {
            "tcp://{}:{}".format(*self.address(name, "PRODUCERS")): self.key(f"node/{name}.key") for name in self.names
        }
        self.receiver = self.enter_context(Server())
        self.webhook_secret = "whsec_" + base64.b64encode(os.urandom(32)).decode() + "\n"
        self.phone_keys = {"HS256": secrets.token_hex(32) + "\n"}
        self.tokens = {}

    def start(self):
        self._write_phone_keys()
        (self.directory / "webhook.secret").write_text(self.webhook_secret)
        (self.directory / "Order.swift").write_text(ATTRIBUTES)
        (self.directory / "schema.json").write_text(self.run("schema Order.swift"))
        with (self.directory / "cluster.toml").open("a") as file:
            file.write(f'{PRODUCERS}\n[webhook.backend]\nurl = "{self.receiver.url}"\nsecret_file = "webhook.secret"\n')
        self._variables |= {
            "CARILLON_APP_CRICKET_SCHEMA_FILE": "schema.json",
            "CARILLON_APP_CRICKET_PHONE_KEYS": ",".join(f"{name}={name}.key" for name in self.phone_keys),
            "CARILLON_APP_CRICKET_IDENTIFY_CARDS": "true",
            "CARILLON_APP_CRICKET_FCM_KEY_FILE": "data/simulator/service-account.json",
            "CARILLON_LIMITS_CREDIT": str(CREDIT),
            "CARILLON_DELIVERY_KEY_INTERVAL_MS": "100",
            "CARILLON_SIMULATOR_ANSWER_DELAY_MS": "0",
        }
        for producer in ("backend", "limited"):
            self.run(f"keys new --role producer {producer}")
            self.tokens[producer] = re.findall(r"crl_\w+", self.run(f"keys new --role producer --http {producer}"))[0]
        super().start()

    def key(self, name):
        return self.directory / "data/keys" / name

    def signal(self, name, number):
        self._processes[name].send_signal(number)

    def restart(self, name):
        self.stop([name], kill=True)
        self._spawn(name, ["node", "--name", name])
        wait_for(name, lambda: self._is_listening(name, "HTTP"))

    def wait_until_healthy(self):
        self.run("status --exit-when-healthy --within 100s")

    def control(self, command, **fields):
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile() as lines:
            connection.connect(str(self.directory / "data/simulator/control.sock"))
            connection.sendall(json.dumps({"command": command} | fields).encode() + b"\n")
            response = json.loads(lines.readline())
        assert response["ok"], response
        return response

    def add_phone(self, **fields):
        """Returns the number and token of a new simulated phone."""
        added = self.control("add-devices", count=1, app="com.example.cricket", **fields)
        return added["first"], added["tokens"][0]

    def card(self, phone):
        return (self.control("device", device=phone)["activities"] or [{}])[-1]

    def android_states(self, token):
        return [card["state"] for card in self.control("android-phone", token=token)["shade"]]

    def request(self, line, body=None, headers=None, node="n2", listener="HTTP"):
        """Returns the status and body, without any of the clients under test."""
        headers = headers or {"Authorization": f"Bearer {self._token}"}
        with closing(http.client.HTTPConnection(*self.address(node, listener), timeout=60)) as connection:
            connection.request(*line.split(), body, headers)
            response = connection.getresponse()
            return response.status, response.read()

    def _write_phone_keys(self):
        (self.directory / "HS256.key").write_text(self.phone_keys["HS256"])
        for name, key in {
            "ES256": ec.generate_private_key(ec.SECP256R1()),
            "EdDSA": ed25519.Ed25519PrivateKey.generate(),
            "RS256": rsa.generate_private_key(65537, 2048),
        }.items():
            self.phone_keys[name] = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
            public = key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
            (self.directory / f"{name}.key").write_bytes(public)
