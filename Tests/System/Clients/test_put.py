"""`put`, the repeatable `end` and `alert_id`, through every client and transport."""

import itertools
import json
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from decimal import Decimal

import zmq
from carillon import BatchError, Channel
from carillon.zeromq import ZeroMQ
from cases import ALERT, Case, each, nodes, stored
from nodes import Server, wait_for
from sent_requests import CLIENTS, Capture
from variants import VARIANTS, AsyncZeroMQ, SyncHTTP, SyncZeroMQ

HOUR = timedelta(hours=1)
CARD = {"attributes_type": "Order", "attributes": {"driver": "Zoë"}}


class Put(Case):
    @each()
    def test_a_run_opens_changes_and_ends_on_both_platforms(self, variant):
        client, name = variant.connect(default_instance=1), f"put/{variant.name}"
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        [android] = nodes.control("android-add")["tokens"]
        iphone = {"user": name, "device": "d", "os_version": "18.2", "start_token": token}
        client.register_devices([iphone, {"user": name, "device": "pixel", "fcm_token": android}])
        options = CARD | {"run": 7, "users": [name], "alert": ALERT, "ignore_changes": ["eta"]}

        opened = client.put(name, {"step": 1, "eta": datetime.now(UTC)}, **options)
        self.assertEqual((opened.target, opened.result, opened.watched, opened.warnings), (name, "opened", True, ()))
        wait_for("the cards", lambda: nodes.card(phone).get("token") and nodes.android_states(android))
        client.register_token(name, nodes.card(phone)["token"], user=name, device="d")
        again = client.put(name, {"eta": datetime.now(UTC) + HOUR, "step": 1}, **options)
        self.assertEqual((again.result, again.id, again.cards), ("unchanged", opened.id, 2))
        updated = client.put(name, {"step": 2}, **options)
        self.assertEqual((updated.result, client.outcome(updated, wait_s=60).outcome), ("updated", "apns_accepted"))
        wait_for("the update", lambda: [nodes.card(phone)["state"]] == nodes.android_states(android) == [{"step": 2}])
        self.assertEqual(nodes.card(phone)["rings"], 1)

        ends = [client.end(name, {"step": 3}, run="7", dismiss_after_s=0) for _ in range(2)]
        self.assertEqual([(ack.result, ack.watched) for ack in ends], [("ended", False), ("unchanged", False)])
        wait_for("the end", lambda: nodes.card(phone)["status"] == "dismissed" and not nodes.android_states(android))
        self.refused("ended", client.put, name, {"step": 2}, **options)
        self.assertEqual(client.put(name, {"step": 0}, run=8).instance, 2)

    @each()
    def test_a_run_reaches_its_channel_and_starts_its_cards_later(self, variant):
        client, name = variant.connect(), f"options/{variant.name}"
        fan, _ = nodes.add_phone(tokens="start", attributes_type="Order")
        card = {"device": fan, "app": "com.example.cricket", "state": {"step": 0}} | CARD
        nodes.control("start-activity", channel=client.create_channel(name), **card)
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        client.register_devices([{"user": name, "device": "d", "start_token": token}])
        options = CARD | {"users": [name], "channel": name, "min_interval_s": 1}
        options |= {"alert": ALERT, "fallback": True, "notification": {"thread-id": name}}

        client.put(name, {"step": 1}, start_at=datetime.now(UTC) + HOUR, **options)
        client.put(name, {"step": 2}, **options)
        wait_for("the channel's update", lambda: nodes.card(fan)["state"] == {"step": 2})
        self.assertEqual(nodes.card(phone), {})
        client.put(name, {"step": 2}, start_at=datetime.now(UTC), **options)
        wait_for("the card", lambda: nodes.card(phone).get("state") == {"step": 2})
        self.assertEqual((nodes.card(fan)["rings"], nodes.card(phone)["rings"]), (1, 1))
        self.assertEqual(client.end(name, None, notification={"badge": 0}).result, "ended")
        wait_for("the end", lambda: nodes.card(fan)["status"] == "ended")

    @each()
    def test_an_end_can_allow_the_next_run_at_once(self, variant):
        client, name = variant.connect(), f"reopen/{variant.name}"
        client.put(name, {"step": 1})
        client.end(name, None, allow_reopen=True)
        self.assertEqual(client.put(name, {"step": 1}).result, "opened")

    @each()
    def test_an_end_keeps_its_errors_without_the_new_options(self, variant):
        client, name = variant.connect(), f"ends/{variant.name}"
        client.update(name, {"step": 1})
        self.assertIsNone(client.end(name, None, missing_ok=False, run=None).result)
        self.refused("ended", client.end, name, None)
        self.assertEqual(client.end(name, None, missing_ok=True, instance=None, important=False).result, "unchanged")
        self.assertEqual(client.end(f"{name}/unknown", None, missing_ok=True).watched, False)

    @each()
    def test_options_that_the_call_lacks_are_refused(self, variant):
        client, later = variant.connect(), datetime.now(UTC) + HOUR
        lacking = {"instance": 1, "important": True, "no_store": True, "not_before": later, "expires_at": later}
        for name, value in lacking.items():
            for repeatable in ({"run": "r"}, {"missing_ok": True}):
                error = self.fails(TypeError, client.end, "a", None, **repeatable, **{name: value})
                self.assertIn(f"cannot combine {name} with run or missing_ok", str(error))
        self.assertIn("only with run", str(self.fails(TypeError, client.end, "a", None, alert_id="x")))
        self.assertIn("activity's name", str(self.fails(TypeError, client.put, Channel("a"), {})))
        self.assertIn("activity's name", str(self.fails(TypeError, client.end, Channel("a"), None, run="r")))
        self.assertIn("events.at()", str(self.fails(TypeError, client.put, "a", {}, timeline=[{"step": 1}])))
        self.assertEqual(self.refused("bad-field", client.put, "a", {"step": 1}, users="anna").field, "users")

    @each()
    def test_a_batch_keeps_each_names_order_and_reports_each_failure(self, variant):
        client, events, name = variant.connect(), variant.library.events, f"polled/{variant.name}"
        late = events.put(name, {"step": 0})
        batch = [events.put(name, {"step": step}) for step in (1, 1, 2)]
        batch += [late, events.put(f"{name}/b", {"stp": 1}), events.update(f"{name}/c", {"step": 1})]
        batch += [events.end(name, None, missing_ok=True), events.put(f"{name}/d", {"step": 1}, id="mine")]
        error = self.fails(BatchError, client.publish, batch)
        slugs = {index: item.slug for index, item in error.errors.items()}
        self.assertEqual(slugs, {3: "superseded", 4: "lint-failed"})
        results = {index: ack.result for index, ack in error.acks.items()}
        self.assertEqual(results, {0: "opened", 1: "unchanged", 2: "updated", 5: None, 6: "ended", 7: "opened"})
        self.assertEqual(stored(name)["event"], "end")
        self.assertEqual([(ack.id, ack.repeated) for ack in client.publish(batch[-1:])], [("mine", True)])

    @each()
    def test_an_entry_with_an_alert_id_alerts_once_wherever_it_moves(self, variant):
        client, at = variant.connect(), variant.library.events.at
        for method in ("put", "update"):
            name, (phone, token) = f"moving/{method}/{variant.name}", nodes.add_phone(tokens="activity")
            client.register_token(name, token)
            for step in (1, 2):
                due = datetime.now(UTC) + timedelta(seconds=0.3)
                plan = [at(due, {"step": step}, alert=ALERT, alert_id="door"), at(due + HOUR, None, end=True)]
                getattr(client, method)(name, {"step": 0}, timeline=plan)
                wait_for("the entry", lambda phone=phone, step=step: nodes.card(phone).get("state") == {"step": step})
                self.assertEqual(nodes.card(phone)["rings"], 1)

    def test_sends_a_plain_body(self):
        entry = 'events.at(WHEN, {"at": WHEN}, alert={"title": "T"}, alert_id=1, relevance_score=0.5, end=True)'
        plain = {
            "at_ms": 1800000000500, "state": {"at": 821692800.5}, "alert": {"title": "T"}, "alert_id": 1,
            "relevance_score": 0.5, "end": True,
        }
        clock = {"revision": "NOW IN MICROSECONDS", "revision_is_clock": True}
        for client in CLIENTS:
            with self.subTest(client), Capture(client, default_instance=1) as capture:
                for call, body in [
                    ('put("a", {"n": None}, alert=None, run=None)', {"state": {"n": None}} | clock),
                    ('put("a", {}, revision=0, id="i")', {"state": {}, "revision": 0, "id": "i"}),
                    (f'put("a", {{}}, revision=WHEN, timeline=[{entry}])',
                     {"state": {}, "revision": 1800000000500000, "timeline": [plain]}),
                    ('end("a", None, missing_ok=True)', {"id": "RANDOM UUID"}),
                    ('end("a", {}, run=0, revision=3, id="e")', {"state": {}, "run": 0, "revision": 3, "id": "e"}),
                ]:
                    [request], command = capture.requests(call), call[:3]
                    if client == "ZeroMQ":
                        header = {"command": command, "strict": True, "app": "shop", "activity": "a"}
                        self.assertEqual(request, {"header": header, "body": [body]})
                    else:
                        self.assertEqual(request["body"], [{"activity": "a", command: body}])

    @each([SyncHTTP])
    def test_an_entry_keeps_the_digits_of_a_decimal(self, variant):
        entry = variant.library.events.at(datetime.now(UTC), {"fare": Decimal("0.12345678901234567890")})
        with Server(lambda _: (404, {}, b"")) as node:
            self.refused("", variant.connect(nodes=node.url).put, "a", {}, timeline=[entry])
        self.assertIn(b'{"fare":0.12345678901234567890}', node.requests[0][1])

    @each([SyncZeroMQ])
    def test_a_session_with_receipts_takes_a_put(self, variant):
        route = ZeroMQ(nodes.endpoints, key_file=nodes.key("producer/backend.key_secret"), on_receipt=lambda _: None)
        self.assertEqual(variant.connect(nodes=route).put("put/receipts", {"step": 1}).result, "opened")


