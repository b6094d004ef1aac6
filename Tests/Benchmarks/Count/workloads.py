"""The counted operations and their targets. After a change to a workload, earlier counts no longer compare."""

import base64
import contextlib
import hashlib
import hmac
import http.client
import shutil
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from callgrind import CALLGRIND, Cost, read_profile
from commands import run, wait_for
from configuration import PHONE_PORT, PHONE_SECRET
from mock_apns import APNS_PORT
from payloads import compact, token, update
from producer import Producer

AUDIENCE, DEVICES, ACTIVITIES = 4000, 2000, 2000


def audience(cluster):
    def publish(*scores):
        for score in scores:
            cluster.deliver("activities/match/events", update(score), f"goal-{score}", AUDIENCE)
    cluster.register("activities/match/tokens", lambda n: {"token": token("match", n)}, range(AUDIENCE))
    publish(1)
    return cluster.count(lambda: publish(2), lambda: publish(3, 4), 2 * AUDIENCE)


def start(cluster):
    payload = update(0, **{"event": "start", "attributes-type": "M", "attributes": {"match": 7}, "input-push-token": 1,
                           "alert": {"title": "Kick-off", "body": "Now"}})
    def publish(topic, devices):
        cluster.deliver(f"activities/{topic}/events?topic={topic}", payload, topic, devices)
    for topic, numbers in ("match", range(DEVICES)), ("warm", range(DEVICES, DEVICES + 300)):
        cluster.register("devices", lambda n, topic=topic: {
            "os_version": "17.6", "topics": [topic], "attributes_type": "M", "start_token": token("start", n),
        }, numbers)
    return cluster.count(lambda: publish("warm", 300), lambda: publish("match", DEVICES), DEVICES)


def small(cluster, at_a_time=500, activities=ACTIVITIES):
    producer = cluster.stack.enter_context(contextlib.closing(Producer(cluster.dir / "data/keys", APNS_PORT + 10)))
    def each(request, expected, step):
        for first in range(0, activities, step):
            goal = cluster.mock.requests + step * (expected == "ack")
            requests = [request(n, {"app": "a", "activity": f"order/{n}"}) for n in range(first, first + step)]
            producer.ask(requests, expected)
            wait_for(lambda goal=goal: cluster.mock.requests >= goal, "pushes")
    def publish(scores, step=at_a_time):
        for score in scores:
            each(lambda n, key, score=score: (key | {"command": "publish", "id": f"e{score}"}, update(score)),
                 "ack", step)
    each(lambda n, key: (key | {"command": "register", "token": token("order", n)},),
         "registered", min(250, activities))
    publish([1, 2], min(500, activities))
    return cluster.count(lambda: publish([3]), lambda: publish([4, 5]), 2 * activities)


def put(cluster, changes, activities=200):
    connection = cluster.stack.enter_context(cluster.connect())
    def poll(revision, score, expected):
        goal = cluster.mock.requests + activities * (expected != "unchanged")
        for n in range(activities):
            call = {"state": update(score)["aps"]["content-state"], "revision": revision, "users": [f"u{n}"],
                    "attributes_type": "M", "attributes": {"order": n}}
            headers = {"Authorization": "Bearer " + cluster.token, "Content-Type": "application/json"}
            connection.request("PUT", f"/v1/apps/a/activities/order-{n}", compact(call), headers)
            text = connection.getresponse().read().decode()
            if f'"{expected}"' not in text:
                sys.exit(text)
        wait_for(lambda: cluster.mock.requests >= goal, "pushes")
    def repeat(*revisions):
        for revision in revisions:
            poll(*((revision, revision, "updated") if changes else (1, 1, "unchanged")))
    for n in range(activities):
        cluster.register(f"activities/order-{n}/tokens", lambda n: {"token": token("order", n)}, [n])
    poll(1, 1, "opened")
    return cluster.count(lambda: repeat(2), lambda: repeat(3, 4), 2 * activities)


def registrations(cluster, batches=8, size=500):
    def register(names):
        for name in names:
            cluster.register(f"activities/{name}/tokens", lambda n, name=name: {"token": token(name, n)}, range(size))
        # The other nodes are asked about new tokens in rounds, which take 15 s on the slowed clock.
        time.sleep(35)
    matches = [f"match-{n}" for n in range(batches)]
    return cluster.count(lambda: register(["warm-1", "warm-2", "warm-3"]), lambda: register(matches), batches * size)


