"""What new installations have in common, and a cluster's variables without a container engine."""

import hmac
import json
import subprocess
import tomllib
import unittest

from harness import BINARY, ROOT, wait_for
from harness.phones import PhoneBench
from test_first_start import Volume

SECRET = "0123456789abcdef" * 2
# Nothing listens on the peers' ports.
MEMBER = {
    "CARILLON_NAME": "n1", "CARILLON_SECRET": SECRET, "CARILLON_SIMULATOR_HOST": "127.0.0.1",
    "CARILLON_PEERS": "n3=127.0.0.1:13, n1=127.0.0.1,n2=[::1]:12",
}


def features(text):
    """All settings but the names and addresses."""
    settings = tomllib.loads(text)
    listeners = [sorted({"producers", "http", "phones", "probes"} & set(node)) for node in settings["node"].values()]
    [producer] = settings.pop("producer").values()
    del settings["node"], settings["cluster"]["voters"]
    settings["simulator"].pop("starts_with_node", None)
    settings["reader"].pop("wall", None)
    settings["admin"]["ops"].setdefault("apps", ["*"])
    return settings | {"producer": {"topics": [""]} | producer, "listeners": set(map(tuple, listeners))}


def restart(volume, **variables):
    """Starts a node that stays without its peers."""
    volume.stop(list(volume.pids), kill=False)
    volume.set(**variables)
    volume._spawn("n1", ["node", "--container"])
    wait_for("the node", lambda: volume._is_listening("n1", "HTTP"))


def boot(volume, **variables):
    restart(volume, **variables)
    return dict(line.split("=", 1) for line in volume.run("keys export --env").splitlines())


class InstallationTests(unittest.TestCase):
    maxDiff = None

    def test_init_the_container_and_the_example_agree(self):
        """Compose runs the container, and test_templates.py compares the chart with `init`."""
        with PhoneBench(BINARY, "--phones") as bench, Volume() as volume:
            boot(volume, **MEMBER)
            expected = features((bench.directory / "cluster.toml").read_text())
            for folder in (volume.directory, ROOT):
                self.assertEqual(features((folder / "cluster.toml").read_text()), expected, folder)
        self.assertNotRegex((ROOT / "compose.yaml").read_text(), "CARILLON_(APP|BUDGET|PRODUCER|CONFIG)")

    def test_why_and_doctor_name_identify_cards(self):
        with PhoneBench(BINARY) as bench:
            bench.set(CARILLON_APP_CRICKET_IDENTIFY_CARDS="false", CARILLON_APP_CRICKET_FCM_KEY_FILE="")
            bench.start()
            phone = bench.add_phone("anna")
            bench.send("match/7", "start", {"home": 0}, "user=anna")
            bench.expect(phone, "state", [{"home": 0}])
            for command in ("why anna", "why match/7", "doctor"):
                wait_for(command, lambda line=command: "identify_cards = true" in bench.run(line, statuses=(0, 1)), 30)
            bench.set(CARILLON_APP_CRICKET_IDENTIFY_CARDS="true")
            self.assertNotIn("identify_cards", bench.run("doctor", statuses=(0, 1)))

    def test_bad_cluster_variables_are_named_and_write_nothing(self):
        with Volume() as volume:
            for change, text in [
                ({"SECRET": "hidden"}, "CARILLON_SECRET: must have at least 32"),
                ({"SECRET": ""}, "CARILLON_SECRET: must have at least 32"),
                ({"SECRET": "", "SECRET_FILE": "hidden"}, "CARILLON_SECRET_FILE: does not name a file"),
                ({"PRODUCER_TOKEN": SECRET}, "must differ"),
                ({"SECRET_NEXT": "hidden"}, "CARILLON_SECRET_NEXT: must have at least 32"),
                ({"PHONE_SECRET_NEXT": "hidden"}, "CARILLON_PHONE_SECRET_NEXT: must have at least 32"),
                ({"PRODUCER_TOKEN_NEXT": SECRET}, "must differ from CARILLON_PRODUCER_TOKEN_NEXT"),
                ({"PRODUCER_TOKEN_NEXT": "t" * 32, "CONSOLE_PASSWORD_NEXT": "t" * 32}, "must differ"),
                ({"PRODUCER_KEY": "hidden"}, "must have 40"),
                ({"PEERS": ""}, "CARILLON_PEERS: is required with CARILLON_SECRET"),
                ({"PEERS": "n1=127.0.0.1"}, "at least three"),
                ({"PEERS": "127.0.0.1,127.0.0.2,127.0.0.3"}, "entry 1 is not NAME=HOST"),
                ({"PEERS": "n1=127.0.0.1,n2=127.0.0.2:hidden"}, "entry 2 is not NAME=HOST"),
                ({"PEERS": "n1=127.0.0.1,n2=127.0.0.1"}, "of n1 twice"),
                ({"NAME": "n4"}, "must be one of n1, n2, n3"),
            ]:
                with self.subTest(text):
                    status, errors = volume.attempt(MEMBER | {f"CARILLON_{name}": it for name, it in change.items()})
                    self.assertEqual(status, 64)
                    self.assertIn(text, errors)
                    self.assertNotIn("hidden", errors)
                    self.assertEqual(list(volume.directory.iterdir()), [])

    def test_credentials_follow_the_secret_unless_they_are_given(self):
        with Volume() as volume:
            first = boot(volume, **MEMBER)
            extracted = hmac.digest(b"carillon cluster secret", SECRET.encode(), "sha256")
            token = "crl_" + hmac.digest(extracted, b"CARILLON_PRODUCER_TOKEN\x01", "sha256").hex()
            self.assertEqual((first["CARILLON_PRODUCER_TOKEN"], len(set(first.values()))), (token, 4))
            key = json.loads((volume.directory / "data/simulator/service-account.json").read_text())["private_key"]
            subprocess.run(["openssl", "pkey", "-check"], input=key.encode(), capture_output=True, check=True)
            self.assertEqual(volume.ask("GET /v1/status", token)[0], 503, "no peer has confirmed it")
            self.assertIn("belongs to a cluster", volume.attempt({"CARILLON_PEERS": "", "CARILLON_SECRET": ""})[1])
            self.assertIn("holds the node n1", volume.attempt({"CARILLON_NAME": "n2"})[1])

            replaced = {"CARILLON_CONSOLE_PASSWORD": "p" * 16}
            self.assertEqual(boot(volume, **replaced, CARILLON_CONSOLE_PASSWORD_NEXT="q" * 16), first | replaced)
            self.assertEqual([volume.ask("GET /v1/status", letter * 16)[0] for letter in "pq"], [200, 200])
            (volume.directory / "data/keys/producer/server.token").unlink()
            restart(volume, CARILLON_CONSOLE_PASSWORD_NEXT="")
            self.assertNotIn(token, volume.run("keys export --env", statuses=range(1, 100)))
            for revoked in (token, first["CARILLON_CONSOLE_PASSWORD"], "q" * 16):
                self.assertEqual(volume.ask("GET /v1/status", revoked)[0], 401)

            later = boot(volume, CARILLON_SECRET=SECRET[::-1], CARILLON_PHONE_SECRET=first["CARILLON_PHONE_SECRET"])
            self.assertEqual([name for name in first if first[name] == later[name]], ["CARILLON_PHONE_SECRET"])
            self.assertIn("data/token has changed with the secret", volume.log())


if __name__ == "__main__":
    unittest.main()
