"""The server side of NodeTests: the iOS kit's test backend, whose app also has the simulator's Firebase key.

Each line on stdin is a JSON array of a method of AndroidBackend and its arguments. Each gets one line of JSON.
"""

import json
import subprocess
import time

from harness import BINARY, RELEASES, Cluster
from harness.backend import Backend, encode


class AndroidCluster(Cluster):
    def __init__(self) -> None:
        super().__init__(BINARY, RELEASES / "0.2", 1)
        self._variables |= {
            "CARILLON_APP_CRICKET_FCM_KEY_FILE": "data/simulator/service-account.json",
            "CARILLON_DELIVERY_KEY_INTERVAL_MS": "10",
        }

    def post_to_simulator(self, path: str, options: list[str], count: int = 1) -> bytes:
        url = f"https://localhost:{self._variables['CARILLON_SIMULATOR_SEND_PORT']}/{path}"
        command = ["curl", "--silent", "--fail-with-body", "--fail-early", "--http2", "--noproxy", "*"]
        command += ["--cacert", "data/simulator/ca.pem", *options, *[url] * count]
        return subprocess.check_output(command, cwd=self.directory, timeout=60)


class AndroidBackend(Backend):
    def send_own_messages(self, token: str, count: int) -> None:
        """Sends the app's other FCM messages, which share the phone's storage with Carillon's."""
        directory = self._cluster.directory
        account = json.loads((directory / "data/simulator/service-account.json").read_text())
        (directory / "account.pem").write_text(account["private_key"])
        now = int(time.time())
        claims = {
            "iss": account["client_email"], "scope": "https://www.googleapis.com/auth/firebase.messaging",
            "aud": "https://oauth2.googleapis.com/token", "iat": now, "exp": now + 3600,
        }
        header = {"alg": "RS256", "typ": "JWT", "kid": account["private_key_id"]}
        jwt = b".".join(encode(json.dumps(part).encode()) for part in [header, claims])
        signature = subprocess.check_output(["openssl", "sha256", "-sign", "account.pem"], input=jwt, cwd=directory)
        form = f"grant_type=urn:ietf:params:oauth:grant-type:jwt-bearer&assertion={jwt.decode()}."
        grant = json.loads(self._cluster.post_to_simulator("token", ["--data", form + encode(signature).decode()]))
        body = json.dumps({"message": {"token": token, "data": {"news": "Transfer"}}})
        options = ["--oauth2-bearer", grant["access_token"], "--json", body]
        self._cluster.post_to_simulator(f"v1/projects/{account['project_id']}/messages:send", options, count)


if __name__ == "__main__":
    with AndroidCluster() as node:
        AndroidBackend(node).serve()
