"""Google's firebase-admin against the simulator. Run it with Tests/Scripts/firebase.sh."""

import json
import os
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
import warnings
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import firebase_admin
import httpx
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from firebase_admin import _http_client, credentials, exceptions, messaging
from google.auth.exceptions import RefreshError

CARILLON = os.environ["CARILLON_BINARY"]
RELAY = "http://127.0.0.1:7080"
START = {
    "carillon": "start",
    "activity": "match/7",
    "instance": "1",
    "generation": "1",
    "timestamp": "1790000000",
    "attributes": "{}",
    "state": '{"scorer":"Müller"}',
}


class Relay(BaseHTTPRequestHandler):
    """Forwards the library's HTTP/1.1 requests to the simulator, which speaks only HTTP/2."""

    upstream: httpx.Client

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        headers = {name: self.headers[name] for name in ("authorization", "content-type") if name in self.headers}
        response = self.upstream.post(self.path, content=body, headers=headers)
        self.send_response(response.status_code)
        for name, value in response.headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.content)

    def log_message(self, *_: object) -> None:
        pass


class FirebaseTests(unittest.TestCase):
    environment: dict[str, str]
    account: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        routes = [subprocess.check_output(["ip", family, "route"], text=True) for family in ("-4", "-6")]
        if any(" dev lo " not in route for route in "".join(routes).splitlines()):
            raise RuntimeError("This test must not reach Google. Run it with Tests/Scripts/firebase.sh.")
        home = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.environment = {**os.environ, "CARILLON_CONFIG": str(home / "cluster.toml")}
        cls.run_command("init")
        simulator = cls.enterClassContext(
            subprocess.Popen([CARILLON, "apns-simulator"], env=cls.environment, stdout=subprocess.DEVNULL)
        )
        cls.addClassCleanup(simulator.terminate)
        cls.wait_for_simulator()

        files = home / "data/simulator"
        cls.account = {**json.loads((files / "service-account.json").read_text()), "token_uri": RELAY + "/token"}
        trust = ssl.create_default_context(cafile=files / "ca.pem")
        Relay.upstream = cls.enterClassContext(
            httpx.Client(base_url="https://localhost:7443", http1=False, http2=True, verify=trust)
        )
        relay = cls.enterClassContext(ThreadingHTTPServer(("127.0.0.1", 7080), Relay))
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        cls.addClassCleanup(relay.shutdown)
        messaging._MessagingService.FCM_URL = RELAY + "/v1/projects/{0}/messages:send"
        _http_client.DEFAULT_RETRY_CONFIG.backoff_factor = 0

    @classmethod
    def wait_for_simulator(cls) -> None:
        deadline = time.monotonic() + 10
        while True:
            try:
                cls.control("fcm-counters")
                return
            except RuntimeError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.05)

    @classmethod
    def run_command(cls, *arguments: str) -> str:
        result = subprocess.run(
            [CARILLON, *arguments], env=cls.environment, input="", capture_output=True, text=True, check=False
        )
        if result.returncode != 0:
            raise RuntimeError(f"carillon {' '.join(arguments)}: {result.stderr}")
        return result.stdout

    @classmethod
    def control(cls, command: str, **fields: object) -> dict[str, Any]:
        return json.loads(cls.run_command("apns-simulator", "control", json.dumps({"command": command, **fields})))

    def setUp(self) -> None:
        warnings.filterwarnings("ignore", ".*token.*", DeprecationWarning)
        self.control("fcm-rules", clear=True)
        self.control("fcm-fault", clear=True)
        self.control("reset-counters")
        self.token = self.control("android-add")["tokens"][0]
        self.app = self.make_app()

    def make_app(self, **changes: str) -> firebase_admin.App:
        key = credentials.Certificate({**self.account, **changes})
        app = firebase_admin.initialize_app(key, {"httpTimeout": 5}, name=f"app-{time.monotonic_ns()}")
        self.addCleanup(firebase_admin.delete_app, app)
        return app

    def send(self, dry_run: bool = False, **fields: Any) -> str:
        message = messaging.Message(**{"token": self.token, "data": START, **fields})
        return messaging.send(message, dry_run=dry_run, app=self.app)

    def test_token_and_installation_id(self) -> None:
        fid = self.control("android-add", fid=True)["tokens"][0]
        android = messaging.AndroidConfig(priority="high", ttl=60)
        for phone, target in [(self.token, {}), (fid, {"token": None, "fid": fid})]:
            self.assertRegex(self.send(android=android, **target), "^projects/carillon-simulator/messages/.")
            self.assertEqual(
                self.control("android-messages", token=phone)["messages"],
                [{"data": START, "priority": "high", "ttl_s": 60}],
            )
            self.assertEqual(self.control("android-phone", token=phone)["shade"][0]["state"], {"scorer": "Müller"})
        self.assertEqual(self.control("fcm-counters")["access_tokens"], 1)

    def test_validate_only(self) -> None:
        self.send(dry_run=True)
        counters = self.control("fcm-counters")
        self.assertEqual((counters["validated"], counters["delivered"]), (1, 0))

    def test_invalid_messages(self) -> None:
        for fields in [{"data": {"k": "x" * 4096}}, {"data": {"from": "x"}}, {"token": "never-issued-by-fcm"}]:
            with self.subTest(fields=fields), self.assertRaises(exceptions.InvalidArgumentError):
                self.send(**fields)

    def test_uninstalled_app(self) -> None:
        self.control("android-uninstall", token=self.token)
        self.assertRaises(messaging.UnregisteredError, self.send)

    def test_other_projects(self) -> None:
        foreign = self.control("android-add", other_project=True)["tokens"][0]
        self.assertRaises(messaging.SenderIdMismatchError, self.send, token=foreign)
        self.app = self.make_app(project_id="other")
        with self.assertRaises(exceptions.PermissionDeniedError) as caught:
            self.send()
        self.assertIs(type(caught.exception), exceptions.PermissionDeniedError)

    def test_quotas(self) -> None:
        # Without this, the library would wait a minute for Retry-After.
        retry = _http_client.DEFAULT_RETRY_CONFIG
        retry.respect_retry_after_header = False
        self.addCleanup(setattr, retry, "respect_retry_after_header", True)
        # Google's response for the project's quota has no FCM error code, so the library raises the general class.
        classes = {"per_minute": exceptions.ResourceExhaustedError, "device_per_minute": messaging.QuotaExceededError}
        for rule, expected in classes.items():
            self.control("fcm-rules", clear=True, **{rule: 0})
            with self.subTest(rule=rule), self.assertRaises(expected) as caught:
                self.send()
            self.assertIs(type(caught.exception), expected)

    def test_injected_errors(self) -> None:
        for fault, expected in [
            ({"status": 404}, exceptions.NotFoundError),
            ({"status": 401}, exceptions.UnauthenticatedError),
            ({"status": 401, "error": "THIRD_PARTY_AUTH_ERROR"}, messaging.ThirdPartyAuthError),
            ({"status": 401, "error": "APNS_AUTH_ERROR"}, messaging.ThirdPartyAuthError),
            ({"status": 500, "error": "INTERNAL"}, exceptions.InternalError),
            ({"status": 503, "error": "UNAVAILABLE"}, exceptions.UnavailableError),
            ({"status": 400, "error": "UNSPECIFIED_ERROR"}, exceptions.InvalidArgumentError),
        ]:
            with self.subTest(fault=fault):
                self.control("fcm-fault", **fault)
                with self.assertRaises(exceptions.FirebaseError) as caught:
                    self.send()
                self.assertIs(type(caught.exception), expected)

    def test_retry_after(self) -> None:
        self.control("fcm-fault", status=503, error="UNAVAILABLE", retry_after_s=1, count=1)
        before = time.monotonic()
        self.send()
        self.assertGreaterEqual(time.monotonic() - before, 1)

    def test_revoked_access_token_is_refreshed(self) -> None:
        self.send()
        self.control("fcm-revoke")
        self.send()
        counters = self.control("fcm-counters")
        self.assertEqual((counters["access_tokens"], counters["refused_by_code"]), (2, {"UNAUTHENTICATED": 1}))

    def test_wrong_key(self) -> None:
        key = rsa.generate_private_key(65537, 2048).private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        self.app = self.make_app(private_key=key.decode())
        self.assertRaisesRegex(RefreshError, "invalid_grant", self.send)


if __name__ == "__main__":
    unittest.main()
