"""What data directories hold from 0.10 on: tokens that name their run, a reset run and a permanent channel."""

from typing import Any

from harness import APP, Cluster, wait_for

CHARGE, FERRY = f"{APP}/activities/charge", f"{APP}/activities/ferry"
TEAM = f"{APP}/channels/team%2Fred"


def write(cluster: Cluster) -> list[dict[str, Any]]:
    """Returns requests whose responses depend on what was stored."""
    cluster.call(f"PUT {TEAM}?storage=newest&permanent=true")

    cluster.call(f"PUT {CHARGE}", {"state": {"percent": 20}, "run": "session-1"}, "plugged-in")
    joining, waiting = cluster.control("add-devices", count=2, app="com.example.cricket", tokens="activity")["tokens"]
    registrations = [
        {"line": f"POST {CHARGE}/tokens", "body": {"user": "eda", "device": "phone", **fields}}
        for fields in (
            {"token": joining, "run": "session-1"},
            {"token": waiting, "run": "session-2", "instance": 2, "generation": 1},
        )
    ]
    for request in registrations:
        cluster.call(**request)
    cluster.call(f"PUT {CHARGE}", {"state": {"percent": 30}, "run": "session-1"}, "charging")
    delivered = f"GET {CHARGE}/events/charging"
    wait_for("the put's delivery", lambda: cluster.call(delivered)["outcome"] == "apns_accepted")

    alert = {"title": "Ferry", "body": "Boarding"}
    cluster.call(f"PUT {FERRY}", {"state": {"minutes": 9}, "run": "crossing-1", "revision": 5, "alert": alert})
    cluster.run("activity reset ferry --app cricket --yes")
    return [*({"line": f"GET {path}"} for path in (TEAM, CHARGE, FERRY)), *registrations]
