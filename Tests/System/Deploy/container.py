"""Runs Deploy/start.sh and its image as a user would: from an empty volume, after restarts, and with an APNs key.

    container.py ENGINE [OPTION OF start.sh...]

It takes ports 7701, 7771 and 7781, and refuses an engine that already has Carillon's container or volumes.
Deploy/containers.sh runs it with podman in a network namespace.
"""

import base64
import hmac
import http.client
import json
import re
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from harness import ROOT, wait_for

ENGINE, *OPTIONS = sys.argv[1:]
HTTP, PHONES = 7781, 7771
ZEROMQ = {"7701/tcp": ["127.0.0.1"]}
APP = "/v1/apps/cricket"
VOLUMES = ["carillon-simulator", "carillon-sandbox-com.example.ride", "carillon-plain"]
HOME = "/var/lib/carillon/single"
# With a key, the container gets no network, and loopback stands in for Apple's hosts.
OFFLINE = ["--", "--network", "none"] + [
    f"--env=CARILLON_ENVIRONMENT_SANDBOX_{kind}_HOST=127.0.0.1" for kind in ["SEND", "MANAGE"]
]


def engine(*arguments):
    return subprocess.check_output([ENGINE, *arguments], text=True, timeout=120).strip()


def log():
    return subprocess.check_output([ENGINE, "logs", "carillon"], text=True, stderr=subprocess.STDOUT)


def read(name):
    return engine("exec", "carillon", "cat", name)


def secrets():
    return engine("exec", "carillon", "cat", "data/token", "data/phone-secret", "data/console-password").split()


def call(port, line, token=None, body=None):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    headers = {"Idempotency-Key": str(time.time_ns())} | ({"Authorization": f"Bearer {token}"} if token else {})
    try:
        connection.request(*line.split(), body and json.dumps(body), headers)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def is_ready(port):
    try:
        return call(port, "GET /ready")[0] == 200
    except OSError:
        return False


def jwt(secret):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    claims = {"app": "cricket", "sub": "anna", "device": "d1", "topics": ["team."], "exp": int(time.time()) + 3600}
    message = b".".join(encode(json.dumps(part).encode()) for part in [{"alg": "HS256"}, claims])
    return (message + b"." + encode(hmac.digest(secret.encode(), message, "sha256"))).decode()


def published():
    ports = json.loads(engine("container", "inspect", "--format", "{{json .HostConfig.PortBindings}}", "carillon"))
    return {port: [host["HostIp"] or "0.0.0.0" for host in hosts] for port, hosts in ports.items() if hosts}


