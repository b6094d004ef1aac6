"""The contents of a recorded data directory: how they are written, and how they are read back."""

import json
import subprocess
from pathlib import Path
from typing import Any

import put_data
from harness import APP, Cluster, wait_for

CHANNEL = f"{APP}/channels/match%2F7"
ORDERS = [f"{APP}/activities/order%2F{number}" for number in range(6)]
DEVICE = {"user": "ann", "device": "phone"}
ALERT = {"title": "Order", "body": "On its way"}


def payload(counter: int, event: str = "update") -> dict[str, Any]:
    start = {"attributes-type": "Order", "attributes": {}, "alert": ALERT} if event == "start" else {}
    return {"aps": {"event": event, "content-state": {"counter": counter, "note": "Grüße"}, **start}}


def deliver(cluster: Cluster, path: str, query: str, body: Any, key: str) -> None:
    cluster.call(f"POST {path}/events?{query}", body, key)
    wait_for(f"delivery of {key}", lambda: cluster.call(f"GET {path}/events/{key}")["outcome"] == "apns_accepted")


def write_match(cluster: Cluster) -> list[str]:
    """Stores a split activity with a muted Android card. Returns the paths that show it."""
    match = f"{APP}/activities/final"
    token = json.loads(cluster.run('apns-simulator control {"command":"android-add"}'))
    lines = [{"device": f"d{number}", "topics": ["all"]} for number in range(10_000)]
    lines.append({"user": "bob", "device": "pixel", "fcm_token": token["tokens"][0], "topics": ["all"], "muted": True})
    cluster.call(f"POST {APP}/devices", "\n".join(map(json.dumps, lines)))
    deliver(cluster, match, "topic=all", payload(0, "start"), "kick-off")
    deliver(cluster, match, "", payload(1), "goal")
    return [f"{match}/state", f"{match}/events/goal", f"{APP}/devices?user=bob", match]


def write_timeline(cluster: Cluster, now: int) -> list[str]:
    """Stores a run that has replaced another and has a timeline. Returns the paths that show it."""
    parking = f"{APP}/activities/parking"
    deliver(cluster, parking, "user=ann", payload(0, "start"), "monday")
    timeline = [
        {"at_ms": (now + 3600) * 1000, "payload": {"aps": {"event": "update", "alert": ALERT}}},
        {"at_ms": (now + 7200) * 1000, "payload": payload(2, "end")},
    ]
    deliver(cluster, parking, "user=ann&replace=true", {"payload": payload(1, "start"), "timeline": timeline}, "tuesday")
    return [f"{parking}/state", parking]


def write(cluster: Cluster, now: int, is_held: bool = False) -> list[dict[str, Any]]:
    """Stores channels, states, tokens, starts, an end and future events. Returns requests that read them back.

    `is_held` leaves out what a cluster at the feature level of 0.2 refuses.
    """
    checks: list[dict[str, Any]] = []

    def register(path: str, kind: str, fields: dict[str, str]) -> None:
        token = cluster.run(f"apns-simulator add --tokens {kind}").split()[-1]
        checks.append({"line": f"POST {path}/tokens", "body": {"token": token, **fields}})
        cluster.call(**checks[-1])

    cluster.call(f"PUT {CHANNEL}?storage=newest")
    cluster.call(f"PUT {APP}/channels/match%2F8?storage=none")
    deliver(cluster, CHANNEL, "important=true", payload(1), "goal")
    for number, path in enumerate(ORDERS[:4]):
        register(path, "activity", DEVICE)
        deliver(cluster, path, "revision=7", payload(number), f"placed-{number}")
    checks.pop()  # The next event ends that token's activity.
    deliver(cluster, ORDERS[3], "revision=8", payload(9, "end"), "done")
    register(f"{APP}/devices", "start --attributes-type Order", {"kind": "start", "attributes_type": "Order", **DEVICE})
    register(f"{APP}/devices", "ordinary", {"kind": "ordinary", **DEVICE})
    deliver(cluster, ORDERS[4], "event=start&user=ann", payload(0, "start"), "started")
    cluster.call(f"POST {ORDERS[5]}/events?not_before_ms={(now + 3600) * 1000}", payload(5), "later")
    paths = [f"{APP}/channels", f"{CHANNEL}/events/goal", *ORDERS, *(f"{path}/state" for path in [CHANNEL, *ORDERS])]
    if not is_held:
        if "fcm_key_file" in (cluster.directory / "cluster.toml").read_text():
            paths += write_match(cluster)
        paths += write_timeline(cluster, now)
        if put_data.is_recorded(cluster):
            checks += put_data.write(cluster, now)
    repeat = {"line": f"POST {ORDERS[0]}/events?revision=7", "body": payload(0), "key": "placed-0"}
    return [*({"line": f"GET {path}"} for path in paths), *checks, repeat]


def unpack(cluster: Cluster, archive: Path, recorded_at: int) -> None:
    """Installs recorded directories. Sets the clock to a minute after the recording, so that nothing has expired."""
    (cluster.directory / "data").mkdir()
    subprocess.run(["tar", "-xJf", archive, "-C", cluster.directory / "data"], check=True)
    cluster.set_clock(recorded_at + 60)


def resume(cluster: Cluster, archive: Path, recorded_at: int) -> None:
    unpack(cluster, archive, recorded_at)
    cluster.start()


def read(cluster: Cluster, request: dict[str, Any]) -> Any:
    """The response without what may differ from one start to the next."""
    response = cluster.call(**request)
    if request["line"] == put_data.REFUSALS:
        return {name: response[name] for name in ("entries", "totals")}
    for warning in response.get("warnings", []):
        del warning["text"]
    if isinstance(response.get("tokens"), list):
        response["tokens"].sort(key=lambda token: token["kind"])
    if request["line"].endswith("/tokens"):
        response.setdefault("changed", False)
    return {name: value for name, value in response.items() if name not in ("epoch", "version", "copies")}


def without_constants(response: Any) -> Any:
    """Up to 0.10, every channel was described with the same `instance` and `created_at_ms`."""
    if isinstance(response, list):
        return [without_constants(item) for item in response]
    if not isinstance(response, dict):
        return response
    constants = {"instance", "created_at_ms"} if response.get("created_at_ms") == 0 else set()
    return {name: without_constants(value) for name, value in response.items() if name not in constants}


def restricted(found: Any, wanted: Any) -> Any:
    """`found` without the fields that `wanted` lacks, which a later release may add."""
    if isinstance(found, dict) and isinstance(wanted, dict):
        return {name: restricted(found.get(name), value) for name, value in wanted.items()}
    if isinstance(found, list) and isinstance(wanted, list) and len(found) == len(wanted):
        return [restricted(*pair) for pair in zip(found, wanted, strict=True)]
    return found
