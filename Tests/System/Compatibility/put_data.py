"""What data directories hold from 0.8 on: the runs of `put`, former tokens, the event log and a pause."""

from typing import Any

from harness import APP, Cluster, wait_for

BUS, PRINTER = f"{APP}/activities/bus", f"{APP}/activities/printer"
ALERT = {"title": "Bus 14", "body": "Leave now"}
REFUSALS = "GET /v1/log?reason=bad-field"


def is_recorded(cluster: Cluster) -> bool:
    """Whether the cluster has the configuration of 0.8 or later."""
    return "event_log" in (cluster.directory / "cluster.toml").read_text()


def write(cluster: Cluster, now: int) -> list[dict[str, Any]]:
    """Stores an open run and an ended one. Returns requests whose responses depend on what was stored."""
    registrations = [
        {"line": f"POST {BUS}/tokens", "body": {"token": token, "user": "cem", "device": "phone"}}
        for token in cluster.control("add-devices", count=2, app="com.example.cricket", tokens="activity")["tokens"]
    ]
    entry = {"at_ms": (now + 3600) * 1000, "state": {"minutes": 0}, "alert": ALERT, "alert_id": "here"}
    body = {"state": {"minutes": 3}, "run": "trip-1", "alert": ALERT, "alert_id": "leave", "timeline": [entry]}
    put = {"line": f"PUT {BUS}", "body": body}
    for request in registrations:
        cluster.call(**request)
    cluster.call(f"PUT {BUS}", body, "opened")
    wait_for("the put's delivery", lambda: cluster.call(f"GET {BUS}/events/opened")["outcome"] == "apns_accepted")

    audience = {"users": ["dora"], "attributes_type": "Order", "attributes": {}}
    cluster.call(f"PUT {PRINTER}", {"state": {"percent": 40}, "run": "job-1", **audience})
    end = {"line": f"POST {PRINTER}/end", "body": {"run": "job-1"}}
    cluster.call(**end)
    with cluster.open(f"PUT {PRINTER}", {"state": "not an object"}):
        wait_for("the refusal", lambda: cluster.call(REFUSALS)["entries"], pause=0.5)
    reads = [REFUSALS, f"GET {BUS}", f"GET {BUS}/state"]
    # A former token does not replace its successor, so the last response counts two.
    return [put, end, *({"line": line} for line in reads), registrations[0]]


def pause(cluster: Cluster) -> dict[str, Any]:
    """Pauses the app, after which nothing is delivered. Returns a request that shows since when."""
    request = {"line": f"POST {APP}/pause"}
    cluster.call(**request)
    return request
