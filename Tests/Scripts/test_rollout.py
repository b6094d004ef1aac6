"""Which pods the chart's rollout Job deletes, given what the Kubernetes API returns at each of its looks."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "Deploy/helm/carillon/files/rollout.sh"
STATEFUL_SET = {
    "kind": "StatefulSet",
    "metadata": {"generation": 2},
    "spec": {"replicas": 3},
    "status": {"observedGeneration": 2, "updateRevision": "new"},
}
# These stand in for the API server and the clock. Each sleep leads to the next look.
TOOLS = {
    "curl": """#!/bin/bash
url=${*: -1} look=$(<look)
if [[ $* == *DELETE* ]]; then echo "$look ${url##*/}" >>deleted; fi
cat "$look.${url##*/}"
""",
    "sleep": """#!/bin/bash
echo $(($(<look) + 1)) >look
""",
}


def pod(revision="old", runs=True, has_probe=True):
    node = {"name": "carillon", "readinessProbe": {} if has_probe else None}
    status = {"name": "carillon", "started": runs, "state": {"running" if runs else "waiting": {}}}
    return {
        "kind": "Pod",
        "metadata": {"uid": "1", "labels": {"controller-revision-hash": revision}},
        "spec": {"containers": [{"name": "sidecar"}, node]},
        "status": {"containerStatuses": [{"name": "sidecar", "started": True, "state": {"running": {}}}, status]},
    }


def deletions(*looks):
    """Returns the number of the look and the pod of each deletion. After the last look, all pods are new."""
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        for tool, text in (TOOLS | {"look": "0", "deleted": ""}).items():
            (directory / tool).write_text(text)
            (directory / tool).chmod(0o755)
        for look, pods in enumerate([*looks, [pod("new")] * 3]):
            (directory / f"{look}.c").write_text(json.dumps(STATEFUL_SET))
            for index, item in enumerate(pods):
                named = item | {"metadata": item["metadata"] | {"name": f"c-{index}"}}
                (directory / f"{look}.c-{index}").write_text(json.dumps(named))
        server = {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "1"}
        environment = os.environ | server | {"PATH": f"{directory}:{os.environ['PATH']}"}
        command = ["bash", SCRIPT, "default", "c", "60"]
        subprocess.run(command, cwd=directory, env=environment, check=True, capture_output=True)
        return (directory / "deleted").read_text().splitlines()


class Rollout(unittest.TestCase):
    def test_running_nodes_behind_a_sidecar_stay(self):
        self.assertEqual(deletions(*[[pod()] * 3] * 3, [pod(), pod(), pod("new")]), [])

    def test_pods_that_run_no_node_go_at_once(self):
        self.assertEqual(deletions([pod(has_probe=False)] * 3), ["0 c-0", "0 c-1", "0 c-2"])

    def test_one_crashed_pod_goes_after_ten_seconds_and_the_rest_once_that_starts(self):
        crashed = pod(runs=False)
        looks = [[crashed] * 3] * 3 + [[crashed, crashed, pod("new", runs=runs)] for runs in (False, True)]
        self.assertEqual(deletions(*looks), ["2 c-2", "4 c-0", "4 c-1"])
