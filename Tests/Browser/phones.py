"""Uses the console's Phones page in a browser. Tests/Scripts/console.sh passes the program and a picture directory."""

import base64
import json
import os
import subprocess
import sys
import time
import unittest
import urllib.error
import urllib.request
from pathlib import Path

from axe_playwright_python.sync_playwright import Axe
from harness import free_ports, wait_for
from harness.phones import PhoneBench
from playwright.sync_api import expect, sync_playwright

PROGRAM, PICTURES = Path(sys.argv[1]), Path(sys.argv[2])
PAGE = "/console/phones"
SCRIPT = "<script>alert(1)</script>"
ORDER = """struct Order: ActivityAttributes {
    enum Step: String, Codable { case baking, driving }
    enum Way: Codable, Hashable { case bike(rider: String), car }
    struct ContentState: Codable, Hashable {
        var step: Step; var way: Way; var due: ClosedRange<Date>; var tip: Double?; var items: [String]; var paid: Bool
    }
    var id: UUID; var link: URL; var logo: Data; var wait: Duration; var stock: [String: Int]
}"""
expect.set_options(timeout=60_000)


def fetch(bench, password, path=PAGE, form=None):
    request = urllib.request.Request(bench.url + path, form and form.encode())
    if password:
        request.add_header("Authorization", "Basic " + base64.b64encode(f"x:{password}".encode()).decode())
    try:
        with urllib.request.urlopen(request, timeout=60) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as refusal:
        return refusal.status, refusal.read().decode()


class PhonesPageTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bench = cls.enterClassContext(PhoneBench(PROGRAM))
        cls.bench.start()
        cls.browser = cls.enterClassContext(sync_playwright()).chromium.launch(executable_path=os.environ["CHROMIUM"])

    def open(self, **options):
        credentials = {"username": "eyes", "password": self.bench.password}
        page = self.enterContext(self.browser.new_context(http_credentials=credentials, **options)).new_page()
        page.goto(self.bench.url)
        page.click("nav a:text-is('Phones')")
        return page

    def add(self, page, user, platform="ios"):
        page.fill("#user", user)
        page.fill("#topics", "red, blue")
        page.select_option("#platform", platform)
        page.click("text=Add phone")
        phone = page.get_by_role("region", name=f"{user}, ")
        expect(phone).to_contain_text("Follows red, blue.")
        self.bench.settle(self.bench.control("phones")["phones"][-1]["phone"])
        return phone

    def look(self, page, view="phones"):
        page.evaluate(Axe().axe_script)
        for name, width, scheme in [("wide", 1600, "light"), ("narrow", 380, "dark")]:
            page.set_viewport_size({"width": width, "height": 1000})
            page.emulate_media(color_scheme=scheme)
            page.screenshot(path=PICTURES / f"{view}-{name}-{scheme}.png", full_page=True)
            self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), width)
            found = page.evaluate("axe.run().then(result => result.violations)")
            self.assertEqual([(rule["id"], rule["nodes"][0]["html"]) for rule in found], [])

    def test_cards_change_without_a_reload(self):
        bench, page, problems = self.bench, self.open(), []
        page.on("pageerror", problems.append)
        page.on("dialog", problems.append)
        iphone, android = self.add(page, "ann"), self.add(page, SCRIPT, "android")
        bench.send("match/7", "start", {"home": 0}, "topic=red", attributes={"title": SCRIPT})
        expect(iphone.locator(".live.active dd")).to_have_text("0")
        expect(android.locator(".live.active dd")).to_have_text("0")
        iphone.get_by_text("Go offline").click()
        expect(iphone.locator(".status")).to_have_text("Offline")
        state = {"home": 1, "due": time.time() - 978_307_200}
        bench.send("match/7", "update", state, alert={"title": "Goal", "body": SCRIPT}, stale_date=int(time.time()) + 2)
        expect(android.locator(".live.stale .rang")).to_contain_text(f"Goal: {SCRIPT}")
        expect(android.locator("dd time")).to_be_visible()
        expect(iphone.locator("dd")).to_have_text("0")
        self.look(page)
        iphone.get_by_text("Go online").click()
        bench.send("match/7", "end", {"home": 2})
        expect(iphone.locator(".live.ended dd")).to_have_text("2")
        iphone.get_by_label("Swipe away match/7").click()
        expect(iphone).to_contain_text("No Live Activities")
        self.assertEqual(problems, [])

    def test_a_sample_card_by_button_and_by_command(self):
        page = self.open()
        phones = [self.add(page, "d'Arcy & co", platform) for platform in ("ios", "android")]
        iphone, android = phones[0].first, phones[1].last
        iphone.get_by_role("button", name="Start a sample card").click()
        for score in "12":
            android.get_by_role("button", name="Update").click()
            expect(android.locator(".live.active", has_text="sample/").locator("dd").first).to_have_text(score)
        expect(iphone.locator(".live.active", has_text="sample/").locator("dd").first).to_have_text("2")
        iphone.get_by_text("Command for the sample card").click()
        self.look(page, "sample")
        iphone.get_by_role("button", name="End").click()
        expect(iphone.locator("pre").last).to_contain_text("replace=true")
        script = "\n".join(iphone.locator("pre").all_text_contents())
        subprocess.run(["sh", "-ec", script], cwd=self.bench.directory, check=True, capture_output=True)
        expect(iphone.locator(".live.active", has_text="sample/").locator("dd").first).to_have_text("0")
        page.goto(self.bench.url + "/console/devices")
        expect(page.locator("tbody tr").first).to_contain_text("d'Arcy & co, device android-2")
        page.go_back()
        iphone.get_by_text("Go offline").click()
        for count in (1, 0):
            phones[0].first.get_by_role("button", name="Remove").click()
            expect(phones[0]).to_have_count(count)
        wait_for("the sign-outs", lambda: "Arcy" not in fetch(self.bench, self.bench.password, "/console/devices")[1])

    def test_long_text_is_shortened(self):
        page = self.open()
        phone = self.add(page, "long")
        state = {"text": "word " * 150} | {f"f{number}": number for number in range(13)}
        alert = {"title": "long " * 100}
        self.bench.send("long", "start", state, "user=long", attributes={"title": "W" * 900}, alert=alert)
        card = phone.locator(".live", has_text="and 2 more fields")
        self.assertLess(card.bounding_box()["height"], 400)
        self.look(page, "long")

    def test_forms_work_without_scripts(self):
        page = self.open(java_script_enabled=False)
        self.add(page, "ben").get_by_text("Go offline").click()
        phone = page.locator(".handset", has_text="user ben")
        expect(phone).to_contain_text("Go online")
        phone.get_by_role("button", name="Start a sample card").click()
        report = "GET /v1/apps/cricket/activities/sample%2Fben"
        wait_for("the start", lambda: self.bench.call(report)["funnel"]["targeted"] == 1)

    def test_actions_need_the_password_and_the_pages_key(self):
        bench = self.bench
        key = fetch(bench, bench.password)[1].split('name="key" value="')[1].split('"')[0]
        blind = json.loads(bench.run("keys new --role reader --http wall -o json"))["token"]
        producer = (bench.directory / "data/token").read_text().strip()
        before = bench.control("phones")["count"]
        for password, form, status in [
            ("", f"key={key}", 401),
            (bench.password, "", 403),
            (bench.password, f"key={key[::-1]}", 403),
            (blind, f"key={key}", 403),
            (producer, f"key={key}", 403),
        ]:
            for action in ("add", "start", "remove"):
                self.assertEqual(fetch(bench, password, form=f"do={action}&phone=0&user=eve&{form}")[0], status)
        self.assertEqual(fetch(bench, producer, "/console/devices")[0], 403)
        self.assertEqual(bench.control("phones")["count"], before)
        self.assertNotIn(PAGE, fetch(bench, blind, "/")[1])
        status, text = fetch(bench, bench.password, form=f"key={key}&do=open&phone=999")
        self.assertEqual((status, "No such phone." in text), (400, True))

    def test_other_pages_name_fcm(self):
        bench = self.bench
        phone = bench.add_phone("cleo", platform="android")
        bench.send("ride", "start", {"stops": 3}, "user=cleo")
        bench.expect(phone, "state", [{"stops": 3}])
        path = "/console/name?app=cricket&activity=ride"
        wait_for("the outcome", lambda: "<td>accepted by FCM" in fetch(bench, bench.password, path)[1])
        self.assertNotIn("Accepted by APNs", fetch(bench, bench.password, path)[1])
        self.assertIn("FCM responses", fetch(bench, bench.password, "/console/apns")[1])


