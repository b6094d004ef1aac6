"""The tutorials' simulated phones, controlled through the console (Docs/Guides/Delivery.md).

    python3 phones.py USER...    prints their Lock Screens
"""

import json
import os
import secrets
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from typing import Any

__all__ = ["history", "new_phone", "start_in_app", "start_token", "update_token", "use"]

URL: str = "http://127.0.0.1:7781"
BUNDLE_ID: str = "com.example.cricket"


def post(path: str, variable: str, body: dict[str, Any]) -> Any:
    if not os.environ.get(variable):
        sys.exit(f"{variable} is not set. Export it as in Docs/Guides/Delivery.md.")
    headers = {"Authorization": f"Bearer {os.environ[variable]}", "Content-Type": "application/json"}
    request = urllib.request.Request(URL + path, json.dumps(body).encode(), headers)
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        if error.code == 401:
            sys.exit(f"The node refused {variable}. Export it again as in Docs/Guides/Delivery.md.")
        sys.exit(f"The node responded with {error.code}: {error.read().decode()[:500]}")
    except OSError as error:
        sys.exit(f"No node responds at {URL}: {error}. Start it as in README.md.")


def control(command: str, **fields: Any) -> Any:
    """Sends one of the commands in Docs/Reference/SimulatorControl.md."""
    return post("/console/phones", "CONSOLE_PASSWORD", {"command": command, **fields})


def phones_of(user: str) -> list[Any]:
    return [phone for phone in control("phones")["phones"] if phone["user"] == user and phone["signed_in"]]


def phone_of(user: str) -> Any:
    if not (phones := phones_of(user)):
        sys.exit(f"{user} has no phone. Add one with new_phone; a restart of the node removes them all.")
    return phones[-1]


def settle(phone: Any) -> None:
    """Waits until the node has answered all requests of the phone's app."""
    deadline = time.monotonic() + 30
    while phone["pending"] and time.monotonic() < deadline:
        time.sleep(0.1)
        phone = control("phones", phone=phone["phone"])["phones"][0]
    if phone["pending"]:
        sys.exit(f"The phone of {phone['user']} is still trying: {phone['error'] or 'the node does not respond'}")
    if phone["error"]:
        print(f"The node refused the phone of {phone['user']}: {phone['error']}", file=sys.stderr)


def new_phone(user: str, jwt: Callable[[str, str], str] | None = None, **fields: Any) -> str:
    """Replaces the user's phones with one new phone. `jwt` signs its JWT; without it, the phone may do everything."""
    for phone in phones_of(user):
        control("use-phone", phone=phone["phone"], action="sign-out")
    post("/v1/apps/cricket/devices/remove", "PRODUCER_TOKEN", {"user": user})
    device = f"phone-{secrets.token_hex(2)}"
    if jwt:
        fields["token"] = jwt(user, device)
    settle(control("add-phone", user=user, device_id=device, **fields))
    return f"{user} has a new phone"


def use(user: str, action: str, **fields: Any) -> str:
    """Does something on the phone, such as `mute` or `follow` a `topic`, or `swipe` an `activity`."""
    settle(control("use-phone", phone=phone_of(user)["phone"], action=action, **fields))
    return "done"


def start_in_app(user: str, activity: str, attributes_type: str, attributes: dict[str, Any], state: Any) -> str:
    """Starts a card as the kit's `start` does."""
    control(
        "start-activity", device=phone_of(user)["device"], app=BUNDLE_ID, attributes_type=attributes_type,
        attributes={**attributes, "carillon": {"activity": activity, "generation": 0}}, state=state,
    )
    return use(user, "open")


def start_token(user: str) -> str:
    """The push-to-start token of a phone without the kit."""
    return str(phone_of(user)["start_token"])


def update_token(user: str) -> str:
    """Waits for a card on a phone without the kit, and returns the token of the newest."""
    deadline = time.monotonic() + 30
    while not (cards := phone_of(user)["cards"]):
        if time.monotonic() > deadline:
            sys.exit(f"{user} has no card. Run `carillon why {user}`.")
        time.sleep(0.1)
    return str(cards[-1]["token"])


def history(user: str) -> Any:
    """All cards that the iPhone has had, and for how long it had none."""
    return control("device", device=phone_of(user)["device"])


def show(user: str) -> None:
    phone = phone_of(user)
    print(f"{user}: {len(phone['cards'])} card(s)" + (f", error: {phone['error']}" if phone["error"] else ""))
    for card in phone["cards"]:
        alert = f", the last: {json.dumps(card['alert'])}" if card["alerts"] else ""
        print(f"  {card['activity']} {card['status']} {json.dumps(card['state'])}, {card['alerts']} alert(s){alert}")
    if phone["notification"]:
        print(f"  notification: {json.dumps(phone['notification']['alert'])}")


if __name__ == "__main__":
    for name in sys.argv[1:]:
        show(name)
