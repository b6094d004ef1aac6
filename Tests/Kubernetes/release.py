"""Drives a Helm release with the tools that an operator uses."""

import base64
import contextlib
import json
import os
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from producer import API

CHART = Path(__file__).resolve().parents[2] / "Deploy/helm/carillon"
CARILLON = os.environ.pop("CARILLON_BINARY")


def run(*command: str | Path, stdin: str = "", env: dict[str, str] | None = None) -> str:
    result = subprocess.run(
        command, input=stdin, env=os.environ | (env or {}), capture_output=True, text=True, timeout=200, check=False
    )
    if result.returncode:
        line = " ".join(map(str, command))
        raise RuntimeError(f"{line} exited with status {result.returncode}:\n{result.stdout}{result.stderr}")
    return result.stdout


def get(*arguments: str) -> Any:
    return json.loads(run("kubectl", "get", "-o", "json", *arguments))


def secret(name: str) -> dict[str, str]:
    return {key: base64.b64decode(value).decode() for key, value in get("secret", name)["data"].items()}


def create_secret(name: str, data: dict[str, str]) -> None:
    manifest = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}
    run("kubectl", "create", "-f", "-", stdin=json.dumps(manifest))


def wait_for(what: str, condition: Callable[[], object], seconds: int = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(1)


class Release:
    def __init__(self, name: str, values: dict[str, Any]) -> None:
        self.name = name
        self.selector = f"--selector=app.kubernetes.io/instance={name},app.kubernetes.io/component=node"
        self._values = {"image": {"tag": "test"}} | values

    def upgrade(self, **changes: Any) -> None:
        self._values |= changes
        options = ["--install", "--wait", "--timeout", "3m", "-f", "-"]
        run("helm", "upgrade", self.name, CHART, *options, stdin=json.dumps(self._values))

    def apply_template(self) -> None:
        manifests = run("helm", "template", self.name, CHART, "--no-hooks", "-f", "-", stdin=json.dumps(self._values))
        run("kubectl", "apply", "-f", "-", stdin=manifests)

    def pods(self) -> list[Any]:
        return get("pods", self.selector)["items"]

    def delete_pods(self) -> None:
        """kubectl's own wait can hang when a replacement has the same name, so this compares UIDs."""
        old = {pod["metadata"]["uid"] for pod in self.pods()}
        run("kubectl", "delete", "pods", self.selector, "--wait=false")
        wait_for("the pods to stop", lambda: old.isdisjoint(pod["metadata"]["uid"] for pod in self.pods()))

    def wait_until_healthy(self, count: int) -> None:
        def is_ready() -> bool:
            containers = [pod["status"].get("containerStatuses", [{}])[0] for pod in self.pods()]
            assert not any(container.get("restartCount") for container in containers), f"a node exited: {containers}"
            return [container.get("ready") for container in containers] == [True] * count

        wait_for(f"{count} ready pods", is_ready)
        self.exec("rebalance", "--wait")
        self.exec("status", "--exit-when-healthy")

    def exec(self, *arguments: str) -> str:
        return run("kubectl", "exec", f"{self.name}-0", "--", "carillon", *arguments)

    def api(self, app: str, token: str) -> API:
        return API(get("service", self.name)["spec"]["clusterIP"], app, token)

    @contextlib.contextmanager
    def port_forward(self, token: str) -> Iterator[Callable[..., str]]:
        """Yields a function that runs the CLI with only a URL and a token."""
        env = {"CARILLON_URL": "http://127.0.0.1:7781", "CARILLON_TOKEN": token}
        command = ["kubectl", "port-forward", f"service/{self.name}", "7781"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as forward:
            try:
                assert forward.stdout and forward.stdout.readline().startswith("Forwarding")
                yield lambda *arguments: run(CARILLON, *arguments, env=env)
            finally:
                forward.terminate()
