"""The chart's alerts and dashboard, with a real Prometheus that finds the pods through Kubernetes."""

import contextlib
import json
import os
import subprocess
import urllib.parse
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from backups import back_up
from outages import memory
from production import create_key_secrets
from release import Release, container, create_volumes, deliver, devices_csv, get, refused, run, step, wait_for

BACKUP_SECONDS = 40


def query(expression: str) -> list[Any]:
    with urllib.request.urlopen(
        "http://127.0.0.1:9090/api/v1/query?" + urllib.parse.urlencode({"query": expression})
    ) as response:
        return json.load(response)["data"]["result"]


def firing() -> set[str]:
    return {result["metric"]["alertname"] for result in query('ALERTS{alertstate="firing"}')}


def wait_for_alert(name: str) -> None:
    wait_for(name, lambda: name in firing())


@contextlib.contextmanager
def prometheus(release: Release) -> Iterator[None]:
    """Does what the Prometheus Operator would with the chart's resources. promtool tests the delays that this omits."""
    text = release.template(serviceMonitor={"enabled": True}, prometheusRule={"enabled": True})
    specs = {item["kind"]: item.get("spec") for item in yaml.safe_load_all(text) if item}
    for group in specs["PrometheusRule"]["groups"]:
        for rule in group["rules"]:
            rule.pop("for", None)
    (endpoint,) = specs["ServiceMonitor"]["endpoints"]
    selector = ",".join(f"{key}={value}" for key, value in specs["ServiceMonitor"]["selector"]["matchLabels"].items())
    discovery = {"role": "endpoints", "kubeconfig_file": os.environ["KUBECONFIG"]}
    names = {"targetLabel": "target_label", "sourceLabels": "source_labels"}
    job = {
        "job_name": "monitor",
        "kubernetes_sd_configs": [discovery | {"selectors": [{"role": "endpoints", "label": selector}]}],
        "relabel_configs": [
            {"action": "keep", "source_labels": ["__meta_kubernetes_endpoint_port_name"], "regex": endpoint["port"]},
            *({names.get(key, key): value for key, value in rule.items()} for rule in endpoint["relabelings"]),
        ],
    }
    intervals = {"scrape_interval": "3s", "evaluation_interval": "3s"}
    Path("rules.yaml").write_text(yaml.dump(specs["PrometheusRule"]))
    Path("prometheus.yaml").write_text(
        yaml.dump({"global": intervals, "rule_files": ["rules.yaml"], "scrape_configs": [job]})
    )
    options = ["--config.file=prometheus.yaml", "--storage.tsdb.path=/var/lib/prometheus"]
    command = ["prometheus", *options, "--web.listen-address=127.0.0.1:9090"]
    with open("log/prometheus.log", "w") as log, subprocess.Popen(command, stderr=log) as server:
        try:
            wait_for("Prometheus", lambda: "ready to receive web requests" in Path(log.name).read_text())
            wait_for("three targets", lambda: len(query("up == 1")) == 3)
            yield
        finally:
            server.terminate()


def check_dashboard(release: Release) -> None:
    (item,) = get("configmaps", "--selector=grafana_dashboard=1")["items"]
    for panel in json.loads(item["data"]["carillon.json"])["panels"]:
        for target in panel["targets"]:
            expression = target["expr"].replace("$job", f"default/{release.name}")
            wait_for(f"data in the panel {panel['title']}", lambda text=expression: query(text), 30)


def alerts() -> None:
    create_volumes(4)
    tokens = create_key_secrets("ending", producer_days=1)
    values = {
        "keys": {"existingSecret": "ending-keys", "adminToken": {"existingSecret": "ending-tokens"}},
        "backup": {"enabled": True, "schedule": "0 0 29 2 *", "alertAfterSeconds": BACKUP_SECONDS},
        "dashboard": {"enabled": True},
        "resources": memory(256),
    }
    release = Release("carillon-alerts", values)
    release.upgrade()
    release.wait_until_healthy(3)
    with prometheus(release):
        step("a token expires tomorrow")
        wait_for_alert("CarillonTokenExpires")
        assert not firing() & {"CarillonNodeMissing", "CarillonMemoryShort", "CarillonMemoryFull"}
        deliver(release.api(token=tokens["producer.server"]), "watched", *release.simulator)

        step("no backup, a backup, and then none for too long")
        wait_for_alert("CarillonBackupOld")
        back_up(release, "watched")
        wait_for("the backup alert to end", lambda: "CarillonBackupOld" not in firing())
        check_dashboard(release)
        wait_for_alert("CarillonBackupOld")

        step("devices fill the memory")
        # In a pod, the import's own memory would count against the node's limit.
        with release.port_forward(tokens["admin.ops"]) as cli, refused("memory"):
            cli("import", "-", "--app", "cricket", stdin=devices_csv(range(600_000)))
        wait_for_alert("CarillonMemoryShort")
        wait_for_alert("CarillonMemoryFull")
        assert not any(container(pod)["restartCount"] for pod in release.pods())

        step("one pod is pending, then all")
        run("kubectl", "cordon", "kube")
        try:
            release.delete_pods(2)
            wait_for("its target to go", lambda: len(query("up")) == 2)
            wait_for_alert("CarillonNodeMissing")
            assert "CarillonClusterGone" not in firing()
            release.delete_pods()
            wait_for_alert("CarillonClusterGone")
        finally:
            run("kubectl", "uncordon", "kube")
        wait_for(
            "the availability alerts to end", lambda: not firing() & {"CarillonClusterGone", "CarillonNodeMissing"}
        )
