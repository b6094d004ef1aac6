"""Runs pytest on a small backend, as Docs/Testing.md describes. CARILLON_ROUNDS sets how often one test repeats."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import carillon
from carillon.testing import Node, NodeError
from harness import BINARY, RELEASES, Cluster, Server

HERE = Path(__file__).resolve().parent
PAGE = dict(re.findall(r"(?ms)^```(\w+)\n(.*?)^```", (HERE.parents[2] / "Docs/Testing.md").read_text()))
ROUNDS = int(os.environ.get("CARILLON_ROUNDS", "3"))
SECOND_APP = """
[app.store]
bundle_id = "com.example.store"
environment = "sandbox"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "data/simulator/AuthKey_SIMKEY0001.p8"
"""


class PluginTests(unittest.TestCase):
    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(HERE / "shop", self.project, dirs_exist_ok=True)
        (self.project / "pytest.ini").write_text(PAGE["ini"])
        (self.project / "test_page.py").write_text(PAGE["python"])

    def run_in_project(self, command, **variables):
        variables |= {"PYTHONPATH": str(Path(carillon.__file__).parents[1]), "TMPDIR": str(self.scratch)}
        result = subprocess.run(
            command, cwd=self.project, env=os.environ | {"CARILLON_BINARY": str(BINARY.resolve())} | variables,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900, check=False,
        )
        return result.returncode, result.stdout

    def pytest(self, *arguments, **variables):
        return self.run_in_project([sys.executable, "-m", "pytest", "-W", "error", *arguments], **variables)

    def test_a_started_node_isolates_the_tests(self):
        # The node would refuse to start with this variable of the developer's.
        status, output = self.pytest("test_page.py", "shop_cases.py", ROUNDS=str(ROUNDS), CARILLON_CONFIG="none.toml")
        self.assertEqual(status, 0, output)
        self.assertIn(f"{ROUNDS + 6} passed", output)
        self.assertEqual(list(self.scratch.iterdir()), [])

    def test_the_page_works_on_a_running_node(self):
        limit = {"CARILLON_LIMITS_STARTS_PER_DEVICE_HOUR": "1"}
        node = self.enterContext(Node.start(app="shop", settings=limit))
        variables = {
            "CARILLON_TEST_URL": node.url, "CARILLON_TEST_TOKEN": node.token, "CARILLON_TEST_PASSWORD": node._password,
            "CARILLON_BINARY": "unused",
        }
        node.client.register_devices([{"device": "guest"}])
        for _ in range(max(1, ROUNDS // 10)):
            for command in (["bash", "-c", PAGE["sh"]], [sys.executable, "-m", "pytest"]):
                status, output = self.run_in_project(command, **variables)
                self.assertEqual(status, 0, output)
        self.assertIn("cannot share one node", self.pytest(**variables, PYTEST_XDIST_WORKER_COUNT="2")[1])
        _, output = self.pytest(**variables | {"CARILLON_TEST_TOKEN": "a-wrong-secret"})
        self.assertIn("status 401", output)
        self.assertNotIn("a-wrong-secret", output)
        with self.assertRaisesRegex(NodeError, "refused the console password"):
            Node(node.url, token=node.token, password=node.token)

    def test_installing_the_package_changes_no_run(self):
        (self.project / "pytest.ini").write_text("[pytest]\n")
        (self.project / "test_page.py").write_text(
            "import sys\n"
            "def test_nothing_is_loaded(request):\n"
            "    assert not [name for name in sys.modules if 'carillon' in name]\n"
        )
        status, output = self.pytest()
        self.assertEqual(status, 0, output)

    def test_conftest_can_load_the_plugin_and_learns_why_no_node_starts(self):
        (self.project / "pytest.ini").write_text("[pytest]\n")
        (self.project / "conftest.py").write_text('pytest_plugins = ["carillon.pytest_plugin"]\n')
        (self.project / "test_page.py").write_text("def test_plain(): pass\ndef test_card(carillon_node): pass\n")
        _, output = self.pytest(CARILLON_BINARY="missing")
        self.assertRegex(output, r"(?s)'missing' was not found.*1 passed, 1 error")


class GuardTests(unittest.TestCase):
    def test_a_node_with_one_real_app_is_refused(self):
        cluster = self.enterContext(Cluster(BINARY, RELEASES / "0.2", 1))
        with (cluster.directory / "cluster.toml").open("a") as file:
            file.write(SECOND_APP)
        # Nothing may leave the machine, so the simulator stands in for both of Apple's environments.
        for environment in ("SANDBOX", "PRODUCTION"):
            for kind in ("SEND", "MANAGE"):
                port = cluster._variables[f"CARILLON_SIMULATOR_{kind}_PORT"]
                cluster.override(f"ENVIRONMENT_{environment}_{kind}_HOST", "127.0.0.1")
                cluster.override(f"ENVIRONMENT_{environment}_{kind}_PORT", port)
            cluster.override(f"ENVIRONMENT_{environment}_CA_FILE", "data/simulator/ca.pem")
            cluster.override(f"ENVIRONMENT_{environment}_SERVER_NAME", "localhost")
        cluster.start()
        url = "http://{}:{}".format(*cluster.address("n1", "HTTP"))
        with self.assertRaisesRegex(NodeError, "can reach real phones"):
            Node(url, token=cluster._token, password=cluster._token, app="cricket")

    def test_a_node_that_does_not_vouch_for_itself_is_refused(self):
        # Without a simulated app, a node has no Phones page. One of 0.7 does not know the command.
        for status in (405, 400, 200):
            server = self.enterContext(Server(lambda _, status=status: (status, {}, b"{}")))
            with self.assertRaisesRegex(NodeError, "reach real phones"):
                Node(server.url, token="t", password="p")
            self.assertEqual(len(server.requests), 1)
