"""What the CLI tells an operator is the true cause, and its lists have the counts."""

import json
import re
import subprocess
import unittest

from harness import BINARY, RELEASES, ROOT, Cluster, wait_for


class OperatorToolTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.nodes = cls.enterClassContext(Cluster(BINARY, RELEASES / "0.3", 1))
        cls.nodes.start()

    def test_a_name_that_is_not_found_is_named(self):
        self.assertIn("ordre", self.nodes.attempt("activity show ordre").stderr)
        self.assertIn("No match was found for annna", self.nodes.attempt("why annna").stdout)
        ended = self.nodes.attempt("end ordre")
        self.assertEqual(ended.returncode, 0)
        self.assertRegex(ended.stderr, "^Warning: No card was ended")

    def test_why_names_a_missing_attributes_type(self):
        self.nodes.run('put untyped {"n":1} --user anna')
        wait_for("the cause", lambda: re.search("Pass .?attributes_type", self.nodes.attempt("why untyped").stdout))

    def test_a_put_without_an_id_is_traced_from_its_arrival(self):
        event = json.loads(self.nodes.run('put traced {"n":1} -o json'))["id"]
        self.assertRegex(self.nodes.run(f"trace {event}"), "(?s)Ingest.*Route.*Replicate")

    def test_a_command_for_local_files_says_so(self):
        self.assertIn("acts on local files", self.nodes.attempt("keys list", CARILLON_URL="http://127.0.0.1:1").stderr)
        self.assertEqual(self.nodes.attempt("keys list").stderr, "")

    def test_a_wait_says_what_it_is_for(self):
        absent = self.enterContext(Cluster(BINARY, RELEASES / "0.3", 1))
        absent.create_keys()
        self.assertRegex(absent.attempt("status --exit-when-healthy --within 4s").stderr, "^Waiting: .*n1")

    def test_the_lists_have_counts(self):
        for number, topics in enumerate(["team.red --topic team.blue", "team.red"]):
            self.nodes.run(f"device add --user fan{number} --device d --topic {topics}")
        self.assertRegex(self.nodes.run("topic list team."), r"team.red +2\ncricket +team.blue +1")
        self.nodes.run('put listed {"n":1}')
        self.assertRegex(self.nodes.run("activity list --prefix listed -o wide"), r"CARDS +UPDATED +AGE\nlisted .*s\n")
        self.nodes.run("app pause cricket")
        self.addCleanup(self.nodes.run, "app resume cricket")
        app = json.loads(self.nodes.run("app list -o json"))[0]
        self.assertEqual(app["status"], "paused")
        self.assertTrue(app["devices"] >= 2 and app["names"] >= 1)

    def test_a_dry_run_refuses_the_devices_that_the_import_would(self):
        rows = [f"anonymous,d{number},{number:064x}" for number in range(1, 101)]
        (self.nodes.directory / "many.csv").write_text("\n".join(["user,device,start_token", *rows, rows[0]]))
        for mode in ("--dry-run", ""):
            run = self.nodes.attempt(f"import many.csv {mode} -o json")
            self.assertEqual((run.returncode, json.loads(run.stdout)["refused"]), (65, 36))
            refusals = re.findall("(.*): the user has", run.stderr)
            self.assertEqual(refusals, ["36 rows were refused, the first at line 66"])

    def test_the_manual_converts_the_json_that_the_import_refuses(self):
        user = {"external_id": "anna", "push_tokens": [{"platform": "iOS", "token": "ab" * 32}]}
        (self.nodes.directory / "users.json").write_text(json.dumps(user) + "\n")
        self.assertIn("no export of Carillon", self.nodes.attempt("import users.json --app cricket").stderr)
        recipe = re.search(r"echo user,.*\njq .*", (ROOT / "Docs/Migration.md").read_text())[0]
        subprocess.run(["sh", "-ec", recipe], cwd=self.nodes.directory, check=True)
        run = self.nodes.attempt("import devices.csv --app cricket --kind ordinary --dry-run")
        self.assertIn("user=anna", run.stderr)
