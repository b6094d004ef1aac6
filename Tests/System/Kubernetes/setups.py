"""Other ways to set up a release: TLS, a single pod and larger volumes."""

import json
from pathlib import Path

from release import (
    Release,
    create_storage_class,
    create_volumes,
    deliver,
    get,
    refused,
    run,
    step,
    wait_for,
    write_secret,
)


def create_certificate(secret: str, host: str) -> None:
    """Writes a Secret like those of cert-manager. All certificates have the same CA, ca.crt."""
    request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "group:P-256", "-nodes"]
    if not Path("ca.crt").exists():
        run(*request, "-keyout", "ca.key", "-out", "ca.crt", "-subj", "/CN=test")
    extensions = ["-addext", f"subjectAltName=DNS:{host}", "-addext", "basicConstraints=CA:FALSE"]
    files = ["-CA", "ca.crt", "-CAkey", "ca.key", "-keyout", "leaf.key", "-out", "leaf.crt"]
    run(*request, *files, "-subj", "/CN=leaf", *extensions)
    names = {"tls.crt": "leaf.crt", "tls.key": "leaf.key", "ca.crt": "ca.crt"}
    write_secret(secret, {key: Path(file).read_text() for key, file in names.items()})


def tls() -> None:
    step("install with TLS on both listeners")
    create_volumes(4)
    host = "carillon-tls.default.svc"
    create_certificate("phones-tls", "push.example")
    create_certificate("api-tls", host)
    write_secret("jwt", {"current": run("openssl", "rand", "-hex", "32")})
    keys = {"cricket": [{"algorithm": "HS256", "existingSecret": "jwt", "secretKey": "current"}]}
    phones = {"enabled": True, "keys": keys, "tls": {"existingSecret": "phones-tls"}}
    release = Release("carillon-tls", {"tls": {"existingSecret": "api-tls"}, "phones": phones})
    release.upgrade()
    run("helm", "test", release.name, "--logs")
    release.wait_until_healthy(3)

    def curl(url: str, address: str, *options: str, token: str = "none") -> str:
        resolve = ["--resolve", f"{url.split('/')[2]}:{address}", "--cacert", "ca.crt"]
        output = ["-sS", "-o", "/dev/null", "-w", "%{http_code}\n%{certs}"]
        return run("curl", url, *resolve, *output, *options, "-H", "@-", stdin=f"Authorization: Bearer {token}")

    def publish(scheme: str = "https") -> str:
        event = json.dumps({"aps": {"event": "update", "content-state": {"value": "over-tls"}}})
        url = f"{scheme}://{host}:7781/v1/apps/cricket/channels/match/events"
        return curl(url, release.address(), "--json", event, "-H", "Idempotency-Key: 1", token=release.token())

    assert publish().startswith("202")
    wait_for("the event on the phone", lambda: "over-tls" in run(*release.simulator, "apns-simulator", "state"))
    with refused("curl: (5"):  # 52 or 56: no response
        publish("http")
    url = "https://push.example:7771/v1/apps/cricket/devices"
    assert curl(url, release.address("-phones"), "--json", "{}").startswith("401")

    step("renew the certificate")
    before = release.uids()
    create_certificate("api-tls", host)
    renewed = Path("leaf.crt").read_text().strip()
    for pod in release.pods():
        address = pod["status"]["podIP"]
        wait_for("the new certificate", lambda at=address: renewed in curl(f"https://{host}:7781/v1/status", at))
    assert release.uids() == before

    step("scale, with hooks over TLS")
    release.upgrade(replicaCount=4)
    release.wait_until_healthy(4)


def single_pod() -> None:
    step("install one pod")
    create_volumes(3)
    release = Release("carillon-staging", {"replicaCount": 1})
    release.upgrade()
    run("helm", "test", release.name, "--logs")
    deliver(release.api(), "staging-event", *release.simulator)
    records = release.fill()
    step("upgrade and roll back")
    release.upgrade(config={"reader": {"wall": {}}})
    release.rollback(1)
    release.wait_until_healthy(1)
    assert release.records() == records
    step("grow to three pods")
    release.upgrade(replicaCount=3)
    release.wait_until_healthy(3)
    release.exec("status", "--may-stop", f"{release.name}-0")
    assert release.records() == records
    with refused("cannot be lowered to 1"):
        release.upgrade(replicaCount=1)


def larger_volumes() -> None:
    """The volumes have no CSI driver, so only the claims grow, and not their file systems."""
    create_storage_class("growing", 4)
    release = Release("carillon-volumes", {"persistence": {"storageClass": "growing"}})
    release.upgrade()
    records, before = release.fill(), release.uids()
    larger = {"storageClass": "growing", "size": "20Gi"}
    step("an upgrade alone names the steps")
    with refused("--cascade=orphan"):
        release.upgrade(persistence=larger)
    step("resize the claims, orphan the pods and upgrade")
    for claim in run("kubectl", "get", "pvc", release.selector, "-o", "name").split():
        run("kubectl", "patch", claim, "-p", json.dumps({"spec": {"resources": {"requests": {"storage": "20Gi"}}}}))
    run("kubectl", "delete", "statefulset", release.name, "--cascade=orphan")
    release.upgrade(persistence=larger)
    release.upgrade(replicaCount=4)
    release.wait_until_healthy(4)
    claims = get("pvc", release.selector)["items"]
    assert [claim["spec"]["resources"]["requests"]["storage"] for claim in claims] == ["20Gi"] * 4
    assert release.uids()[:3] == before, "a pod was restarted"
    assert release.records() == records
