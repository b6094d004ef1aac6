"""Looks at the console with a browser. Tests/Scripts/console.sh passes the program and a screenshot directory."""

import base64
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import sync_playwright

ADDRESS = "http://127.0.0.1:7782"  # any node shows everything: not the one that is published to
SCRIPT = "match/<script>alert(1)</script>"
WIDTHS = {"narrow": (380, 780), "wide": (1600, 1000)}
LOOKS = [("light", "wide"), ("dark", "narrow")]
MANY = 10_000
LATER = (429, 503, 504)  # send it again: the same event is taken once


class Cluster:
    """Three nodes and the simulator, each a process, in a directory of their own."""

    def __init__(self, carillon):
        self.carillon = carillon
        self.home = tempfile.TemporaryDirectory()
        self.children = []
        config = pathlib.Path(self.home.name) / "cluster.toml"
        text = self.command("config", "default", "--nodes", "3")
        text += '\n[reader.eyes]\npayloads = true\n' if "[reader.eyes]" not in text else ""
        config.write_text(text)
        self.environment = dict(os.environ, CARILLON_CONFIG=str(config))
        for name in ["n1", "n2", "n3"]:
            self.command("keys", "new", "--role", "node", name)
        self.tokens = {}
        for role, name in [("producer", "scores"), ("reader", "eyes"), ("reader", "wall"), ("admin", "ops")]:
            answer = self.command("keys", "new", "--role", role, "--http", name, "-o", "json")
            self.tokens[name] = json.loads(answer)["token"]
        self.start("apns-simulator", "--devices", "3")
        for name in ["n1", "n2", "n3"]:
            self.start("node", "--name", name)
        self.await_all()

    def command(self, *arguments):
        environment = getattr(self, "environment", os.environ)
        return subprocess.run(
            [self.carillon, *arguments], env=environment, cwd=self.home.name, check=True, capture_output=True, text=True
        ).stdout

    def start(self, *arguments):
        log = open(pathlib.Path(self.home.name) / f"{arguments[-1]}.log", "w")
        child = subprocess.Popen(
            [self.carillon, *arguments], env=self.environment, cwd=self.home.name, stdout=log, stderr=log)
        self.children.append(child)

    def await_all(self):
        for port in [7791, 7792, 7793]:
            until(lambda: urllib.request.urlopen(f"http://127.0.0.1:{port}/ready", timeout=5).status == 200)

    def ask(self, method, path, body=None, event=None):
        request = urllib.request.Request("http://127.0.0.1:7781/v1/apps/cricket/" + path, method=method)
        request.add_header("Authorization", "Bearer " + self.tokens["scores"])
        if event:
            request.add_header("Idempotency-Key", event)
        data = json.dumps(body).encode() if body is not None else None
        answers = []

        def is_answered():  # a node that says "later" means it, as just after its start
            with urllib.request.urlopen(request, data, timeout=30) as answer:
                answers.append(json.load(answer))
            return True

        until(is_answered)
        return answers[0]

    def publish_many(self, count):
        """So many names, each with an event."""
        for first in range(0, count, 1000):
            events = {
                f"ride-{number}": {
                    "activity": f"match/ride/{number}", "id": f"ride-{number}",
                    "payload": {"aps": {"event": "update", "content-state": {"minutes": number % 60}}}}
                for number in range(first, min(first + 1000, count))}
            until(lambda: self.publish_lines(events))

    def publish_lines(self, events):
        """Takes off what was taken; whether it was all."""
        request = urllib.request.Request(
            "http://127.0.0.1:7781/v1/apps/cricket/events", "\n".join(map(json.dumps, events.values())).encode(),
            {"Authorization": "Bearer " + self.tokens["scores"]})
        with urllib.request.urlopen(request, timeout=60) as lines:
            for answer in map(json.loads, lines):
                if answer["status"] == 202:
                    events.pop(answer["id"])
                elif answer["status"] not in LATER:
                    raise SystemExit(f"not taken: {answer}")
        return not events

    def control(self, command):
        with socket.socket(socket.AF_UNIX) as control:
            control.connect(str(pathlib.Path(self.home.name) / "data/simulator/control.sock"))
            control.sendall(json.dumps(command).encode() + b"\n")
            answer = json.loads(control.makefile().readline())
        if not answer["ok"]:
            raise SystemExit(f"the simulator refuses: {answer}")
        return answer

    def break_apns(self):
        """APNs answers 503 to everything from now on."""
        self.control({"command": "fault", "sick": "unavailable", "sick_connections": 0})

    def kill(self, name):
        child = next(child for child in self.children if child.args[-1] == name)
        child.send_signal(signal.SIGKILL)
        child.wait()

    def publish(self, name, number, kind="channels"):
        state = {"home": number, "away": 1, "minute": 10 + number, "last": "Goal by number nine"}
        body = {"aps": {"event": "update", "content-state": state}}
        return self.ask("POST", f"{kind}/{urllib.parse.quote(name, safe='')}/events", body, f"{name[:20]}-{number}")

    def end(self):
        for child in self.children:
            child.terminate()
        for child in self.children:
            try:
                child.wait(timeout=15)
            except subprocess.TimeoutExpired:
                child.kill()
        self.home.cleanup()


