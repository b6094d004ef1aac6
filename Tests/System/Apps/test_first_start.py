"""A node's first start: what `init` suggests, and `node --container` without a container engine."""

import contextlib
import http.client
import json
import os
import re
import socket
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import BINARY, RELEASES, Cluster, free_ports, wait_for
from harness.phones import PhoneBench

TOKEN, PASSWORD, SECRET = "t" * 32, "p" * 16, "s" * 32
GIVEN = {"CARILLON_PRODUCER_TOKEN": TOKEN, "CARILLON_CONSOLE_PASSWORD": PASSWORD, "CARILLON_PHONE_SECRET": SECRET}
APPLE = {"BUNDLE_ID": "com.example.shop", "TEAM_ID": "TEAM000001", "KEY_ID": "AAAAAAAAAA"}


def private_key(*options):
    return subprocess.check_output(["openssl", "genpkey", "-quiet", "-algorithm", *options], text=True)


def of_shop(**settings):
    return {"CARILLON_APP": "shop"} | {f"CARILLON_APP_SHOP_{name}": value for name, value in settings.items()}


class Volume(Cluster):
    """An empty directory, and variables that keep the node on free ports of loopback."""

    def __init__(self):
        super().__init__(BINARY, RELEASES / "0.2", 1)
        (self.directory / "cluster.toml").unlink()
        self.set(CARILLON_CONFIG="cluster.toml", CARILLON_NODE_N1_PHONES=f"tcp://127.0.0.1:{next(free_ports())}")
        self.callback(wait_for, "the end of the node's simulator", lambda: not self.is_in_use())

    def is_in_use(self):
        for process in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if self.directory.samefile(f"/proc/{process}/cwd"):
                    return True
        return False

    def boot(self, **variables):
        self.stop(list(self.pids), kill=False)
        self.set(**variables)
        self._spawn("n1", ["node", "--container"])
        wait_for("the node", lambda: self._is_listening("n1", "HTTP") and self.ask("GET /ready")[0] == 200)

    def attempt(self, variables, *options):
        command = [self.binary, "node", "--container", *options]
        result = subprocess.run(
            command, cwd=self.directory, env=self._variables | variables, capture_output=True, text=True, timeout=60,
            check=False,
        )
        return result.returncode, result.stderr

    def ask(self, line, token="", body=None, listener="HTTP", scheme="Bearer"):
        connection = http.client.HTTPConnection(*self.address("n1", listener), timeout=60)
        connection.request(*line.split(), body and json.dumps(body), {"Authorization": f"{scheme} {token}"})
        with contextlib.closing(connection), connection.getresponse() as response:
            return response.status, response.read().decode()

    def files(self):
        paths = [self.directory / "cluster.toml", *(self.directory / "data").glob("*")]
        paths += (self.directory / "data/keys").rglob("*")
        return {path: (path.read_bytes(), path.stat().st_mtime_ns) for path in paths if path.is_file()}

    def mock_proxy(self):
        """A proxy that forwards nothing, so that no request leaves this machine."""
        proxy = self.enter_context(socket.create_server(("127.0.0.1", 0)))
        proxy.settimeout(60)
        self.set(HTTPS_PROXY=f"http://127.0.0.1:{proxy.getsockname()[1]}", NO_PROXY="127.0.0.1")
        return proxy


