"""Operates the chart. cluster.sh runs this as `scenarios.py DIRECTORY short|all|NAME...`."""

import json
import os
import subprocess
import sys
import traceback

import alerts
import backups
import outages
import plans
import production
import routine
import setups
import upgrades
from release import run, step

SCENARIOS = {
    scenario.__name__: scenario
    for scenario in (
        routine.routine,
        production.production,
        setups.tls,
        setups.single_pod,
        setups.larger_volumes,
        backups.backup_and_restore,
        backups.lost_namespace,
        outages.lost_quorum,
        outages.out_of_memory,
        plans.plans_after_lost_quorum,
        plans.plans_after_restore,
        upgrades.mistyped_settings,
        upgrades.revoked_token,
        upgrades.rollback_when_down,
        upgrades.template_twice,
        upgrades.from_previous_chart,
        upgrades.from_older_chart,
        alerts.alerts,
    )
}


def remove_releases() -> None:
    for release in json.loads(run("helm", "list", "-o", "json")):
        run("helm", "uninstall", release["name"])
    run("kubectl", "delete", "statefulsets,deployments,cronjobs,jobs", "--all")
    run("kubectl", "delete", "pods", "--all", "--grace-period=1")


def main() -> None:
    directory, *names = sys.argv[1:]
    os.chdir(directory)
    known = SCENARIOS | {"short": lambda: routine.routine(is_short=True)}
    names = list(SCENARIOS) if names == ["all"] else names
    if unknown := set(names) - set(known):
        sys.exit(f"unknown scenario {', '.join(unknown)}; expected all, {', '.join(known)}")
    failed = []
    for index, name in enumerate(names):
        if index:
            remove_releases()
        step(f"-- {name}")
        try:
            known[name]()
        except (AssertionError, OSError, RuntimeError, subprocess.SubprocessError):
            failed.append(name)
            traceback.print_exc()
            for command in ("get pods -o wide", "logs --selector app.kubernetes.io/name=carillon --prefix --tail 15"):
                subprocess.run(["kubectl", *command.split()], check=False)
    step(f"{len(names) - len(failed)} of {len(names)} scenarios passed")
    if failed:
        sys.exit(f"failed: {', '.join(failed)}")


if __name__ == "__main__":
    main()