class FirstVisitTests(unittest.TestCase):
    def test_each_suggested_step_shows_a_card_or_says_why_not(self):
        bench = self.enterContext(PhoneBench(PROGRAM))
        bench.override("LIMITS_STARTS_PER_DEVICE_HOUR", "2")
        (bench.directory / "Order.swift").write_text(ORDER)
        (bench.directory / "schema.json").write_text(bench.run("schema Order.swift"))
        bench.override("APP_CRICKET_SCHEMA_FILE", "schema.json")
        bench.start()
        self.assertIn("data/console-password", fetch(bench, "", "/")[1])
        browser = self.enterContext(sync_playwright()).chromium.launch(executable_path=os.environ["CHROMIUM"])
        context = browser.new_context(http_credentials={"username": "eyes", "password": bench.password})
        page, publish = context.new_page(), context.new_page()
        page.goto(bench.url)
        expect(page.locator("main:has(h1:text-is('No events yet'))")).not_to_contain_text("Pipeline")
        page.click("main a:has-text('sample card')")
        publish.goto(bench.url + "/console/publish")
        publish.fill("#token", (bench.directory / "data/token").read_text().strip())
        publish.click("#send")
        expect(publish.locator("#result")).to_contain_text("No device is registered for the user 'anna'")
        page.click("text=Add phone")
        page.get_by_role("button", name="Start a sample card").click()
        expect(page.locator(".live.active", has_text="sample/anna")).to_contain_text("baking")
        publish.fill("#name", "demo/2")
        publish.click("#send")
        expect(page.locator(".live.active")).to_have_count(2)
        publish.select_option("#template", label="update")
        publish.click("#send")
        expect(page.locator(".live.active", has_text="demo/2")).to_contain_text("driving")
        publish.select_option("#template", label="start")
        publish.fill("#name", "demo/3")
        publish.click("#send")
        expect(page.locator(".problem").first).to_contain_text("demo/3 was not started: the device has reached")
        page.screenshot(path=PICTURES / "phones-limited.png", full_page=True)


class WithoutSimulatorTests(unittest.TestCase):
    def test_a_node_without_the_control_socket_has_no_tab(self):
        bench = self.enterContext(PhoneBench(PROGRAM))
        bench.start()
        (bench.directory / "data/simulator/control.sock").unlink()
        self.assertNotIn(PAGE, fetch(bench, bench.password, "/")[1])
        self.assertIn("The simulator is not responding", fetch(bench, bench.password)[1])

    def test_an_app_that_sends_to_apple_has_no_phones_page(self):
        bench, port = self.enterContext(PhoneBench(PROGRAM)), str(next(free_ports()))
        # Apple's sandbox is played by the simulator, on loopback.
        bench.override("APP_CRICKET_ENVIRONMENT", "sandbox")
        bench.override("SIMULATOR_SEND_PORT", port)
        for setting, value in [
            ("SEND_HOST", "127.0.0.1"), ("MANAGE_HOST", "127.0.0.1"), ("SEND_PORT", port), ("MANAGE_PORT", port),
            ("CA_FILE", "data/simulator/ca.pem"), ("SERVER_NAME", "localhost"),
        ]:
            bench.override(f"ENVIRONMENT_SANDBOX_{setting}", value)
        bench.start()
        status, text = fetch(bench, bench.password, "/")
        self.assertEqual((status, PAGE in text), (200, False))
        self.assertEqual(fetch(bench, bench.password)[0], 404)
        self.assertEqual(fetch(bench, bench.password, form="do=add")[0], 405)


PICTURES.mkdir(parents=True, exist_ok=True)
unittest.main(argv=sys.argv[:1] + sys.argv[3:])
