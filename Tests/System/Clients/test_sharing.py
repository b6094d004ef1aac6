"""Single events that wait at the same time share their requests."""

import asyncio
import json
import threading
from concurrent.futures import ThreadPoolExecutor

from carillon import AsyncCarillon, RefusedError, UnavailableError
from cases import HTTP, Case, each, nodes
from harness import Server, wait_for
from variants import AsyncHTTP, AsyncZeroMQ, SyncHTTP, TypeScript

ACK = 202, {"instance": 1}


def events_of(request):
    return [json.loads(line) for line in request[1].splitlines()]


def answer(request, result=lambda _: ACK):
    results = [(event["id"], *result(event)) for event in events_of(request)]
    lines = [json.dumps({"id": mark, "status": status, "answer": body}) for mark, status, body in results]
    return 202, {}, "\n".join(lines).encode()


def forward(request):
    status, body = nodes.request(f"POST {request[0]}", *request[1:])
    return status, {}, body


def failures(results):
    return [result for result in results if isinstance(result, Exception)]


class Sharing(Case):
    @each(HTTP)
    def test_each_call_gets_its_own_result(self, variant):
        names = [f"together/{variant.name}/{number}" for number in range(300)]
        calls = [(name, {"step": "wrong" if number == 7 else number}) for number, name in enumerate(names)]
        with Server(forward) as proxy:
            results = variant.burst(variant.connect(nodes=proxy.url), "put", calls)
        self.assertIsInstance(results.pop(7), RefusedError)
        self.assertEqual([(ack.target, ack.result) for ack in results], [(n, "opened") for n in names[:7] + names[8:]])
        self.assertLess(len(proxy.requests), len(calls) if type(variant) is SyncHTTP else 5)

    @each([AsyncHTTP, TypeScript])
    def test_no_call_gets_the_error_of_another(self, variant):
        def respond(request):
            problem = {"code": "CRL-P112", "slug": "bad-field", "field": events_of(request)[0]["activity"]}
            return 400, {}, json.dumps(problem).encode()

        with Server(respond) as node:
            errors = variant.burst(variant.connect(nodes=node.url), "update", [(name, {}) for name in "abac"])
        self.assertEqual([error.field for error in errors], list("abac"))

    @each([AsyncHTTP, AsyncZeroMQ, TypeScript])
    def test_calls_for_one_name_keep_their_order(self, variant):
        client, name = variant.connect(), f"ordered/{variant.name}"
        self.assertEqual(failures(variant.burst(client, "put", [(name, {"step": step}) for step in range(600)])), [])
        self.assertEqual(client.state(name).content_state, {"step": 599})

    @each([AsyncHTTP, TypeScript])
    def test_retries_keep_that_order(self, variant):
        def respond(request):
            if len(node.requests) <= 2:
                return None
            steps.extend(event["payload"]["aps"]["content-state"]["step"] for event in events_of(request))
            return answer(request)

        steps = []
        with Server(respond) as node:
            acks = variant.burst(variant.connect(nodes=node.url), "update", [("a", {"step": n}) for n in range(600)])
        self.assertEqual((failures(acks), steps), ([], list(range(600))))

    @each([AsyncHTTP, TypeScript])
    def test_a_call_that_waits_to_retry_holds_up_no_other_name(self, variant):
        def result(event):
            if event["activity"] == "last":
                served.set()
            return (503, problem) if event["activity"] == "slow" and not served.is_set() else ACK

        served, problem = threading.Event(), {"code": "CRL-P136", "slug": "memory-limit", "retry_ms": 10}
        with Server(lambda request: answer(request, result)) as node:
            calls = [("slow", {})] * 3000 + [("last", {})]
            self.assertEqual(failures(variant.burst(variant.connect(nodes=node.url), "update", calls)), [])

    @each([AsyncHTTP, TypeScript])
    def test_a_burst_outlasts_its_timeout_while_a_rate_limit_lets_events_through(self, variant):
        def respond(request):
            results = iter([ACK] * 5)
            return answer(request, lambda _: next(results, (429, problem)))

        problem = {"code": "CRL-P1", "slug": "producer-limit", "field": "requests_per_second", "retry_ms": 500}
        with Server(respond) as node:
            client = variant.connect(nodes=node.url, timeout_s=2.5)
            self.assertEqual(failures(variant.burst(client, "update", [(str(n), {}) for n in range(35)])), [])

    @each([SyncHTTP])
    def test_slow_requests_hold_up_no_later_call(self, variant):
        def respond(request):
            if events_of(request)[0]["activity"] != "quick":
                release.wait()
            return answer(request)

        release = threading.Event()
        with Server(respond) as node, ThreadPoolExecutor() as pool:
            client = variant.connect(nodes=node.url)
            try:
                for count in (1, 2, 3):
                    pool.submit(client.update, f"slow/{count}", {})
                    wait_for("the request", lambda count=count: len(node.requests) == count)
                self.assertEqual(client.update("quick", {}, timeout_s=5).target, "quick")
            finally:
                release.set()

    def test_a_cancelled_or_late_call_does_not_take_the_others_with_it(self):
        def respond(request):
            if len(node.requests) == 1:
                release.wait()
                return None
            return answer(request)

        async def call():
            async with AsyncCarillon(node.url, app="cricket") as client:
                first, other = (asyncio.create_task(client.update(name, {})) for name in ("first", "other"))
                late = asyncio.create_task(client.update("late", {}, timeout_s=1))
                with self.assertRaisesRegex(UnavailableError, "while it waited for the response"):
                    await late
                first.cancel()
                return await other

        release = threading.Event()
        with Server(respond) as node:
            try:
                self.assertEqual(asyncio.run(call()).target, "other")
            finally:
                release.set()
        names = [[event["activity"] for event in events_of(request)] for request in node.requests]
        self.assertEqual(names, [["first", "other", "late"], ["other"]])

    def test_a_call_with_little_time_carries_none_with_more(self):
        async def call():
            async with AsyncCarillon(node.url, app="cricket") as client:
                await asyncio.gather(client.update("hurried", {}, timeout_s=5), client.update("patient", {}))

        with Server(answer) as node:
            asyncio.run(call())
        self.assertEqual([len(events_of(request)) for request in node.requests], [1, 1])
