"""A container cluster with an admin and a second app, whose tokens are files."""

import collections
import json
import secrets
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

from harness import BINARY, wait_for
from harness.members import TOKEN, three_members

EXTRA = """
[app.shop]
bundle_id = "com.example.shop"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "data/simulator/AuthKey_SIMKEY0001.p8"
[admin.oncall]
apps = ["*"]
[admin.ops]
apps = ["*"]
[admin.shop]
apps = ["shop"]
"""


class AdministrationTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for name in ("token", "oncall", "shop", "phones"):
            (cls.files / name).write_text(secrets.token_hex(32) + "\n")
        (cls.files / "extra").write_text(EXTRA)
        variables = {
            "CARILLON_SECRET": secrets.token_hex(32),
            "CARILLON_SECRET_NEXT_FILE": f"{cls.files}/next-secret",
            "CARILLON_ADMIN_ONCALL_TOKEN_NEXT_FILE": f"{cls.files}/next-oncall",
            "CARILLON_EXTRA_CONFIG_FILE": f"{cls.files}/extra",
            f"{TOKEN}_FILE": f"{cls.files}/token",
            f"{TOKEN}_NEXT_FILE": f"{cls.files}/next",
            "CARILLON_PHONE_SECRET_FILE": f"{cls.files}/phones",
            "CARILLON_ADMIN_ONCALL_TOKEN_FILE": f"{cls.files}/oncall",
            "CARILLON_ADMIN_OPS_TOKEN": secrets.token_hex(32),
            "CARILLON_ADMIN_SHOP_TOKEN": (cls.files / "shop").read_text(),
        }
        cls.members = cls.enterClassContext(three_members(**variables))

    def laptop(self, line, admin="oncall", node=0, status=0, app="cricket"):
        variables = {"CARILLON_URL": f"http://127.0.0.1:{self.members[node].ports['HTTP']}", "CARILLON_APP": app}
        command = [BINARY, *line.split(), *(["--token-file", self.files / admin] if admin else [])]
        result = subprocess.run(command, env=variables, capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(result.returncode, status, f"{line}: {result.stdout}{result.stderr}")
        return result

    def test_an_admin_works_through_every_node(self):
        for node in range(3):
            for line in ("status", "rebalance --no-wait", "node weight n2 50 --dry-run", "reload --dry-run", "log"):
                self.laptop(line, node=node)
            self.laptop(f"channel create c{node}", node=node)
            for action in ("pause", "resume"):
                self.laptop(f"app {action} cricket", "shop", node, status=77)
                self.laptop(f"app {action} shop", "shop", node)

    def test_an_admin_goes_with_its_section(self):
        for text, status in (EXTRA.partition("[admin.shop]")[0], 77), (EXTRA, 0):
            (self.files / "extra").write_text(text)
            self.assertNotRegex(self.laptop("reload").stderr, "require a restart|did you mean")
            self.laptop("members", "shop", status=status)

    def test_a_reload_says_that_a_deleted_file_revokes_nothing(self):
        (self.files / "token").rename(self.files / "away")
        self.addCleanup((self.files / "away").rename, self.files / "token")
        self.assertEqual(self.laptop("reload").stderr.count("its value stays valid"), 1)

    def test_a_rejected_reload_changes_no_token(self):
        member, old = self.members[0], (self.files / "token").read_text().strip()
        first, second = secrets.token_hex(32), secrets.token_hex(32)
        # A directory in the way fails the last write of the new token, as a full volume would.
        obstacle = member.directory / "data/token.part"
        obstacle.mkdir()
        try:
            (self.files / "token").write_text(first)
            (self.files / "next").write_text(second)
            self.assertNotEqual(member.attempt("reload").returncode, 0)
            self.assertEqual([member.call(TOKEN, token) for token in (old, first, second)], [202, 401, 401])
        finally:
            obstacle.rmdir()
            (self.files / "token").write_text(old)
            (self.files / "next").unlink()
        self.laptop("reload")
        self.assertEqual([member.call(TOKEN, token) for token in (old, first, second)], [202, 401, 401])

    def test_a_reload_warns_of_quotes_in_a_new_token(self):
        (self.files / "next").write_text(f'"{secrets.token_hex(32)}"')
        self.addCleanup((self.files / "next").unlink)
        self.assertIn("the quotes around the value", self.laptop("reload --dry-run").stderr)

    def test_a_host_with_an_outdated_admin_token_is_named(self):
        member, variable = self.members[2], "CARILLON_ADMIN_SHOP_TOKEN"

        def restart(token):
            member.halt(kill=False)
            member.set(**{variable: token})
            member.boot()
            member.wait_until_ready()
            return self.laptop("status --exit-when-healthy --within 100s")

        self.addCleanup(restart, (self.files / "shop").read_text())
        status = restart(secrets.token_hex(32))
        self.assertIn("[admin.shop] differs between n1, n2 and n3", status.stdout + status.stderr)

    def test_an_admin_may_have_the_name_of_each_volumes_own(self):
        status = self.laptop("status --exit-when-healthy --within 100s")
        self.assertNotIn("[admin.ops]", status.stdout + status.stderr)

    def test_commands_reach_a_node_whose_next_secret_has_changed(self):
        self.addCleanup((self.files / "next-secret").unlink)
        for text in (secrets.token_hex(32), "short", ""):
            (self.files / "next-secret").write_text(text)
            self.assertIn("n3", self.members[0].run("members"))

    def test_an_admin_changes_its_own_token_by_reloads(self):
        (self.files / "former").write_text((self.files / "oncall").read_text())
        (self.files / "next-oncall").write_text(secrets.token_hex(32))
        self.laptop("reload")
        (self.files / "next-oncall").replace(self.files / "oncall")
        self.laptop("reload")
        for node in range(3):
            self.laptop("members", node=node)
            self.laptop("members", "former", node, status=77)

    def test_doctor_names_the_app_that_it_leaves_out(self):
        member = self.members[0]
        self.addCleanup((self.files / "extra").write_text, EXTRA)
        (self.files / "extra").write_text(EXTRA.replace('key_id = "SIMKEY0001"', 'key_id = "WRONGKEY01"'))
        self.assertIn("leaves out shop", member.attempt("doctor --skip broadcast", CARILLON_APP="cricket").stderr)
        everything = member.attempt("doctor --skip broadcast --all-apps", CARILLON_APP="cricket")
        self.assertNotEqual(everything.returncode, 0)
        self.assertIn("InvalidProviderToken", everything.stdout)

    def test_a_new_phone_secret_is_reported_once(self):
        (self.files / "phones").write_text(secrets.token_hex(32))
        self.assertIn("CARILLON_PHONE_SECRET_FILE", self.laptop("reload").stdout)
        self.assertNotIn("phone", self.laptop("reload").stdout.lower())

    def test_a_missing_token_names_how_to_get_an_admin(self):
        self.assertIn("[admin.NAME]", self.laptop("members", None, status=77).stderr)

    def test_an_empty_token_file_is_named(self):
        (self.files / "none").write_text("")
        self.assertIn(f"{self.files / 'none'} is empty", self.laptop("members", "none", status=77).stderr)

    def test_no_command_hides_an_app(self):
        self.laptop('put order {"n":1} --app shop')
        for line in ("log", "activity list", "channel list", "device list"):
            self.assertIn("leaves out shop", self.laptop(line).stderr)
            self.assertNotIn("leaves out", self.laptop(f"{line} --app cricket").stderr)
            json.loads(self.laptop(f"{line} --all-apps -o json").stdout)
        self.assertIn("order", self.laptop("activity list --all-apps").stdout)
        self.assertIn('"n":1', self.laptop("get order --app shop").stdout)
        self.assertIn("leaves out shop", self.laptop("activity end --prefix order --yes").stderr)
        self.assertIn("leaves out shop", self.laptop("activity show order", status=65).stderr)
        self.assertIn("leaves out cricket", self.laptop("log", "shop", app="shop").stderr)

    def test_tokens_change_by_reloads_and_outlast_a_disk(self):
        old, new = (self.files / "token").read_text().strip(), secrets.token_hex(32)
        used, results, done = [old], collections.Counter(), threading.Event()

        def call_without_retries():
            while not done.wait(0.01):
                token = used[-1]
                results.update((token, member.call(TOKEN, token)) for member in self.members)

        thread = threading.Thread(target=call_without_retries)
        thread.start()
        try:
            (self.files / "next").write_text(new)
            self.assertIn(f"{TOKEN}_NEXT_FILE", self.laptop("reload").stdout)
            used.append(new)
            wait_for("calls with the new token", lambda: results[new, 202] >= 3)
            (self.files / "next").replace(self.files / "token")
            self.laptop("reload")
        finally:
            done.set()
            thread.join()
        self.assertEqual(set(results), {(old, 202), (new, 202)})

        self.members[2].lose_disk()
        self.members[2].boot()
        self.members[2].wait_until_ready()
        self.laptop("status --exit-when-healthy --within 100s", node=2)
        for member in self.members:
            self.assertEqual([member.call(TOKEN, token) for token in (old, new)], [401, 202])
