"""Drives a Helm release with the tools that an operator uses."""

import base64
import contextlib
import json
import os
import socket
import subprocess
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from producer import API, update

CHART = Path(__file__).resolve().parents[3] / "Deploy/helm/carillon"
CARILLON = os.environ.pop("CARILLON_BINARY")


def step(name: str) -> None:
    print(f"{time.strftime('%H:%M:%S', time.gmtime())} {name}")


def run(*command: str | Path, stdin: str = "", env: dict[str, str] | None = None, status: int = 0) -> str:
    result = subprocess.run(
        command, input=stdin, env=os.environ | (env or {}), capture_output=True, text=True, timeout=400, check=False
    )
    if result.returncode != status:
        line = " ".join(map(str, command))
        raise RuntimeError(f"{line} exited with status {result.returncode}:\n{result.stdout}{result.stderr}")
    return result.stdout


@contextlib.contextmanager
def refused(*texts: str) -> Iterator[None]:
    """Expects a command in the block to fail, and to print the texts."""
    try:
        yield
    except RuntimeError as error:
        output = str(error).partition("\n")[2]
        assert all(text in output for text in texts), f"expected {texts} in: {error}"
    else:
        raise AssertionError(f"expected a refusal with {texts}")


def get(*arguments: str) -> Any:
    return json.loads(run("kubectl", "get", "-o", "json", *arguments))


def secret(name: str) -> dict[str, str]:
    return {key: base64.b64decode(value).decode() for key, value in get("secret", name)["data"].items()}


def apply(*objects: Any) -> None:
    run("kubectl", "apply", "-f", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def write_secret(name: str, data: dict[str, str]) -> None:
    encoded = {key: base64.b64encode(value.encode()).decode() for key, value in data.items()}
    apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "data": encoded})


def create_volumes(count: int, storage_class: str = "") -> None:
    """Local volumes obey fsGroup, unlike hostPath. They are not recycled."""
    Path("/var/lib/volumes").mkdir(exist_ok=True)
    anywhere = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}

    def volume() -> Any:
        path = tempfile.mkdtemp(dir="/var/lib/volumes")
        spec = {
            "capacity": {"storage": "100Gi"},
            "accessModes": ["ReadWriteOnce"],
            "storageClassName": storage_class,
            "local": {"path": path},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [anywhere]}},
        }
        return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": str(uuid.uuid4())}, "spec": spec}

    apply(*(volume() for _ in range(count)))


def create_storage_class(name: str, volumes: int) -> None:
    """Like those of cloud providers, it binds a claim when a pod uses it, and lets claims grow."""
    kind = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": name}}
    options = {"volumeBindingMode": "WaitForFirstConsumer", "allowVolumeExpansion": True}
    apply(kind | options | {"provisioner": "kubernetes.io/no-provisioner"})
    create_volumes(volumes, name)


def wait_for(what: str, condition: Callable[[], object], seconds: int = 180) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(1)


def is_routed(address: str) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex((address, 7781)) == 0


def deliver(api: API, event: str, *simulator: str, channel: str = "match") -> None:
    """Publishes to a channel, and waits until a simulated phone shows the event."""
    status, document = api.call(f"channels/{channel}/events", update(event), event)
    assert status == 202, document
    wait_for(f"{event} on the phone", lambda: event in run(*simulator, "apns-simulator", "state"), 60)


def devices_csv(numbers: range) -> str:
    rows = "".join(f"user-{number},phone,{number:064x}\n" for number in numbers)
    return "user_id,device_id,push_to_start_token\n" + rows


def container(pod: Any) -> Any:
    return pod["status"].get("containerStatuses", [{}])[0]


