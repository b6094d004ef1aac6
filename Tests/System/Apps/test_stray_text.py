"""What editors and deploy tools do to values. Each mistake is harmless, or a message names its place."""

import base64
import json
import secrets
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import BINARY
from harness.phones import PhoneBench

MISTAKES = {
    "quotes": lambda text: f'"{text}"',
    "escaped line breaks": lambda text: (text + "\n").replace("\n", "\\n"),
    "lost line breaks": lambda text: text.replace("\n", " "),
    "byte order mark": lambda text: "\ufeff" + text,
    "CRLF": lambda text: (text + "\n").replace("\n", "\r\n").removesuffix("\n"),
    "empty": lambda text: "",
}
NAMED = {"quotes": "quotes", "escaped line breaks": "escaped", "CRLF": "CRLF", "byte order mark": "byte order"}
SECRETS = [
    "SECRET", "SECRET_NEXT", "PRODUCER_TOKEN", "PRODUCER_TOKEN_NEXT", "PRODUCER_KEY", "CONSOLE_PASSWORD",
    "PHONE_SECRET", "ADMIN_ONCALL_TOKEN", "READER_WALL_TOKEN",
]
EXTRA = '# Ours\n[admin.oncall]\napps = ["*"]\n[reader.wall]\n[webhook.ops]\nurl = "http://127.0.0.1:9/"'


def private_key(algorithm, option):
    command = ["openssl", "genpkey", "-algorithm", algorithm, "-pkeyopt", option]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


SERVICE_ACCOUNT = {
    "type": "service_account", "project_id": "ride", "private_key_id": "1", "client_email": "a@ride.example",
    "private_key": private_key("RSA", "rsa_keygen_bits:2048") + "\n",
}
# Each of these has a twin that ends in _FILE.
CONTENTS = {name: secrets.token_hex(20) for name in SECRETS} | {
    "EXTRA_CONFIG": EXTRA, "APP_RIDE_KEY": private_key("EC", "ec_paramgen_curve:P-256"),
    "APP_RIDE_FCM_KEY": json.dumps(SERVICE_ACCOUNT, indent=2),
    "WEBHOOK_OPS_SECRET": "whsec_" + base64.b64encode(secrets.token_bytes(24)).decode(),
}
SETTINGS = {
    "NAME": "n1", "PEERS": "n1=127.0.0.1,n2=127.0.0.2,n3=127.0.0.3", "APP": "ride", "THIS_NODE_ZONE": "a",
    "APP_RIDE_BUNDLE_ID": "com.example.ride", "APP_RIDE_STALE_AFTER_S": "60", "NETWORK_TRUSTED_PROXIES": "10.0.0.0/8",
    "APP_RIDE_KEY_ID": "ABC123DEFG", "APP_RIDE_TEAM_ID": "ABCDE12345", "APP_RIDE_ENVIRONMENT": "sandbox",
}
# Without a network, because the app is configured for Apple and Google.
OFFLINE = ["unshare", "--net", "--map-root-user", BINARY]


class StrayTextTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # The node sets its volume up, and then stops at this directory.
        cls.valid = CONTENTS | SETTINGS | {"CONFIG": "cluster.toml", "THIS_NODE_DATA_DIR": "/dev/null/n1"}
        cls.valid["SIMULATOR_STARTS_WITH_NODE"] = "false"

    def set_up(self, changes, content=""):
        """What a new container says, and the credentials that it then has."""
        variables = {f"CARILLON_{name}": text for name, text in (self.valid | changes).items() if text is not None}
        with tempfile.TemporaryDirectory() as home:
            Path(home, "given").write_bytes(content.encode())
            start, export = (
                subprocess.run(command, env=variables, cwd=home, capture_output=True, timeout=60, check=False)
                for command in ([*OFFLINE, "node", "--container"], [BINARY, "keys", "export", "--env"])
            )
            tokens = {path.name: path.read_text() for path in Path(home).glob("data/further/*")}
        return start.stderr.decode(), (start.returncode, export.stdout, tokens, b"/dev/null/n1" in start.stderr)

    def cases(self, spoil):
        for name, text in (CONTENTS | SETTINGS).items():
            yield name, {name: spoil(text)}, ""
        for name, text in CONTENTS.items():
            yield f"{name}_FILE|given", {name: None, f"{name}_FILE": "given"}, spoil(text)

    def test_variables_and_files(self):
        messages, intended = self.set_up({})
        self.assertIn(CONTENTS["ADMIN_ONCALL_TOKEN"], str(intended[2]))
        self.assertIn(CONTENTS["PRODUCER_TOKEN"].encode(), intended[1])
        self.assertTrue(intended[3], messages)
        for mistake, spoil in MISTAKES.items():
            for place, changes, content in self.cases(spoil):
                if changes.items() <= self.valid.items():
                    continue
                with self.subTest(place, mistake=mistake):
                    messages, result = self.set_up(changes, content)
                    self.assertFalse([name for name, text in CONTENTS.items() if text[32:64] in messages])
                    if changes == {place: ""}:
                        self.assertEqual(result[0], self.set_up({place: None})[1][0], "empty means unset")
                    elif place.startswith("EXTRA") and mistake == "empty":
                        self.assertIn("ADMIN_ONCALL_TOKEN: matches no setting", messages)
                    elif result != intended:
                        self.assertRegex(messages, place)

    def test_the_extra_configuration_can_describe_the_first_app(self):
        key = Path(self.enterContext(tempfile.TemporaryDirectory()), "key.p8")
        key.write_text(CONTENTS["APP_RIDE_KEY"])
        app = {"environment": "production", "team_id": "ABCDE12345", "key_id": "ABC123DEFG", "key_file": key}
        extra = "[app.ride]\n" + "".join(f'{name} = "{value}"\n' for name, value in app.items())
        given = {name: text for name, text in self.valid.items() if "KEY" not in name and "_ENV" not in name}
        variables = {f"CARILLON_{name}": text for name, text in (given | {"EXTRA_CONFIG": extra}).items()}
        command = [*OFFLINE, "node", "--container"]
        subprocess.run(command, env=variables, cwd=key.parent, capture_output=True, timeout=60, check=False)
        self.assertIn('environment = "production"', (key.parent / "cluster.toml").read_text())

    def test_mistakes_that_change_no_value_get_a_warning(self):
        for changes, words in [
            ({"SECRET_NEXT": None, "SECRET_NEXT_FILE": "./mistyped"}, "SECRET_NEXT_FILE: names no file"),
            ({"PEERS": "n1=127.0.0.1,n2=127.0.0.2:7701,n3=127.0.0.3"}, "n2 has port 7701"),
        ]:
            self.assertIn(words, self.set_up(changes)[0])

    def test_what_a_remote_command_is_given(self):
        bench = self.enterContext(PhoneBench(BINARY))
        bench.start()
        token = (bench.directory / "data/token").read_text().strip()
        valid = {"CARILLON_URL": bench.url, "CARILLON_TOKEN": token, "CARILLON_APP": "cricket"}
        file = bench.directory / "given"
        for mistake, spoil in MISTAKES.items():
            file.write_bytes(spoil(token).encode())
            cases = {name: (valid | {name: spoil(text)}, []) for name, text in valid.items()}
            cases["--token-file"] = (valid | {"CARILLON_TOKEN": ""}, ["--token-file", file])
            for place, (variables, options) in cases.items():
                with self.subTest(place, mistake=mistake):
                    command = [bench.binary, "put", "order", "{}", *options]
                    result = subprocess.run(
                        command, env=variables, cwd=bench.directory / "data", capture_output=True, text=True,
                        check=False,
                    )
                    self.assertNotIn(token, result.stderr)
                    if result.returncode != 0:
                        self.assertRegex(result.stderr, NAMED.get(mistake, "cluster.toml|CARILLON_TOKEN|token file"))
        for arguments, place in [(["", "{}"], "name"), (["a", ""], "STATE"), (["a", "{}", "--user", ""], "user")]:
            result = subprocess.run([bench.binary, "put", *arguments], env=valid, capture_output=True, check=False)
            self.assertRegex(result.stderr.decode(), f"(?i)^error: .*{place}")

    def test_arguments(self):
        for mistake, words in NAMED.items():
            command = [BINARY, "errors", MISTAKES[mistake]("ended")]
            result = subprocess.run(command, env={}, capture_output=True, text=True, check=False)
            self.assertRegex(result.stderr, f"argument 2.*{words}")
