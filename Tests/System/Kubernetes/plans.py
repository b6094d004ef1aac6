"""Scheduled starts and timelines across the recoveries of Docs/Kubernetes.md."""

import json
import re
import time
from typing import Any

from backups import back_up, in_restore_pod, lose_all_volumes, start_restore_pod
from outages import lose_quorum, recover_quorum
from producer import update
from release import Release, create_volumes, run, step, wait_for

# Seconds after publishing. The outage must begin before the first time, and the recovery end before the second.
MISSED_SECONDS = 90
KEPT_SECONDS = 360


def alerting(value: str) -> dict[str, Any]:
    return {"aps": update(value)["aps"] | {"alert": {"title": value, "body": value}}}


def start(value: str) -> dict[str, Any]:
    return {"aps": alerting(value)["aps"] | {"event": "start", "attributes-type": "Match", "attributes": {}}}


class Plans:
    """Two scheduled starts and a timeline. One start and one entry fall due during the outage, the others after it."""

    def __init__(self, release: Release) -> None:
        self._release = release
        self._phones: dict[str, int] = {}
        for user in ("missed", "kept"):
            token = self._add_phone(user, tokens="start", attributes_type="Match")
            self._post("devices", {"user": user, "device": "phone", "start_token": token, "attributes_type": "Match"})
        self._post("activities/parking/tokens", {"token": self._add_phone("parking", tokens="activity")})
        now = int(time.time())
        self._missed_at, self._kept_at = now + MISSED_SECONDS, now + KEPT_SECONDS
        for user, due in (("missed", self._missed_at), ("kept", self._kept_at)):
            self._post(f"activities/{user}/events?user={user}&not_before_ms={due}000", start(user), user)
        timeline = [
            {"at_ms": self._missed_at * 1000, "payload": alerting("missed")},
            {"at_ms": self._kept_at * 1000, "payload": alerting("kept")},
            {"at_ms": (self._kept_at + 15) * 1000, "payload": {"aps": {"event": "end"}}},
        ]
        self._post("activities/parking/events", {"payload": update("paid"), "timeline": timeline}, "paid")
        wait_for("the parking card", lambda: self._shown("parking") == [("paid", 0)], 30)

    def miss_the_first(self) -> None:
        """Call it once the cluster is down."""
        assert time.time() < self._missed_at, "the outage began too late; raise MISSED_SECONDS"
        wait_for("the first plans to fall due", lambda: time.time() > self._missed_at + 2)

    def check(self, output: str) -> None:
        """Takes the output of the command that recovered the data."""
        step("what fell due is named, and nothing was sent")
        lost = set(re.findall(r"^lost +cricket +(\S+) +(\S+)", output, re.MULTILINE))
        assert lost == {("missed", "start"), ("parking", "timeline")}, output
        listed = self._release.exec("activity", "list", "--app", "cricket", "--status", "lost")
        assert "missed" in listed and "parking" in listed and "kept" not in listed, listed
        why = run("kubectl", "exec", f"{self._release.name}-0", "--", "bash", "-c", "carillon why missed || true")
        assert "was lost" in why, why
        shown = [self._shown(name) for name in ("missed", "kept", "parking")]
        assert time.time() < self._kept_at, "the recovery ended too late; raise KEPT_SECONDS"
        assert shown == [[], [], [("paid", 0)]], shown

        step("the lost start is published again, and the other plans fire once")
        self._post("activities/missed/events?user=missed", start("missed"), "missed")
        wait_for("the end of the timeline", lambda: self._cards("parking")[0]["ended"], KEPT_SECONDS + 60)
        shown = [self._shown(name) for name in ("missed", "kept", "parking")]
        assert shown == [[("missed", 1)], [("kept", 1)], [("kept", 1)]], shown
        assert self._cards("kept")[0]["started_at_ms"] >= self._kept_at * 1000

    def _post(self, path: str, body: Any, event_id: str = "setup") -> None:
        status, document = self._release.api().call(path, body, event_id)
        assert status < 300 and not document.get("repeated"), document

    def _control(self, command: str, **fields: Any) -> Any:
        line = json.dumps({"command": command} | fields)
        return json.loads(run(*self._release.simulator, "apns-simulator", "control", line))

    def _add_phone(self, name: str, **fields: str) -> str:
        """Returns its token."""
        added = self._control("add-devices", count=1, app="com.example.cricket", **fields)
        self._phones[name] = added["first"]
        return added["tokens"][0]

    def _cards(self, name: str) -> list[Any]:
        return self._control("device", device=self._phones[name])["activities"]

    def _shown(self, name: str) -> list[tuple[str | None, int]]:
        """The state of each card on a phone, and how often it has alerted."""
        return [((card["state"] or {}).get("value"), card["rings"]) for card in self._cards(name)]


def plans_after_lost_quorum() -> None:
    create_volumes(5)
    release = Release("carillon-plans", {})
    release.upgrade()
    release.wait_until_healthy(3)
    plans = Plans(release)
    # The survivor must have every plan, while an acknowledgement needs only two replicas.
    release.wait_until_healthy(3)
    lose_quorum(release)
    plans.miss_the_first()
    output, _ = recover_quorum(release)
    plans.check(output)


def plans_after_restore() -> None:
    create_volumes(7)
    release = Release("carillon-restored", {"backup": {"enabled": True, "schedule": "0 0 29 2 *"}})
    release.upgrade()
    release.wait_until_healthy(3)
    plans = Plans(release)
    back_up(release, "with-plans")
    release.set("maintenance=true")
    plans.miss_the_first()
    lose_all_volumes(release)
    start_restore_pod(release)
    (backup,) = in_restore_pod("ls").split()
    in_restore_pod("carillon", "import", backup, "--dry-run")
    plans.check(in_restore_pod("carillon", "import", backup))
