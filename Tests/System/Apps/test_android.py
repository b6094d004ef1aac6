"""Android devices on real nodes, with the simulator's FCM and phones."""

import json
import re
import struct
import time
import unittest
from typing import Any

from harness import APP, wait_for
from test_backends import START, Nodes, Receiver


class AndroidNodes(Nodes):
    def __init__(self, count: int = 1) -> None:
        super().__init__(count)
        self.set(CARILLON_APP_CRICKET_FCM_KEY_FILE="data/simulator/service-account.json")
        self._events: int = 0

    def android(self, user: str, topic: str, **options: object) -> str:
        token = self.control("android-add", **options)["tokens"][0]
        self.call(f"POST {APP}/devices", {"user": user, "device": "pixel", "fcm_token": token, "add_topics": [topic]})
        return token

    def send(self, activity: str, payload: dict[str, Any], query: str = "") -> Any:
        self._events += 1
        return self.call(f"POST {APP}/activities/{activity}/events{query}", payload, f"event-{self._events}")

    def begin(self, activity: str, topic: str) -> None:
        self.send(activity, START, f"?topic={topic}")

    def score(self, activity: str, score: object, event: str = "update", **more: object) -> Any:
        return self.send(activity, {"aps": {"event": event, "content-state": {"score": score}} | more})

    def scores(self, token: str) -> dict[str, Any]:
        shade = self.control("android-phone", token=token)["shade"]
        return {card["activity"]: parsed(card["state"])["score"] for card in shade}

    def expect(self, token: str, scores: dict[str, Any]) -> None:
        wait_for(f"the scores {scores}", lambda: self.scores(token) == scores)

    def expect_end(self, token: str) -> None:
        wait_for(
            "the end",
            lambda: [card["ongoing"] for card in self.control("android-phone", token=token)["shade"]] == [False],
        )

    def alerts(self, token: str) -> list[str]:
        return [parsed(alert["alert"])["title"] for alert in self.control("android-phone", token=token)["alerts"]]

    def serves(self, activity: str) -> bool:
        with self.open(f"GET {APP}/activities/{activity}") as response:
            return response.status == 200

    def health(self) -> str:
        return self.run("status", statuses=tuple(range(99)))


def parsed(value: Any) -> Any:
    return json.loads(value) if isinstance(value, str) else value


class PutTests(unittest.TestCase):
    def test_a_state_that_the_start_carried_is_not_called_undelivered(self) -> None:
        with AndroidNodes() as nodes:
            nodes.start()
            token = nodes.android("ann", "red")
            body = {"state": {"score": 1}, "users": ["ann"], "attributes_type": "Match", "attributes": {}}
            nodes.call(f"PUT {APP}/activities/red", body)
            nodes.expect(token, {"red": 1})
            wait_for("the subscriber", lambda: nodes.call(f"GET {APP}/activities/red").get("token_count") == 1)
            self.assertNotIn("not delivered", nodes.run("names") + nodes.run("why ann"))


class MachineTests(unittest.TestCase):
    def test_messages_go_on_after_a_suspend(self) -> None:
        with AndroidNodes() as nodes:
            nodes.set_clock(int(time.time()))
            nodes.start()
            token = nodes.android("ann", "red")
            nodes.begin("red", "red")
            nodes.score("red", 1)
            nodes.expect(token, {"red": 1})
            with (nodes.directory / "machine").open("ab") as file:
                file.write(struct.pack("q", 2 * 3600))
            nodes.wait_until_healthy()
            nodes.score("red", 2)
            nodes.expect(token, {"red": 2})

    def test_keyless_credentials_are_named(self) -> None:
        with AndroidNodes() as nodes:
            nodes.create_keys()
            nodes.start_simulator([])
            (nodes.directory / "data/simulator/service-account.json").write_text('{"type": "external_account"}')
            with self.assertRaisesRegex(AssertionError, "identity federation"):
                nodes.run("node --name n1 --check")