class FirstStartTests(unittest.TestCase):
    def wait_for_connect(self, proxy, host):
        def is_asked():
            with proxy.accept()[0] as connection:
                return host.encode() in connection.recv(4096)

        wait_for(host, is_asked, 60)

    def test_the_commands_that_init_prints_show_a_card(self):
        with PhoneBench(BINARY) as bench:
            init = [bench.binary, "init", "--config", "again/cluster.toml"]
            said = subprocess.run(init, cwd=bench.directory, capture_output=True, text=True, input="", check=True)
            commands = re.search(r"another terminal:\n\n(.*?)\n\n", said.stderr, re.DOTALL)[1]
            commands = commands.replace("again/", "").replace("http://127.0.0.1:7781", bench.url)
            bench.start()
            script = f'carillon() {{ "{bench.binary}" "$@"; }}\n{commands}'
            subprocess.run(["bash", "-ec", script], cwd=bench.directory, capture_output=True, check=True)
            bench.expect(0, "state", [{"home": 1, "away": 0}])
            update = commands[commands.index("TOKEN=") :].replace('"home":1', '"home":2')
            subprocess.run(["bash", "-ec", update], cwd=bench.directory, capture_output=True, check=True)
            bench.expect(0, "state", [{"home": 2, "away": 0}])

    def test_variables_set_up_a_node_and_again_change_nothing(self):
        with Volume() as volume:
            volume.boot(**GIVEN, **of_shop(ENVIRONMENT="", KEY_ID=""))
            volume.wait_until_healthy()
            self.assertEqual(volume.ask("GET /v1/apps/shop/devices?user=anna", TOKEN)[0], 200)
            self.assertEqual(volume.ask("GET /v1/status", PASSWORD)[0], 200)
            self.assertEqual((volume.directory / "data/phone-secret").read_text(), SECRET + "\n")
            self.assertNotRegex(volume.log(), f"{TOKEN}|{PASSWORD}|{SECRET}|matches no setting")
            self.check_ready(volume)
            self.check_scripted_phones(volume)
            before = volume.files()
            volume.boot()
            self.assertEqual(volume.attempt({"CARILLON_PRODUCER_TOKEN": "x" * 32}, "--check")[0], 0)
            self.assertIn("holds the app shop", volume.attempt({"CARILLON_APP": "ride"})[1])
            self.assertEqual(volume.files(), before)

            (volume.directory / "data/keys/node/n1.key_secret").chmod(0o660)
            volume.boot(CARILLON_PRODUCER_TOKEN=f'"{TOKEN}"')
            self.assertIn("quotes around the value", volume.log())
            statuses = [volume.ask("GET /v1/apps/shop/devices?user=anna", token)[0] for token in [TOKEN, f'"{TOKEN}"']]
            self.assertEqual(statuses, [401, 200])

    def check_ready(self, volume):
        for listener in ["HTTP", "PHONES"]:
            with ThreadPoolExecutor(8) as pool:
                probes = [pool.submit(volume.ask, "GET /ready?x", listener=listener) for _ in range(16)]
            self.assertEqual({probe.result() for probe in probes}, {(200, "yes\n")})
            self.assertEqual(volume.ask("GET /metrics", listener=listener)[0], 404)

    def check_scripted_phones(self, volume):
        add = {"command": "add-phone", "user": "anna"}
        self.assertEqual(volume.ask("POST /console/phones", PASSWORD, add)[0], 200)
        self.assertEqual(volume.ask("POST /console/phones", "", add)[0], 401)
        self.assertEqual(volume.ask("POST /console/phones", TOKEN, add)[0], 403)
        as_a_browser = "OnBwcHBwcHBwcHBwcHBwcHA="  # The password, which a browser also sends for other sites.
        self.assertEqual(volume.ask("GET /console/phones", as_a_browser, scheme="Basic")[0], 200)
        self.assertEqual(volume.ask("POST /console/phones", as_a_browser, add, scheme="Basic")[0], 403)
        own_address = "http://{}:{}".format(*volume.address("n1", "HTTP"))
        for refused in [{"command": "stop"}, add | {"url": own_address}]:
            self.assertEqual(volume.ask("POST /console/phones", PASSWORD, refused)[0], 400)
        self.assertEqual(volume.control("phones")["count"], 1)

    def test_ready_fails_on_both_listeners_while_the_node_stops(self):
        with Volume() as volume:
            volume.boot(CARILLON_NODE_N1_SHUTDOWN_DELAY_MS="60000")
            volume.wait_until_healthy()
            volume.signal("n1", 15)
            for listener in ["HTTP", "PHONES"]:
                wait_for(listener, lambda name=listener: volume.ask("GET /ready", listener=name)[0] == 503, 30)
            volume.control("stop")
            volume.stop(["n1"], kill=True)

    def test_bad_variables_are_named_and_write_nothing(self):
        with Volume() as volume:
            volume.mock_proxy()
            for variables, text in [
                ({"CARILLON_PRODUCER_TOKEN": "hidden"}, "CARILLON_PRODUCER_TOKEN: must have at least 32"),
                ({"CARILLON_PRODUCER_TOKEN": TOKEN, "CARILLON_CONSOLE_PASSWORD": TOKEN}, "must differ"),
                ({"CARILLON_APP": "My Shop"}, "CARILLON_APP: may have only"),
                ({"CARILLON_APP_SHOP_KEY": "hidden"}, "set CARILLON_APP"),
                (of_shop(KEY="hidden"), "CARILLON_APP_SHOP_BUNDLE_ID: is required"),
                (of_shop(KEY="hidden", **APPLE), "CRL-A101"),
                (of_shop(KEY="hidden", **APPLE | {"TEAM_ID": 'a"b'}), "CARILLON_APP_SHOP_TEAM_ID"),
                (of_shop(ENVIRONMENT="production"), "unset otherwise"),
            ]:
                with self.subTest(text):
                    status, errors = volume.attempt(variables)
                    self.assertIn(status, [64, 78])
                    self.assertIn(text, errors)
                    self.assertNotIn("hidden", errors)
                    self.assertEqual(list(volume.directory.iterdir()), [])

    def test_android_needs_no_apple_key_and_apple_can_follow(self):
        account = {
            "type": "service_account", "project_id": "shop", "client_email": "sender@shop.invalid",
            "private_key": private_key("RSA"),
        }
        with Volume() as volume:
            proxy = volume.mock_proxy()
            volume.boot(**of_shop(FCM_KEY=json.dumps(account)))
            token = (volume.directory / "data/token").read_text().strip()
            device = {"user": "emil", "device": "d1", "fcm_token": "f" * 22 + ":APA91b" + "c" * 120}
            self.assertEqual(volume.ask("POST /v1/apps/shop/devices", token, device)[0], 200)
            self.wait_for_connect(proxy, "googleapis.com")

            volume.boot(**of_shop(KEY=private_key("EC", "-pkeyopt", "ec_paramgen_curve:P-256"), **APPLE))
            self.wait_for_connect(proxy, "api.sandbox.push.apple.com")
            self.assertIn('"d1"', volume.ask("GET /v1/apps/shop/devices?user=emil", token)[1])
            self.assertIn("fcm_to_google", (volume.directory / "cluster.toml.old").read_text())
            self.assertNotIn(b"PRIVATE KEY", b"".join(content for content, _ in volume.files().values()))


if __name__ == "__main__":
    unittest.main()
