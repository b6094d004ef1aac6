"""Outages, and the ways out that Docs/Kubernetes.md describes."""

import json

from release import Release, container, create_volumes, deliver, refused, run, step, wait_for


def lose_quorum(release: Release) -> None:
    step("lose the volumes of the first two voters")
    run("kubectl", "delete", "pvc", *(f"data-{release.name}-{ordinal}" for ordinal in (0, 1)), "--wait=false")
    release.delete_pods(0, 1)


def recover_quorum(release: Release) -> tuple[str, int]:
    """Returns the output of `shard recover`, and the revision that was in maintenance."""
    wait_for("the empty nodes", lambda: [container(pod).get("started") for pod in release.pods()] == [True] * 3)
    wait_for("the diagnosis", lambda: f"survives on {release.name}-2" in release.exec("status", ordinal=2, status=5))

    step("stop the nodes, and recover from the third")
    release.set("maintenance=true")
    maintenance = release.revision()
    assert json.loads(release.exec("cluster", "recover", "-o", "json", ordinal=2, status=64))["copies"] > 0
    release.exec("cluster", "recover", "--accept-loss", "--stopped", f"{release.name}-0,{release.name}-1", ordinal=2)
    release.set("maintenance=false")
    output = release.exec("shard", "recover", "--all", "--accept-loss", ordinal=2)
    release.wait_until_healthy(3)
    return output, maintenance


def lost_quorum() -> None:
    create_volumes(5)
    release = Release("carillon-quorum", {})
    release.upgrade()
    records = release.fill()
    release.wait_until_healthy(3)
    lose_quorum(release)
    _, maintenance = recover_quorum(release)
    assert release.records() == records
    deliver(release.api(), "after-recovery", *release.simulator)

    step("a rollback does not stop the nodes again")
    before = release.uids()
    with refused("stops all nodes"):
        release.rollback(maintenance)
    assert release.uids() == before


def memory(mebibytes: int) -> dict[str, object]:
    return {"requests": {"cpu": "100m", "memory": "16Mi"}, "limits": {"memory": f"{mebibytes}Mi"}}


def run_out_of_memory(release: Release) -> None:
    """Lowers the limit below what the data needs, and recreates all pods."""

    def was_killed(pod: object) -> bool:
        return container(pod).get("lastState", {}).get("terminated", {}).get("reason") == "OOMKilled"

    release.upgrade(wait=False, resources=memory(48))
    release.delete_pods()
    wait_for("all nodes to be killed", lambda: [was_killed(pod) for pod in release.pods()] == [True] * 3)


def out_of_memory() -> None:
    create_volumes(3)
    release = Release("carillon-memory", {"resources": memory(1024)})
    release.upgrade()
    records = release.fill(150_000)
    step("all nodes run out of memory")
    run_out_of_memory(release)
    step("raise the limit")
    release.set("resources.limits.memory=1Gi")
    release.wait_until_healthy(3)
    assert release.records() == records
