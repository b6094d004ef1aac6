"""The devices and payloads of a match."""

import base64
import hashlib
import json
from collections.abc import Callable, Sequence
from typing import Any

START_TOKEN, MATCH_TOKEN, SINGLE_TOKEN = "abc"
AUDIENCE = "topic=team.red&topic=team.blue"
BATCH_LINES = 1000
_ENCODER = json.JSONEncoder(separators=(",", ":"))
_TOPICS = ('["team.red"]', '["team.blue"]', '["team.red","team.blue"]')


def token(kind: str, number: int) -> str:
    """160 digits, of which the last nine identify it to the mock APNs."""
    tail = f"{kind}{number:08x}"
    return hashlib.shake_128(tail.encode()).hexdigest(76)[1:] + tail


def on_ios_17(devices: int) -> range:
    return range(0, devices, 5)


def is_on_ios_17(number: int) -> bool:
    return number % 5 == 0


def device(number: int, all_on_ios_17: bool = False, has_kit: bool = False, topic: str = "") -> str:
    """The kit has listed its cards, which were none, at the app's first launch."""
    cards = ',"cards":[]' if has_kit else ""
    version = "17.6" if all_on_ios_17 or is_on_ios_17(number) else "18.2"
    topics = f'["{topic}"]' if topic else _TOPICS[number % 3]
    return (
        f'{{"user":"user-{number}","device":"phone-{number}","os_version":"{version}","language":"en",'
        f'"topics":{topics},"start_token":"{token(START_TOKEN, number)}","attributes_type":"Match"'
        f"{cards}}}"
    )


def fcm_token(number: int) -> str:
    """163 characters, of which the last eight identify it to the mock."""
    text = base64.urlsafe_b64encode(hashlib.shake_128(str(number).encode()).digest(111)).decode()
    return f"{text[:22]}:APA91b{text[22:]}{number:08x}"


def android_device(number: int) -> str:
    """The library has listed its cards, which were none, at the app's first launch."""
    return (
        f'{{"user":"user-{number}","device":"phone-{number}","language":"en","topics":{_TOPICS[number % 3]},'
        f'"fcm_token":"{fcm_token(number)}","cards":[]}}'
    )


def update_token(number: int) -> str:
    return f'{{"user":"user-{number}","device":"phone-{number}","token":"{token(MATCH_TOKEN, number)}"}}'


def card_token(activity: str, number: int) -> str:
    """An update token that differs from activity to activity."""
    own = hashlib.shake_128(activity.encode()).hexdigest(8) + token(MATCH_TOKEN, number)[16:]
    return f'{{"user":"user-{number}","device":"phone-{number}","token":"{own}"}}'


def single_event(serial: int, activities: int) -> str:
    """An update for one of the activities that have a single token, which take turns."""
    fields = {"activity": f"order-{serial % activities}", "id": str(serial), "revision": serial + 1}
    return encode(fields | {"payload": update(serial=serial)}).decode()


def batches(line: Callable[[int], str], numbers: Sequence[int]) -> list[bytes]:
    return [
        "".join(line(number) + "\n" for number in numbers[first : first + BATCH_LINES]).encode()
        for first in range(0, len(numbers), BATCH_LINES)
    ]


def encode(value: Any) -> bytes:
    return _ENCODER.encode(value).encode()


def update(goals: int = 0, serial: int = 0, alert: str = "") -> dict[str, Any]:
    state = {"goals": goals, "serial": serial, "period": "first half", "note": "Corner for the Reds, from the left"}
    aps: dict[str, Any] = {"timestamp": 1767225600, "event": "update", "content-state": state}
    if alert:
        aps["alert"] = {"title": alert, "body": "Reds against Blues", "sound": "default"}
    return {"aps": aps}


def start() -> dict[str, Any]:
    fields = {"event": "start", "attributes-type": "Match", "attributes": {"home": "Reds", "away": "Blues"}}
    return {"aps": update(alert="Kick-off")["aps"] | fields}
