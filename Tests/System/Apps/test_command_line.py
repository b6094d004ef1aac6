"""Every command against a real node, with the same habits: no --app, several URLs, an access proxy and -o json."""

import http.client
import http.server
import json
import re
import socket
import threading
import time
import unittest
from typing import Any

from harness import APP, BINARY, RELEASES, Cluster

# These have tests of their own: they run for long, or need a cluster that is stopped or has lost a node.
ELSEWHERE = {"demo", "simulate", "migrate", "cluster recover", "node remove"}
STATE = {"n": 1}
UPDATE = {"aps": {"event": "update", "content-state": STATE}}
START = {"aps": {
    "event": "start", "content-state": STATE, "attributes-type": "A", "attributes": {},
    "alert": {"title": "a", "body": "b"},
}}
SCHEMA = {"types": {"A": {"attributes": {}, "contentState": {"n": "Int", "endsAtMs": "Double?"}}}}
LATER = int(time.time()) + 3600
# In order. A number is the exit status, if that is not 0.
LINES = f"""
    init --config new/cluster.toml; doctor --skip broadcast; node --dry-run; node list
    apns-simulator state; keys new --role reader wall; keys list; keys export scores; keys rotate wall --take-back
    channel create c; channel list; channel show c; channel reconcile; channel restore c --id YQ== --dry-run
    channel reconcile --delete YQ== --dry-run; publish --channel c --id e update.json; get --channel c
    event show e --channel c; trace e --channel c; trace e --activity c = 1; shards --channel c; names; why c
    channel end c --yes; channel reset c --yes
    channel forget c = 64; channel forget c --yes; channel delete c --dry-run; channel delete c --yes
    channel delete c --dry-run
    device add --user u --device d --topic t --start-token {"ab" * 32}; device list; topic show t
    topic list; app list
    publish --activity later --user u --not-before {LATER} start.json; schedule move later --to {LATER + 60}.0
    schedule cancel later; register {"cd" * 32} --activity a --user u --device d; publish --activity a update.json
    activity list; activity show a; card end a --user u; card restart a --user u; unregister --activity a --user u
    put p {{"n":1}}; end p; log; app pause cricket; activity end a --yes; app resume cricket --dry-run
    app resume cricket; activity reset a --yes
    activity forget a --yes; export backup.ndjson; import backup.ndjson --dry-run; import devices.csv
    device remove --user u --device d; user erase u; lint --kind device --publish update.json; schema A.swift
    status; budget; reload --dry-run; members; rebalance --no-wait; node drain n1 --dry-run = 65
    node resume n1 --no-wait; node weight n1 default --wait; shard recover --all --dry-run; metrics; config check
    config explain delivery.connections; config default; errors; completion bash; version
"""