def until(holds, seconds=60):
    """Waits for a condition; who does not answer, or says "later", means that it does not hold yet."""
    end = time.monotonic() + seconds
    while True:
        try:
            if holds():
                return
        except urllib.error.HTTPError as refusal:
            if refusal.status not in LATER:
                raise
        except OSError:
            pass
        if time.monotonic() > end:
            raise SystemExit("waited in vain")
        time.sleep(0.1)


def name_page(name, kind="channel"):
    return "/console/name?" + urllib.parse.urlencode({"app": "cricket", kind: name})


def fill(cluster):
    for name in ["match/7", "match/8", SCRIPT]:
        cluster.ask("PUT", "channels/" + urllib.parse.quote(name, safe=""))
        cluster.publish(name, 1)
    cluster.ask("POST", "activities/match%2Fann/tokens", {"token": "ab" * 32, "user": "ann", "device": "ann-phone"})
    cluster.publish("match/ann", 1, "activities")
    cluster.ask("POST", "devices/tokens", {
        "token": "cd" * 32, "kind": "start", "attributes_type": "Match", "user": "bob", "device": "bob-phone"})
    start = {"event": "start", "attributes-type": "Match", "attributes": {}, "content-state": {"home": 0},
             "alert": {"title": "Kick-off", "body": "The match begins."}, "input-push-token": 1}
    cluster.ask("POST", "activities/match%2Fbob/events?event=start&user=bob&device=bob-phone", {"aps": start}, "start")
    fill_match(cluster, {name: value for name, value in start.items() if name != "input-push-token"})
    # Faster than the budget: what is newest has to wait.
    for number in range(2, 16):
        cluster.publish("match/7", number)
        time.sleep(0.25)


def fill_match(cluster, start):
    """Twelve fans on a channel, one bad token, a second phone with another topic, and a scheduled match."""
    add = {"command": "add-devices", "count": 12, "app": "com.example.cricket", "tokens": "start",
           "attributes_type": "Match"}
    for number, token in enumerate(cluster.control(add)["tokens"] + ["ef" * 32]):
        cluster.ask("POST", "devices", {"user": f"fan{number}", "device": "phone", "os_version": "18.2",
                                        "topics": ["match/red"], "start_token": token})
    cluster.ask("POST", "devices", {"user": "fan0", "device": SCRIPT, "topics": ["match/rde"]})
    cluster.ask("POST", "activities/match%2Ffinal/events?topic=match/red", {"aps": start}, "final")
    later = f"topic=match/red&topic=match/blue&not_before_ms={int(time.time()) + 7200}000"
    cluster.ask("POST", f"activities/match%2Freplay/events?{later}", {"aps": start}, "replay")


def answer_a_customer(page, views):
    """From a match to its topic, a fan, and what is scheduled."""
    page.goto(ADDRESS + views["match"])
    page.wait_for_selector("#followers:has-text('12 phones on a channel')")
    page.wait_for_selector(".answer.good:has-text('APNs accepted')")
    page.wait_for_selector(".findings:has-text('BadDeviceToken')")
    page.click("main a:has-text('match/red')")
    page.wait_for_selector(".lead:has-text('13 followers')")
    page.click("main a:has-text('fan0')")
    page.wait_for_selector(".verdict:has-text('It follows match/rde')")
    page.wait_for_selector(".device:has-text('started on a channel'):has-text('Starts of all types')")
    page.click("nav a:text-is('Scheduled')")
    page.wait_for_selector("tr:has-text('match/replay'):has-text('in 1 h'):has-text('match/blue (no follower)')")
    page.goto(ADDRESS + "/console/names?status=live")
    page.wait_for_selector("tbody:has-text('12 phones'):not(:has-text('match/replay'))")
    page.select_option("select", "scheduled")
    page.click("main button")
    page.wait_for_selector("main:has-text('1 match among') tr:has-text('match/replay')")


