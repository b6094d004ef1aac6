"""Upgrades and rollbacks that go wrong, and the upgrade from the previous chart."""

import os
import re
import shutil
from pathlib import Path
from typing import Any

from producer import API, update
from release import (
    CHART,
    Release,
    container,
    create_volumes,
    deliver,
    get,
    refused,
    run,
    secret,
    step,
    wait_for,
    write_secret,
)

PREVIOUS_RELEASE = "348ea726b"  # 0.10.0


def statuses(release: Release, token: str) -> set[int]:
    """What the nodes answer to an event with this token."""
    apis = [API(pod["status"]["podIP"], "cricket", token) for pod in release.pods()]
    return {api.call("activities/probe/events", update("probe"), os.urandom(8).hex())[0] for api in apis}


def secrets(release: Release) -> list[dict[str, str]]:
    return [secret(f"{release.name}-{suffix}") for suffix in ("keys", "tokens", "simulator")]


def mistyped_settings() -> None:
    create_volumes(3)
    release = Release("carillon-typos", {})
    release.upgrade()

    def installed() -> Any:
        template = get("statefulset", release.name)["spec"]["template"]
        return release.uids(), template, get("configmap", f"{release.name}-config")["data"], secrets(release)

    before = installed()
    write_secret("bad-apns", {"AuthKey_ABC123DEFG.p8": "not a key"})
    app = {"bundleId": "com.example.ride", "teamId": "ABCDE12345", "keyId": "ABC123DEFG", "existingSecret": "bad-apns"}
    typo = {"config": {"limit": {"keys": 5000}, "producer": {"server": None}}}
    for text, values in (
        ("limits", typo),
        ("/etc/carillon/secrets/ride.p8", {"apps": {"ride": app}}),
        ("/etc/carillon/secrets/http.crt", {"tls": {"existingSecret": "no-such-secret"}}),
    ):
        step(f"upgrade with a mistake in {', '.join(values)}")
        with refused("pre-upgrade hooks failed", text):
            release.upgrade(**values)
        assert installed() == before
    step("roll back to a refused revision")
    with refused("limits"):
        release.rollback(2)
    release.rollback(1)  # Helm leaves a refused rollback pending, which blocks upgrades
    assert installed() == before

    step("the same check with helm template")
    for values, condition in ((typo, "failed"), ({}, "complete")):
        check = release.template("--show-only", "templates/check.yaml", **values)
        run("kubectl", "replace", "--force", "-f", "-", stdin=check)
        run("kubectl", "wait", f"--for=condition={condition}", f"job/{release.name}-check", "--timeout=1m")

    step("a pod restarts, and a correct upgrade follows")
    release.delete_pods(0)
    release.wait_until_healthy(3)
    release.upgrade(config={"limits": {"keys": 5000}})
    assert "keys = 5000" in get("configmap", f"{release.name}-config")["data"]["cluster.toml"]
    deliver(release.api(), "after-typos", *release.simulator)


def revoked_token() -> None:
    create_volumes(3)
    rides = {"apps": ["*"], "prefixes": [""]}
    release = Release("carillon-revoked", {"config": {"producer": {"rides": rides}}})
    release.upgrade()
    replaced, removed = release.token(), release.token("producer.rides")
    assert statuses(release, replaced) == statuses(release, removed) == {202}
    step("replace one token and remove another")
    run("kubectl", "patch", "secret", f"{release.name}-tokens", "-p", '{"data": {"producer.server": null}}')
    release.upgrade(config={})
    current, before = release.token(), secrets(release)

    def check() -> None:
        assert statuses(release, current) == {202}
        assert statuses(release, replaced) == statuses(release, removed) == {401}
        assert secrets(release) == before

    check()
    step("roll back")
    release.rollback(1)
    check()


