"""Scheduled backups, and their restore as Docs/Kubernetes.md describes it."""

from release import CARILLON, Release, create_storage_class, create_volumes, deliver, get, refused, run, step, wait_for


def back_up(release: Release, job: str) -> None:
    run("kubectl", "create", "job", job, f"--from=cronjob/{release.name}-backup")
    run("kubectl", "wait", "--for=condition=complete", f"job/{job}", "--timeout=2m")


def in_restore_pod(*command: str) -> str:
    return run("kubectl", "exec", "job/restore", "--", *command)


def start_restore_pod(release: Release) -> None:
    run("kubectl", "create", "job", "restore", f"--from=cronjob/{release.name}-restore")
    run("kubectl", "wait", "--for=jsonpath={.status.ready}=1", "job/restore", "--timeout=2m")


def lose_all_volumes(release: Release) -> None:
    """Takes a release in maintenance, and leaves an empty cluster."""
    step("lose all data volumes, and restore")
    run("kubectl", "delete", "pvc", release.selector, "--wait=false")
    release.delete_pods()
    release.set("maintenance=false")
    release.wait_until_healthy(3)
    assert release.records() == []


def backup_and_restore() -> None:
    step("turn on backups in a running release")
    create_volumes(6)
    create_storage_class("late", 1)
    release = Release("carillon-saved", {})
    release.upgrade()
    records = release.fill(20_000)
    backup = {"enabled": True, "keep": 2, "storageClass": "late", "schedule": "0 0 29 2 *"}
    release.upgrade(backup=backup)

    step("the backup's token can only export")
    env = {"CARILLON_URL": f"http://{release.address()}:7781", "CARILLON_TOKEN": release.token("reader.backup-job")}
    run(CARILLON, "export", "own.ndjson", env=env)
    for command in ("import own.ndjson", "user erase user-1 --app cricket", "rebalance pause", "reload"):
        with refused("not-allowed"):
            run(CARILLON, *command.split(), env=env)
    with refused("not-allowed"):
        run(CARILLON, "export", env=env | {"CARILLON_TOKEN": release.token("reader.eyes")})

    step("three backups, the first by the schedule")
    release.upgrade(backup=backup | {"schedule": "* * * * *"})
    wait_for("a scheduled backup", lambda: get("cronjob", f"{release.name}-backup")["status"].get("lastSuccessfulTime"))
    release.upgrade(backup=backup)
    wait_for("the scheduled jobs", lambda: not get("cronjob", f"{release.name}-backup")["status"].get("active"))
    start_restore_pod(release)
    first = in_restore_pod("ls").split()[0]
    back_up(release, "second")
    back_up(release, "third")
    kept = in_restore_pod("ls").split()
    assert len(kept) == 2 and first < kept[0], (first, kept)

    step("a backup that fails deletes nothing")
    release.set("maintenance=true")
    run("kubectl", "create", "job", "failing", f"--from=cronjob/{release.name}-backup")
    wait_for("the backup to fail", lambda: get("job", "failing")["status"].get("failed"))
    assert in_restore_pod("ls").split() == kept
    run("kubectl", "delete", "job", "failing", "restore", "--cascade=foreground")

    lose_all_volumes(release)
    start_restore_pod(release)
    for job in ("empty-1", "empty-2", "empty-3"):
        back_up(release, job)
    last_good, kept = kept[-1], in_restore_pod("ls").split()
    assert len(kept) == 3 and kept[0] == last_good, kept
    assert "last backup of an earlier cluster" in run("kubectl", "logs", "job/empty-3")
    in_restore_pod("carillon", "import", last_good, "--dry-run")
    in_restore_pod("carillon", "import", last_good)
    assert release.records() == records

    step("a new installation finds the backups")
    run("kubectl", "delete", "job", "restore", "--cascade=foreground")
    run("helm", "uninstall", release.name)
    release.upgrade()
    start_restore_pod(release)
    assert in_restore_pod("ls").split() == kept


def enter_namespace(name: str) -> None:
    run("kubectl", "config", "set-context", "--current", "--namespace", name)


def lost_namespace() -> None:
    create_volumes(6)
    run("kubectl", "create", "namespace", "lost")
    enter_namespace("lost")
    try:
        release = Release("carillon-lost", {})
        release.upgrade()
        records, token, export = release.fill(), release.token(), release.exec("export")
        secrets = run("kubectl", "get", "secret", f"{release.name}-keys", f"{release.name}-tokens", "-o", "yaml")
        step("lose the namespace")
        run("kubectl", "delete", "namespace", "lost")

        step("restore the Secrets, the release and the data")
        run("kubectl", "create", "namespace", "lost")
        run("kubectl", "apply", "-f", "-", stdin=secrets)
        release.upgrade()
        release.wait_until_healthy(3)
        release.exec("import", "-", stdin=export)
        assert release.records() == records
        deliver(release.api(token=token), "with-the-old-token", *release.simulator)
    finally:
        enter_namespace("default")
        run("kubectl", "delete", "namespace", "lost", "--ignore-not-found")