def read_the_charts(page):
    """Each span has the latest traffic, and the value under the pointer outlasts a refresh."""
    page.wait_for_selector(".memory li span:text-matches('MiB of .*iB')")
    page.click(".ranges a:text-is('24 hours')")
    page.wait_for_selector(".chart:has-text('APNs latency') small:text-matches('peak .*[1-9]')")
    page.wait_for_selector(".chart:has-text('Ack latency') .times:has-text('24 h')")
    page.locator(".chart svg").first.hover(position={"x": 2, "y": 2})
    page.evaluate("renew()")
    page.wait_for_selector(".chart:has-text('Ack latency') small:text-matches(':[0-9]{2}: no data')")


def is_problem(said):
    return said.type == "error" and not any(f"status of {status}" in said.text for status in LATER)


def open_page(browser, cluster, problems, scheme="light", size="wide"):
    """A page of somebody who may see everything; what it says on its console is a problem."""
    width, height = WIDTHS[size]
    context = browser.new_context(
        viewport={"width": width, "height": height}, color_scheme=scheme,
        http_credentials={"username": "eyes", "password": cluster.tokens["eyes"]})
    page = context.new_page()
    page.on("console", lambda said: problems.append(said.text) if is_problem(said) else None)
    page.on("dialog", lambda dialog: problems.append("a script ran: " + dialog.message))
    return page


def look(browser, cluster, pictures, views, looks):
    problems = []
    page = open_page(browser, cluster, problems)
    for view, path in views.items():
        statuses = []
        # While a name changes its owner nobody can say anything of it.
        until(lambda: statuses.append(page.goto(ADDRESS + path).status) or statuses[-1] not in LATER)
        if statuses[-1] != 200:
            problems.append(f"{view}: status {statuses[-1]}")
        page.evaluate(Axe().axe_script)  # once for both looks
        for scheme, size in looks:
            place = f"{view}-{size}-{scheme}"
            page.set_viewport_size(dict(zip(("width", "height"), WIDTHS[size])))
            page.emulate_media(color_scheme=scheme)
            overflow = page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth")
            if overflow > 0:
                problems.append(f"{place}: {overflow} px too wide")
            if "`" in page.inner_text("main"):
                problems.append(f"{place}: raw backtick")
            page.screenshot(path=pictures / f"{place}.png", full_page=True)
            for found in page.evaluate("axe.run({resultTypes: ['violations']}).then(result => result.violations)"):
                targets = [node["target"] for node in found["nodes"]][:3]
                problems.append(f"{place}: {found['impact']} {found['id']} {targets}")
    page.context.close()
    return problems


def look_at_all(browser, cluster, pictures):
    views = {
        "now": "/", "names": "/console/names", "name": name_page("match/7"), "script": name_page(SCRIPT),
        "activity": name_page("match/ann", "activity"), "why": "/console/why?phone=fan0",
        "event": "/console/event?id=match/7-1", "apns": "/console/apns", "cluster": "/console/cluster",
        "publish": "/console/publish", "starts": name_page("match/bob", "activity"),
        "match": name_page("match/final", "activity"), "devices": "/console/devices?phone=fan0",
        "topics": "/console/topics", "scheduled": "/console/scheduled", "device-list": "/console/devices",
        "log": "/console/log",
    }
    problems = []
    page = open_page(browser, cluster, problems)
    until(lambda: page.goto(ADDRESS + views["starts"]).ok and page.locator(".funnel").count())
    page.wait_for_selector(".timeline tr:has-text('priority 10') .alert:has-text('Kick-off')")
    page.goto(ADDRESS + views["name"])
    page.wait_for_selector(".timeline .superseded .content:has-text('home')")
    page.locator(".timeline .apns_accepted a").first.click()
    page.wait_for_selector(".waterfall code:has-text('apns-unique-id')")
    page.goto(ADDRESS + "/")
    page.wait_for_selector(".busiest tbody tr:first-child:has-text('match/7')")
    page.wait_for_selector(".chart:has-text('Pushes') small:text-matches('peak .*[1-9]')")
    read_the_charts(page)
    answer_a_customer(page, views)
    page.goto(ADDRESS + views["device-list"])
    page.wait_for_selector("section:has(h2:text-is('15 devices')) a:has-text('user bob')")
    page.goto(ADDRESS + "/console/why")
    page.fill("#phone", "ab" * 32)
    page.keyboard.press("Enter")
    page.wait_for_selector(".verdict")
    if "ab" * 32 in page.url + page.content():
        problems.append("a whole token is in the address or on the page")
    page.context.close()
    return problems + look(browser, cluster, pictures, views, LOOKS)


