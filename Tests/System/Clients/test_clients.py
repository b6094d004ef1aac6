"""Every client and transport against one cluster of real nodes. Tests/Scripts/libraries.sh installs and runs them."""

import asyncio
import json
import pickle
import queue
import signal
import ssl
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

from carillon import AsyncCarillon, BatchError, Carillon, Channel, RefusedError, UnavailableError, WebhookError
from carillon.zeromq import ZeroMQ
from cases import ALERT, BAD_INPUT, HTTP, START, Case, Log, each, nodes, stored
from nodes import APP, CREDIT, Nodes, Server, wait_for
from standardwebhooks import Webhook
from variants import VARIANTS, AsyncHTTP, AsyncZeroMQ, SyncHTTP, SyncZeroMQ, TypeScript


class Events(Case):
    @each()
    def test_a_phone_shows_a_whole_order(self, variant):
        client, order, user = variant.connect(), f"order/{variant.name} ü?#%/state", f"anna {variant.name}"
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        client.register_devices([{"user": user, "device": "d", "os_version": "18.2", "start_token": token}])
        ack = client.start(order, {"step": 0}, **START, users=[user], id='größe/"1"', relevance_score=5)
        outcome = client.outcome(ack, wait_s=30)
        self.assertEqual((outcome.target, outcome.id, outcome.outcome), (order, 'größe/"1"', "apns_accepted"))
        wait_for("the card", lambda: nodes.card(phone))
        self.assertEqual(nodes.card(phone)["attributes"]["driver"], "Zoë")
        client.register_token(order, nodes.card(phone)["token"], user=user, device="d")

        state = {"step": 1, "eta": datetime(2026, 9, 21, 14, 13, 20, 500_000, UTC), "photo": b"\xff\0"}
        outcome = client.outcome(client.update(order, state, priority=10, stale_after_s=600), wait_s=30)
        self.assertEqual((outcome.final, outcome.destinations, outcome.reached), (True, 1, 1))
        wait_for("the update", lambda: nodes.card(phone)["state"]["step"] == 1)
        self.assertEqual(nodes.card(phone)["state"], {"step": 1, "eta": 1790000000.5 - 978307200, "photo": "/wA="})
        self.assertAlmostEqual(nodes.card(phone)["stale_at_ms"] / 1000, time.time() + 600, delta=90)

        client.end(order, None, dismiss_after_s=0)
        wait_for("the end", lambda: nodes.card(phone)["status"] == "dismissed")
        self.refused("ended", client.start, order, {"step": 0}, **START, users=[user])
        self.assertEqual(client.update(order, {"step": 0}, begin=True).instance, 2)
        self.refused("ended", client.update, order, {"step": 1}, instance=1)
        self.assertEqual(client.update(order, {"step": 1}, instance=None).instance, 2)
        self.assertEqual(client.end(order, {"step": 2}, instance=2).instance, 2)

    @each()
    def test_an_android_phone_shows_an_order(self, variant):
        client, name = variant.connect(), f"android/{variant.name}"
        [token] = nodes.control("android-add")["tokens"]
        client.register_devices([{"user": name, "device": "d", "fcm_token": token}])
        [device] = client.list_devices(user=name)["devices"]
        self.assertEqual((device["platform"], [entry["kind"] for entry in device["tokens"]]), ("android", ["fcm"]))
        client.start(name, {"step": 0}, **START, users=[name])
        wait_for("the card", lambda: nodes.android_states(token) == [{"step": 0}])
        client.update(name, {"step": 1})
        wait_for("the update", lambda: nodes.android_states(token) == [{"step": 1}])

        nodes.control("android-swipe", token=token, activity=name)
        cards = nodes.control("android-phone", token=token)["cards"]
        client.register_devices([{"user": name, "device": "d", "cards": cards}])
        wait_for("the webhook", lambda: any(name.encode() in body for _, body, _ in nodes.receiver.requests))
        _, body, headers = next(request for request in nodes.receiver.requests if name.encode() in request[1])
        message = variant.library.verify_webhook(nodes.webhook_secret, body, headers)
        self.assertEqual((message["type"], message["data"]["platform"]), ("activity.dismissed", "android"))

    @each()
    def test_topics_and_channels(self, variant):
        client, name = variant.connect(), f"match/{variant.name}"
        channel_id = client.create_channel(name, storage="newest")
        self.assertEqual(client.create_channel(name, permanent=True), channel_id)
        self.assertEqual(client.create_channel(name), channel_id)
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        client.register_devices([{"device": name, "os_version": "18", "add_topics": [name], "start_token": token}])
        client.start(name, {"step": 0}, **START, topics=[name], channel_id=channel_id, localized_alerts={"de": ALERT})
        wait_for("the card", lambda: nodes.card(phone))
        self.assertEqual(nodes.card(phone)["channel"], channel_id)
        # The channel has its own timestamps, and a phone ignores one that is not after the start's.
        wait_for("the next second", lambda: time.time() > nodes.card(phone)["started_at_ms"] // 1000 + 1)
        outcome = client.outcome(client.update(Channel(name), {"step": 1}), wait_s=30)
        self.assertEqual((outcome.target, outcome.outcome), (Channel(name), "apns_accepted"))
        wait_for("the broadcast", lambda: nodes.card(phone)["state"] == {"step": 1})
        client.delete_channel(name)
        self.refused("unknown-channel", client.update, Channel("missing"), {"step": 1})

    @each()
    def test_a_late_or_repeated_event_cannot_win(self, variant):
        client, name = variant.connect(), f"late/{variant.name}"
        old, new = (variant.library.events.update(name, {"step": step}) for step in (1, 2))
        self.assertEqual([client.publish([new])[0].repeated for _ in range(2)], [False, True])
        self.assertEqual(self.fails(BatchError, client.publish, [old]).errors[0].slug, "superseded")
        now = datetime.now(UTC).replace(microsecond=0)
        self.refused("superseded", client.update, name, {"step": 3}, revision=now - timedelta(minutes=5))
        later = now + timedelta(hours=1)
        ack = client.update(name, {"step": 4}, revision=later, not_before=later, expires_at=later + timedelta(hours=1))
        self.assertFalse(client.outcome(ack, wait_s=0.1).final)
        client.update(name, {"step": 5}, revision=later)
        self.assertEqual(stored(name)["revision"], int(later.timestamp()) * 10**6)

    @each()
    def test_errors_and_warnings(self, variant):
        client, name = variant.connect(), f"lint/{variant.name}"
        error = self.refused("lint-failed", client.update, name, {"stp": 1})
        self.assertEqual(error.findings[0].rule, "schema-missing-key")
        self.assertRegex(str(error), "(?s)CRL-P105.*step")
        self.assertEqual(pickle.loads(pickle.dumps(error)).findings, error.findings)
        self.assertEqual(self.refused("bad-field", client.update, name, {"step": 1}, priority=7).field, "priority")
        self.refused("too-large", client.update, name, {"step": 1, "note": "x" * 5000})
        self.fails(RefusedError, client.update, name, {"step": 1, "note": "x" * 70_000})
        self.refused("unknown-app", variant.connect(app="missing").update, name, {"step": 1})
        error = self.fails((TypeError, RefusedError), client.update, name, {"step": 1}, importent=True)
        self.assertIn("importent", str(error))
        with Log() as lines:
            ack = client.update(name, {"step": 1, "eta": 1790000000})
        self.assertEqual([warning.rule for warning in ack.warnings], ["schema-date-epoch"])
        self.assertEqual(len([line for line in lines if name in line and "schema-date-epoch" in line]), 1)

    @each()
    def test_a_large_batch_keeps_its_order_and_reports_each_failure(self, variant):
        client, events, name = variant.connect(), variant.library.events, f"batch/{variant.name}"
        batch = [events.update(f"{name}/{index}", {"step": index, "note": "ü" * 1700}) for index in range(330)]
        batch += [events.update(name, {"step": 1}), events.update(name, {}), events.end(name, {"step": 2})]
        batch += [events.update(name, {"step": 3}, instance=2), events.update(Channel("missing"), {"step": 1})]
        error = self.fails(BatchError, client.publish, batch)
        slugs = {index: failure.slug for index, failure in error.errors.items()}
        self.assertEqual(slugs, {331: "lint-failed", 334: "unknown-channel"})
        self.assertIn("2 of 335 events failed. At index 331", str(error))
        self.assertEqual((len(error.acks), error.acks[329].target), (333, f"{name}/329"))
        self.assertEqual((stored(name)["instance"], stored(name)["version"]), (2, 3))
        self.assertEqual(client.publish([]), [])


class Cards(Case):
    @each()
    def test_a_card_is_scheduled_moved_ended_and_restarted(self, variant):
        client, name = variant.connect(), f"flight/{variant.name}"
        holder, later = {"user": name, "device": "d"}, datetime.now(UTC).replace(microsecond=0) + timedelta(hours=2)
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        client.register_devices([holder | {"start_token": token, "muted": True, "mute_topics": ["gate"]}])
        [device] = client.list_devices(user=name)["devices"]
        self.assertEqual((device["muted"], device["muted_topics"]), (True, ["gate"]))
        client.start(name, {"step": 0}, **START, users=[name], id="own", not_before=later)
        client.start(name, {"step": 0}, **START, topics=["crew"], id="crew", not_before=later)
        self.assertEqual(client.cancel_schedule(name, id="crew"), 1)
        [entry] = client.list_activities(prefix=name, status="scheduled")["activities"]
        starts = [(start["id"], start["not_before_ms"], start["recipients"]) for start in entry["scheduled"]]
        self.assertEqual(starts, [("own", later.timestamp() * 1000, [{"user": name, "device": ""}])])

        self.assertEqual(client.move_schedule(name, datetime.now(UTC)), 1)
        wait_for("the card", lambda: nodes.card(phone))
        first = nodes.card(phone)["attributes"]["carillon"]["generation"]
        self.assertEqual(client.end_cards(name, user=name), 1)
        verdict = client.check_card(name, **holder, generation=first)
        self.assertEqual(verdict, {"keep": False, "reason": "ended-by-producer"})
        self.refused("not-allowed", variant.connect("limited").restart_cards, name, **holder)
        self.assertEqual(client.restart_cards(name, **holder), 1)
        wait_for("the next card", lambda: nodes.card(phone)["attributes"]["carillon"]["generation"] > first)

    @each([SyncHTTP, AsyncZeroMQ, TypeScript])
    def test_pages_have_every_activity_of_all_nodes_once(self, variant):
        client, prefix = variant.connect(), f"page/{variant.name}/"
        names, found, cursor = [f"{prefix}{number:02}" for number in range(20)], [], None
        client.publish([variant.library.events.update(name, {"step": 1}) for name in names])
        client.end(names[0], None)
        for size in (8, 8, 3):
            page = client.list_activities(prefix=prefix, status="live", limit=8, cursor=cursor)
            self.assertEqual(len(page["activities"]), size)
            found, cursor = found + [entry["activity"] for entry in page["activities"]], page["next"]
        self.assertEqual((sorted(found), cursor), (names[1:], None))


class Devices(Case):
    @each()
    def test_an_ignored_device_field_is_logged(self, variant):
        user, token = f"ignored/{variant.name}", variant.name.encode().hex()
        odd = {"user": user, "device": "b", "start_token": token, "os_version": "x"}
        with Log() as lines:
            variant.connect().register_devices([{"user": user, "device": "a"}, odd])
        self.assertEqual(len([line for line in lines if "index 1" in line and "os_version" in line]), 1, lines)

    @each()
    def test_registers_lists_and_removes_devices(self, variant):
        client, topic = variant.connect(), f"team/{variant.name} +&"
        devices = [{"user": f"{topic}{index}", "device": "d", "topics": [topic]} for index in range(1100)]
        devices[1050]["start_token"] = "not hexadecimal"
        errors = self.fails(BatchError, client.register_devices, devices).errors
        self.assertEqual({index: error.field for index, error in errors.items()}, {1050: "start_token"})
        errors = self.fails(BatchError, client.register_devices, [{"user": "u"}, {"device": "d", "color": 1}]).errors
        self.assertEqual([error.field for error in errors.values()], ["device", "color"])
        self.assertEqual(client.remove_devices(user=f"{topic}7", end=True), 1)
        wait_for("the registry", lambda: client.topic_size(topic) == 1098)
        users, page = [], {}
        while page.get("next", True):
            page = client.list_devices(topic=topic, limit=1000, cursor=page.get("next"))
            users += [device["user"] for device in page["devices"]]
        self.assertEqual(len(set(users)), 1098)
        self.assertEqual(client.remove_devices(user=f"{topic}7"), 0)

    @each([SyncHTTP, TypeScript])
    def test_the_phone_listener_accepts_signed_jwts(self, variant):
        def follow(jwt, topic):
            body, headers = json.dumps({"add_topics": [topic]}), {"Authorization": f"Bearer {jwt}"}
            return nodes.request(f"POST {APP}/devices", body, headers, listener="PHONES")[0]

        sign, secret = variant.library.sign_phone_jwt, nodes.phone_keys["HS256"]
        claims = {"app": "cricket", "user": f"zoë {variant.name}", "device": "d", "topics": ["club."]}
        for algorithm, key in nodes.phone_keys.items():
            jwt = sign(key, **claims, algorithm=algorithm)
            self.assertEqual((follow(jwt, "club.red"), follow(jwt, "secret")), (200, 403), algorithm)
        self.assertEqual(follow(sign("x" * 32, **claims), "club.red"), 401)
        for key, changes in [
            ("hunter2", {}), (nodes.phone_keys["ES256"], {}), (secret, {"topics": "club."}), (secret, {"user": 7}),
            (secret, {"ttl_s": 90_000}), (secret, {"algorithm": "none"}),
        ]:
            self.assertNotIn(key.strip(), str(self.fails(BAD_INPUT, sign, key, **claims | changes)))

    @each()
    def test_verifies_the_webhook_of_a_dismissal(self, variant):
        client, name, verify = variant.connect(), f"swipe/{variant.name}", variant.library.verify_webhook
        client.register_token(name, nodes.add_phone(tokens="activity")[1], user="zoë", device=name)
        client.update(name, {"step": 1})
        client.remove_tokens(name, user="zoë", device=name, reason="dismissed")
        wait_for("the webhook", lambda: any(name.encode() in body for _, body, _ in nodes.receiver.requests))
        _, body, headers = next(request for request in nodes.receiver.requests if name.encode() in request[1])
        secret, other = nodes.webhook_secret, "whsec_" + "A" * 32
        message = verify(f"{other}\n{secret}", body, {key.title(): value for key, value in headers.items()})
        self.assertEqual((message["type"], message["data"]["user"]), ("activity.dismissed", "zoë"))
        self.assertEqual(message["data"]["platform"], "ios")
        self.assertEqual(verify(secret, body.decode(), headers), message)
        old = datetime.now(UTC) - timedelta(minutes=6)
        replay = {
            "webhook-timestamp": str(int(old.timestamp())),
            "webhook-signature": Webhook(secret.strip()).sign(headers["webhook-id"], old, body),
        }
        for changes in [replay, {"webhook-id": "other"}, {"webhook-signature": "v1"}, {"webhook-timestamp": "soon"}]:
            self.fails(WebhookError, verify, secret, body, headers | changes)
        self.fails(WebhookError, verify, secret, body, {"host": "a"})
        self.fails(WebhookError, verify, secret, body + b" ", headers)
        self.fails(WebhookError, verify, other, body, headers)
        self.fails(BAD_INPUT, verify, secret, json.loads(body), headers)
        self.assertNotIn("hunter2", str(self.fails(BAD_INPUT, verify, "hunter2", body, headers)))


class Retries(Case):
    @each(HTTP)
    def test_an_event_whose_response_is_lost_is_stored_once(self, variant):
        def forward_and_drop(request):
            path, body, headers = request
            statuses.append(nodes.request(f"POST {path}", body, headers)[0])

        name, statuses = f"lost/{variant.name}", []
        with Server(forward_and_drop) as proxy:
            ack = variant.connect(nodes=[proxy.url, nodes.urls[0]]).update(name, {"step": 1})
        self.assertEqual((statuses, ack.repeated, stored(name)["version"]), ([202], True, 1))

    @each(HTTP)
    def test_honors_retry_after_and_times_out(self, variant):
        events = variant.library.events
        with Server(lambda _: (503, {"Retry-After": "1"}, b"<html>")) as proxy:
            client, began = variant.connect(nodes=f"{proxy.url}, {nodes.urls[0]}/"), time.monotonic()
            client.update(f"wait/{variant.name}", {"step": 1})
            self.assertGreater(time.monotonic() - began, 0.95)
        with Server(lambda _: (429, {"Retry-After": "3600"}, b"")) as proxy:
            client = variant.connect(nodes=proxy.url)
            self.assertEqual(self.fails(UnavailableError, client.update, "a", {}).retry_after_s, 3600)
            errors = self.fails(BatchError, client.publish, [events.update("a", {}), events.end("a")]).errors
            self.assertEqual([type(error) for error in errors.values()], [UnavailableError] * 2)
            self.assertEqual(len(proxy.requests), 2)
        with Server(lambda _: None) as proxy:
            client = variant.connect(nodes=proxy.url, timeout_s=0.5)
            self.assertIn(f"{proxy.url} did not respond", str(self.fails(UnavailableError, client.update, "a", {})))

    @each(HTTP)
    def test_repeats_a_device_batch_with_a_line_that_can_succeed_later(self, variant):
        line = {"line": 2, "code": "CRL-P107", "slug": "overloaded", "detail": "memory is short", "retry_ms": 10}
        documents = iter([{"accepted": 1, "refused": 1, "errors": [line]}, {"accepted": 2, "errors": []}])
        with Server(lambda _: (200, {}, json.dumps(next(documents)).encode())) as node:
            variant.connect(nodes=node.url).register_devices([{"device": "a"}, {"device": "b"}])
        self.assertEqual([body for _, body, _ in node.requests], [b'{"device":"a"}\n{"device":"b"}\n'] * 2)

    @each(HTTP)
    def test_an_ignored_field_is_no_error_but_a_bad_topic_is(self, variant):
        device = {"device": "odd", "start_token": "0dd0"}
        devices = [{**device, "language": "?"}, {**device, "add_topics": [""]}]
        self.assertEqual(list(self.fails(BatchError, variant.connect().register_devices, devices).errors), [1])

    @each(HTTP)
    def test_a_wrong_address_or_token_fails_at_once_without_quoting_secrets(self, variant):
        for response in [(200, {}, b"<html>"), (307, {"Location": nodes.urls[0]}, b""), (404, {}, b'{"code":1}')]:
            with Server(lambda _, response=response: response) as server:
                error = self.refused("", variant.connect(nodes=server.url).update, "a", {})
            self.assertEqual((len(server.requests), "without a Carillon response" in str(error)), (1, True))
        error = self.refused("token-unknown", variant.connect(token="crl_hunter2").update, "a", {})
        self.assertNotIn("hunter2", str(error))
        for options in [
            {"token": "hunter2\nx"}, {"nodes": "http://ann:hunter2@127.0.0.1"}, {"nodes": "127.0.0.1:7781"},
            {"nodes": []}, {"timeout_s": 0},
        ]:
            self.assertNotIn("hunter2", str(self.fails(BAD_INPUT, variant.connect, **options)))
        self.fails(BAD_INPUT, variant.connect().delete_channel, "..")

    @each([SyncHTTP, AsyncHTTP])
    def test_verifies_certificates(self, variant):
        pem, tls = nodes.directory / f"{variant.name}.pem", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        command = "openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=a -addext subjectAltName=IP:127.0.0.1"
        pem.write_bytes(subprocess.run(command.split(), check=True, capture_output=True).stdout)
        tls.load_cert_chain(pem)
        with Server(lambda _: (200, {}, b'{"devices":3}'), tls) as server:
            self.fails(UnavailableError, variant.connect(nodes=server.url, timeout_s=0.3).remove_devices, user="a")
            self.assertEqual(server.requests, [])
            self.assertEqual(variant.connect(nodes=server.url, ca_file=pem).remove_devices(user="a"), 3)

    @each([SyncHTTP, SyncZeroMQ, TypeScript])
    def test_a_batch_waits_for_a_rate_limit(self, variant):
        batch = [variant.library.events.update(f"limited/{variant.name}/{index}", {"step": 1}) for index in range(70)]
        acks = variant.connect("limited").publish(batch)
        self.assertEqual([ack.target for ack in acks], [f"limited/{variant.name}/{index}" for index in range(70)])


class Sessions(Case):
    def route(self, **options):
        return ZeroMQ(nodes.endpoints, key_file=nodes.key("producer/backend.key_secret"), **options)

    def test_concurrent_calls_stay_within_the_credit(self):
        async def publish():
            async with AsyncCarillon(self.route(), app="cricket") as client:
                calls = [asyncio.create_task(client.update(f"credit/{n}", {"step": n})) for n in range(30 * CREDIT)]
                await calls[0]
                for call in calls[1::2]:
                    call.cancel()
                return await asyncio.gather(*calls[::2])

        with Log() as lines:
            acks = asyncio.run(publish())
        self.assertEqual([ack.target for ack in acks], [f"credit/{n}" for n in range(0, 30 * CREDIT, 2)])
        self.assertEqual([line for line in lines if "credit" in line], [])

    def test_many_devices_pass_the_lowest_frame_limit(self):
        devices = [{"user": f"fan{n}", "device": "d", "start_token": f"{n:064x}", "topics": ["a"]} for n in range(500)]
        with Nodes(1) as node, SyncZeroMQ(node) as variant:
            node.override("LIMITS_FRAME_BYTES", "8192")
            node.start()
            client = variant.connect()
            client.register_devices(devices)
            self.assertEqual(client.topic_size("a"), len(devices))

    def test_receipts(self):
        def on_receipt(outcome):
            receipts.put((outcome, self.fails(RuntimeError, client.update, "receipt", {"step": 2})))

        receipts = queue.Queue()
        client = self.enterContext(SyncZeroMQ(nodes)).connect(nodes=self.route(on_receipt=on_receipt))
        client.register_token("receipt", nodes.add_phone(tokens="activity")[1])
        ack = client.update("receipt", {"step": 1})
        receipt, error = receipts.get(timeout=60)
        self.assertEqual((receipt.id, receipt.outcome, receipt.reached), (ack.id, "apns_accepted", 1))
        self.assertIn("on_receipt must not call the client", str(error))
        client.close()
        self.fails(RuntimeError, client.topic_size, "a")

    @each([SyncZeroMQ, AsyncZeroMQ])
    def test_explains_wrong_keys(self, variant):
        endpoint, own = next(iter(nodes.endpoints)), nodes.key("producer/backend.key_secret")
        nodes.run(f"keys new --role producer stranger --dir {variant.name}")
        stranger = next((nodes.directory / variant.name).rglob("stranger.key_secret"))
        for node, key_file, advice in [("n2", own, "the node's key file"), ("n1", stranger, "this client's key")]:
            route = ZeroMQ({endpoint: nodes.key(f"node/{node}.key")}, key_file=key_file)
            with Log() as lines:
                error = self.fails(UnavailableError, variant.connect(nodes=route, timeout_s=2).topic_size, "a")
            self.assertIn(advice, "\n".join([*lines, str(error)]))
        self.fails(ValueError, ZeroMQ, nodes.endpoints, key_file=nodes.key("producer/backend.key"))
        self.fails(ValueError, ZeroMQ, nodes.endpoints, key_file=None)
        self.fails(ValueError, ZeroMQ, {nodes.urls[0]: None}, key_file=None)


class Failover(Case):
    """All variants keep publishing through n1 while it fails. No call may fail, and each event is stored once."""

    def publish_through(self, fault):
        def publish(variant, client):
            while not finished.is_set():
                step = counts[variant.name]
                client.publish([variant.library.events.update(name, {"step": step}) for name in names(variant)])
                counts[variant.name] += 1
                finished.wait(0.05)

        def names(variant):
            return [f"{fault.name}/{variant.name}/{index}" for index in range(12)]

        def wait_for_progress():
            goals = {name: count + 3 for name, count in counts.items()}
            wait_for("progress", lambda: any(w.done() for w in writers) or all(counts[n] >= goals[n] for n in goals))

        variants = [self.enterContext(variant(nodes)) for variant in VARIANTS]
        clients = [variant.connect(timeout_s=60) for variant in variants]
        counts, finished = {variant.name: 0 for variant in variants}, threading.Event()
        with ThreadPoolExecutor(len(variants)) as pool:
            writers = [pool.submit(publish, *pair) for pair in zip(variants, clients, strict=True)]
            try:
                wait_for_progress()
                nodes.signal("n1", fault)
                if fault == signal.SIGTERM:
                    nodes.stop(["n1"], kill=False)
                wait_for_progress()
            finally:
                finished.set()
        for variant, writer in zip(variants, writers, strict=True):
            writer.result()
            for name in names(variant):
                state, count = stored(name), counts[variant.name]
                self.assertEqual(state["payload"]["aps"]["content-state"], {"step": count - 1})
                self.assertEqual(state["version"], count)

    def setUp(self):
        self.addCleanup(nodes.wait_until_healthy)

    def test_a_killed_node(self):
        self.addCleanup(nodes.restart, "n1")
        self.publish_through(signal.SIGKILL)

    def test_a_silent_node(self):
        self.addCleanup(nodes.signal, "n1", signal.SIGCONT)
        self.publish_through(signal.SIGSTOP)

    def test_a_draining_node(self):
        self.addCleanup(nodes.restart, "n1")
        self.publish_through(signal.SIGTERM)


def load_tests(loader, *_):
    """Failovers come last, so that the other tests have a settled cluster."""
    return unittest.TestSuite(map(loader.loadTestsFromTestCase, [Events, Cards, Devices, Retries, Sessions, Failover]))


class LoweredFrames(Case):
    def test_a_request_above_the_nodes_limit_names_its_size(self):
        with Nodes(1) as node:
            node.override("LIMITS_FRAME_BYTES", "8192")
            node.start()
            keys = ZeroMQ(node.endpoints, key_file=node.key("producer/backend.key_secret"))
            with Carillon(keys, app="cricket") as client:
                users = [f"user-{number:020}" for number in range(500)]
                error = self.refused("too-large", client.start, "a", {"step": 0}, **START | {"users": users})
                self.assertRegex(str(error), r"exceeds 8,159 bytes: it has \d\d,\d+.*frame_bytes")
                self.assertFalse(client.update("b", {"step": 1}).repeated)