class Release:
    """The name must contain "carillon", so that the chart's resources are named after it."""

    def __init__(self, name: str, values: dict[str, Any]) -> None:
        self.name = name
        self.selector = f"--selector=app.kubernetes.io/instance={name},app.kubernetes.io/component=node"
        self.simulator = ["kubectl", "exec", f"deployment/{name}-simulator", "--", "carillon"]
        self._values = {"image": {"tag": "test"}} | values

    def upgrade(self, chart: Path = CHART, wait: bool = True, **changes: Any) -> None:
        """Forgets the changes if the upgrade fails."""
        options = ["--install", "--timeout", "5m", "-f", "-", *["--wait"] * wait]
        run("helm", "upgrade", self.name, chart, *options, stdin=json.dumps(self._values | changes))
        self._values |= changes

    def set(self, assignment: str) -> None:
        """Upgrades as the manual does in an outage. A later call of upgrade() does not know this value."""
        run("helm", "upgrade", self.name, CHART, "--reuse-values", "--set", assignment)
        self.wait_for_rollout()

    def wait_for_rollout(self) -> None:
        """Helm's --wait fails at once if a pod is crashing."""
        run("kubectl", "rollout", "status", f"statefulset/{self.name}", "--timeout", "5m")

    def revision(self) -> int:
        return json.loads(run("helm", "history", self.name, "-o", "json"))[-1]["revision"]

    def rollback(self, revision: int) -> None:
        run("helm", "rollback", self.name, str(revision))
        self.wait_for_rollout()

    def template(self, *options: str, **changes: Any) -> str:
        return run("helm", "template", self.name, CHART, *options, "-f", "-", stdin=json.dumps(self._values | changes))

    def apply_template(self, **changes: Any) -> None:
        self._values |= changes
        run("kubectl", "apply", "-f", "-", stdin=self.template("--no-hooks"))

    def uids(self) -> list[str]:
        return [pod["metadata"]["uid"] for pod in self.pods()]

    def pods(self) -> list[Any]:
        return get("pods", self.selector)["items"]

    def delete_pods(self, *ordinals: int) -> None:
        """Deletes all by default. kubectl's own wait can hang when a replacement has the same name."""
        pods = [pod["metadata"] for index, pod in enumerate(self.pods()) if index in ordinals or not ordinals]
        run("kubectl", "delete", "pods", *(pod["name"] for pod in pods), "--wait=false")
        wait_for("the pods to stop", lambda: {pod["uid"] for pod in pods}.isdisjoint(self.uids()))

    def wait_until_healthy(self, count: int) -> None:
        def is_ready() -> bool:
            containers = [container(pod) for pod in self.pods()]
            assert not any(status.get("restartCount") for status in containers), f"a node exited: {containers}"
            return [status.get("ready") for status in containers] == [True] * count

        wait_for(f"{count} ready pods", is_ready)
        self.exec("rebalance", "--wait")
        self.exec("status", "--exit-when-healthy")

    def exec(self, *arguments: str, ordinal: int = 0, stdin: str = "", status: int = 0) -> str:
        command = ["kubectl", "exec", *["-i"] * bool(stdin), f"{self.name}-{ordinal}", "--", "carillon", *arguments]
        return run(*command, stdin=stdin, status=status)

    def address(self, suffix: str = "") -> str:
        return get("service", self.name + suffix)["spec"]["clusterIP"]

    def token(self, owner: str = "producer.server") -> str:
        return secret(f"{self.name}-tokens")[owner]

    def api(self, app: str = "cricket", token: str = "") -> API:
        """kube-proxy routes a Service a moment after its first pod is ready, and refuses connections until then."""
        address = self.address()
        wait_for("the Service's route", lambda: is_routed(address), 30)
        return API(address, app, token or self.token())

    def load_devices(self, numbers: range) -> None:
        self.exec("import", "-", "--app", "cricket", stdin=devices_csv(numbers))

    def records(self) -> list[Any]:
        """The devices and states in an export, without what a restore may change."""
        lines = [json.loads(line) for line in self.exec("export").splitlines()]
        devices = {(line["user"], line["tokens"][0]["token"]) for line in lines if line["type"] == "device"}
        states = {(line["activity"], line["newest"]["payload"]) for line in lines if "activity" in line}
        return sorted(devices | states)

    def fill(self, devices: int = 2000) -> list[Any]:
        """Stores devices and activities, and returns their records."""
        self.load_devices(range(devices))
        api = self.api()
        for name in (f"ride-{number}" for number in range(50)):
            status, document = api.call(f"activities/{name}/events", update(name), name)
            assert status == 202, document
        records = self.records()
        assert len(records) == devices + 50, len(records)
        return records

    @contextlib.contextmanager
    def port_forward(self, token: str) -> Iterator[Callable[..., str]]:
        """Yields a function that runs the CLI with only a URL and a token."""
        env = {"CARILLON_URL": "http://127.0.0.1:7781", "CARILLON_TOKEN": token}
        command = ["kubectl", "port-forward", f"service/{self.name}", "7781"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as forward:
            try:
                assert forward.stdout and forward.stdout.readline().startswith("Forwarding")
                yield lambda *arguments, stdin="": run(CARILLON, *arguments, stdin=stdin, env=env)
            finally:
                forward.terminate()