def look_at_trouble(browser, cluster, pictures):
    """At night: APNs fails, a node is dead, and the first screen says so and what to do."""
    cluster.break_apns()
    cluster.publish("match/7", 99)
    cluster.kill("n1")
    problems = []
    page = open_page(browser, cluster, problems, size="narrow")
    page.goto(ADDRESS + "/")
    # It renews itself: nobody presses a button.
    page.wait_for_selector(".troubles li:has-text('n1 is not responding')", timeout=60_000)
    page.wait_for_selector("h1:text-is('Updates are stuck')", timeout=60_000)
    for mark in ["push-outage", "node-down"]:
        page.wait_for_selector(f".chart rect.{mark}", timeout=60_000)
    height = WIDTHS["narrow"][1]
    if page.locator(".troubles li").first.bounding_box()["y"] > height:
        problems.append("what to do is not on the first screen")
    page.context.close()
    views = {"night": "/", "night-name": name_page("match/7"), "night-apns": "/console/apns",
             "night-cluster": "/console/cluster"}
    return problems + look(browser, cluster, pictures, views, LOOKS)


def lose_the_node(browser, cluster, pictures):
    """A page that cannot reach its node says so in its headline, and recovers."""
    page = open_page(browser, cluster, [], size="narrow")
    page.goto(ADDRESS + "/")
    is_one_row = page.evaluate("new Set([...document.querySelectorAll('nav a')].map(a => a.offsetTop)).size === 1")
    page.context.set_offline(True)
    page.evaluate("renew()")
    page.wait_for_selector("h1 mark:text-matches('^n. is not responding')")
    page.screenshot(path=pictures / "silent-narrow-light.png")
    page.context.set_offline(False)
    page.evaluate("renew()")
    page.wait_for_selector("h1:not(:has(mark))")
    page.context.close()
    return [] if is_one_row else ["the menu has several rows"]


def stand_still(browser, cluster, _):
    """Nothing moves when a page renews itself."""
    problems = []
    page = open_page(browser, cluster, problems)
    # The list of the busiest keys loses a row when a key goes idle, so what follows it is measured from its end.
    places = """() => {
        let origin = 0;
        return [...document.querySelectorAll('h1, h2')].map(title => {
            const top = title.getBoundingClientRect().top - origin;
            if (title.textContent.startsWith('Busiest')) origin = title.parentElement.getBoundingClientRect().bottom;
            return top;
        });
    }"""
    for path in ["/", name_page("match/8")]:
        page.goto(ADDRESS + path)
        before = page.evaluate(places)
        page.wait_for_selector("#live:has-text('live')")
        after = page.evaluate(places)
        if before != after:
            problems.append(f"{path} moves when it renews itself: {before} {after}")
    page.context.close()
    return problems


def use(browser, cluster, _):
    """What a person does: finds a name with the keyboard alone, sees it change, publishes."""
    problems = []
    page = open_page(browser, cluster, problems)
    page.goto(ADDRESS + "/")
    for _ in range(5):  # the skip link, the logo, Overview, Phones, Activities
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    page.wait_for_url("**/console/names")
    page.focus("#text")
    page.keyboard.type("match/8")
    page.keyboard.press("Enter")
    page.wait_for_url("**text=match%2F8&status=")
    page.click("main a:has-text('match/8')")
    page.wait_for_selector("h1:has-text('match/8')")
    cluster.publish("match/8", 7)
    page.wait_for_selector(".phone dd:has-text('17')", timeout=15_000)  # without a reload
    page.focus("#at")
    page.keyboard.press("Home")  # the oldest state that is remembered
    page.wait_for_selector(".phone:has-text('Earlier state') dd:has-text('11')")
    page.reload()
    page.wait_for_selector(".phone:has-text('Earlier state') dd:has-text('11')")

    cluster.publish_many(MANY)
    page.goto(ADDRESS + f"/console/names?text=ride/{MANY - 1}")
    if page.locator("tbody tr").count() != 1:
        problems.append(f"one of {MANY} names is not found")
    page.goto(ADDRESS + "/console/names")
    page.click("text=Next page")
    page.wait_for_selector("tbody tr")

    page.goto(ADDRESS + "/console/publish")
    page.fill("#token", cluster.tokens["scores"])
    page.select_option("#kind", "channels")
    page.fill("#name", "match/8")
    page.fill("#payload", '{"aps":{"event":"update"}}')
    page.wait_for_selector("#findings li.error")
    page.fill("#payload", '{"aps":{"event":"update","content-state":{"home":9}}}')
    page.wait_for_selector("#findings p")
    page.wait_for_selector("#preview dd:text-is('9')")
    # The check that follows a change comes while the event waits for its response.
    held = []
    page.route("**/events?*", lambda route: held.append(route))
    with page.expect_request("**/events?*"), page.expect_response("**/lint"):
        page.select_option("#priority", "10")
        page.click("#send")
    until(lambda: page.evaluate("true") and held)  # Playwright runs handlers only during its calls
    held[0].continue_()
    page.unroute("**/events?*")
    page.wait_for_selector("#result:not(:empty)")
    if page.locator("#result a").count():
        page.click("#result a")
        page.wait_for_selector(".waterfall")
        page.click("h2 a")
        page.wait_for_selector(".timeline tbody tr:first-child:has-text('priority 10')")
    else:
        problems.append("not published: " + page.inner_text("#result"))
    if page.context.cookies() or page.evaluate("localStorage.length + sessionStorage.length"):
        problems.append("something is kept in the browser")
    page.context.close()
    return problems


