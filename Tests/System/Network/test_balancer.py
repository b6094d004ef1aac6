"""Three nodes behind the HAProxy configuration of Docs/Guides/DeliveryHosting.md, and an admin who has only its URL."""

import contextlib
import http.client
import os
import re
import secrets
import shutil
import ssl
import subprocess
import unittest

from harness import BINARY, ROOT, Processes, free_ports, wait_for
from harness.members import three_members

TOKEN = secrets.token_hex(32)


def haproxy():
    script = "source Deploy/install.sh; need_haproxy >&2; command -v haproxy"
    return subprocess.check_output(["bash", "-c", script], cwd=ROOT, text=True).strip()


class Laptop(Processes):
    """Runs the balancer. Like a clone of the repository, it has an example configuration."""

    def start(self, members):
        self.port = next(free_ports())
        shutil.copy(ROOT / "cluster.toml", self.directory / "cluster.toml")
        command = "openssl req -x509 -newkey ed25519 -noenc -subj /CN=test -addext subjectAltName=DNS:localhost"
        key_and_chain = subprocess.run([*command.split(), "-keyout", "-"], capture_output=True, check=True).stdout
        (self.directory / "site.pem").write_bytes(key_and_chain)
        (self.directory / "haproxy.cfg").write_text(self._configuration(members))
        with (self.directory / "haproxy.log").open("w") as log:
            command = [haproxy(), "-db", "-f", "haproxy.cfg"]
            process = self.enter_context(subprocess.Popen(command, cwd=self.directory, stdout=log, stderr=log))
        self.callback(process.kill)
        self.set(CARILLON_URL=f"https://localhost:{self.port}", CARILLON_TOKEN=TOKEN, CARILLON_CA_FILE="site.pem")
        wait_for("HAProxy", lambda: process.poll() is not None or self._is_ready())
        assert process.poll() is None, self.log("haproxy")

    def get(self, host, path, source="127.0.0.1", token=TOKEN):
        context = ssl.create_default_context(cafile=self.directory / "site.pem")
        options = {"timeout": 60, "source_address": (source, 0), "context": context}
        with contextlib.closing(http.client.HTTPSConnection("localhost", self.port, **options)) as connection:
            headers = {"Host": host, "Authorization": f"Bearer {token}", "X-Forwarded-For": "192.0.2.99"}
            connection.request("GET", path, headers=headers)
            return connection.getresponse().status

    def _is_ready(self):
        with contextlib.suppress(ConnectionError):
            return self.get("localhost", "/ready") == 200
        return False

    def _configuration(self, members):
        """Only the addresses and the file differ from the page. The user comes with HAProxy's package."""
        page = (ROOT / "Docs/Guides/DeliveryHosting.md").read_text()
        [text] = re.findall(r"^```\n(global\n.*?)^```", page, re.MULTILINE | re.DOTALL)
        changes = {
            ":443": f"127.0.0.1:{self.port}", "/etc/haproxy/example.com.pem": "site.pem",
            "carillon.example.com": "localhost", "10.0.0.0/16": "127.0.0.0/30",
            "user haproxy": f"uid {os.getuid()}", "group haproxy": "",
        }
        for number, member in enumerate(members, 1):
            changes[f"10.0.0.{number}:7781"] = f"127.0.0.1:{member.ports['HTTP']}"
            changes[f"10.0.0.{number}:7771"] = f"127.0.0.1:{member.ports['PHONES']}"
        for printed, local in changes.items():
            assert text.count(printed) == 1, printed
            text = text.replace(printed, local)
        assert "10.0." not in text, text
        return text


class Balancer(unittest.TestCase):
    def test_from_a_healthy_cluster_to_none(self):
        self.members = self.enterContext(three_members(
            CARILLON_SECRET=secrets.token_hex(32), CARILLON_EXTRA_CONFIG='[admin.oncall]\napps = ["*"]',
            CARILLON_ADMIN_ONCALL_TOKEN=TOKEN, CARILLON_NETWORK_TRUSTED_PROXIES="127.0.0.1",
        ))
        for member in self.members:
            member.wait_until_ready()
        self.laptop = self.enterContext(Laptop(BINARY))
        self.laptop.start(self.members)
        for step in (self.routes, self.doctor_judges_only_the_cluster, self.one_node_dies, self.all_nodes_die):
            with self.subTest(step.__name__):
                step()

    def routes(self):
        get = self.laptop.get
        self.assertEqual(get("localhost", "/v1/status"), 200)
        self.assertEqual(get("localhost", "/v1/status", source="127.0.0.4"), 403)
        self.assertEqual(get("live.example.com", "/ready", source="127.0.0.4"), 200)
        self.assertEqual(get("live.example.com", "/v1/status", source="127.0.0.4"), 404)

        def logs():
            return "".join(member.log(member.name) for member in self.members)

        self.assertEqual(get("localhost", "/v1/status", source="127.0.0.2", token="wrong"), 401)
        wait_for("the client's address in the audit log", lambda: '"from":"127.0.0.2"' in logs())
        self.assertNotIn("192.0.2.99", logs())

    def doctor_judges_only_the_cluster(self):
        for status in (1, 78):
            result = self.laptop.attempt("doctor", CARILLON_APP="pizza")
            report = result.stdout + result.stderr
            self.assertEqual(result.returncode, status, report)
            self.assertRegex(report, r"\AFAILED +configuration .*docker exec carillon carillon doctor\n\w+ +cluster ")
            self.assertNotRegex(report, "cricket|keys new")
            (self.laptop.directory / "cluster.toml").unlink(missing_ok=True)

    def one_node_dies(self):
        self.members[2].halt()
        self.assertEqual([self.laptop.get("localhost", "/v1/status") for _ in range(6)], [200] * 6)
        remedy = "carillon node remove n3"
        for command in ("status", "why anna"):
            wait_for(f"the remedy in {command}", lambda it=command: remedy in self.laptop.attempt(it).stdout, pause=0.3)

    def all_nodes_die(self):
        for member in self.members:
            member.halt()
        wait_for("the advice", lambda: "docker exec" in self.laptop.attempt("status --timeout 2s").stderr, pause=0.3)


if __name__ == "__main__":
    unittest.main()
