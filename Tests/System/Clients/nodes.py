"""Real nodes with a phone listener and a webhook receiver, on loopback."""

import base64
import http.client
import os
import re
import secrets
from contextlib import closing

from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat
from harness import APP, BINARY, RELEASES, Cluster, Server, free_ports, wait_for

__all__ = ["APP", "Nodes", "Server", "wait_for"]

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


class Nodes(Cluster):
    def __init__(self, count=3):
        super().__init__(BINARY, RELEASES / "0.2", count)
        ports = free_ports()
        for name in self.names:
            self.override(f"NODE_{name.upper()}_PHONES", f"tcp://127.0.0.1:{next(ports)}")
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