def keep_out(browser, cluster, _):
    """What works without scripts, and what each may not see or do."""
    problems = []
    credentials = {"username": "", "password": cluster.tokens["eyes"]}
    plain = browser.new_context(http_credentials=credentials, java_script_enabled=False)
    page = plain.new_page()
    page.goto(ADDRESS + "/")
    if page.locator("table").count() < 2:
        problems.append("without scripts there are no tables")
    page.goto(ADDRESS + name_page("match/7"))
    page.click("text=Earlier")
    page.wait_for_selector(".phone:has-text('Earlier state')")
    plain.close()

    wall = browser.new_context(http_credentials={"username": "", "password": cluster.tokens["wall"]})
    page = wall.new_page()
    page.goto(ADDRESS + name_page("match/8"))
    if page.locator(".phone, .timeline .content").count():
        problems.append("a reader without the right sees a payload")
    wall.close()

    try:
        urllib.request.urlopen(ADDRESS + "/", timeout=10)
        problems.append("the console is open to everybody")
    except urllib.error.HTTPError as refusal:
        if refusal.status != 401:
            problems.append(f"without a token: {refusal.status}")
    secret = base64.b64encode(("x:" + cluster.tokens["scores"]).encode()).decode()
    request = urllib.request.Request(
        "http://127.0.0.1:7781/v1/apps/cricket/channels/x", headers={"Authorization": "Basic " + secret}, method="PUT")
    try:
        urllib.request.urlopen(request, timeout=10)
        problems.append("a password changes something")
    except urllib.error.HTTPError as refusal:
        if refusal.status != 401:
            problems.append(f"with a password: {refusal.status}")
    return problems


def look_at_demo(browser, carillon, pictures):
    """The address and the password that the demo prints lead to its match. The match outlasts any slow machine."""
    arguments = "demo --plain --nodes 1 --seconds 600 --devices 10 --tokens 2".split()
    with tempfile.NamedTemporaryFile() as log:
        def invitation():
            return re.search(r"(http://\S+) \(any name, password (\S+)\)", pathlib.Path(log.name).read_text())

        demo = subprocess.Popen([carillon, *arguments], stdout=log)
        try:
            until(invitation, seconds=120)
            address, password = invitation().groups()
            page = browser.new_page(http_credentials={"username": "eyes", "password": password})
            activity = page.locator("tbody a[href*='activity=']")
            until(lambda: page.goto(address + "console/names").ok and activity.count())
            match = urllib.parse.urljoin(address, activity.first.get_attribute("href"))
            until(lambda: page.goto(match).ok and page.locator(".phone").count())
            page.screenshot(path=pictures / "demo.png", full_page=True)
            page.close()
        finally:
            demo.terminate()
            demo.wait(timeout=60)


def main():
    carillon, pictures = os.path.abspath(sys.argv[1]), pathlib.Path(sys.argv[2])
    pictures.mkdir(parents=True, exist_ok=True)
    cluster = Cluster(carillon)
    try:
        fill(cluster)
        with sync_playwright() as playwright:
            browser = playwright.chromium.launch(executable_path=os.environ["CHROMIUM"], args=["--no-sandbox"])
            problems = []
            for part in [look_at_all, stand_still, lose_the_node, use, keep_out, look_at_trouble]:
                begin = time.monotonic()
                problems += part(browser, cluster, pictures)
                print(f"{part.__name__}: {time.monotonic() - begin:.0f} s", flush=True)
            cluster.end()  # the demo gets the processors
            look_at_demo(browser, carillon, pictures)
            browser.close()
    finally:
        cluster.end()
    for problem in dict.fromkeys(problems):
        print(problem)
    print(f"console: {len(set(problems))} problems; pictures in {pictures}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