class OneNodeTests(unittest.TestCase):
    nodes: AndroidNodes
    receiver: Receiver

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(AndroidNodes())
        cls.receiver = Receiver(cls.nodes)
        cls.nodes.webhook("backend", cls.receiver.url)
        cls.nodes.start()

    def test_one_token_follows_several_matches_and_mutes_one(self) -> None:
        nodes = self.nodes
        token = nodes.android("ann", "red", fid=True)
        nodes.call(
            f"POST {APP}/devices", {"user": "ann", "device": "pixel", "add_topics": ["blue"], "mute_topics": ["blue"]}
        )
        for topic in ("red", "blue"):
            nodes.begin(topic, topic)
        nodes.expect(token, {"red": 1, "blue": 1})
        for topic in ("red", "blue"):
            nodes.score(topic, 2, alert={"title": f"Goal {topic}", "body": "1:0"})
        nodes.expect(token, {"red": 2, "blue": 2})
        self.assertEqual(nodes.alerts(token), ["Kick-off", "Goal red"])
        funnel = nodes.call(f"GET {APP}/activities/red")["funnel"]
        self.assertEqual((funnel["accepted"], funnel["on_android"], funnel["token_reported"]), (1, 1, 0))
        device = nodes.call(f"GET {APP}/devices?user=ann")["devices"][0]
        self.assertEqual((device["platform"], device["tokens"][0]["kind"]), ("android", "fcm"))
        self.assertNotIn(token, json.dumps(device))
        nodes.call(f"POST {APP}/devices/remove", {"user": "ann", "device": "pixel"})
        nodes.expect(token, {})

    def test_a_state_that_is_too_large_is_reported_and_still_reaches_ios(self) -> None:
        nodes, name = self.nodes, "large-" + "x" * 100
        token = nodes.android("bob", "large")
        nodes.begin(name, "large")
        nodes.expect(token, {name: 1})
        nodes.subscribe(name)
        update = {"aps": {"event": "update", "content-state": {"score": "9" * 4000}}}
        response = nodes.post(f"activities/{name}/events", update)[1][0]
        self.assertEqual(response["outcome"], "apns_accepted")
        self.assertIn("too-large-for-fcm", [warning["rule"] for warning in response["warnings"]])
        nodes.score(name, 3)
        nodes.expect(token, {name: 3})
        nodes.score(name, "9" * 4000, "end")
        nodes.expect_end(token)

    def test_dead_and_foreign_tokens_are_taken_out_of_use(self) -> None:
        nodes = self.nodes
        gone, foreign = nodes.android("cy", "green"), nodes.android("di", "green", other_project=True)
        nodes.begin("green", "green")
        nodes.expect(gone, {"green": 1})
        nodes.control("android-uninstall", token=gone)
        nodes.score("green", 2)
        for kind, token, reason in (("dead", gone, "UNREGISTERED"), ("quarantined", foreign, "SENDER_ID_MISMATCH")):
            wait_for(kind, lambda token=token: any(token.encode() in body for _, body, _ in self.receiver.requests))
            data = next(data for data in self.receiver.data(f"token.{kind}", 1) if data["token"] == token)
            self.assertEqual((data["token"], data["platform"], data["reason"]), (token, "android", reason))
        self.assertEqual(nodes.call(f"GET {APP}/devices?user=cy")["devices"][0]["tokens"][0]["quarantine"], "dead")

    def test_tokens_that_fcm_never_issued_are_taken_out_of_use(self) -> None:
        nodes = self.nodes
        nodes.call(f"POST {APP}/devices", {"user": "hal", "device": "pixel", "fcm_token": "never-issued-by-fcm"})
        nodes.send("amber", START, "?user=hal")
        wait_for("the log line", lambda: re.search(r"fcm\.reason\W+INVALID_TOKEN", nodes.log()))
        self.assertEqual(nodes.call(f"GET {APP}/devices?user=hal")["devices"][0]["tokens"][0]["quarantine"], "dead")

    def test_a_fractional_date_arrives_and_an_end_that_is_dismissed_at_once_rings(self) -> None:
        nodes = self.nodes
        token = nodes.android("gus", "teal")
        nodes.begin("teal", "teal")
        nodes.score("teal", 2, **{"stale-date": time.time() + 600.5})
        nodes.expect(token, {"teal": 2})
        end = {"event": "end", "content-state": {"score": 3}, "alert": {"title": "Full time", "body": "3:0"}}
        nodes.call(f"POST {APP}/activities/teal/events?dismiss_after_s=0", {"aps": end}, "whistle")
        wait_for("the end's alert", lambda: nodes.alerts(token) == ["Kick-off", "Full time"])
        wait_for("the trace", lambda: "FCM returned 200" in nodes.run("trace whistle"))
        self.assertIn("queued for FCM", nodes.run("trace whistle"))

    def test_a_revoked_access_token_is_replaced_and_doctor_accepts_the_account(self) -> None:
        nodes = self.nodes
        token = nodes.android("ed", "grey")
        nodes.control("fcm-revoke")
        nodes.begin("grey", "grey")
        nodes.expect(token, {"grey": 1})
        self.assertEqual(nodes.alerts(token), ["Kick-off"])
        self.assertIn("FCM accepts the service account", nodes.run("doctor"))
        nodes.control("fcm-fault", status=403, count=1)
        self.assertIn("Enable the Firebase Cloud Messaging API", nodes.run("doctor", statuses=(1,)))


