"""Reading and erasing, and what all calls have in common: the queue, timeouts and the check of responses."""

import contextlib
import inspect
import json
import pydoc
import select
import socket
import threading
import tomllib
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from unittest import mock

import jwt
from carillon import AsyncCarillon, BatchError, Carillon, Channel, State, UnavailableError, events, sign_phone_jwt
from cases import BAD_INPUT, HTTP, START, Case, each, nodes
from harness import ROOT, Server, wait_for
from variants import AsyncHTTP, AsyncZeroMQ, SyncHTTP, SyncZeroMQ, TypeScript

TURNS = 64


class BusyServer(Server):
    request_queue_size = 1024

    def handle_error(self, *_):
        """Clients that time out close their connections."""


def ack(event_id):
    return 202, {}, json.dumps({"id": event_id, "status": 202, "answer": {"instance": 1}}).encode()


class Reading(Case):
    @each()
    def test_reads_the_state_and_funnel_and_erases_the_user(self, variant):
        client, name = variant.connect(), f"read/{variant.name} ü"
        self.assertEqual([client.state(name), client.funnel(name), client.state(Channel(name))], [None] * 3)
        self.assertIsNone(client.activity(name))
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        client.register_devices([{"user": name, "device": "d", "os_version": "18.2", "start_token": token}])
        client.start(name, {"step": 0}, **START, users=[name])
        wait_for("the card", lambda: nodes.card(phone))
        client.register_token(name, nodes.card(phone)["token"], user=name, device="d")
        wait_for("the funnel", lambda: client.funnel(name)["token_reported"] == 1)
        report = client.activity(name)
        self.assertEqual((report["state"], report["funnel"]["accepted"], report["scheduled"]), ("live", 1, []))
        self.assertEqual([(start["state"], start["reason"]) for start in report["starts"]], [("joined", "")])
        self.assertEqual({(entry["user"], entry["android"]) for entry in report["tokens"]}, {(name, False)})

        sent = client.update(name, {"step": 1}, revision=7)
        state = client.state(name)
        self.assertEqual((state.id, state.revision, state.ended, state.content_state), (sent.id, 7, False, {"step": 1}))
        client.end(name, None)
        self.assertEqual((client.state(name).ended, client.state(name).instance), (True, 1))

        self.assertEqual(client.erase_user(name), 1)
        wait_for("the erasure", lambda: client.list_devices(user=name)["devices"] == [] and not client.state(name))
        self.assertEqual(client.erase_user(name), 0)
        self.refused("bad-field", client.erase_user, "")

    @each()
    def test_reads_a_channel(self, variant):
        client, name = variant.connect(), f"read/{variant.name}"
        client.create_channel(name)
        client.update(Channel(name), {"step": 4})
        state = client.state(Channel(name))
        self.assertEqual((state.target, state.content_state), (Channel(name), {"step": 4}))

    def test_help_shows_real_signatures(self):
        for client in (Carillon, AsyncCarillon):
            for name, method in vars(client).items():
                if not name.startswith("_") and name != "close":
                    self.assertIn("timeout_s", inspect.signature(method).parameters, name)
                    self.assertEqual(inspect.iscoroutinefunction(method), client is AsyncCarillon)
            self.assertEqual(inspect.signature(client.state).return_annotation, State | None)
            self.assertRegex(pydoc.plain(pydoc.render_doc(client)), r"(?s)start\(\s*self,\s+activity: str.*?topics")
            self.assertNotRegex(pydoc.render_doc(client), r"Generator|kwargs|\*\*options")
        self.assertEqual(inspect.signature(events.start).parameters["instance"].default, 1)
        self.assertIn("stale_after_s", inspect.signature(events.at).parameters)


