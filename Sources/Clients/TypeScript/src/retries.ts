import { UnavailableError } from "./errors.js";
import type { Endpoint, Request, Result } from "./http.js";

/** A healthy node responds within 5 s, if only with no-answer. */
const ATTEMPT_MS = 7000;
const SHORTEST_ATTEMPT_MS = 250;
const AVOID_MS = 15_000;

interface Node {
  endpoint: Endpoint;
  avoidUntil: number;
}

/** Retries requests across nodes. It stays with one node until that fails. */
export class Retries {
  /** The current node comes first. */
  readonly #nodes: [Node, ...Node[]];
  #isShuffled = false;
  readonly #timeoutMs: number;

  constructor(endpoints: readonly Endpoint[], timeoutSeconds: number) {
    const [first, ...others] = endpoints.map((endpoint) => ({ endpoint, avoidUntil: 0 }));
    if (!first) throw new TypeError("Give the URL of at least one node");
    if (!(timeoutSeconds > 0)) throw new RangeError(`timeout_s must be positive, not ${timeoutSeconds}`);
    this.#nodes = [first, ...others];
    this.#timeoutMs = 1000 * timeoutSeconds;
  }

  /** Repeats the request for those items that can still succeed in time, and returns each item's last result. */
  async send<Item>(items: readonly Item[], request: (items: readonly Item[]) => Request): Promise<Map<Item, Result>> {
    const deadline = performance.now() + this.#timeoutMs;
    const results = new Map<Item, Result>();
    let waiting = items;
    for (let backoff = 50; waiting.length > 0; backoff = Math.min(2 * backoff, 1000)) {
      const node = this.#current();
      const timeoutMs = Math.min(ATTEMPT_MS, Math.max(deadline - performance.now(), SHORTEST_ATTEMPT_MS));
      const received = await node.endpoint.send(request(waiting), timeoutMs);
      const failed = waiting.flatMap((item, index) => {
        const result = received[index] as Result;
        results.set(item, result);
        return result instanceof UnavailableError ? [{ item, error: result }] : [];
      });
      const responded = failed.some(({ error }) => error.slug !== "");
      if (failed.length > 0) this.#leave(node, responded);
      const pause = backoff * (0.5 + Math.random() / 2);
      const retries = failed
        .map(({ item, error }) => ({ item, waitMs: Math.max(pause, 1000 * error.retry_after_s) }))
        .filter(({ waitMs }) => performance.now() + waitMs < deadline);
      waiting = retries.map(({ item }) => item);
      if (retries.length > 0) await sleep(Math.max(...retries.map(({ waitMs }) => waitMs)));
    }
    return results;
  }

  /** The first node is chosen here, because some edge runtimes allow no random values outside a request. */
  #current(): Node {
    if (!this.#isShuffled) this.#rotate(Math.floor(Math.random() * this.#nodes.length));
    this.#isShuffled = true;
    return this.#nodes[0];
  }

  /** Moves to the next node. It skips those that were silent recently, because each costs a whole attempt. */
  #leave(node: Node, responded: boolean): void {
    const now = performance.now();
    node.avoidUntil = responded ? 0 : now + AVOID_MS;
    if (this.#nodes[0] !== node) return;
    this.#rotate(1);
    const times = this.#nodes.map(({ avoidUntil }) => Math.max(avoidUntil, now));
    this.#rotate(times.indexOf(Math.min(...times)));
  }

  #rotate(steps: number): void {
    this.#nodes.push(...this.#nodes.splice(0, steps));
  }
}

export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
