"""Meets each refusal and warning that a backend can get, and follows its advice through every client."""

import itertools
import json
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

from carillon import Channel, RefusedError, UnavailableError
from cases import ALERT, HTTP, START, Case, Log, each, nodes, stored
from harness import ROOT, Server, wait_for
from variants import VARIANTS

REFERENCE = (ROOT / "Docs/Reference/Errors.md").read_text()
ROWS = re.findall(r"\| `(CRL-P\d+)` \| `(.+?)` \|.*\| (yes|no) \| \d+ \|", REFERENCE)
# The clients build these parts of a request themselves, report the failure in their own words, or lack the field.
NOT_MET = {
    "malformed", "unsupported-version", "unknown-command", "connection-refused", "client-closed", "bad-endpoint",
    "channel-other-environment", "timeline-in-payload",
}
NEEDS_ANOTHER_APP = {"start-without-link", "fits-no-type", "not-renewed", "cards-not-reached"}
# The variants run side by side, so they share one pause.
PAUSE = threading.Barrier(len(VARIANTS), lambda: nodes.run("app pause cricket"), timeout=120)
RESUME = threading.Barrier(len(VARIANTS), lambda: nodes.run("app resume cricket"), timeout=120)


def advised_instance(error):
    return int(re.search(r"set `instance` to (\d+)", str(error))[1])


