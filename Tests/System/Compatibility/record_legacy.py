"""Records data directories with Carillon 0.1: record_legacy.py BINARY_OF_0.1 CURRENT_BINARY. Needs pyzmq.

The nodes are 0.1's, and the simulator is the current one. The nodes are killed while events are unsent.
"""

import json
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import zmq
import zmq.auth
from harness import Cluster, wait_for
from legacy_data import DELAY_SECONDS, RELEASE, STARTED, UPDATED, add_phones, update_configuration
from stored_data import ALERT, payload


class Producer:
    def __init__(self, cluster: Cluster) -> None:
        keys = cluster.directory / "data/keys"
        self._sequence: int = 0
        self._socket: zmq.Socket[bytes] = cluster.enter_context(zmq.Context.instance().socket(zmq.DEALER))
        self._socket.rcvtimeo = 60_000
        own = zmq.auth.load_certificate(keys / "producer/scores.key_secret")
        self._socket.curve_publickey, self._socket.curve_secretkey = own
        self._socket.curve_serverkey, _ = zmq.auth.load_certificate(keys / "node/n1.key")
        self._socket.connect("tcp://{}:{}".format(*cluster.address("n1", "PRODUCERS")))
        self.ask("hello")

    def ask(self, command: str, body: Any = None, **fields: Any) -> Any:
        self._sequence += 1
        header = {"command": command, "seq": self._sequence, "app": "cricket", **fields}
        self._socket.send_multipart([b"CRL1", *(json.dumps(part).encode() for part in (header, body) if part)])
        while (response := json.loads(self._socket.recv_multipart()[1])).get("seq") != self._sequence:
            pass
        if "retry_ms" in response:
            time.sleep(response["retry_ms"] / 1000)
            return self.ask(command, body, **fields)
        if response["command"] == "nack":
            raise AssertionError(f"{header}: {response}")
        return response

    def deliver(self, body: Any, key: dict[str, str], **fields: Any) -> None:
        self.ask("publish", body, **key, **fields)
        wait_for("delivery", lambda: self.ask("status", **key, id=fields["id"])["outcome"] == "apns_accepted")


def alerting(counter: int) -> dict[str, Any]:
    return {"aps": payload(counter)["aps"] | {"alert": ALERT}}


def write_sent(producer: Producer, tokens: dict[str, str]) -> None:
    for name, storage in [("7", "newest"), ("8", "none")]:
        producer.ask("channel", action="create", channel=f"match/{name}", storage=storage)
    for name in [name for name in UPDATED if name != "late"]:
        producer.ask("register", token=tokens[name], activity=f"match/{name}", user="ann", device=name)
    for name in STARTED:
        producer.ask("register", token=tokens[name], kind="start", attributes_type="Order", user=name, device="phone")
    producer.ask("register", token=tokens["ordinary"], kind="ordinary", user="started", device="phone")
    producer.deliver(payload(1), {"activity": "match/sent"}, id="first", revision=6)
    producer.deliver(alerting(2), {"activity": "match/sent"}, id="second", revision=7)
    producer.deliver(alerting(3), {"channel": "match/8"}, id="goal", important=True)
    producer.deliver(payload(4, "start"), {"activity": "match/started"}, id="start", event="start", user="started")
    producer.ask("publish", alerting(5), activity="match/late", id="early")


def write_unsent(producer: Producer, tokens: dict[str, str]) -> None:
    later = {"not_before_ms": (int(time.time()) + DELAY_SECONDS) * 1000, "id": "later"}
    producer.ask("unregister", token=tokens["removed"], activity="match/removed")
    producer.ask("register", token=tokens["late"], activity="match/late")
    producer.ask("publish", payload(6), channel="match/7", id="unsent")
    producer.ask("publish", payload(7), activity="match/unsent", id="unsent")
    producer.ask("publish", payload(8, "end"), activity="match/ended", id="unsent")
    producer.ask("publish", alerting(9), activity="match/scheduled", **later)
    producer.ask("publish", payload(10, "start"), activity="match/unstarted", event="start", user="unstarted", **later)


def record(old: Path, current: Path, nodes: int) -> None:
    settings = subprocess.check_output([old, "config", "default", "--nodes", str(nodes)])
    (RELEASE / f"cluster-{nodes}.toml").write_bytes(settings)
    with Cluster(current, RELEASE, nodes) as cluster:
        update_configuration(cluster)
        tokens = add_phones(cluster)
        cluster.create_keys()
        (cluster.directory / "cluster.toml").write_bytes(settings)
        cluster.use_first_release(old)
        cluster.start_nodes("PRODUCERS")
        producer = Producer(cluster)
        write_sent(producer, tokens)
        # The single node gets enough log entries for a snapshot. Of three nodes, the last falls behind.
        for _ in range(260 if nodes == 1 else 1):
            for action in ("create", "delete"):
                producer.ask("channel", action=action, channel="match/deleted")
        cluster.stop([*cluster.names[2:], "simulator"], kill=True)
        write_unsent(producer, tokens)
        sent = json.loads(cluster.run("get --app cricket --activity match/sent -o json --node n1"))
        facts = {"recorded_at": int(time.time()), "sent": sent}
        cluster.stop(cluster.names, kill=True)
        (RELEASE / f"stored-{nodes}.json").write_text(json.dumps(facts, indent=1) + "\n")
        archive = RELEASE / f"stored-{nodes}.tar.xz"
        subprocess.run(["tar", "-cJf", archive, "-C", cluster.directory / "data", *cluster.names], check=True)


if __name__ == "__main__":
    for count in (1, 3):
        record(Path(sys.argv[1]), Path(sys.argv[2]), count)
