// What only the TypeScript client has: signals, and two module systems. And what needs a fake clock.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { getEventListeners, once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import test from "node:test";
import * as library from "carillon-client";

const { Carillon, events } = library;

async function serve(context, respond, timeout_s = 600, headers = undefined) {
  const server = createServer(respond).listen(0, "127.0.0.1");
  await once(server, "listening");
  context.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return new Carillon(`http://127.0.0.1:${server.address().port}`, { app: "a", timeout_s, headers });
}

test("require and import give the same classes", () => {
  const required = createRequire(import.meta.url)("carillon-client");
  assert.deepEqual(Object.keys(required).filter((name) => name.endsWith("Error")).length, 5);
  for (const [name, value] of Object.entries(required)) assert.equal(new Map(Object.entries(library)).get(name), value);
});

test("require works where Node cannot require an ES module", () => {
  const flags = process.features.require_module ? ["--no-experimental-require-module"] : [];
  const output = execFileSync(process.execPath, [...flags, "--print", "require('carillon-client').Carillon.name"]);
  assert.equal(`${output}`, "Carillon\n");
});

test("an aborted signal stops every method before it sends", async (context) => {
  const client = await serve(context, () => assert.fail("a request was sent"));
  const options = { signal: AbortSignal.abort("stop") };
  const values = {
    put: ["a", {}],
    start: ["a", {}],
    update: ["a", {}],
    end: ["a", {}],
    publish: [[events.end("a")]],
    outcome: [{ target: "a", id: "1", instance: 1 }],
    registerDevices: [[{ device: "d" }]],
    registerToken: ["a", "00"],
    moveSchedule: ["a", new Date()],
    removeDevices: [],
    listDevices: [],
    listActivities: [],
  };
  for (const method of Object.getOwnPropertyNames(Carillon.prototype).filter((name) => name !== "constructor")) {
    await assert.rejects(client[method](...(values[method] ?? ["a"]), options), (reason) => reason === "stop", method);
  }
});

test("refuses options in the place of an end's state", async (context) => {
  const client = await serve(context, () => assert.fail("a request was sent"));
  const [{ signal }, alert] = [new AbortController(), { title: "Arrived", body: "Thanks" }];
  const advice = /end\(name, undefined, options\)/;
  for (const options of [{ instance: null, alert }, { instance: 2 }, { signal, timeout_s: 2 }, { signal, step: 1 }]) {
    await assert.rejects(client.end("a", options), advice);
    assert.throws(() => events.end("a", options), advice);
  }
  await assert.rejects(client.end("a", { signal }, {}), advice);
  await assert.rejects(client.update("a", { request: { signal } }), /"signal" is an AbortSignal/);
});

test("keeps a final state whose fields are named like options", async (context) => {
  const alert = { title: "Storm", body: "Over" };
  const sent = (...values) => JSON.parse(events.end("a", ...values).line).payload.aps["content-state"];
  const states = [{}, { alert }, { id: "7", priority: 10 }, { signal: 3 }, { instance: "db" }, { instance: 2, up: 1 }];
  for (const state of states) assert.deepEqual(sent(state), state);
  assert.deepEqual(sent({ instance: 2 }, {}), { instance: 2 });
  const client = await serve(context, () => assert.fail("a request was sent"));
  await assert.rejects(client.end("a", { instance: 2 }, { signal: AbortSignal.abort("stop") }), /^stop$/);
});

test("keeps a state that has the options of 0.8, and warns if it has nothing else", (context) => {
  const warn = context.mock.method(console, "warn", () => {}).mock;
  const sent = (...values) => JSON.parse(events.end("a", ...values).line).payload.aps["content-state"];
  const planned = (...values) => events.at(new Date(), ...values).payload.aps["content-state"];
  for (const state of [{ run: 3, wickets: 1 }, { alert_id: 1 }]) assert.deepEqual(sent(state), state);
  assert.deepEqual([sent({ run: 3 }, {}), planned({ alert_id: 1 }, {})], [{ run: 3 }, { alert_id: 1 }]);
  assert.equal(warn.callCount(), 0);
  for (const state of [{ run: 3 }, { missing_ok: true, dismiss_after_s: 0 }]) assert.deepEqual(sent(state), state);
  assert.deepEqual(planned({ alert_id: 1, priority: 5 }), { alert_id: 1, priority: 5 });
  const names = warn.calls.map((call) => /^"(\w+)" is sent as part of the state/.exec(call.arguments[0])[1]);
  assert.deepEqual(names, ["run", "missing_ok", "alert_id"]);
});

