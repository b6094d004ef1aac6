"""Routine operations under load: restarts, scaling, administration and upgrades."""

import contextlib
import json
import time
from collections.abc import Iterator

from producer import API, Producer
from release import Release, create_volumes, deliver, run, secret, step, wait_for

MAX_FAILED_SHARE = 0.005
MAX_GAP_SECONDS = 2


class Measurements:
    """Runs a producer during each operation, and collects the limits that were exceeded."""

    def __init__(self, api: API) -> None:
        self._api = api
        self._acknowledged: list[str] = []
        self._failed: list[str] = []

    @contextlib.contextmanager
    def during(self, operation: str, is_outage: bool = False) -> Iterator[None]:
        step(operation)
        started = time.monotonic()
        with Producer(self._api) as producer:
            yield
        seconds = time.monotonic() - started
        report = producer.report()
        self._acknowledged += report.acknowledged
        failed, lost = report.errors.total(), self._api.count_missing(report.acknowledged)
        print(
            f"  {seconds:.0f} s, {failed} of {report.requests} requests failed, {lost} acknowledged events lost, "
            f"longest ack gap {report.longest_gap:.2f} s, slowest request {report.slowest_request:.2f} s"
        )
        for error, count in report.errors.most_common(0 if is_outage else 10):
            print(f"  {count} at {error}")
        is_available = failed <= report.requests * MAX_FAILED_SHARE and report.longest_gap <= MAX_GAP_SECONDS
        if lost or not report.acknowledged or not (is_available or is_outage):
            self._failed.append(operation)

    def check(self, api: API) -> None:
        lost = api.count_missing(self._acknowledged)
        step(f"in all, {lost} of {len(self._acknowledged)} acknowledged events lost")
        assert not lost
        assert not self._failed, f"lost events, over {MAX_FAILED_SHARE:.1%} failed or a long gap in: {self._failed}"


def shard_owners(members: str) -> int:
    return sum(member["owned"] > 0 for member in json.loads(members))


def scale(release: Release, measurements: Measurements) -> None:
    def unchanging() -> object:
        voters = [pod["metadata"]["uid"] for pod in release.pods()[:3]]
        return voters, [secret(f"{release.name}-{suffix}") for suffix in ("keys", "tokens", "simulator")]

    before = unchanging()
    for operation, count in (("scale 3 to 5", 5), ("scale 5 to 3", 3), ("scale 3 to 5 with retained volumes", 5)):
        with measurements.during(operation):
            release.upgrade(replicaCount=count)
            release.wait_until_healthy(count)
        assert shard_owners(release.exec("members", "-o", "json")) == count
    assert unchanging() == before, "an upgrade changed the keys or restarted a voter"


def administer(release: Release, measurements: Measurements, token: str) -> None:
    with measurements.during("drain, resume and weight through a port-forward"), release.port_forward(token) as cli:
        assert "zone-shared" in cli("status", "-o", "json")
        cli("node", "drain", "carillon-4")
        assert shard_owners(cli("members", "-o", "json")) == 4
        cli("status", "--may-stop", "carillon-4")
        cli("node", "weight", "carillon-4", "50")
        cli("node", "resume", "carillon-4")
        cli("rebalance", "--wait")
        assert shard_owners(cli("members", "-o", "json")) == 5
        assert "carillon-3" in cli("reload")
        assert "match" in cli("channel", "list", "--app", "cricket")


def routine(is_short: bool = False) -> None:
    step("install")
    create_volumes(5)
    release = Release("carillon", {})
    release.upgrade()
    step("helm test, publish")
    run("helm", "test", release.name, "--logs")
    tokens = secret("carillon-tokens")
    api = release.api("cricket", tokens["producer.server"])
    deliver(api, "first-event", *release.simulator)
    measurements = Measurements(api)
    with measurements.during("rolling restart"):
        run("kubectl", "rollout", "restart", "statefulset/carillon")
        run("kubectl", "rollout", "status", "statefulset/carillon", "--timeout", "3m")
        release.wait_until_healthy(3)
    if not is_short:
        scale(release, measurements)
        administer(release, measurements, tokens["admin.ops"])
        with measurements.during("roll back 5 to 3"):
            run("helm", "rollback", release.name, "--wait")
            release.wait_until_healthy(3)
        with measurements.during("upgrade with a new configuration"):
            release.upgrade(replicaCount=3, config={"reader": {"wall": {}}})
            release.wait_until_healthy(3)
        with measurements.during("cold restart", is_outage=True):
            release.delete_pods()
            release.wait_until_healthy(3)
    deliver(api, "last-event", *release.simulator)
    if not is_short:
        step("uninstall and install again")
        run("helm", "uninstall", release.name)
        wait_for("the pods to stop", lambda: not release.pods())
        release.upgrade()
        release.wait_until_healthy(3)
    measurements.check(release.api("cricket", tokens["producer.server"]))
