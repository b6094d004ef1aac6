"""Plays the busiest day of three businesses on the default settings (Docs/Performance.md). Run it as root.

CARILLON_BINARY names the build to measure. --devices is the shop's orders a day, and scales the others alike.
"""

import argparse
import contextlib
import copy
import itertools
import json
import sys
import time

import options
import rounds
import workload
from business import Business, event
from harness import wait_for
from report import Report, cpu_seconds

HOUR = 3600
# Activities are forgotten after twelve.
HOURS = 15
# An activity's nth repeat at priority 10 follows its update after n such pauses.
REPEAT_PAUSE_S = 10


def follower(number: int, topic: str, is_android: bool = False) -> str:
    fields = json.loads(workload.android_device(number) if is_android else workload.device(number))
    return json.dumps(fields | {"topics": [topic]})


def deliver(shop: Business, hour: int, customers: range, has_tokens: bool = True) -> None:
    """Each customer gets one order."""
    visit = shop.record.starts[customers[0]] + 1
    for group in (customers[first : first + 10_000] for first in range(0, len(customers), 10_000)):
        shop.post("events", lambda n: event(f"order/{hour}-{n}", "start", 2 * hour, user=f"user-{n}"), group)
        shop.await_starts(group, visit)
        if has_tokens:
            shop.report_tokens((f"order/{hour}-{n}", n) for n in group)
        shop.post("events", lambda n: event(f"order/{hour}-{n}", "end", 2 * hour + 1), group)
        shop.await_cards(group if has_tokens else (), 2 * hour + 1)


def shop_day(shop: Business, scale: float, report: Report) -> None:
    """A customer orders every five hours."""
    hourly = round(1_000_000 * scale / 24)
    shop.post("devices", workload.device, range(5 * hourly))
    for hour in range(HOURS):
        deliver(shop, hour, range(hour % 5 * hourly, (hour % 5 + 1) * hourly))
        shop.skip(HOUR)
    wait_for("the first orders to be forgotten", lambda: shop.keys <= 12 * hourly)
    shop.conclude("Shop", report)


def slow_orders(shop: Business, orders: range, updates: int, repeats: bool) -> tuple[int, float]:
    """Returns the pushes and CPU seconds of orders whose updates of priority 5 are so far apart that each is repeated.

    The pauses take real time, because a skip would also cost the nodes their leases.
    """

    def publish(kind: str, serial: int, **fields: int) -> None:
        shop.post("events", lambda n: event(f"order/{n}", kind, serial, **fields), orders)
        shop.await_cards(orders, serial)

    shop.post("devices", workload.device, orders)
    before = sum(cpu_seconds(shop.nodes.pids).values())
    shop.post("events", lambda n: event(f"order/{n}", "start", 0, user=f"user-{n}"), orders)
    shop.await_starts(orders)
    shop.report_tokens((f"order/{n}", n) for n in orders)
    for serial in range(1, updates + 1):
        pushes = shop.record.pushes + len(orders) * (2 if repeats else 1)
        publish("update", serial, priority=5)
        time.sleep(REPEAT_PAUSE_S * serial + 1)  # Also without repeats, so that both runs idle alike.
        wait_for("the repeats", lambda count=pushes: shop.record.pushes >= count)
    publish("end", updates + 1)
    return shop.record.pushes, sum(cpu_seconds(shop.nodes.pids).values()) - before


def measure_repeats(arguments: argparse.Namespace, report: Report) -> None:
    """One hour of the shop's orders, on a new cluster for each value of repeat_priority_5."""
    orders = range(round(arguments.devices / 24))
    for name, repeats in (("off", False), ("on", True)):
        print(f"repeat_priority_5 {name}: {len(orders):,} orders", flush=True)
        own = copy.copy(arguments)
        own.overrides = arguments.overrides | {"CARILLON_BUDGET_APP_REPEAT_PRIORITY_5": json.dumps(repeats)}
        with contextlib.ExitStack() as stack:
            pushes, seconds = slow_orders(Business(stack, own), orders, arguments.priority_5_updates, repeats)
        report.add(f"Repeats {name}: pushes for each order", pushes / len(orders), None)
        report.add(f"Repeats {name}: CPU of all nodes", seconds, None, "s", f"{len(orders):,} orders")