test("one signal aborts calls in flight and in the queue, and frees their turns", async (context) => {
  const controller = new AbortController();
  const { signal } = controller;
  let [count, listeners] = [0, 0];
  const client = await serve(context, (_, response) => {
    if (signal.aborted) response.end('{"size":3}');
    else if (++count === 64) {
      listeners = getEventListeners(signal, "abort").length;
      controller.abort();
    }
  });
  const results = await Promise.allSettled(Array.from({ length: 200 }, () => client.topicSize("a", { signal })));
  assert.ok(results.every(({ reason }) => reason === signal.reason));
  assert.deepEqual([listeners, getEventListeners(signal, "abort").length], [1, 0]);
  assert.equal(await client.topicSize("a"), 3);
});

/** Leaves the first request unanswered, and acknowledges the single event of each later one. */
async function serveAfterSilence(context, onSilence) {
  let count = 0;
  return serve(context, (_, response) => {
    if (++count === 1) onSilence();
    else response.end(JSON.stringify({ status: 202, answer: { instance: 1 } }));
  });
}

test("an aborted call leaves the events that it carried to the other calls", async (context) => {
  const controller = new AbortController();
  const client = await serveAfterSilence(context, () => controller.abort("stop"));
  const calls = [client.update("a", {}, { signal: controller.signal }), client.update("b", {})];
  const [first, second] = await Promise.allSettled(calls);
  assert.deepEqual([first.reason, second.value.target], ["stop", "b"]);
});

test("a call that the runtime has dropped does not hold up its name", async (context) => {
  const client = await serve(context, (_, response) => response.end('{"status":202,"answer":{"instance":1}}'));
  const fetch = context.mock.method(globalThis, "fetch", () => new Promise(() => {}), { times: 1 }).mock;
  const timers = context.mock.method(globalThis, "setTimeout", () => undefined, { times: 1 }).mock;
  client.update("a", {});
  await new Promise(setImmediate);
  assert.deepEqual([fetch.callCount(), timers.callCount()], [1, 1]);
  const now = performance.now.bind(performance);
  context.mock.method(performance, "now", () => now() + 9000);
  assert.equal((await client.update("a", {}, { timeout_s: 5 })).target, "a");
});

test("a blocked event loop does not let a call pass an earlier one", async (context) => {
  const steps = [];
  const client = await serve(context, async (request, response) => {
    const lines = `${Buffer.concat(await request.toArray())}`.trim().split("\n");
    steps.push(...lines.map((line) => JSON.parse(line).payload.aps["content-state"].step));
    if (steps.length === 1) response.writeHead(503, { "Retry-After": "1" }).end();
    else response.end('{"status":202,"answer":{"instance":1}}\n'.repeat(lines.length));
  });
  const first = client.update("a", { step: 1 });
  await new Promise((done) => setTimeout(done, 500));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1700);
  await Promise.all([first, client.update("a", { step: 2 })]);
  assert.deepEqual(steps, [1, 1, 2]);
});

test("a signal ends the wait for a retry", async (context) => {
  const client = await serve(context, (_, response) => response.writeHead(503, { "Retry-After": "500" }).end());
  await assert.rejects(client.update("a", {}, { signal: AbortSignal.timeout(300) }), { name: "TimeoutError" });
});

test("time in a moving queue does not count", async (context) => {
  let [count, open, most] = [0, 0, 0];
  context.mock.method(performance, "now", () => 250 * count);
  const respond = (_, response) => {
    [count, most] = [count + 1, Math.max(most, ++open)];
    setImmediate(() => response.end(`{"size":${open--}}`));
  };
  const client = await serve(context, respond, 30);
  await Promise.all(Array.from({ length: 256 }, () => client.topicSize("a")));
  assert.ok(count >= 256 && most <= 64);
});

test("takes extra headers as a Headers object", async (context) => {
  const respond = (request, response) => response.end(`{"size":${request.headers["x-size"]}}`);
  const client = await serve(context, respond, 600, new Headers({ "X-Size": "3" }));
  assert.equal(await client.topicSize("a"), 3);
});

test("discards a response about another user or key", async (context) => {
  const documents = [{ devices: [{ user: "ben" }] }, { devices: [] }, { topic: "b", size: 2 }, { topic: "a", size: 1 }];
  const client = await serve(context, (_, response) => response.end(JSON.stringify(documents.shift())));
  assert.deepEqual([await client.listDevices({ user: "anna" }), await client.topicSize("a")], [{ devices: [] }, 1]);
});

test("returns notes, and does not report them as warnings", async (context) => {
  const notes = [{ rule: "priority-5", severity: "info", path: "priority", text: "Pass 10." }];
  const line = JSON.stringify({ status: 202, answer: { instance: 1, notes } });
  const client = await serve(context, (_, response) => response.end(line));
  const warn = context.mock.method(console, "warn");
  const ack = await client.update("a", {});
  assert.deepEqual([ack.notes, ack.warnings, warn.mock.callCount()], [notes, [], 0]);
});