class ClusterTests(unittest.TestCase):
    def test_each_provider_goes_on_while_the_other_is_down(self) -> None:
        """The audiences exceed a start's first window, which the silent provider's devices would fill."""
        nodes = self.enterContext(AndroidNodes())
        nodes.start()
        androids = nodes.control("android-add", count=300)["tokens"]
        iphones = nodes.control(
            "add-devices", count=300, app="com.example.cricket", tokens="start", attributes_type="Match"
        )["tokens"]
        lines = [
            json.dumps({"device": f"{field}{number}", field: token, "topics": ["all"], "os_version": "17"})
            for number, pair in enumerate(zip(androids, iphones))
            for field, token in zip(("fcm_token", "start_token"), pair)
        ]
        self.assertEqual(nodes.call(f"POST {APP}/devices", "\n".join(lines))["accepted"], 600)

        def accepted(activity: str) -> tuple[int, int]:
            funnel = nodes.call(f"GET {APP}/activities/{activity}").get("funnel") or {"accepted": 0, "on_android": 0}
            return funnel["accepted"] - funnel["on_android"], funnel["on_android"]

        nodes.control("fault", delay_ms=60_000)
        nodes.begin("first", "all")
        wait_for("the Android starts", lambda: accepted("first") == (0, 300))
        nodes.control("fault", clear=True)
        nodes.control("fcm-fault", status=403)
        nodes.begin("second", "all")
        wait_for("the iOS starts", lambda: accepted("second") == (300, 0))
        wait_for("the health condition", lambda: "cannot send to FCM" in nodes.health())

    def test_an_important_event_that_waits_for_fcm_costs_ios_no_alert(self) -> None:
        nodes = self.enterContext(AndroidNodes())
        nodes.start()
        android = nodes.android("ann", "red")
        nodes.begin("red", "red")
        nodes.expect(android, {"red": 1})
        iphone = nodes.subscribe("red")
        nodes.control("fcm-fault", status=503)

        def unreached() -> int:
            outcome = nodes.call(f"GET {APP}/activities/red/events/event-2")
            return outcome.get("destinations", 0) - outcome.get("reached", 0)

        def card() -> dict[str, Any]:
            return nodes.control("device", token=iphone)["activities"][0]

        nodes.send("red", {"aps": {"event": "update", "content-state": {"score": 2}}}, "?important=true")
        wait_for("APNs' responses", lambda: unreached() == 1)
        nodes.score("red", 3, alert={"title": "Goal", "body": "1:0"})
        nodes.score("red", 4)
        wait_for("the last update", lambda: parsed(card()["state"]) == {"score": 4})
        self.assertEqual(card()["rings"], 1)
        later = f"?not_before_ms={int(time.time() + 60) * 1000}"
        nodes.send("red", {"aps": {"event": "update", "content-state": {"score": 5}}}, later)

    def test_no_card_is_left_without_updates_by_a_limit_or_a_crash(self) -> None:
        nodes = self.enterContext(AndroidNodes())
        nodes.set(CARILLON_LIMITS_TOKENS_PER_ACTIVITY="2")
        nodes.start()
        tokens = [nodes.android(f"fan{number}", "red") for number in range(3)]
        nodes.begin("red", "red")
        nodes.score("red", 2)
        for token in tokens:
            nodes.expect(token, {"red": 2})
        wait_for("the subscribers", lambda: nodes.call(f"GET {APP}/activities/red")["token_count"] == 3)
        nodes.android("late", "red")
        wait_for(
            "the refusal", lambda: nodes.call(f"GET {APP}/activities/red")["funnel"]["failed"] == {"token-limit": 1}
        )
        explanation = nodes.run("why late", statuses=(0, 1))
        self.assertIn("limits.tokens_per_activity", explanation)
        self.assertNotIn("FCM rejected", explanation)
        token = nodes.android("ann", "blue")
        nodes.control("fcm-fault", delay_ms=60_000)
        nodes.begin("blue", "blue")
        nodes.expect(token, {"blue": 1})
        nodes.score("blue", 2, "end")
        nodes.stop(["n1"], kill=True)
        nodes.control("fcm-fault", clear=True)
        nodes.start_nodes()
        nodes.expect_end(token)

    def test_an_end_follows_a_new_token(self) -> None:
        nodes = self.enterContext(AndroidNodes())
        nodes.start()
        token = nodes.android("flo", "pink")
        nodes.begin("pink", "pink")
        nodes.expect(token, {"pink": 1})
        token = nodes.control("android-rotate-token", token=token)["token"]
        nodes.post("activities/pink/events", {"aps": {"event": "end", "content-state": {"score": 2}}})
        nodes.call(f"POST {APP}/devices", {"user": "flo", "device": "pixel", "fcm_token": token})
        nodes.expect_end(token)

    def test_a_start_that_a_node_without_the_key_has_failed_is_sent_later(self) -> None:
        nodes = self.enterContext(AndroidNodes())
        nodes.start()
        token = nodes.android("ann", "red")

        def restart(key_file: str) -> None:
            nodes.stop(["n1"], kill=False)
            nodes.set(CARILLON_APP_CRICKET_FCM_KEY_FILE=key_file)
            nodes.start_nodes()

        restart("")
        nodes.begin("red", "red")
        outcome = f"GET {APP}/activities/red/events/event-1"
        wait_for("the failure", lambda: nodes.call(outcome).get("reason") == "fcm-not-configured")
        restart("data/simulator/service-account.json")
        nodes.expect(token, {"red": 1})

    def test_a_new_key_waits_with_a_new_environment(self) -> None:
        nodes = self.enterContext(AndroidNodes())
        nodes.start()
        token = nodes.android("ann", "red")
        key_file, config = nodes.directory / "data/simulator/service-account.json", nodes.directory / "cluster.toml"
        key_file.write_text(json.dumps(json.loads(key_file.read_text()) | {"client_email": "new@example.com"}))
        config.write_text(config.read_text().replace('environment = "simulator"', 'environment = "sandbox"'))
        for _ in range(2):
            waiting = nodes.call("POST /v1/reload")["needs_restart"]
            self.assertLessEqual({"app.cricket.environment", "app.cricket.fcm_key_file"}, set(waiting))
        nodes.begin("red", "red")
        nodes.expect(token, {"red": 1})

    def test_the_right_project_brings_the_cards_of_a_running_match(self) -> None:
        nodes = self.enterContext(AndroidNodes())
        nodes.start()
        tokens = [nodes.android(f"fan{number}", "red") for number in range(5)]
        nodes.control("fcm-fault", status=403, error="SENDER_ID_MISMATCH")
        nodes.begin("red", "red")
        refused = {"SENDER_ID_MISMATCH": 5}
        wait_for("the refusals", lambda: nodes.call(f"GET {APP}/activities/red")["funnel"]["failed"] == refused)
        nodes.score("red", 2)
        nodes.stop(["n1"], kill=False)
        nodes.control("fcm-fault", clear=True)
        nodes.start_nodes()
        for token in tokens:
            nodes.expect(token, {"red": 2})

    def test_cards_survive_a_failover_and_a_restore_but_not_an_erasure(self) -> None:
        nodes = self.enterContext(AndroidNodes(3))
        nodes.start()
        kept, erased = nodes.android("kept-user", "red"), nodes.android("erased-user", "red")
        matches = [f"m{number}" for number in range(6)]
        for match in matches:
            nodes.begin(match, "red")
        nodes.expect(erased, dict.fromkeys(matches, 1))
        nodes.expect(kept, dict.fromkeys(matches, 1))
        nodes.call(f"POST {APP}/users/erase", {"user": "erased-user"})
        nodes.expect(erased, {})
        wait_for("the erasure", lambda: erased not in nodes.run("export"))
        nodes.stop(["n2"], kill=True)
        wait_for("the failover", lambda: all(nodes.serves(match) for match in matches))
        for match in matches:
            nodes.score(match, 2)
        nodes.expect(kept, dict.fromkeys(matches, 2))
        self.assertEqual((len(nodes.alerts(kept)), nodes.scores(erased)), (6, {}))

        nodes.control("android-swipe", token=kept, activity=matches.pop())
        backup = nodes.run("export")
        nodes.stop(["n1", "n3"], kill=True)
        nodes.set(**{f"CARILLON_NODE_{name.upper()}_DATA_DIR": f"restored/{name}" for name in nodes.names})
        nodes.start_nodes()
        nodes.run("import -", stdin=backup)
        nodes.post("activities/m5/events", {"aps": {"event": "update", "content-state": {"score": 3}}})
        nodes.score("m0", 3)
        nodes.expect(kept, dict.fromkeys(matches, 2) | {"m0": 3})
        self.assertEqual(len(nodes.alerts(kept)), 6)


if __name__ == "__main__":
    unittest.main()
