"""Operates the chart under load. cluster.sh runs this as `scenarios.py DIRECTORY short|all`."""

import contextlib
import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from producer import API, Producer, update
from release import CARILLON, Release, create_secret, run, secret, wait_for

MAX_FAILED_SHARE = 0.005
MAX_GAP_SECONDS = 2


def step(name: str) -> None:
    print(f"{time.strftime('%H:%M:%S', time.gmtime())} {name}")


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


def deliver(api: API, event: str, *simulator: str) -> None:
    """Publishes to a channel, and waits until a simulated phone shows the event."""
    status, document = api.call("channels/match/events", update(event), event)
    assert status == 202, document
    wait_for(f"{event} on the phone", lambda: event in run(*simulator, "apns-simulator", "state"), 60)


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


def default_values(is_short: bool) -> None:
    step("install")
    release = Release("carillon", {})
    release.upgrade()
    step("helm test, publish")
    run("helm", "test", release.name, "--logs")
    tokens = secret("carillon-tokens")
    api = release.api("cricket", tokens["producer.server"])
    simulator = ["kubectl", "exec", "deployment/carillon-simulator", "--", "carillon"]
    deliver(api, "first-event", *simulator)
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
    deliver(api, "last-event", *simulator)
    if not is_short:
        step("uninstall and install again")
        run("helm", "uninstall", release.name)
        wait_for("the pods to stop", lambda: not release.pods())
        release.upgrade()
        release.wait_until_healthy(3)
    measurements.check(release.api("cricket", tokens["producer.server"]))
    run("helm", "uninstall", release.name)


def create_key_secrets() -> dict[str, str]:
    """Creates flat Secrets as Docs/Kubernetes.md describes, and returns the tokens."""

    def create(role: str, *arguments: str) -> dict[str, str]:
        return json.loads(run(CARILLON, "keys", "new", "-o", "json", "--dir", "keys", "--role", role, *arguments))

    create("node", "cluster")
    tokens = {owner: create(*owner.split("."), "--http")["token"] for owner in ("admin.ops", "producer.server")}
    names = ("node.cluster.key", "node.cluster.key_secret", "admin.ops.token", "producer.server.token")
    create_secret("own-keys", {name: Path("keys", name.partition(".")[2]).read_text() for name in names})
    create_secret("own-tokens", tokens)
    return tokens


def production_values() -> None:
    """A simulator outside the cluster stands in for Apple, and trusts a key that OpenSSL created."""
    step("production values, existing Secrets and helm template")
    host = "10.200.0.1"
    key = run("openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
    create_secret("apns", {"AuthKey_ABC123DEFG.p8": key})
    tokens = create_key_secrets()
    Path("apple").mkdir()
    Path("apple/AuthKey_ABC123DEFG.p8").write_text(key)
    Path("apple.toml").write_text(f"""
        config_version = 1
        node.unused = {{producers = "tcp://127.0.0.1:7701", data_dir = "unused"}}
        simulator = {{host = "{host}", credentials_dir = "apple", control_socket = "/run/apple.sock", followers = 1}}
        [app.ride]
        bundle_id = "com.example.ride"
        environment = "simulator"
        team_id = "ABCDE12345"
        key_id = "ABC123DEFG"
        key_file = "apple/AuthKey_ABC123DEFG.p8"
    """)
    simulator = [CARILLON, "--config", "apple.toml"]
    subprocess.Popen([*simulator, "apns-simulator", "--environment", "production"])  # exits with the PID namespace
    wait_for("the simulator", Path("/run/apple.sock").exists)
    app = {"bundleId": "com.example.ride", "teamId": "ABCDE12345", "keyId": "ABC123DEFG", "existingSecret": "apns"}
    endpoints = {"send_host": host, "send_port": 7443, "manage_host": host, "manage_port": 7444}
    values = {
        "apps": {"ride": app},
        "keys": {"existingSecret": "own-keys", "adminToken": {"existingSecret": "own-tokens"}},
        "config": {"environment": {"production": endpoints | {"ca_file": "ca.pem", "server_name": "localhost"}}},
        "extraFiles": {"ca.pem": Path("apple/ca.pem").read_text()},
        "trustedProxies": ["10.244.0.0/24"],
        "ingress": {"enabled": True, "host": "push.example", "tlsSecret": "tls"},
        "networkPolicy": {"enabled": True},
    }
    release = Release("carillon-in-production-with-a-long-release-name", values)
    release.apply_template()
    release.wait_until_healthy(3)
    deliver(release.api("ride", tokens["producer.server"]), "production-event", *simulator)
    print(release.exec("doctor"))


def main() -> None:
    directory, mode = sys.argv[1:]
    os.chdir(directory)
    try:
        default_values(is_short=mode == "short")
        if mode == "all":
            production_values()
    except Exception:
        for command in ("get pods -o wide", "logs --selector app.kubernetes.io/name=carillon --prefix --tail 15"):
            subprocess.run(["kubectl", *command.split()], check=False)
        raise


if __name__ == "__main__":
    main()
