// How the TypeScript client encodes values that JSON does not have.
import assert from "node:assert/strict";
import test from "node:test";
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
