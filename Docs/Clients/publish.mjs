// Publishes to Carillon over HTTP: TOKEN=… node publish.mjs NODE[,NODE…] APP/channels/NAME < EVENTS
// An event is a line: ID REVISION PAYLOAD. A slash inside of the name is written %2F.
import { createInterface } from "node:readline";

export async function publish(nodes, token, path, event, revision, payload, seconds = 60) {
  const end = Date.now() + seconds * 1000;
  for (let attempt = 0; ; attempt++) {
    let wait = Math.min(200 * 2 ** attempt, 5000), trouble;
    try {
      const answer = await fetch(`${nodes[attempt % nodes.length]}/v1/apps/${path}/events?revision=${revision}`, {
        method: "POST", body: payload, signal: AbortSignal.timeout(10_000),
        headers: { "Authorization": `Bearer ${token}`, "Idempotency-Key": event, "Content-Type": "application/json" },
      });
      const text = await answer.text(), after = answer.headers.get("Retry-After");
      if (answer.ok) return text;
      trouble = `${answer.status} ${text}`;
      if (after === null && answer.status < 502) throw Object.assign(new Error(trouble), { refused: true });
      wait = Math.max(wait, Number(after) * 1000 || 0);
    } catch (silence) { // it may have been accepted: the ID makes that harmless
      if (silence.refused) throw silence;
      trouble = `no answer: ${silence.cause?.message ?? silence.message}`;
    }
    wait *= 1 + Math.random() / 2; // never sooner than the node said, and not all at once
    if (Date.now() + wait > end) throw new Error(trouble);
    console.error(`${event} again in ${(wait / 1000).toFixed(1)} s: ${trouble}`);
    await new Promise((done) => setTimeout(done, wait));
  }
}

const [nodes, path] = process.argv.slice(2);
for await (const line of createInterface({ input: process.stdin })) {
  const [, event, revision, payload] = line.match(/^(\S+) (\S+) (.*)$/);
  try {
    console.log(event, await publish(nodes.split(","), process.env.TOKEN, path, event, revision, payload));
  } catch (refusal) {
    console.error(`${event} refused: ${refusal.message}`);
    process.exit(1);
  }
}