class Queue(Case):
    @each([AsyncHTTP, AsyncZeroMQ, TypeScript])
    def test_a_burst_succeeds(self, variant):
        names = [f"burst/{variant.name}/{number}" for number in range(400)]
        acks = variant.burst(variant.connect(), "update", [(name, {"step": 1}) for name in names])
        self.assertEqual([getattr(result, "target", result) for result in acks], names)

    def test_time_in_a_moving_queue_does_not_count(self):
        """Each request takes 0.25 s of the client's clock. calls.test.mjs does the same for TypeScript."""

        def respond(_):
            slots.append(limit.acquire(blocking=False))
            if len(slots) >= TURNS:
                full.set()
            full.wait(60)
            limit.release()
            return 200, {}, b'{"devices":0}'

        clock = SimpleNamespace(monotonic=lambda: 1 + len(slots) / 4)
        for kind in (SyncHTTP, AsyncHTTP):
            limit, slots, full = threading.Semaphore(TURNS), [], threading.Event()
            with kind(nodes) as variant, BusyServer(respond) as node, mock.patch("carillon._retries.time", clock):
                counts = variant.burst(variant.connect(nodes=node.url), "erase_user", [("a",)] * 4 * TURNS)
            self.assertEqual(counts, [0] * 4 * TURNS)
            self.assertTrue(all(slots), "too many requests at once")

    @each([AsyncHTTP, TypeScript])
    def test_an_outage_fails_the_whole_queue_in_one_timeout(self, variant):
        release = threading.Event()
        with BusyServer(lambda _: release.wait() and None) as node:
            errors = variant.burst(variant.connect(nodes=node.url, timeout_s=0.5), "update", [("a", {})] * 1000)
            release.set()
        self.assertEqual({type(error) for error in errors}, {UnavailableError})
        self.assertTrue(any("before it was sent" in str(error) for error in errors))

    @each([AsyncHTTP, TypeScript])
    def test_calls_that_wait_to_retry_do_not_block_the_others(self, variant):
        def respond(request):
            if json.loads(request[1])["user"] == "old":
                served.set()
            return (200, {}, b'{"devices":0}') if served.is_set() else (503, {}, json.dumps(problem).encode())

        served, problem = threading.Event(), {"code": "CRL-P136", "slug": "memory-limit", "retry_ms": 200}
        with BusyServer(respond) as node:
            counts = variant.burst(variant.connect(nodes=node.url), "erase_user", [("new",)] * TURNS + [("old",)])
        self.assertEqual(counts, [0] * (TURNS + 1))


