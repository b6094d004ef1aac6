"""Production values with existing Secrets, and the replacement of an APNs key."""

import contextlib
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness.waiting import accepts_connections
from release import CARILLON, Release, create_volumes, deliver, run, step, wait_for, write_secret

HOST = "10.200.0.1"
SIMULATOR = [CARILLON, "--config", "apple.toml"]


def create_key_secrets(name: str, producer_days: int = 365) -> dict[str, str]:
    """Creates the flat Secrets NAME-keys and NAME-tokens as Docs/Kubernetes.md describes, and returns the tokens."""

    def create(role: str, *arguments: str) -> dict[str, str]:
        return json.loads(run(CARILLON, "keys", "new", "-o", "json", "--dir", name, "--role", role, *arguments))

    create("node", "cluster")
    days = {"admin.ops": 365, "reader.backup-job": 365, "producer.server": producer_days}
    tokens = {owner: create(*owner.split("."), "--http", "--days", str(days[owner]))["token"] for owner in days}
    files = ["node.cluster.key", "node.cluster.key_secret", *(f"{owner}.token" for owner in tokens)]
    write_secret(f"{name}-keys", {file: Path(name, file.partition(".")[2]).read_text() for file in files})
    write_secret(f"{name}-tokens", tokens)
    return tokens


@contextlib.contextmanager
def apple(key_id: str) -> Iterator[None]:
    """A simulator outside the cluster stands in for Apple, and trusts one key."""
    socket = Path(f"/run/{key_id}.sock")
    Path("apple.toml").write_text(f"""
        config_version = 1
        node.unused = {{producers = "tcp://127.0.0.1:7701", data_dir = "unused"}}
        simulator = {{host = "{HOST}", credentials_dir = "apple", control_socket = "{socket}", followers = 1}}
        [app.ride]
        bundle_id = "com.example.ride"
        environment = "simulator"
        team_id = "ABCDE12345"
        key_id = "{key_id}"
        key_file = "apple/AuthKey_{key_id}.p8"
    """)
    with subprocess.Popen([*SIMULATOR, "apns-simulator", "--environment", "production"]) as simulator:
        try:
            wait_for("the simulator", lambda: accepts_connections(socket))
            yield
        finally:
            simulator.terminate()


def production() -> None:
    step("production values, existing Secrets and helm template")
    create_volumes(3)
    old_key = {"AuthKey_ABC123DEFG.p8": run("openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "group:P-256")}
    write_secret("apns", old_key)
    tokens = create_key_secrets("own")
    Path("apple").mkdir()
    Path("apple/AuthKey_ABC123DEFG.p8").write_text(*old_key.values())
    app = {"bundleId": "com.example.ride", "teamId": "ABCDE12345", "keyId": "ABC123DEFG", "existingSecret": "apns"}
    endpoints = {"send_host": HOST, "send_port": 7443, "manage_host": HOST, "manage_port": 7444}
    with apple("ABC123DEFG"):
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
        api = release.api("ride", tokens["producer.server"])
        deliver(api, "production-event", *SIMULATOR)
        print(release.exec("doctor"))

        step("replace the .p8")
        command = {"command": "add-key", "key": "NEW456GHIJ", "team": "ABCDE12345", "scope": "classic"}
        run(*SIMULATOR, "apns-simulator", "control", json.dumps(command))
        new_key = {"AuthKey_NEW456GHIJ.p8": Path("apple/AuthKey_NEW456GHIJ.p8").read_text()}
        write_secret("apns", old_key | new_key)
        release.apply_template(apps={"ride": app | {"keyId": "NEW456GHIJ"}})
        release.wait_for_rollout()
        release.wait_until_healthy(3)
        release.exec("doctor")
        deliver(api, "with-both-keys", *SIMULATOR)
    step("revoke the old .p8")
    write_secret("apns", new_key)
    Path("apple/AuthKey_ABC123DEFG.p8").unlink()
    with apple("NEW456GHIJ"):
        release.exec("doctor", "--skip", "cluster")
        # This simulator does not know the channels of the first.
        deliver(api, "with-the-new-key", *SIMULATOR, channel="final")
