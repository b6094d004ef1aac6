"""Simulated phones that run an app with the kit, on the node that `carillon init` makes."""

import json
import secrets
import unittest

from harness import APP, BINARY, Server, free_ports, wait_for
from harness.phones import PhoneBench


class AppPhoneTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bench = cls.enterClassContext(PhoneBench(BINARY))
        cls.bench.add_android()
        cls.bench.start()

    def funnel(self, activity):
        return self.bench.call(f"GET {APP}/activities/{activity}")["funnel"]

    def test_both_platforms_follow_a_topic_and_report_a_swipe(self):
        bench = self.bench
        phones = []
        for options, device in [("", "iphone-1"), ("--ios 17", "iphone-2"), ("--android", "android-3")]:
            self.assertEqual(bench.run(f"apns-simulator add --user ann --topic red {options}").split(), [device])
            phones.append(bench.control("phones")["count"] - 1)
        bench.send("final", "start", {"home": 0}, "topic=red")
        for phone in phones:
            bench.expect(phone, "state", [{"home": 0}])
            bench.settle(phone)
        self.assertEqual([bench.phone(phone)["cards"][0]["channel"] for phone in phones], [True, False, False])
        bench.send("final", "update", {"home": 1}, alert={"title": "Goal"})
        for phone in phones:
            bench.expect(phone, "alert", [{"title": "Goal"}])
            self.assertEqual(bench.control("use-phone", phone=phone, action="swipe", activity="final")["cards"], [])
        wait_for("three dismissals", lambda: self.funnel("final")["dismissed"] == 3, 60)

    def test_an_offline_phone_catches_up_and_a_restart_replaces_its_card(self):
        bench = self.bench
        phone = bench.add_phone("ben")
        bench.control("set-phone", phone=phone, online=False)
        bench.send("ride/7 é", "start", {"stops": 3}, "user=ben")
        self.assertEqual(bench.control("use-phone", phone=phone, action="follow", topic="blue")["cards"], [])
        bench.control("set-phone", phone=phone, online=True)
        bench.send("ride/7 é", "update", {"stops": 2})
        bench.expect(phone, "state", [{"stops": 2}])
        bench.control("use-phone", phone=phone, action="restart", activity="ride/7 é")
        bench.expect(phone, "generation", [2])
        bench.control("use-phone", phone=phone, action="sign-out")
        bench.settle(phone)
        bench.expect(phone, "state", [])

    def test_a_sixth_card_is_dropped_until_one_has_ended(self):
        bench = self.bench
        phone = bench.add_phone("cleo")
        for number in range(6):
            bench.send(f"game{number}", "start", {}, "user=cleo")
            bench.expect(phone, "status", ["active"] * min(number + 1, 5))
        wait_for("the dropped start", lambda: bench.phone(phone)["starts_dropped"] > 0)
        bench.send("game5", "end", {})
        bench.send("game0", "end", {})
        bench.expect(phone, "status", ["ended"] + ["active"] * 4)
        bench.send("game6", "start", {}, "user=cleo")
        bench.expect(phone, "status", ["active"] * 5)

    def test_a_card_without_a_token_is_updated_when_the_app_opens(self):
        bench = self.bench
        phone = bench.add_phone("dan", start_wakes_app=False, gives_update_tokens=False)
        bench.send("order", "start", {"step": 1}, "user=dan")
        bench.expect(phone, "state", [{"step": 1}])
        bench.send("order", "update", {"step": 2})
        self.assertEqual(bench.phone(phone)["cards"][0]["state"], {"step": 1})
        bench.control("use-phone", phone=phone, action="open")
        bench.expect(phone, "state", [{"step": 2}])
        self.assertNotIn("update", [token["kind"] for token in bench.call(f"GET {APP}/activities/order")["tokens"]])

    def test_a_replaced_card_without_a_token_goes_when_the_app_opens(self):
        bench = self.bench
        phone = bench.add_phone("dora", gives_update_tokens=False)
        bench.send("oven", "start", {"run": 1}, "user=dora")
        bench.expect(phone, "state", [{"run": 1}])
        bench.send("oven", "start", {"run": 2}, "user=dora&replace=true")
        wait_for("the second card", lambda: {"run": 2} in [card["state"] for card in bench.phone(phone)["cards"]])
        bench.control("use-phone", phone=phone, action="open")
        bench.expect(phone, "state", [{"run": 2}])

    def test_the_requests_are_those_of_the_kit_and_a_failure_is_retried(self):
        statuses = [503]
        server = self.enterContext(Server(lambda _: (statuses.pop() if statuses else 200, {}, b"{}")))
        phone = self.bench.add_phone("eve", url=server.url, token="a.b.c", device_id="d", attributes_type="T")
        card = {"activity": "a/1", "generation": 0, "channel": False}
        token = self.bench.control(
            "start-activity", device=self.bench.phone(phone)["device"], app="com.example.cricket",
            attributes_type="T", attributes={"carillon": card}, state={},
        )["token"]
        wait_for("the list", lambda: any(b'"running"' in body for _, body, _ in server.requests))
        sent = [(path.removeprefix(f"{APP}/"), json.loads(body)) for path, body, _ in server.requests]
        me = {"user": "eve", "device": "d"}
        profile = me | {"os_version": "18.2", "language": "en", "activities_enabled": True, "frequent_updates": True}
        self.assertEqual(sent[:2], [("devices", profile)] * 2)
        self.assertEqual(sent[2][1].keys() - me.keys(), {"start_token", "attributes_type", "environment"})
        registration = {"generation": 0, "token": token, "environment": "sandbox"}
        self.assertIn(("activities/a%2F1/tokens", me | registration), sent)
        listed = {"activity": "a/1", "instance": 1, "generation": 0, "status": "running"}
        self.assertIn(("devices", me | {"cards": [listed]}), sent)
        self.assertEqual({headers["Authorization"] for _, _, headers in server.requests}, {"Bearer a.b.c"})

    def test_a_new_phone_inherits_nothing_from_an_earlier_one_with_its_id(self):
        bench = self.bench
        bench.call(f"POST {APP}/devices", {"user": "fay", "device": "iphone-1", "topics": ["old"], "muted": True})
        phone = bench.add_phone("fay", topics=["new"])
        self.assertNotIn("fay", bench.run("device list --app cricket --topic old"))
        bench.send("derby", "start", {}, "topic=new")
        bench.expect(phone, "alerts", [1])

    def test_a_phone_lists_its_mutes(self):
        phone = self.bench.add_phone("gus", topics=["green"])
        for action, fields, expected in [
            ("mute", {"topic": "green"}, (False, ["green"])),
            ("mute", {}, (True, ["green"])),
            ("unmute", {"topic": "green"}, (True, [])),
        ]:
            listed = self.bench.control("use-phone", phone=phone, action=action, **fields)
            self.assertEqual((listed["muted"], listed["muted_topics"]), expected)

    def test_the_terminal_counts_a_swiped_card_once(self):
        bench = self.enterContext(PhoneBench(BINARY))
        bench.start()
        phone = bench.add_phone("hal")
        bench.send("cup", "start", {"home": 0}, "user=hal")
        bench.expect(phone, "state", [{"home": 0}])
        bench.control("use-phone", phone=phone, action="swipe", activity="cup")
        wait_for("the line", lambda: '1 phone shows {"home":0}; cards ended or dismissed: 1 of 1' in bench.log())

    def test_init_keeps_the_secrets_out_of_git(self):
        self.assertEqual((self.bench.directory / "data/.gitignore").read_text(), "*\n")

    def test_a_refusal_says_why(self):
        for command, fields, reason in [
            ("add-phone", {"user": "x", "topics": "red"}, "list of strings"),
            ("add-phone", {"user": "x", "app": "other"}, "no such"),
            ("add-phone", {"user": "x", "token": "a\nb"}, "one token"),
            ("add-phone", {"user": "x", "platform": "android", "cards_max": 1}, "only for iPhones"),
            ("set-phone", {"phone": 999}, "no such phone"),
        ]:
            with self.subTest(reason), self.assertRaisesRegex(AssertionError, reason):
                self.bench.control(command, **fields)
        with self.assertRaisesRegex(AssertionError, "POST devices.*128"):
            self.bench.run("apns-simulator add --user " + "x" * 129)
        with self.assertRaisesRegex(AssertionError, "needs --user"):
            self.bench.run("apns-simulator add --topic red")


class PhoneListenerTests(unittest.TestCase):
    def test_phones_sign_their_own_jwts_and_read_a_card_attribute(self):
        bench = self.enterContext(PhoneBench(BINARY))
        (bench.directory / "secret").write_text(secrets.token_hex(32) + "\r\n")
        (bench.directory / "data/token").unlink()
        config = bench.directory / "cluster.toml"
        settings = 'phone_keys = ["HS256=secret"]\ncard_attribute = "link"'
        config.write_text(config.read_text().replace("[app.cricket]", f"[app.cricket]\n{settings}"))
        bench.override("NODE_N1_PHONES", f"tcp://127.0.0.1:{next(free_ports())}")
        bench.start()
        phone = bench.add_phone("ann")
        bench.send("match/1", "start", {"n": 0}, "user=ann", attributes={"link": "app://match"})
        bench.expect(phone, "activity", ["match/1"])
        bench.send("match/1", "update", {"n": 1})
        bench.expect(phone, "state", [{"n": 1}])