def phone_jwt(user):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")
    claims = {"app": "a", "sub": user, "device": "d", "exp": int(time.time()) + 3600, "activities": [f"order/{user}"]}
    message = encode(compact({"alg": "HS256"})) + b"." + encode(compact(claims))
    return (message + b"." + encode(hmac.digest(PHONE_SECRET.encode(), message, "sha256"))).decode()


def phones(cluster, count=300):
    connection = http.client.HTTPConnection("127.0.0.1", PHONE_PORT, timeout=120)
    cluster.stack.callback(connection.close)
    def register(numbers):
        for n in numbers:
            headers = {"Authorization": "Bearer " + phone_jwt(f"u{n}"), "Content-Type": "application/json"}
            body = compact({"token": token("order", n)})
            connection.request("POST", f"/v1/apps/a/activities/order%2Fu{n}/tokens", body, headers)
            response = connection.getresponse()
            text = response.read().decode()
            if response.status >= 300:
                sys.exit(text)
    return cluster.count(lambda: register(range(count, count + 50)), lambda: register(range(count)), count)


def csv_import(cluster):
    counts = []
    for rows in 1000, 4000:  # the difference leaves out startup
        lines = [f"u{n},d{n},{token('start', n)},18.2,2026-01-08T12:{n % 60:02}:00Z\n" for n in range(rows)]
        (cluster.dir / "devices.csv").write_text("user,device,start_token,os_version,updated_at\n" + "".join(lines))
        run(cluster.dir, *CALLGRIND, "--callgrind-out-file=import.out", cluster.binary, "import", "devices.csv",
            "--app", "a", "--dry-run")
        counts.append(read_profile(cluster.dir / "import.out")[2])
    return Cost("a dry run", 3000, {"import": counts[1] - counts[0]})


def h2load(home, keep):
    uris = [f"https://127.0.0.1:{APNS_PORT}/3/device/{token('t', n)}\n" for n in range(1000)]
    (home / "uris").write_text("".join(uris))
    (home / "body").write_bytes(compact(update(1, timestamp=1767225600)))
    headers = ["authorization: bearer " + hashlib.shake_128(b"").hexdigest(92), "apns-push-type: liveactivity",
               "apns-topic: com.example.a.push-type.liveactivity", "apns-priority: 5", "apns-expiration: 1767225600"]
    counts = []
    for requests in 1000, 4000:  # the difference leaves out startup and handshakes
        text = run(home, *CALLGRIND, "--callgrind-out-file=h2load.out", "h2load", "-n", str(requests), "-c", "4",
                   "-m", "250", "-i", "uris", "-d", "body", *(word for header in headers for word in ("-H", header)))
        if f"{requests} succeeded" not in text:
            sys.exit(text)
        counts.append(read_profile(home / "h2load.out")[2])
    if keep:
        shutil.copy(home / "h2load.out", keep)
    return Cost("4 connections of 250 streams", 3000, {"h2load": counts[1] - counts[0]})


@dataclass
class Workload:
    summary: str
    run: Callable[..., Cost]
    targets: dict[str, int] = field(default_factory=dict)  # the most that one operation should cost
    nodes: int = 1


WORKLOADS = {
    "A": Workload("one push of an update to an audience of 4,000 tokens",
                  audience, {"instructions": 27_000, "atomics": 140}),
    "B": Workload("the first start for one of a topic's 2,000 devices",
                  start, {"instructions": 55_000, "atomics": 280}),
    "C": Workload("one update to one of 2,000 single-token activities: ZeroMQ with CURVE, 500 events at a time",
                  small, {"instructions": 145_000, "atomics": 720}),
    "S": Workload("C with 100 activities and 10 events at a time, as at 1,000 events a second",
                  lambda cluster: small(cluster, 10, 100)),
    "U": Workload("one unchanged put over HTTP, one at a time", lambda cluster: put(cluster, changes=False)),
    "P": Workload("one changed put over HTTP, one at a time", lambda cluster: put(cluster, changes=True)),
    "J": Workload("one update token from a phone with a JWT of its own, one at a time", phones),
    "I": Workload("one row of a CSV file, in the command that imports it", csv_import),
    "R3": Workload("one update token in batches of 500 over HTTP, on three nodes", registrations, nodes=3),
    "C3": Workload("C on three nodes, all of them summed",
                   small, {"instructions": 240_000, "atomics": 1_150}, nodes=3),
}