class AccessProxy(http.server.BaseHTTPRequestHandler):
    """Passes on only the requests that have both of its headers."""

    node: tuple[str, int]

    def do_POST(self) -> None:
        body, status, reply = self.rfile.read(int(self.headers["Content-Length"])), 403, b"Sign in"
        if (self.headers["Access-Id"], self.headers["Access-Secret"]) == ("id", "a, b"):
            connection = http.client.HTTPConnection(*self.node)
            connection.request("POST", self.path, body, dict(self.headers))
            with connection.getresponse() as response:
                status, reply = response.status, response.read()
            connection.close()
        self.send_response(status)
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Node(Cluster):
    def __init__(self) -> None:
        super().__init__(BINARY, RELEASES / "0.5", 1)
        for name, value in {"update": UPDATE, "start": START, "schema": SCHEMA}.items():
            (self.directory / f"{name}.json").write_text(json.dumps(value))
        (self.directory / "devices.csv").write_text(f"user,device,start_token\nv,d,{'ef' * 32}\n")
        (self.directory / "A.swift").write_text("struct A: ActivityAttributes { struct ContentState: Codable {} }")
        self.set(CARILLON_APP_CRICKET_SCHEMA_FILE='"schema.json"', CARILLON_APP_CRICKET_IDENTIFY_CARDS="'true'")

    def serve(self) -> None:
        """Starts the node behind a proxy, whose URL follows one that refuses connections."""
        self.start()
        AccessProxy.node = self.address("n1", "HTTP")
        proxy = self.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), AccessProxy))
        threading.Thread(target=proxy.serve_forever).start()
        self.callback(proxy.shutdown)
        closed = self.enter_context(socket.socket())
        closed.bind(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{proxy.server_port}"
        self.set(
            CARILLON_URL=f'"http://127.0.0.1:{closed.getsockname()[1]},{self.url}"', CARILLON_TOKEN=self._token,
            CARILLON_HEADERS="Access-Id: id\nAccess-Secret: a, b \r\n",
        )

    def json(self, line: str) -> Any:
        return json.loads(self.run(f"{line} -o json"))


class CommandLineTests(unittest.TestCase):
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(Node())
        cls.node.serve()

    def error(self, line: str, status: int, **variables: str) -> Any:
        result = self.node.attempt(f"{line} -o json", **variables)
        self.assertEqual((result.returncode, result.stdout), (status, ""), result.stderr)
        return json.loads(result.stderr)

    def test_every_command_prints_json_and_needs_no_app(self) -> None:
        lines = [line.strip() for line in re.split(r"[;\n]", LINES) if line.strip()]
        for command in set(re.findall(r"(?m)^  ([a-z][a-z-]*(?: [a-z-]+)?)  +\S", self.node.run("--help"))) - ELSEWHERE:
            self.assertTrue(any(f"{line} ".startswith(f"{command} ") for line in lines), f"add {command} to LINES")
        for line, _, status in (line.partition(" = ") for line in lines):
            with self.subTest(line):
                result = self.node.attempt(f"{line} -o json")
                self.assertEqual(result.returncode, int(status or 0), result.stdout + result.stderr)
                self.assertIsInstance(json.loads(result.stdout or (status and result.stderr)), (dict, list))

    def test_a_dry_run_changes_nothing(self) -> None:
        node = self.node
        node.run(f"device add --user ann --device d --start-token {'12' * 32}")
        node.run("channel create kept")
        node.run("publish --channel kept --activity kept update.json")
        for line in ("channel delete kept", "channel forget kept", "activity forget kept", "device remove --user ann"):
            self.assertTrue(node.json(f"{line} --dry-run --yes")["dry_run"])
        self.assertEqual(node.json("device remove --device d --dry-run")["devices"], 0)
        preview = node.json("user erase ann --dry-run")
        node.run("get --channel kept")
        node.run("get --activity kept")
        self.assertEqual(node.json("user erase ann") | {"dry_run": True}, preview | {"changed": True})

    def test_a_start_is_scheduled_with_its_timeline(self) -> None:
        (self.node.directory / "plan.json").write_text(json.dumps([{"in_s": 600.0, "payload": UPDATE}]))
        self.node.run(f"publish --activity plan --user bo --not-before {LATER} --timeline plan.json start.json")
        shown = self.node.json("activity show plan")
        self.assertEqual(shown["scheduled"][0]["not_before_ms"], LATER * 1000)
        self.assertEqual(shown["timeline"]["entries"][0]["at_ms"], (LATER + 600) * 1000)
        self.assertEqual(self.error("publish --activity plan --not-before 600 start.json", 64)["place"], "--not-before")

    def test_put_and_end_work_by_url_and_over_zeromq(self) -> None:
        node, alert = self.node, '--alert {"title":"a","body":"b"}'
        (node.directory / "state.json").write_text('{"n": 1,\r\n "at": 2}', encoding="utf-16")
        (node.directory / "later.json").write_text(json.dumps([{"at_ms": LATER * 1000, "state": STATE, "end": True}]))
        for user, route in [("url", ""), ("zeromq", "--as ops")]:
            node.run(f"device add --user {user} --device d --start-token {user.encode().hex():0>64}")
            call = f"put {user} STATE {route} --run 1 {alert} --user {user} --attributes-type A --timeline later.json"
            states = ['{"n":1,"at":1}', "@state.json", '{"n":2}']
            acks = [node.json(call.replace("STATE", state) + " --ignore-changes at") for state in states]
            self.assertEqual([ack["result"] for ack in acks], ["opened", "unchanged", "updated"])
            self.assertTrue(acks[0]["watched"])
            shown = node.json(f"activity show {user}")
            self.assertEqual((len(shown["starts"]), shown["timeline"]["entries"][0]["event"]), (1, "end"))
            ends = [json.loads(node.run(f"end {user} - --run 1 {route} -o json", '{"n":3}')) for _ in range(2)]
            self.assertEqual([ack["result"] for ack in ends], ["ended", "unchanged"])
            self.assertEqual(node.call(f"GET {APP}/activities/{user}/state")["payload"]["aps"]["content-state"]["n"], 3)
            self.assertEqual(self.error(f'put {user} {{"n":4}} --run 1 {route}', 65)["slug"], "ended")

    def test_put_names_its_bad_input(self) -> None:
        (self.node.directory / "aps.json").write_text(json.dumps([{"in_s": 600, "payload": UPDATE}]))
        (self.node.directory / "fenced.json").write_text("```json\n{}\n```")
        for line, status, text in [
            ("@fenced.json", 65, "code fence"), ("@aps.json", 64, "expected a JSON object"),
            ("update.json", 64, "or @FILE"), ("{n:1}", 65, "STATE:1:2"), ("{} --alert Goal", 64, "--alert"),
            ("- --alert -", 64, "standard input"), ("{} --relevance-score high", 64, "expected a number"),
            ("{} --timeline aps.json", 65, "give `state`"), ("{} --topic t", 65, "attributes_type"),
        ]:
            with self.subTest(line):
                self.assertIn(text, json.dumps(self.error(f"put bad {line}", status)))

    def test_a_finding_without_a_place_has_no_empty_fields(self) -> None:
        result = self.node.attempt("put deep " + '{"a":' * 31 + "1" + "}" * 31)
        self.assertEqual(result.returncode, 65)
        self.assertNotRegex(result.stderr, r"0:0:|: :")

    def test_an_activity_and_its_funnel_have_their_own_columns(self) -> None:
        self.node.run(f"device add --user cy --device d --start-token {'34' * 32}")
        self.node.run("publish --activity shown --user cy start.json")
        shown = self.node.run("activity show shown")
        self.assertRegex(shown, r"\nactivity +live +\S*shown")
        self.assertRegex(shown, r"\n\nFUNNEL +DEVICES\ntargeted +1\n")

    def test_a_usage_error_points_to_help_once(self) -> None:
        for line in ("activity show", "activity show a b", "activity show a --bogus", "activity shwo", "put a --run"):
            self.assertEqual(self.node.attempt(line).stderr.count("--help"), 1, line)
            self.assertNotIn("'carillon --help'", self.node.attempt(line).stderr)

    def test_a_producer_needs_no_app(self) -> None:
        token = self.node.json("keys new --role producer --http scores")["token"]
        self.node.run("reload")
        for options in ("", "--as scores"):
            result = self.node.attempt(f"publish --activity match/own update.json {options}", CARILLON_TOKEN=token)
            self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.error("status", 77, CARILLON_TOKEN=token)["slug"], "not-allowed")

    def test_a_silent_node_is_passed_over(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            urls = f"--url http://127.0.0.1:{silent.getsockname()[1]} --url {self.node.url}"
            self.assertIsInstance(self.node.json(f"channel list --timeout 6s {urls}"), list)

    def test_only_a_change_may_have_been_applied_by_a_silent_node(self) -> None:
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            options = f"--url http://127.0.0.1:{closed.getsockname()[1]} --timeout 100ms"
            for line in ("status", "why a", "activity show a --app cricket", "activity forget a --app cricket --yes"):
                with self.subTest(line):
                    self.assertEqual("A change" in self.error(f"{line} {options}", 69)["action"], "forget" in line)

    def test_a_call_that_is_too_large_is_sent_to_the_api_that_takes_it(self) -> None:
        entries = [{"at_ms": (LATER + step * 60) * 1000, "state": {"n": 1, "a": "x" * 2000}} for step in range(40)]
        (self.node.directory / "long.json").write_text(json.dumps(entries))
        line = 'put long {"n":1} --timeline long.json'
        error = self.error(line, 65, CARILLON_URL="")
        self.assertEqual(error["slug"], "too-large")
        self.assertIn("over HTTP", error["action"])
        self.assertEqual(self.node.json(line)["result"], "opened")

    def test_errors_explains_a_reason_of_the_log(self) -> None:
        self.assertIn("no device followed", self.node.run("errors no-follower"))
        self.assertEqual([entry["slug"] for entry in self.node.json("errors BadDeviceToken")], ["BadDeviceToken"])
        self.assertEqual(self.error("errors BadWeather", 64)["slug"], "unknown-code")

    def test_errors_are_json_and_name_the_cause(self) -> None:
        self.assertEqual(self.error("activity show none", 65)["slug"], "unknown-key")
        self.assertEqual(self.error("activity shwo", 64)["code"], "CRL-U100")
        for command in ("status", "metrics"):
            self.assertEqual(self.error(f"{command} --node n9", 65)["slug"], "unknown-member")
        self.assertIn("--header", self.error("status", 78, CARILLON_HEADERS="")["text"])
        self.assertIn("quotes", self.error("status", 77, CARILLON_TOKEN='"crl_1"')["text"])

    def test_documents_keep_their_format_under_the_variable(self) -> None:
        for line in ("metrics", "config default", "completion bash"):
            self.assertTrue(self.node.attempt(line, CARILLON_OUTPUT="json").stdout.startswith("#"), line)
        samples = self.node.json("metrics")
        self.assertTrue(all(isinstance(sample["value"], (int, float)) for sample in samples))
        self.assertTrue(any(sample["labels"].get("app") == "cricket" for sample in samples))

    def test_whole_numbers_may_have_a_decimal_point(self) -> None:
        node, path = self.node, f"POST {APP}/activities/floats/events"
        node.call(f"{path}?stale_after_s=600.0", UPDATE, "1")
        timeline = [{"at_ms": LATER * 1000.0, "payload": UPDATE}]
        node.call(f"POST {APP}/events", {"activity": "floats", "id": "2", "payload": UPDATE, "timeline": timeline})
        self.assertEqual(node.json("activity show floats")["timeline"]["entries"][0]["at_ms"], LATER * 1000)
        with node.open(f"{path}?stale_after_s=0.5", UPDATE, "3") as response:
            self.assertIn("decimal point", json.load(response)["detail"])
        (node.directory / "floats.ndjson").write_text('{"user": 4001.0, "device": "d"}')
        node.run("device add --file floats.ndjson")
        self.assertEqual(node.json("device list --user 4001")["total"], 1)

    def test_a_node_warns_of_a_date_in_a_number_but_not_of_a_new_key(self) -> None:
        state = {"n": 1, "total": 9, "ends_at_ms": 1, "endsAtMs": time.time() - 978_307_200}
        ack = self.node.call(
            f"POST {APP}/activities/dates/events", {"aps": {"event": "update", "content-state": state}}, "1",
        )
        found = {warning["rule"]: warning["path"] for warning in ack["warnings"] if "schema" in warning["rule"]}
        self.assertEqual(found, {
            "schema-unknown-key": "aps.content-state.ends_at_ms", "schema-date-in-number": "aps.content-state.endsAtMs",
        })
