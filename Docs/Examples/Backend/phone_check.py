"""Tests Carillon's assumptions about iOS on a phone that runs the sample app, and writes a report that you can share.

The report has the iOS version and the results, and no tokens, keys, users or device IDs. The exit status is 1 if a
step failed, and 2 if the check tested nothing, or could not begin or finish.
"""

import argparse
import os
import re
import sys
from collections.abc import Callable
from pathlib import Path

from carillon import Carillon, CarillonError
from lists import CardLists
from phone import Failed, Phone, Refuted, Untested, find_device
from steps import Steps

# The IDs that Carillon's APNs simulator gives its phones.
SIMULATED_DEVICE: re.Pattern[str] = re.compile(r"iphone-\d+")


def run(step: Callable[[], str | None]) -> tuple[str, str]:
    try:
        return "confirmed", step() or ""
    except Refuted as refutation:
        return "refuted", f"{refutation} The guides allow for that."
    except Failed as failure:
        return "refuted, FAILED", str(failure)
    except Untested as reason:
        return "not tested", str(reason)


def check(phone: Phone, steps: list[Callable[[], str | None]], path: Path) -> int:
    """Writes each result at once, so that an interrupted check keeps them. Returns the exit status."""
    results: list[str] = []
    settings = phone.settings()
    is_simulated = SIMULATED_DEVICE.fullmatch(settings["device"]) is not None
    title = f"iOS {settings['os_version']}" + (", simulated by Carillon: not a real phone" if is_simulated else "")
    with path.open("x") as report:
        report.write(f"{title}\n\n| Assumption | Result | Note |\n|---|---|---|\n")
        try:
            for number, step in enumerate(steps, 1):
                print(f"\n{number}/{len(steps)} {step.__doc__}")
                result, note = run(step)
                results.append(result)
                print(f"  => {result}. {note}")
                print(f"| {step.__doc__} | {result} | {note} |", file=report, flush=True)
        finally:
            is_complete = len(results) == len(steps)
            failed, untested = results.count("refuted, FAILED"), results.count("not tested")
            passed = len(results) - failed - untested
            refuted = results.count("refuted")
            summary = f"{passed} of {len(steps)} passed ({refuted} refuted), {failed} failed, {untested} not tested."
            if not is_complete:
                summary = f"Interrupted in step {len(results) + 1}. {summary}"
            print(f"\n{summary} Starts sent: {phone.starts}.", file=report, flush=True)
            if not results:
                path.unlink()
                print("\nNo step finished, so there is no report.")
            elif not passed and not failed:
                print(f"\nThe check has tested nothing. The reasons are in {path}.")
            elif is_complete and not is_simulated:
                print(f'\n{summary} Please paste {path} into an issue of the kind "Phone report".')
            else:
                print(f"\n{summary} The results are in {path}.")
            phone.clean_up()
    return 1 if failed else 0 if passed else 2


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--url", default="http://127.0.0.1:7781", help="Carillon's HTTP API")
    parser.add_argument("--app", default="cricket", help="the app's name in Carillon")
    parser.add_argument("--user", default="anna", help="the user who is signed in")
    parser.add_argument("--device", help="the ID that the app shows; otherwise the iPhone that registered last")
    parser.add_argument("--report", type=Path, default="phone-report.md", help="the file to create")
    parser.add_argument("--wait", type=float, default=30, help="seconds to wait for each report of the app")
    parser.add_argument("--idle", type=float, default=70, help="seconds without a request before the silent start")
    parser.add_argument("--rounds", type=int, default=10, help="priority-10 updates for each of four cards")
    parser.add_argument("--eight-hours", action="store_true", help="test only the time limit, with one start")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    if not 0 <= options.idle <= 3600:
        parser.error("--idle must be 0 to 3600")
    if not os.environ.get("PRODUCER_TOKEN"):
        parser.error("PRODUCER_TOKEN is not set. Docs/FirstPhone.md shows how to read it.")
    if options.report.exists():
        parser.error(f"{options.report} exists. Move it, or name another file with --report.")
    return options


def main() -> int:
    options = parse_options()
    try:
        with Carillon(options.url, app=options.app, token=os.environ["PRODUCER_TOKEN"]) as carillon:
            device = find_device(carillon, options.user, options.device)
            if device is None:
                raise Untested(f"{options.user} has no iPhone with a push-to-start token. Sign in to the app first.")
            print(f"Checking device {device['device']}, which should be the one that the app shows.")
            password = os.environ.get("CONSOLE_PASSWORD")
            lists = CardLists(options.url, password) if password else None
            phone = Phone(carillon, options.user, device["device"], options.wait, lists)
            steps = Steps(phone, options.rounds, options.idle)
            return check(phone, [steps.time_limit] if options.eight_hours else steps.in_order(), options.report)
    except (CarillonError, OSError, Untested, ValueError) as error:
        print(f"The check has stopped: {error}", file=sys.stderr)
    except (EOFError, KeyboardInterrupt):
        print("The check was interrupted.", file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main())
