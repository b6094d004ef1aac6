"""Takes the manual's pictures of the console. Run Tests/Scripts/console.sh --pictures to renew them."""

import os
import sys
import time
from pathlib import Path

from harness.phones import PhoneBench
from playwright.sync_api import sync_playwright


def play(bench):
    anna = bench.add_phone("anna", topics=["team.red"])
    ben = bench.add_phone("ben", topics=["team.red"], platform="android")
    cleo = bench.add_phone("cleo")
    order = {"step": "On the way", "minutes": 12}
    shop = {"shop": "Luigi's Pizzeria"}
    bench.send("order/1042", "start", order, "user=anna", attributes=shop, alert={"title": "Order placed"})
    flight = {"gate": "B12", "seat": "14A", "boards": "09:55"}
    bench.send(
        "flight/BA117", "start", flight, "user=cleo", attributes={"route": "London to New York"},
        alert={"title": "Checked in"}, stale_date=int(time.time()) + 3,
    )
    bench.expect(anna, "state", [order])
    bench.send("order/1042", "end", {"step": "Delivered"})
    teams = {"title": "Reds v Blues"}
    bench.send("match/7", "start", {"home": 0, "away": 0, "minute": 1}, "topic=team.red", attributes=teams)
    bench.expect(anna, "status", ["ended", "active"])
    bench.expect(ben, "status", ["active"])
    score = {"home": 2, "away": 1, "minute": 78}
    bench.send("match/7", "update", score, alert={"title": "Goal", "body": "The Reds take the lead"})
    bench.expect(anna, "state", [{"step": "Delivered"}, score])
    bench.expect(ben, "state", [score])
    bench.expect(cleo, "status", ["stale"])
    bench.control("set-phone", phone=cleo, online=False)


def lose_a_card(bench):
    """Dara's order is on her Lock Screen, but she has swiped the match away."""
    dara = bench.add_phone("dara", topics=["team.red"])
    bench.send("order/1043", "start", {"step": "Baking"}, "user=dara")
    bench.expect(dara, "status", ["active", "active"])
    bench.control("use-phone", phone=dara, action="open")
    bench.settle(dara)
    bench.control("use-phone", phone=dara, action="swipe", activity="match/7")
    bench.settle(dara)


def keep_busy(bench, seconds):
    """Three more matches with a few fans, so that the charts have something to show."""
    for number in range(3):
        for fan in range(2 + 3 * number):
            bench.add_phone(f"fan{number}-{fan}", topics=[f"league.{number}"], ios=17 + fan % 2)
        bench.send(f"match/{8 + number}", "start", {"minute": 0}, f"topic=league.{number}")
    for second in range(seconds):
        for number in range(1 + second // 10 % 3):
            bench.send(f"match/{8 + number}", "update", {"minute": second})
        time.sleep(1)


IMAGES = Path(sys.argv[2])
with PhoneBench(Path(sys.argv[1])) as bench, sync_playwright() as playwright:
    bench.start()
    play(bench)
    page = playwright.chromium.launch(executable_path=os.environ["CHROMIUM"]).new_page(
        viewport={"width": 1120, "height": 1200}, device_scale_factor=1.25, locale="en-GB",
        http_credentials={"username": "eyes", "password": bench.password},
    )
    page.goto(bench.url + "/console/phones")
    box = page.locator(".handsets").bounding_box()
    clip = {"x": 0, "y": box["y"] - 24, "width": 1120, "height": box["height"] + 48}
    page.screenshot(path=IMAGES / "phones.png", clip=clip)
    lose_a_card(bench)
    page.set_viewport_size({"width": 1120, "height": 600})
    page.goto(bench.url + "/console/why?phone=dara")
    page.wait_for_selector(".verdict:has-text('dismissed')")
    page.screenshot(path=IMAGES / "why.png", full_page=True)
    page.goto("about:blank")
    keep_busy(bench, 90)
    page.set_viewport_size({"width": 1440, "height": 800})
    page.goto(bench.url)
    page.wait_for_selector(".answer.good")
    page.screenshot(path=IMAGES / "console.png", scale="css")