class Advice(Case):
    def advised(self, slug, advice, call, *values, **options):
        error = self.refused(slug, call, *values, **options)
        self.assertIn(advice, str(error))
        return error

    def warned(self, rule, advice, ack):
        """The advice for a warning is in the reference. A call without an ack logs its warnings: pass those lines."""
        logged = isinstance(ack, list)
        self.assertIn(rule, " ".join(ack) if logged else [warning.rule for warning in ack.warnings])
        self.assertRegex(REFERENCE, f"`{rule}`.*{advice}")

    def rider(self, client, name):
        phone, token = nodes.add_phone(tokens="start", attributes_type="Order")
        client.register_devices([{"user": name, "device": "d", "os_version": "18.2", "start_token": token}])
        return phone, START | {"users": [name]}

    def test_no_code_is_left_out(self):
        with open(__file__) as source:
            followed = set(re.findall(r'self\.(?:advised|warned)\(\s*"([\w-]+)"', source.read()))
        lasting = {slug for _, slug, retryable in ROWS if retryable == "no"}
        self.assertIn("ended", lasting)
        self.assertEqual(lasting - followed - NOT_MET - NEEDS_ANOTHER_APP, set())

    @each()
    def test_puts_that_do_not_do_what_they_state(self, variant):
        client, name = variant.connect(), f"stated/{variant.name}"
        ack = client.put(f"{name}/nested", {"step": 1, "trip": {"at": 1}}, ignore_changes=["at"])
        self.warned("ignored-key-nested", "top level", ack)

        _, start = self.rider(client, name)
        card = {"users": [name], "attributes_type": start["attributes_type"], "attributes": start["attributes"]}
        client.register_token(f"{name}/token", nodes.add_phone(tokens="activity")[1], user=name)
        self.warned("token-without-device", "`device`", client.put(f"{name}/token", {"step": 1}, **card))

        for run in ("right", "wrong"):
            client.put(name, {"step": 1}, run=run, **card)
        self.advised("ended", "activity reset", client.put, name, {"step": 2}, run="right", **card)
        self.warned("not-applied", "carillon why", client.end(name, None, run="right"))

    @each()
    def test_a_timeline_for_cards_on_the_backends_channel(self, variant):
        client, name = variant.connect(), f"own/{variant.name}"
        phone, start = self.rider(client, name)
        plan = [variant.library.events.at(datetime.now(UTC) + timedelta(hours=1), None, end=True)]
        ack = client.start(name, {"step": 0}, **start, channel_id=client.create_channel(name), timeline=plan)
        self.warned("own-channel-not-reached", "to the channel too", ack)
        wait_for("the card", lambda: nodes.card(phone).get("state") == {"step": 0})
        plan = [variant.library.events.at(datetime.now(UTC) + timedelta(seconds=0.5), {"step": 2})]
        client.update(Channel(name), {"step": 1}, timeline=plan)
        wait_for("the entry", lambda: nodes.card(phone).get("state") == {"step": 2})

    @each()
    def test_a_channel_that_another_activity_uses(self, variant):
        client, name = variant.connect(), f"shared/{variant.name}"
        client.create_channel(name)
        client.put(f"{name}/1", {"step": 1}, channel=name)
        self.advised("channel-in-use", f"{name}/1", client.put, f"{name}/2", {"step": 1}, channel=name)
        client.end(f"{name}/1", None)
        self.assertEqual(client.put(f"{name}/2", {"step": 1}, channel=name).result, "opened")

    @each()
    def test_a_step_of_an_earlier_run_and_a_blank_alert(self, variant):
        client, name = variant.connect(), f"steps/{variant.name}"
        _, start = self.rider(client, name)
        for _ in range(2):
            client.start(name, {"step": 0}, **start, replace=True)
            ack = client.update(name, {"step": 1}, id="picked-up")
        self.warned("id-of-earlier-run", "put the run into", ack)
        self.assertFalse(client.update(name, {"step": 1}, id="2-picked-up").repeated)
        ack = client.update(name, {"step": 2}, alert={"title": "", "body": ""})
        self.warned("alert-blank", "Leave out `alert`", ack)

    @each()
    def test_a_second_trip_under_one_name(self, variant):
        client, name = variant.connect(), f"rider/{variant.name}"
        phone, start = self.rider(client, name)
        client.start(name, {"step": 0}, **start)
        client.end(name, None)
        self.advised("ended", "a start with `replace`", client.start, name, {"step": 10}, **start)
        self.advised("ended", "with `replace`", client.restart_cards, name, user=name)
        ack = client.start(name, {"step": 10}, **start, replace=True)
        self.assertEqual((ack.instance, ack.warnings), (2, ()))
        wait_for("the second card", lambda: nodes.card(phone).get("state") == {"step": 10})
        for call, values, options in [
            (client.register_token, [nodes.card(phone)["token"]], {"user": name, "device": "d"}),
            (client.update, [{"step": 11}], {}), (client.end_cards, [], {"user": name}), (client.end, [None], {}),
        ]:
            error = self.advised("ended", "set `instance`", call, name, *values, **options, instance=1)
            self.assertEqual(advised_instance(error), ack.instance)
            call(name, *values, **options)

    @each()
    def test_instances_that_skip_or_follow_a_lost_end(self, variant):
        client, name = variant.connect(), f"trip/{variant.name}"
        phone, start = self.rider(client, name)
        client.start(name, {"step": 0}, **start)
        advice = "end it, and then set `instance`"
        error = self.advised("bad-field", advice, client.start, name, {"step": 0}, **start, instance=2)
        client.end(name, None)
        client.start(name, {"step": 2}, **start, instance=advised_instance(error))
        wait_for("the card", lambda: nodes.card(phone).get("state") == {"step": 2})
        self.advised("superseded", "a new run with `replace`", client.start, name, {"step": 3}, **start, instance=None)
        self.assertEqual(client.start(name, {"step": 3}, **start, replace=True).instance, 3)
        client.end(name, None, instance=3)
        error = self.advised("bad-field", "count up by one", client.start, name, {"step": 0}, **start, instance=5001)
        self.assertEqual(client.start(name, {"step": 4}, **start, instance=advised_instance(error)).instance, 4)
        client.end(name, None, instance=4)
        late = client.start(name, {"step": 0}, **start, instance=None)
        self.warned("activity-reopened", "end the activity again", late)
        self.assertEqual(client.end(name, None, instance=None).instance, 5)

    @each()
    def test_a_replacing_start_always_begins_a_new_run(self, variant):
        """The recipe of "Reusing a name" in Docs/Events.md."""
        client, name = variant.connect(), f"reuse/{variant.name}"
        phone, start = self.rider(client, name)
        friend, _ = self.rider(client, f"{name}/friend")

        def next_trip(step, *others):
            ack = client.start(name, {"step": step}, **start | {"users": [name, *others]}, replace=True)
            self.assertEqual(ack.instance, step)
            wait_for("the card", lambda: nodes.card(phone).get("state") == {"step": step})

        next_trip(1)
        next_trip(2)  # The end was lost.
        client.register_token(name, nodes.card(phone)["token"], user=name, device="d", instance=2)
        client.remove_tokens(name, user=name, device="d", reason="dismissed", instance=2)
        next_trip(3)
        next_trip(4, f"{name}/friend")
        wait_for("the friend's card", lambda: nodes.card(friend).get("state") == {"step": 4})
        client.end(name, None, instance=4)
        next_trip(5)

    @each()
    def test_an_idle_end(self, variant):
        client, name = variant.connect(), f"idle/{variant.name}"
        client.update(name, {"step": 0}, end_after_idle_s=1)
        wait_for("the idle end", lambda: client.state(name).ended)
        self.advised("ended", "no event within end_after_idle_s", client.update, name, {"step": 1})
        self.assertEqual(client.update(name, {"step": 1}, begin=True).instance, 2)

    @each()
    def test_a_dismissed_card(self, variant):
        client, name = variant.connect(), f"dismissed/{variant.name}"
        phone, start = self.rider(client, name)
        client.start(name, {"step": 0}, **start)
        wait_for("the card", lambda: nodes.card(phone))
        first = nodes.card(phone)["token"]
        client.register_token(name, first, user=name, device="d")
        client.remove_tokens(name, user=name, device="d", reason="dismissed")
        self.advised("dismissed", "restart their card", client.start, name, {"step": 0}, **start)
        self.assertEqual(client.restart_cards(name, user=name), 1)
        wait_for("the next card", lambda: nodes.card(phone)["token"] != first)

    @each()
    def test_a_lost_card(self, variant):
        client, name = variant.connect(), f"tokenless/{variant.name}"
        phone, start = self.rider(client, name)
        client.start(name, {"step": 0}, **start)
        wait_for("the card", lambda: nodes.card(phone))
        first = nodes.card(phone)["token"]
        client.register_token(name, first, user=name, device="d")
        client.remove_tokens(name, token=first)
        self.advised("superseded", "`cards/restart`", client.start, name, {"step": 0}, **start)
        self.assertEqual(client.restart_cards(name, user=name), 1)
        wait_for("the next card", lambda: nodes.card(phone)["token"] != first)

    @each()
    def test_a_token_for_an_ended_run(self, variant):
        client, name = variant.connect(), f"late-token/{variant.name}"
        client.update(name, {"step": 0})
        client.end(name, None)
        with Log() as lines:
            client.register_token(name, nodes.add_phone(tokens="activity")[1])
        self.assertEqual(len([line for line in lines if f"run 1 of {name}, which has ended" in line]), 1, lines)
        wait_for("the end's outcome", lambda: client.state(name).outcome == "apns_accepted")
        self.assertIn(f"joined instance 1 of {name}, which had ended", nodes.run(f"why {name}"))
        client.update(name, {"step": 1}, begin=True)
        phone, token = nodes.add_phone(tokens="activity")
        with Log() as lines:
            client.register_token(name, token)
        self.assertEqual(lines, [])
        wait_for("the state", lambda: nodes.card(phone).get("state") == {"step": 1})

    @each()
    def test_a_token_follows_the_run_that_it_names(self, variant):
        client, name = variant.connect(default_instance=1), f"token-run/{variant.name}"
        (old, late), (new, early) = (nodes.add_phone(tokens="activity") for _ in range(2))
        client.put(name, {"step": 1}, run=1)
        client.end(name, None, run=1)
        with Log() as lines:
            client.register_token(name, early, run=2)
            self.assertIn("names a `run` that is not open", nodes.run(f"why {early}"))
            self.assertEqual(client.put(name, {"step": 2}, run="2").cards, 1)
            client.register_token(name, late, run=1)
        self.assertEqual(lines, [])
        wait_for("the state", lambda: nodes.card(new).get("state") == {"step": 2})
        wait_for("the end", lambda: nodes.card(old)["status"] == "dismissed")
        self.assertEqual(nodes.card(old)["state"], {"step": 1})

    @each()
    def test_a_token_that_names_a_run_while_puts_name_none(self, variant):
        client, name = variant.connect(), f"unnamed-run/{variant.name}"
        phone, token = nodes.add_phone(tokens="activity")
        client.put(name, {"step": 1})
        with Log() as lines:
            client.register_token(name, token, run="1")
        self.warned("open-run-unnamed", "Pass the same `run` to `put`", lines)
        client.put(name, {"step": 2}, run="1")
        wait_for("the state", lambda: nodes.card(phone).get("state") == {"step": 2})

    @each(HTTP[:1])
    def test_why_knows_cards_that_the_app_starts(self, variant):
        client, name, user = variant.connect(), "app-started/bus", "app-started-rider"
        client.register_devices([{"user": user, "device": "d", "ordinary_token": user.encode().hex()}])
        client.put(name, {"step": 1}, users=[user], fallback=True)
        self.assertIn("the backend starts none", nodes.run(f"why {user}"))
        wait_for("the update", lambda: "get its alerts as notifications" in nodes.run(f"why {name}"))
        client.end(name, None, missing_ok=True)
        client.register_token(name, nodes.add_phone(tokens="activity")[1], user=user, device="d")
        for subject in (user, name):
            self.assertIn("waits for the next run", nodes.run(f"why {subject}"))

    @each(HTTP[:1])  # Variants run side by side, and would resume each other's pause.
    def test_a_paused_app(self, variant):
        client, name = variant.connect(), f"paused/{variant.name}"
        phone, token = nodes.add_phone(tokens="activity")
        client.register_token(name, token)
        nodes.run("app pause cricket")
        try:
            wait_for("the pause", lambda: client.put(name, {"step": 1}).warnings)
            self.warned("pushes-paused", "carillon app resume", client.update(name, {"step": 2}))
        finally:
            nodes.run("app resume cricket")
        wait_for("the state", lambda: nodes.card(phone).get("state") == {"step": 2})
        wait_for("the resume", lambda: not client.put(name, {"step": 2}).warnings)

    @each()
    def test_a_name_that_a_pause_refuses_holds_up_no_other(self, variant):
        client, events = variant.connect(), variant.library.events
        full, other = f"full/{variant.name}", f"other/{variant.name}"
        PAUSE.wait()
        with ThreadPoolExecutor(1) as pool, Log():
            try:
                wait_for("the pause", lambda: client.put(other, {"step": 0}).warnings)
                for run in ("1", "2"):
                    client.register_token(full, nodes.add_phone(tokens="activity")[1])
                    client.put(full, {"step": 0}, run=run)
                    client.end(full, {"step": 0}, run=run)
                error = self.fails(UnavailableError, client.put, full, {"step": 0}, run="3", timeout_s=2)
                self.assertIn("paused", str(error))
                batch = [events.put(name, {"step": step}, run="3") for step in (1, 2) for name in (full, other)]
                acks = pool.submit(client.publish, batch, timeout_s=120)
                wait_for("the other name", lambda: stored(other)["payload"]["aps"]["content-state"] == {"step": 2}, 30)
            finally:
                RESUME.wait()
            self.assertEqual(len(acks.result()), 4)
            wait_for("the resume", lambda: not client.put(other, {"step": 2}).warnings)
        self.assertEqual(stored(full)["payload"]["aps"]["content-state"], {"step": 2})

    @each()
    def test_a_fallback_for_nobody(self, variant):
        client, name, state = variant.connect(), f"nobody/{variant.name}", {"step": 1}
        ack = client.update(name, state, fallback=True, alert=ALERT)
        self.warned("fallback-unreachable", "a start that names the users", ack)
        client.register_devices([{"user": name, "device": "d", "ordinary_token": variant.name.encode().hex()}])
        client.start(name, state, **START, users=[name])
        self.assertEqual(client.update(name, state, fallback=True, alert=ALERT).warnings, ())

    @each()
    def test_warnings_of_put(self, variant):
        client, name, state = variant.connect(), f"put-warning/{variant.name}", {"step": 1}
        phone, start = self.rider(client, name)
        self.warned("no-attributes-type", "Add `attributes_type`", client.put(f"{name}/1", state, users=[name]))
        self.warned("no-audience", "Add `users`", client.put(f"{name}/1", state, attributes_type="Ride"))
        self.assertEqual(client.put(f"{name}/1", state, **start).warnings, ())
        wait_for("the card", lambda: nodes.card(phone).get("state") == state)
        client.put(f"{name}/2", state, **start, run="1")
        changed = start | {"attributes": {"driver": "Ann"}}
        self.warned("attributes-changed", "begin a new `run`", client.put(f"{name}/2", state, **changed, run="1"))
        self.assertEqual(client.put(f"{name}/2", state, **changed, run="2").warnings, ())

    @each()
    def test_conflicting_events(self, variant):
        client, name = variant.connect(), f"conflict/{variant.name}"
        client.update(name, {"step": 1}, id="1", revision=3)
        self.advised("superseded", "at least the current revision", client.update, name, {"step": 2}, revision=2)
        client.update(name, {"step": 2}, revision=client.state(name).revision)
        self.advised("reused-id", "a unique ID", client.update, name, {"step": 3}, id="1")
        self.assertTrue(client.update(name, {"step": 1}, id="1").repeated)
        self.assertFalse(client.update(name, {"step": 3}, id="3").repeated)

    @each()
    def test_schedules(self, variant):
        client, name = variant.connect(), f"booking/{variant.name}"
        phone, start = self.rider(client, name)
        later = datetime.now(UTC) + timedelta(hours=2)
        self.advised("unknown-key", "Check the app and name", client.cancel_schedule, name)
        client.start(name, {"step": 0}, **start, id="first", not_before=later)
        self.assertEqual(client.cancel_schedule(name), 1)
        self.advised("superseded", "a start with a new ID", client.move_schedule, name, later, id="first")
        client.start(name, {"step": 0}, **start, id="second")
        wait_for("the card", lambda: nodes.card(phone))
        self.advised("superseded", "an update or an end instead", client.cancel_schedule, name, id="second")
        client.end(name, None)

    @each()
    def test_plans_that_belong_in_a_timeline(self, variant):
        client, at, name = variant.connect(), variant.library.events.at, f"plan/{variant.name}"
        earlier, later = (datetime.now(UTC) + timedelta(hours=hours) for hours in (-2, 2))
        client.update(name, {"step": 1}, not_before=later)
        self.warned("schedule-dropped", "`timeline`", client.update(name, {"step": 0}))
        past, future = at(earlier, {"step": 0}), at(later, {"step": 1})
        self.warned("timeline-in-past", "the backend's clock", client.update(name, {"step": 0}, timeline=[past]))
        self.assertEqual(client.update(name, {"step": 0}, timeline=[future]).warnings, ())
        self.assertEqual(client.update(name, {"step": 0}).warnings, ())
        client.end(name, {"step": 2}, not_before=later)
        self.advised("ended", "publish it in a `timeline`", client.update, name, {"step": 1})
        self.assertEqual(client.activity(name)["ends_at_ms"] // 1000, int(later.timestamp()))
        client.end(name, {"step": 2})

    @each()
    def test_wrong_names_and_payloads(self, variant):
        client, name, state = variant.connect(), f"wrong/{variant.name}", {"step": 1}
        self.advised("unknown-app", "correct the name", variant.connect(app="criket").update, name, state)
        self.advised("not-allowed", "cluster.toml", variant.connect("limited").start, name, state, **START, users=["u"])
        self.advised("lint-failed", "step is missing", client.update, name, {})
        self.advised("too-large", "at most 4096 bytes", client.update, name, state | {"note": "x" * 5000})
        self.advised("bad-field", "Correct the field", client.update, name, state, priority=7)
        client.start(name, state | {"note": "x" * 3000}, **START, users=["u"], priority=10)
        self.advised("unknown-channel", "Create it first", client.update, Channel(name), state)
        client.create_channel(name)
        client.update(Channel(name), state)

    @each()
    def test_warnings(self, variant):
        client, name, state = variant.connect(), f"warning/{variant.name}", {"step": 1}
        self.warned("audience-ignored", "needs an activity and an alert", client.update(name, state, fallback=True))
        [warning] = client.update(name, state, fallback=True, alert=ALERT).warnings
        self.assertEqual(warning.rule, "fallback-unreachable")
        start = START | {"users": [name]}
        ack = client.start(f"{name}/1", state, **start, channel_id="dW5rbm93biBjaGFubmVsIQ==")
        self.warned("input-push-channel-unknown", "Use a channel ID", ack)
        channel, numbers = client.create_channel(name), itertools.count()

        def start_on_channel():
            return client.start(f"{name}/on/{next(numbers)}", state, **start, channel_id=channel)

        wait_for("the channel on the client's node", lambda: len(start_on_channel().warnings) == 1)
        self.warned("no-devices", "Check the spelling", start_on_channel())
        [token] = nodes.control("android-add")["tokens"]
        client.register_devices([{"user": name, "device": "d", "fcm_token": token}])
        client.start(f"{name}/3", state, **start)
        wait_for("the card", lambda: state in nodes.android_states(token))
        self.warned("too-large-for-fcm", "Shorten", client.update(f"{name}/3", state | {"note": "x" * 3990}))
        self.assertEqual(client.update(f"{name}/3", state | {"note": "x" * 3000}).warnings, ())

    @each(HTTP)
    def test_wrong_tokens(self, variant):
        self.advised("token-missing", "keys new", variant.connect(token=None).topic_size, "a")
        self.advised("token-unknown", "complete", variant.connect(token=nodes.tokens["backend"][:-1]).topic_size, "a")
        self.assertEqual(variant.connect().topic_size("a"), 0)

    @each(HTTP)
    def test_temporary_refusals_are_retried_unchanged_on_the_next_node(self, variant):
        for code, slug, _ in (row for row in ROWS if row[2] == "yes"):
            name, problem = f"{slug}/{variant.name}", {"code": code, "slug": slug, "retry_ms": 1}
            with Server(lambda _, problem=problem: (503, {}, json.dumps(problem).encode())) as node:
                ack = variant.connect(nodes=[node.url, nodes.urls[0]]).update(name, {"step": 1})
            self.assertEqual(json.loads(node.requests[0][1])["id"], ack.id)
        for status, fields, kind in [(422, {}, RefusedError), (429, {"retry_ms": 3_600_000}, UnavailableError)]:
            body = json.dumps({"code": "CRL-P123", "slug": "producer-limit"} | fields).encode()
            with Server(lambda _, status=status, body=body: (status, {}, body)) as node:
                self.fails(kind, variant.connect(nodes=node.url).update, "a", {})
            self.assertEqual(len(node.requests), 1)
