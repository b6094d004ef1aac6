// Calls put or end: TOKEN=… node publish.mjs NODE[,NODE…] put|end APP/activities/NAME BODY
import { setTimeout as sleep } from "node:timers/promises";

async function publish(nodes, call, path, payload) {
  const [method, suffix] = call === "end" ? ["POST", "/end"] : ["PUT", ""];
  let trouble;
  for (let attempt = 0; attempt < 30; attempt++) {
    let after;
    try {
      const answer = await fetch(`${nodes[attempt % nodes.length]}/v1/apps/${path}${suffix}`, {
        method, body: payload, signal: AbortSignal.timeout(10_000),
        headers: { "Authorization": `Bearer ${process.env.TOKEN}` },
      });
      const text = await answer.text();
      if (answer.status === 202) return text;
      trouble = `${answer.status} ${text}`;
      after = answer.headers.get("Retry-After");
      if (!after && answer.status < 502) break;
    } catch (error) { // With a run and a revision, a repeat is harmless.
      trouble = error.cause?.message ?? error.message;
    }
    console.error("trying again:", trouble);
    await sleep(((Number(after) || 1) + Math.random()) * 1000);
  }
  throw new Error(trouble);
}

const [nodes, ...event] = process.argv.slice(2);
console.log(await publish(nodes.split(","), ...event));
