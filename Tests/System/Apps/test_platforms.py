"""An iPhone keeps its APNs tokens when its FCM token arrives, on every route into a real node."""

import json
import unittest

from harness import APP
from test_phone_listener import Nodes, sign

ACCOUNT = "data/simulator/service-account.json"


def fcm(user):
    return f"{user:x<22}:APA91b{'y' * 134}"


class PlatformTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.nodes = cls.enterClassContext(Nodes(1))
        cls.nodes.override("APP_CRICKET_FCM_KEY_FILE", ACCOUNT)
        cls.nodes.start()

    def iphone(self, user, field="start_token", send=None):
        device = {"user": user, "device": "d"}
        token = user.encode().hex().ljust(64, "a")
        (send or self.register)(device | {field: token, "os_version": "18.2"})
        return device | {"fcm_token": fcm(user)}

    def register(self, line):
        return self.nodes.call(f"POST {APP}/devices", line)

    def import_row(self, line):
        return self.import_csv(",".join(line) + "\n" + ",".join(line.values()))

    def stored(self, user):
        [device] = self.nodes.devices(user)
        return [token["kind"] for token in device["tokens"]], device["os_version"]

    def command(self, words, text="", status=0):
        return json.loads(self.nodes.run(f"{words} -o json", text, (status,)))

    def import_csv(self, text, status=0):
        return self.command("import - --app cricket", text, status)

    def test_only_a_request_that_names_android_replaces_apns_tokens(self):
        def options(line):
            return " ".join(f"--{name.replace('_', '-')} {value}" for name, value in line.items())

        routes = {
            "single": self.register,
            "batch": lambda line: self.nodes.call(f"POST {APP}/devices", json.dumps([{"device": "other"}, line])),
            "phone": lambda line: self.nodes.phone(sign(line["user"]), "POST devices", line)[1],
            "zeromq": lambda line: self.command(f"device add --app cricket {options(line)}"),
            "file": lambda line: self.command("device add --app cricket --file -", json.dumps(line)),
            "csv": self.import_row,
        }
        for user, send in routes.items():
            with self.subTest(user):
                line = self.iphone(user, send=self.import_row if user == "csv" else None)
                self.assertEqual([entry["field"] for entry in send(line)["ignored"]], ["fcm_token"])
                self.assertEqual(self.stored(user), (["start"], "18.2"))
                self.assertNotIn("ignored", send(line | {"os_version": "Android"}))
                self.assertEqual(self.stored(user), (["fcm"], ""))
                self.assertNotIn("ignored", send(line | {"fcm_token": fcm(user) + "2"}))

    def test_an_import_replaces_no_token_that_the_phone_has_registered(self):
        android = self.iphone("since") | {"os_version": "Android"}
        [registered] = self.nodes.devices("since")
        outdated = {"user": "since", "device": "d", "start_token": "0d" * 32, "os_version": "17.2", "topics": "red"}
        for row, field in ((outdated, "start_token"), (android, "fcm_token")):
            self.assertEqual([entry["field"] for entry in self.import_row(row)["ignored"]], [field])
            self.assertEqual(self.nodes.devices("since"), [registered | {"topics": ["red"]}])

    def test_the_rest_of_the_line_applies(self):
        self.nodes.call(f"POST {APP}/devices", self.iphone("fan", "ordinary_token") | {"add_topics": ["red"]})
        self.assertEqual((self.stored("fan")[0], self.nodes.devices("fan")[0]["topics"]), (["ordinary"], ["red"]))

    def test_an_apns_token_is_no_fcm_token(self):
        with self.nodes.open(f"POST {APP}/devices", {"user": "hex", "device": "d", "fcm_token": "A1" * 32}) as response:
            self.assertEqual((response.status, json.load(response)["field"]), (400, "fcm_token"))
        self.assertEqual(self.nodes.devices("hex"), [])

    def test_an_export_of_an_android_device_adds_nothing_to_an_iphone(self):
        self.nodes.call(f"POST {APP}/devices", {"user": "old", "device": "d", "fcm_token": fcm("old")})
        self.nodes.run("export backup.ndjson")
        self.iphone("old", "ordinary_token")
        self.assertEqual(self.command("import backup.ndjson")["imported"], 0)
        self.assertEqual(self.stored("old"), (["ordinary"], "18.2"))

    def test_a_table_of_fcm_tokens_gives_only_its_android_rows(self):
        self.iphone("switched", send=self.import_row)
        kinds = {"i": "ios", "w": "web", "switched": "android"}
        rows = [f"{user},d,{fcm(user)},{kind}" for user, kind in kinds.items()]
        result = self.import_csv("\n".join(["user_id,device_id,registration_id,type", *rows]), status=65)
        self.assertEqual((result["accepted"], [error["line"] for error in result["errors"]]), (1, [2]))
        self.assertEqual(self.stored("switched")[0], ["fcm"])
        self.assertEqual(self.nodes.devices("i") + self.nodes.devices("w"), [])

    def test_android_rows_are_named_even_if_none_is_valid(self):
        result = self.import_csv("user,token,platform\na,ExponentPushToken[xxxxxxxxxxxxxxxxxxxxxx],android", status=65)
        self.assertIn("native token", result["errors"][0]["detail"])

    def test_fcm_accepts_a_pasted_service_account(self):
        text = (self.nodes.directory / ACCOUNT).read_text()
        self.addCleanup(self.nodes.override, "APP_CRICKET_FCM_KEY", "")
        for pasted in (text.replace("\\n", "\n"), "'" + text.replace("\\n", " ") + "'"):
            self.nodes.override("APP_CRICKET_FCM_KEY", pasted)
            self.assertIn("FCM accepts the service account", self.nodes.run("doctor", statuses=tuple(range(99))))
