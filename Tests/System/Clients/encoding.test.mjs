// How the TypeScript client encodes values that JSON does not have.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import test from "node:test";
import { runInNewContext } from "node:vm";
import { Carillon, events, verifyWebhook } from "carillon-client";

test("encodes values as Swift decodes them", () => {
  const period = [new Date("2001-01-01T00:00Z"), new Date("2001-01-01T03:00+02:00")];
  const event = events.update("a", { period, link: new URL("https://example.com/"), note: null, absent: undefined });
  const state = { period: [0, 3600], link: "https://example.com/", note: null };
  assert.deepEqual(JSON.parse(event.line).payload, { aps: { event: "update", "content-state": state } });
});

test("refuses values that JSON.stringify would lose", async () => {
  for (const value of [Number.NaN, new Date("soon"), new Map([["a", 1]]), new Set([1]), Promise.resolve(1)]) {
    assert.throws(() => events.update("a", { value }), /"value" is/);
  }
  assert.throws(() => events.end("a", {}, { not_before: 1790000000 }), /not a valid Date/);
  assert.throws(() => events.end("a", {}, { not_before_ms: 1790000000 }), /pass a Date/);
  await assert.rejects(new Carillon("http://127.0.0.1", { app: "a" }).publish([{ aps: {} }]), /takes events/);
});

test("warns of a date in a property that is named like a number", (context) => {
  const [{ mock }, now] = [context.mock.method(console, "warn", () => {}), new Date()];
  events.update("a", { timestamp: now, alarms: now, ALARMS: now, end_ms: now.getTime() });
  const names = ["timerEndDateInMilliseconds", "end_ms", "endMS", "startEpoch"];
  for (const name of names) events.update("a", { legs: [{ [name]: now }] });
  const warned = mock.calls.map((call) => call.arguments[0].match(/^"(\w+)" is a Date/)[1]);
  assert.deepEqual(warned, names);
});

test("a timeline entry keeps its state, and does not take options for it", () => {
  const [time, state] = [new Date("2027-01-15T10:00+02:00"), { until: new Date("2001-01-01T01:00Z") }];
  const entry = events.at(time, state, { end: true, dismiss_after_s: 0 });
  state.until = null;
  const payload = { aps: { event: "end", "content-state": { until: 3600 } } };
  const { timeline } = JSON.parse(events.update("a", {}, { timeline: [entry] }).line);
  assert.deepEqual(timeline, [{ at_ms: 1_800_000_000_000, dismiss_after_s: 0, payload }]);
  assert.throws(() => events.at(time, { end: true }), /looks like options/);
  assert.deepEqual(events.at(time, { end: 7 }, {}).payload.aps, { event: "update", "content-state": { end: 7 } });
});

test("sends no optional field unless it is used", () => {
  assert.doesNotMatch(events.start("a", {}, { replace: false, timeline: null }).line, /replace|timeline/);
});

test("revisions increase when the clock steps back", (context) => {
  const revision = () => JSON.parse(events.update("a", {}).line).revision;
  const first = revision();
  context.mock.method(Date, "now", () => 0);
  assert.equal(revision(), first + 1);
});

test("reads a webhook's fetch headers", async () => {
  const headers = new Headers({ "Webhook-Timestamp": "1" });
  await assert.rejects(verifyWebhook(`whsec_${"A".repeat(32)}`, "{}", headers), /timestamp is not within/);
});

test("verifies a webhook from an ArrayBuffer, also of another realm", async () => {
  const [key, body, timestamp] = ["A".repeat(32), '{"type":"zoë"}', `${Math.floor(Date.now() / 1000)}`];
  const signature = createHmac("sha256", Buffer.from(key, "base64")).update(`1.${timestamp}.${body}`).digest("base64");
  const headers = { "webhook-id": "1", "webhook-timestamp": timestamp, "webhook-signature": `v1,${signature}` };
  const foreign = runInNewContext("new Uint8Array(bytes)", { bytes: [...Buffer.from(body)] });
  for (const bytes of [await new Response(body).arrayBuffer(), foreign, foreign.buffer]) {
    assert.deepEqual(await verifyWebhook(`whsec_${key}`, bytes, headers), { type: "zoë" });
  }
  assert.match(events.update("a", { photo: new Uint8Array([255, 0]).buffer }).line, /"photo":"\/wA="/);
});