class OlderNodes(Case):
    @each([SyncZeroMQ, AsyncZeroMQ])
    def test_a_node_without_the_capability_is_sent_nothing(self, variant):
        def serve():
            peer, tag, _ = node.recv_multipart()
            ready = {"command": "ready", "credit": 8, "capabilities": ["audiences", "timelines", "replace"]}
            node.send_multipart([peer, tag, json.dumps(ready).encode()])

        with zmq.Context() as context, context.socket(zmq.ROUTER) as node:
            node.rcvtimeo = 60_000
            route = ZeroMQ({f"tcp://127.0.0.1:{node.bind_to_random_port('tcp://127.0.0.1')}": None}, key_file=None)
            client, server = variant.connect(nodes=route), threading.Thread(target=serve)
            server.start()
            error = self.refused("unsupported-version", client.update, "a", {})
            self.assertIn("must run Carillon 0.8 or later", str(error))
            server.join()
            self.assertFalse(node.poll(0))


class ThreeNodes(Case):
    def names_on(self, owner, count):
        """Names whose shards this node owns."""
        names = (f"moved/{number}" for number in range(200))
        shards = ((name, json.loads(nodes.run(f"shards --app cricket --activity {name} -o json"))) for name in names)
        return list(itertools.islice((name for name, shard in shards if shard["owner"] == owner), count))

    def test_a_run_goes_through_another_node_and_outlives_its_owner(self):
        def put(client, name, step, run="first"):
            return client.put(name, {"step": step}, run=run, alert=ALERT, alert_id="once").result

        def before(client, name):
            phone, token = nodes.add_phone(tokens="activity")
            client.register_token(name, token)
            self.assertEqual([put(client, name, step) for step in (1, 1, 2)], ["opened", "unchanged", "updated"])
            self.assertEqual(client.end(name, None, run="earlier").result, "unchanged")
            wait_for("the card", lambda: nodes.card(phone).get("state") == {"step": 2})
            return phone

        def after(client, name, phone):
            self.assertEqual([put(client, name, step) for step in (2, 3)], ["unchanged", "updated"])
            self.refused("ended", put, client, name, 0, "earlier")
            self.assertEqual([client.end(name, None, run="first").result for _ in range(2)], ["ended", "unchanged"])
            wait_for("the end", lambda: nodes.card(phone)["status"] == "ended")
            self.assertEqual((nodes.card(phone)["state"], nodes.card(phone)["rings"]), ({"step": 3}, 1))

        variants = [self.enterContext(variant(nodes)) for variant in VARIANTS]
        clients = [variant.connect(timeout_s=60) for variant in variants]  # They begin with n1.
        names = self.names_on("n3", len(variants))
        self.assertEqual(len(names), len(variants))
        with ThreadPoolExecutor(len(variants)) as pool:
            phones = list(pool.map(before, clients, names))
            self.addCleanup(nodes.wait_until_healthy)
            self.addCleanup(nodes.restart, "n3")
            nodes.stop(["n3"], kill=True)
            list(pool.map(after, clients, names, phones))