class Requests(Case):
    @each(HTTP)
    def test_a_call_has_its_own_timeout(self, variant):
        release, batch = threading.Event(), [variant.library.events.update("a", {}) for _ in range(3)]
        with BusyServer(lambda _: release.wait() and None) as node:
            client = variant.connect(nodes=node.url, timeout_s=3600)
            self.fails(UnavailableError, client.update, "a", {}, timeout_s=0.3)
            self.fails(UnavailableError, client.erase_user, "a", timeout_s=0.3)
            self.assertEqual(len(self.fails(BatchError, client.publish, batch, timeout_s=0.3).errors), 3)
            self.fails(BAD_INPUT, client.topic_size, "a", timeout_s=0)
            release.set()

    @each(HTTP)
    def test_a_calls_timeout_ends_a_body_that_keeps_trickling(self, variant):
        def trickle():
            with listener.accept()[0] as connection, contextlib.suppress(OSError):
                connection.recv(65536)
                connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 1210\r\n\r\n")
                for _ in range(1200):
                    connection.sendall(b" ")
                    select.select([connection], [], [], 0.05)
                connection.sendall(b'{"size":1}')

        with socket.create_server(("127.0.0.1", 0)) as listener:
            threading.Thread(target=trickle, daemon=True).start()
            client = variant.connect(nodes=f"http://127.0.0.1:{listener.getsockname()[1]}")
            self.fails(UnavailableError, client.topic_size, "a", timeout_s=0.5)

    @each()
    def test_a_timeout_is_no_field_of_the_request(self, variant):
        client, name = variant.connect(timeout_s=0.001), f"timeout/{variant.name}"
        client.update(name, {"step": 1}, timeout_s=60)
        self.assertEqual(client.remove_devices(user=name, timeout_s=60), 0)
        self.assertEqual(client.list_devices(user=name, timeout_s=60)["devices"], [])

    @each(HTTP)
    def test_a_response_to_another_request_is_never_returned(self, variant):
        with BusyServer(lambda _: ack("other")) as proxy:
            name = f"crossed/{variant.name}"
            variant.connect(nodes=[proxy.url, nodes.urls[0]]).update(name, {"step": 1})
        self.assertEqual(len(proxy.requests), 1)
        self.assertEqual(variant.connect().state(name).content_state, {"step": 1})

    @each(HTTP)
    def test_a_silent_node_leaves_time_for_another(self, variant):
        with socket.create_server(("127.0.0.1", 0)) as silent, Server(lambda _: ack("1")) as other:
            urls = ["http://{}:{}".format(*silent.getsockname()), other.url]
            self.assertEqual(variant.connect(nodes=urls, timeout_s=6).update("a", {}, id="1").id, "1")

    @each(HTTP)
    def test_stays_with_a_node_that_waits_for_a_failover(self, variant):
        moving = 503, {}, json.dumps({"code": "CRL-P122", "slug": "shard-moves", "retry_ms": 1}).encode()
        responses = iter([moving, moving, ack("1")])
        with Server(lambda _: next(responses)) as node, Server(lambda _: ack("1")) as other:
            variant.connect(nodes=[node.url, other.url]).update("a", {}, id="1")
        self.assertEqual((len(node.requests), other.requests), (3, []))

    @each(HTTP)
    def test_sends_a_user_agent_with_the_version_of_the_package(self, variant):
        python = tomllib.loads((ROOT / "Sources/Clients/Python/pyproject.toml").read_text())["project"]
        typescript = json.loads((ROOT / "Sources/Clients/TypeScript/package.json").read_text())
        language, package = ("TypeScript", typescript) if isinstance(variant, TypeScript) else ("Python", python)
        with Server(lambda _: ack("1")) as node:
            variant.connect(nodes=node.url).update("a", {}, id="1")
        self.assertEqual(node.requests[0][2]["User-Agent"], f"carillon-client/{package['version']} ({language})")

    @each(HTTP)
    def test_sends_extra_headers_with_each_attempt(self, variant):
        headers = {"CF-Access-Client-Secret": "s3cret\n", "user-agent": "shop/1"}
        with Server(lambda _: (503, {}, b"")) as first, Server(lambda _: ack("1")) as second:
            variant.connect(nodes=[first.url, second.url], headers=headers).update("a", {}, id="1")
        for node in (first, second):
            sent = {name.lower(): value for name, value in node.requests[0][2].items()}
            self.assertEqual((sent["cf-access-client-secret"], sent["user-agent"]), ("s3cret", "shop/1"))
            self.assertEqual(sent["authorization"], f"Bearer {nodes.tokens['backend']}")

    @each(HTTP)
    def test_refuses_bad_headers_without_quoting_a_secret(self, variant):
        for name, value, cause in [
            ("X-Key", "s3cret\r\nX-Other: 1", "X-Key must be one line"), ("X-Key", None, "X-Key must be one line"),
            ("X-Key", "s3cretü", "ASCII"), ("X-Key: s3cret", "1", "invalid name"),
            ("authorization", "Basic s3cret", "carries the token"), ("content-type", "s3cret", "the client sets"),
        ]:
            message = str(self.fails(BAD_INPUT, variant.connect, headers={name: value}))
            self.assertIn(cause, message)
            self.assertNotIn("s3cret", message)

    @each([SyncZeroMQ])
    def test_zeromq_takes_no_headers(self, variant):
        self.assertIn("headers", str(self.fails(ValueError, variant.connect, headers={"X-Key": "1"})))

    @each([SyncHTTP, AsyncZeroMQ])
    def test_takes_a_timedelta_or_a_whole_float_for_a_number(self, variant):
        name, minute = f"durations/{variant.name}", timedelta(minutes=1)
        client = variant.connect(timeout_s=minute)
        for duration, expected_s in [(10 * minute, 600), (600.0, 600), (timedelta(seconds=0.2), 1)]:
            sent = client.update(name, {"step": 1}, stale_after_s=duration, instance=1.0, timeout_s=minute)
            state = client.state(name)
            self.assertAlmostEqual(state.payload["aps"]["stale-date"], state.stored_at_ms / 1000 + expected_s, delta=2)
        self.assertEqual(client.outcome(sent, wait_s=minute / 1000).id, sent.id)
        entry = events.at(datetime.now(UTC) + 60 * minute, end=True, dismiss_after_s=minute)
        client.update(name, {"step": 2}, timeline=[entry])
        self.assertEqual(len(client.list_activities(prefix=name, limit=1.0)["activities"]), 1)
        for duration in (0.5, timedelta(seconds=-0.2)):
            error = self.refused("bad-field", client.update, name, {"step": 3}, stale_after_s=duration)
            self.assertEqual(error.field, "stale_after_s")

    def test_a_jwt_takes_a_timedelta(self):
        token = sign_phone_jwt("k" * 32, app="a", user="u", device="d", ttl_s=timedelta(hours=2))
        claims = jwt.decode(token, "k" * 32, ["HS256"], audience="carillon")
        self.assertAlmostEqual(claims["exp"], datetime.now(UTC).timestamp() + 7200, delta=60)