def order_size(shop: Business, _: float, report: Report) -> None:
    """The growth of one node by 36,000 orders that were started and ended. Release 0.6 takes no more than 50,000."""
    shop.post("devices", workload.device, range(4_000))
    memory = []
    for hour in range(12):
        deliver(shop, hour, range(4_000), has_tokens=False)
        shop.skip(HOUR // 2)
        memory.append(shop.nodes.memory())
    report.compare("Memory of an ended order", (memory[-1] - memory[2]) / 36_000, 0.5, "B")


def play(business: Business, audiences: dict[str, range], minutes: int, updates: int) -> None:
    """Schedules the activities for one moment, lets it come, ends them, and skips `minutes`."""
    names, due = list(audiences), business.now_ms + 15 * 60_000
    devices = list(itertools.chain(*audiences.values()))

    def publish(kind: str, serial: int) -> None:
        business.post("events", lambda n: event(names[n], kind, serial), range(len(names)))
        business.await_cards(devices, serial)

    def start(number: int) -> str:
        return event(names[number], "start", 0, topics=[names[number]], not_before_ms=due)

    business.post("events", start, range(len(names)))
    business.skip(6 * 60)
    business.await_channels()
    business.skip((due - business.now_ms) // 1000 - 4)
    business.await_starts(devices)
    business.report_tokens((name, device) for name, audience in audiences.items() for device in audience)
    for serial in range(1, updates + 1):
        publish("update", serial)
    publish("end", updates + 1)
    business.skip(minutes * 60)


def gather(business: Business, sizes: dict[str, int]) -> dict[str, range]:
    """Registers followers for each topic, a third of them on Android."""
    ends = itertools.accumulate(sizes.values(), initial=0)
    audiences = {name: range(*pair) for name, pair in zip(sizes, itertools.pairwise(ends), strict=True)}
    topics = {device: name for name, audience in audiences.items() for device in audience}
    business.post("devices", lambda n: follower(n, topics[n], n % 3 == 0), list(topics))
    return audiences


def without_channel(business: Business, audiences: list[range]) -> float:
    """The percentage of the phones with iOS 18 whose card has an update token."""
    able = [n for audience in audiences for n in audience if n % 3 and not workload.is_on_ios_17(n)]
    return 100 * sum(not business.record.channels[n] for n in able) / len(able)


def airline_day(airline: Business, scale: float, report: Report) -> None:
    """One flight in a hundred has 200 followers, and the others have three."""
    hourly = round(30_000 * scale / 24)
    flights = gather(airline, {f"flight.{n}": 3 if n % 100 else 200 for n in range(HOURS * hourly)})
    for hour in range(HOURS):
        play(airline, dict(itertools.islice(flights.items(), hour * hourly, (hour + 1) * hourly)), 45, updates=1)
    wait_for("the first flights to be forgotten", lambda: airline.keys <= 12 * hourly)
    full = [audience for audience in flights.values() if len(audience) == 200]
    report.add("Airline: full flights' phones without a channel", without_channel(airline, full), 0, "%")
    airline.conclude("Airline", report)


def saturday(sports: Business, scale: float, report: Report) -> None:
    matches = gather(sports, {f"match.{n}": 20 if n % 25 else 10_000 for n in range(round(300 * scale))})
    play(sports, matches, 120, updates=3)
    large = [audience for audience in matches.values() if len(audience) > 20]
    report.add("Saturday: large matches' phones without a channel", without_channel(sports, large), 0, "%")
    report.add("Saturday: phones started twice", sports.record.started_twice, 0)
    for _ in range(3):
        sports.skip(4 * HOUR)
    wait_for("the matches to be forgotten", lambda: sports.keys == 0, pause=1)
    sports.conclude("Saturday", report)


DAYS = {"order": order_size, "shop": shop_day, "airline": airline_day, "saturday": saturday}


def measure(arguments: argparse.Namespace, report: Report) -> None:
    for name in filter(arguments.phases.__contains__, DAYS):
        with contextlib.ExitStack() as stack:
            print(name, flush=True)
            DAYS[name](Business(stack, arguments, 1 if name == "order" else 3), arguments.devices / 1e6, report)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="Deploy/bench.sh busy-day", description=__doc__)
    parser.add_argument(
        "--priority-5-updates", type=int, choices=range(1, 7), metavar="COUNT",
        help="instead of the phases, play one hour of the shop with 1 to 6 such updates for each order, with"
        " repeat_priority_5 off and on",
    )
    chosen = options.parse(parser, tuple(DAYS), devices_max=2_000_000)
    sys.exit(rounds.run(chosen, measure_repeats if chosen.priority_5_updates else measure))