class OneContainer(unittest.TestCase):
    def start(self, *options, status=0):
        command = [ROOT / "Deploy/start.sh", "--engine", ENGINE, *OPTIONS, *options]
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def start_again(self, *options, status=0):
        return self.start("--image", self.image, *options, status=status)

    def setUp(self):
        names = engine("ps", "--all", "--format", "{{.Names}}").split() + engine("volume", "ls", "--quiet").split()
        self.assertFalse({"carillon", *VOLUMES} & set(names), "the test would delete this container or volume")
        self.others = set(engine("ps", "--all", "--quiet").split())
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for command in [["volume", "rm", "--force", *VOLUMES], ["rm", "--force", "carillon"]]:
            self.addCleanup(subprocess.run, [ENGINE, *command], capture_output=True, check=False)

    def test_from_an_empty_volume_to_apple_and_back(self):
        output = self.start()
        self.image = engine("container", "inspect", "--format", "{{.Image}}", "carillon")
        first = self.token, self.secret, self.password = secrets()
        for secret in first:
            self.assertNotIn(secret, output + log() + engine("container", "inspect", "carillon"))
        self.assertEqual(published(), ZEROMQ | {"7771/tcp": ["127.0.0.1"], "7781/tcp": ["127.0.0.1"]})
        self.check_credentials()
        self.check_delivery("match%2F1")
        self.check_card()

        engine("kill", "carillon")
        engine("wait", "carillon")
        engine("start", "carillon")
        wait_for("the device after a crash", self.has_device)
        self.check_delivery("match%2F2")

        self.check_bad_options()
        self.check_apple(first)

        self.assertIn(".local:7771", self.start_again("--lan"))
        self.assertEqual(published(), ZEROMQ | {"7771/tcp": ["0.0.0.0"], "7781/tcp": ["127.0.0.1"]})
        self.assertEqual(secrets(), first)
        self.assertTrue(self.has_device())
        self.assertEqual(len(set(engine("ps", "--all", "--quiet").split()) - self.others), 1, "a container is left")

        engine("rm", "--force", "carillon")
        self.check_plain_run()
        self.check_earlier_volume()
        self.check_awkward_volumes()

    def check_bad_options(self):
        state = ["container", "inspect", "--format", "{{.Id}} {{.State.StartedAt}}", "carillon"]
        before = engine(*state)
        self.assertIn("memroy", self.start_again("--", "--memroy", "1g", status=64))
        self.assertIn("STALE_AFTER_S", self.start_again("--", "-e", "CARILLON_APP_CRICKET_STALE_AFTER_S=x", status=78))
        self.assertEqual(engine(*state), before)
        # Only the real start finds this.
        self.start_again("--", "--entrypoint", "/bin/false", status=69)
        self.assertEqual(engine(*state).split()[0], before.split()[0])
        wait_for("the former container", self.has_device)

    def run_plain(self, *options, command=()):
        """The first command of Docs/Hosting.md."""
        line = re.search(r"^docker (run .*) IMAGE$", (ROOT / "Docs/Hosting.md").read_text(), re.MULTILINE)[1]
        engine(*line.replace("-v carillon:", "-v carillon-plain:").split(), *options, self.image, *command)

    def serve_plain(self, *options):
        self.run_plain(*options)
        return self.use_and_remove()

    def use_and_remove(self):
        for port in [HTTP, PHONES]:
            wait_for("/ready", lambda port=port: is_ready(port), pause=0.2)
        engine("exec", "carillon", "carillon", "status", "--exit-when-healthy")
        self.assertEqual(call(HTTP, f"GET {APP}/devices?user=anna", read("single/data/token"))[0], 200)
        token = read("single/data/token")
        engine("stop", "carillon")
        engine("rm", "carillon")
        return token

    def refusal(self):
        self.run_plain()
        self.assertEqual(engine("wait", "carillon"), "73")
        text = log()
        engine("rm", "carillon")
        return text

    def in_volume(self, script, user="0"):
        options = ["--rm", "--user", user, "-v", f"carillon-plain:{HOME}", "-w", HOME, "--entrypoint", "sh"]
        return engine("run", *options, self.image, "-ec", script)

    def check_plain_run(self):
        """The first `status` begins before the node has written anything to the empty volume."""
        # Bash waits under the node's command line, by running a script named `node`.
        script = 'until [ -e /tmp/go ]; do sleep 0.05; done; exec carillon node "$@"'
        held = 'echo "$0" >/tmp/node && PATH=$PATH:/tmp exec -a carillon bash node --container'
        self.run_plain("--entrypoint", "bash", command=["-c", held, script])
        engine("exec", "carillon", "sh", "-c", "carillon status --exit-when-healthy & touch /tmp/go; wait $!")
        token = self.use_and_remove()
        self.assertEqual(self.serve_plain(), token)

    def check_earlier_volume(self):
        """Up to 0.5, start.sh put what `init` writes on the volume, with listeners on loopback."""
        token = self.in_volume("rm -r ./*; carillon init --phones >/dev/null 2>&1; cat data/token", user="900")
        self.assertEqual(self.serve_plain(), token)
        self.assertIn("127.0.0.1:7701", self.in_volume("grep ^producers cluster.toml"))

    def check_awkward_volumes(self):
        self.in_volume("chown -R 0:0 .")
        self.assertIn("docker run --user 0", self.refusal())
        token = self.serve_plain("--user", "0")
        # The node may write to these files, but cannot change their modes.
        self.in_volume("chmod -R 777 .")
        self.assertIn("CARILLON_KEYS_DIRECTORY=/tmp/keys", self.refusal())
        self.assertEqual(self.serve_plain("-e", "CARILLON_KEYS_DIRECTORY=/tmp/keys"), token)

    def check_credentials(self):
        device = {"os_version": "18.2", "add_topics": ["team.red"]}
        self.assertEqual(call(HTTP, f"GET {APP}/devices?user=anna")[0], 401)
        self.assertEqual(call(HTTP, "GET /console/phones")[0], 401)
        for token in [None, self.token, jwt("0" * 64)]:
            self.assertEqual(call(PHONES, f"POST {APP}/devices", token, device)[0], 401)
        self.assertEqual(call(HTTP, "GET /v1/status", self.password)[0], 200)
        self.assertEqual(call(PHONES, f"POST {APP}/devices", jwt(self.secret), device)[0], 200)
        self.assertTrue(self.has_device())

    def has_device(self):
        try:
            return '"d1"' in call(HTTP, f"GET {APP}/devices?topic=team.red", self.token)[1]
        except OSError:
            return False

    def check_delivery(self, channel):
        event = {"aps": {"event": "update", "content-state": {"match": channel}}}
        self.assertEqual(call(HTTP, f"POST {APP}/channels/{channel}/events", self.token, event)[0], 202)
        wait_for("the simulated phone", lambda: f'shows {{"match":"{channel}"}}' in log())

    def check_card(self):
        engine("exec", "carillon", "carillon", "apns-simulator", "add", "--user", "anna")
        start = {
            "event": "start",
            "attributes-type": "Match",
            "attributes": {"title": "Reds v Blues"},
            "content-state": {"home": 0},
            "alert": {"title": "Kick-off"},
        }
        line = f"POST {APP}/activities/final/events?user=anna"
        self.assertEqual(call(HTTP, line, self.token, {"aps": start})[0], 202)
        wait_for("the card", lambda: "Reds v Blues" in call(HTTP, "GET /console/phones", self.password)[1], pause=0.3)

    def apple(self, key_id, team):
        key = self.folder / f"AuthKey_{key_id} (1).p8"
        command = ["openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key]
        subprocess.run(command, check=True)
        return key, ["--key-file", key, "--team-id", team, "--bundle-id", "com.example.ride", *OFFLINE]

    def check_apple(self, simulator_secrets):
        key, options = self.apple("AAAAAAAAAA", "TEAM000001")
        self.assertIn("--team-id", self.start_again(*options[:2], status=64))
        self.assertIn("10 letters", self.start_again("--team-id", "SHORT", *options[:2], *options[4:], status=64))
        self.assertIn("Unknown option --team.", self.start_again("--team=hidden", status=64))
        self.assertNotIn("hidden", self.start_again("-----BEGIN PRIVATE KEY-----\nhidden", status=64))
        key.write_text("not a key")
        self.assertIn("no PEM private key found", self.start_again(*options, status=78))
        key.write_text("-----BEGIN PRIVATE KEY-----\nnot a key")
        self.assertIn("CRL-A101", self.start_again(*options, status=78))
        self.assertTrue(self.has_device(), "a refused start must leave the node running")

        _, options = self.apple("AAAAAAAAAA", "TEAM000001")
        self.assertIn("Switching from the volume carillon-simulator", self.start_again(*options))
        own = secrets()
        self.assertFalse(set(own) & set(simulator_secrets))
        self.assertNotIn("anna", engine("exec", "carillon", "carillon", "device", "list", "--app", "cricket"))

        key, options = self.apple("BBBBBBBBBB", "TEAM000002")
        key.write_text(key.read_text(), encoding="utf-16")
        self.start_again(*options)
        variables = engine("exec", "carillon", "env")
        for setting in ["ENVIRONMENT=sandbox", "KEY_ID=BBBBBBBBBB", "TEAM_ID=TEAM000002"]:
            self.assertIn(f"CARILLON_APP_CRICKET_{setting}", variables)
        copies = engine("exec", "carillon", "sh", "-c", "cat given-keys.*/*/* | base64 -w 0")
        self.assertEqual(base64.b64decode(copies), key.read_bytes())
        self.assertNotIn(key.read_text("utf-16").splitlines()[1], engine("container", "inspect", "carillon"))
        self.assertEqual(secrets(), own)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