def rollback_when_down() -> None:
    create_volumes(3)
    release = Release("carillon-down", {})
    release.upgrade()
    records = release.fill()
    step("without the check, a mistyped setting stops all nodes")
    release.upgrade(wait=False, hooks={"check": False}, config={"limit": {"keys": 5000}})
    release.delete_pods()
    wait_for("crashes", lambda: [container(pod).get("restartCount", 0) > 0 for pod in release.pods()] == [True] * 3)
    step("roll back")
    release.rollback(1)
    release.wait_until_healthy(3)
    assert release.records() == records

    step("a rollout that cannot start leaves the running nodes alone")
    before = release.uids()[:2]
    release.upgrade(wait=False, hooks={}, config={}, resources={"requests": {"cpu": 1000}})
    wait_for("a pending pod", lambda: [pod["status"]["phase"] for pod in release.pods()][2:] == ["Pending"])
    release.rollback(1)
    release.wait_until_healthy(3)
    assert release.uids()[:2] == before


def template_twice() -> None:
    create_volumes(3)
    release = Release("carillon-twice", {})
    release.apply_template()
    release.wait_until_healthy(3)
    before = secrets(release), release.uids()
    step("apply a second rendering")
    with refused("use-existing-secrets-with-helm-template", "field is immutable"):
        release.apply_template()
    assert (secrets(release), release.uids()) == before
    release.delete_pods(0)
    release.wait_until_healthy(3)
    deliver(release.api(), "after-second-apply", *release.simulator)


def from_previous_chart() -> None:
    repository = CHART.parents[2]
    if not (repository / ".git").exists():
        step("skipped: the previous chart is in the Git history")
        return
    run("git", "-C", repository, "archive", "-o", Path("previous.tar").resolve(), f"{PREVIOUS_RELEASE}:Deploy/helm")
    run("tar", "-xf", "previous.tar", "--one-top-level")
    previous, tag = Path("previous/carillon"), "previous" if os.environ.get("PREVIOUS_CARILLON") else "test"
    create_volumes(3)
    release = Release("carillon-old", {"image": {"tag": tag}})
    release.upgrade(previous)
    records, before = release.fill(), secrets(release)

    def check(event: str) -> None:
        release.wait_until_healthy(3)
        assert secrets(release) == before
        assert release.records() == records
        deliver(release.api(), event, *release.simulator, channel=event)

    step("an old pod that restarts while the rollout is stuck keeps its settings")
    read = ("kubectl", "exec", f"{release.name}-0", "--", "bash", "-c", 'echo "$(</etc/carillon/config/cluster.toml)"')
    settings = run(*read)
    run("helm", "upgrade", release.name, CHART, "--reuse-values", "--set", "image.tag=test,resources.requests.cpu=1000")
    wait_for("a pending pod", lambda: [pod["status"]["phase"] for pod in release.pods()][2:] == ["Pending"])
    # The kubelet refreshes a pod's volumes when the pod changes.
    run("kubectl", "annotate", "pod", f"{release.name}-0", "refreshed=true")
    run("kubectl", "exec", f"{release.name}-0", "--", "bash", "-c", "kill 1")

    def has_restarted() -> bool:
        status = container(release.pods()[0])
        return status["restartCount"] == 1 and status["ready"]

    wait_for("the restart", has_restarted)
    assert "identify_cards = true" in settings
    assert run(*read) == settings

    step("upgrade with --reuse-values, which leaves out the new defaults")
    release.set("resources.requests.cpu=100m")
    check("upgraded")
    step("back to the previous chart by a rollback, and forward again")
    if tag == "test":  # an older binary may refuse the data
        release.rollback(1)
        check("rolled-back")
    release.upgrade(image={"tag": "test"})
    check("upgraded-again")


def from_older_chart() -> None:
    older = Path(shutil.copytree(CHART, "older"))
    description = older / "Chart.yaml"
    description.write_text(re.sub(r"(?m)^version: .*", "version: 0.9.0", description.read_text()))
    create_volumes(3)
    release = Release("carillon-older", {})
    release.upgrade(older)
    records, pods = release.fill(), release.uids()
    step("the roll is refused")
    with refused("upgrade to 0.10 first", "--replicas=0"):
        release.upgrade()
    assert release.uids() == pods
    step("stop all nodes, and upgrade")
    run("kubectl", "scale", "statefulset", release.name, "--replicas=0")
    wait_for("the nodes to stop", lambda: not release.pods())
    release.upgrade()
    release.wait_until_healthy(3)
    assert release.records() == records
