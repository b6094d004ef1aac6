import { type Call, toMilliseconds } from "./calls.js";
import { PausedError, UnavailableError } from "./errors.js";
import type { Endpoint, Request, Result } from "./http.js";
import { type Ticket, Turns } from "./turns.js";

/** A healthy node responds within 5 s, if only with no-answer. */
const ATTEMPT_MS = 7000;
/** A node refuses a request without a revision that it has held for 2.5 s. */
const SILENCE_MS = 3000;
/** If more nodes are silent, the request itself is probably slow. */
const QUICK_DEPARTURES = 2;
const QUICK_LENGTH_MAX = 65_536;
const FAILOVER_MS = 3500;
const FAILOVER_BACKOFF_MS = 250;
const SHORTEST_ATTEMPT_MS = 250;
const AVOID_MS = 15_000;
/** A node takes 256 concurrent requests of one token by default. */
const TURNS = 64;

interface Node {
  endpoint: Endpoint;
  avoidUntil: number;
}

/** What the attempts of one call have met so far. */
interface History {
  silences: number;
  /** Until then, the refusals of a failover do not move the client on. */
  stayUntil?: number;
  isStaying: boolean;
}

/** Queues requests, and retries them across nodes. It stays with one node until that fails. */
export class Retries {
  /** The current node comes first. */
  readonly #nodes: [Node, ...Node[]];
  #isShuffled = false;
  readonly #timeoutMs: number;
  readonly #turns = new Turns(TURNS);
  #progressAt = 0;
  #lastFailure = "";

  constructor(endpoints: readonly Endpoint[], timeoutSeconds: number) {
    const [first, ...others] = endpoints.map((endpoint) => ({ endpoint, avoidUntil: 0 }));
    if (!first) throw new TypeError("Give the URL of at least one node");
    this.#nodes = [first, ...others];
    this.#timeoutMs = toMilliseconds(timeoutSeconds);
  }

  /** Repeats the request for those items that can still succeed in time, and returns each item's last result. */
  async send<Item>(
    items: readonly Item[],
    request: (items: readonly Item[]) => Request,
    call: Call,
    awaitsResume = true,
  ): Promise<Map<Item, Result>> {
    const results = new Map<Item, Result>();
    const ticket: Ticket = { endsBy: () => 0 };
    let deadline = call.deadline ?? performance.now() + this.#timeoutMs;
    let waiting = items;
    const history: History = { silences: 0, isStaying: false };
    try {
      for (let backoff = 50; waiting.length > 0; backoff = Math.min(2 * backoff, 1000)) {
        deadline = await this.#queue(ticket, deadline, call);
        if (deadline <= performance.now()) break;
        const received = await this.#attempt(request(waiting), deadline, call, history);
        if (history.isStaying) backoff = Math.min(backoff, FAILOVER_BACKOFF_MS);
        const pause = backoff * (0.5 + Math.random() / 2);
        const retries = waiting.flatMap((item, index) => {
          const result = received[index] as Result;
          results.set(item, result);
          if (!(result instanceof UnavailableError)) return [];
          if (result instanceof PausedError && !awaitsResume) return [];
          const waitMs = Math.max(pause, 1000 * result.retry_after_s);
          return performance.now() + waitMs < deadline ? [{ item, waitMs, error: result }] : [];
        });
        waiting = retries.map(({ item }) => item);
        if (!retries.some(({ error }) => affectsEveryCall(error))) this.#turns.leave(ticket);
        if (retries.length > 0) await call.sleep(Math.max(...retries.map(({ waitMs }) => waitMs)));
      }
    } finally {
      this.#turns.leave(ticket);
    }
    if (results.size > 0) return results;
    const error = new UnavailableError(`The call timed out before it was sent.${this.#lastFailure}`);
    return new Map(items.map((item) => [item, error]));
  }

  /**
   * Waits for a turn, and returns the new deadline, which has passed if there was none.
   * Time in a queue that moves does not count, so a burst of any size succeeds, and an outage fails it all at once.
   */
  async #queue(ticket: Ticket, deadline: number, call: Call): Promise<number> {
    const joinedAt = performance.now();
    const extended = (): number => call.deadline ?? deadline + Math.max(0, this.#progressAt - joinedAt);
    ticket.endsBy = () => extended() + ATTEMPT_MS;
    call.throwIfAborted();
    this.#turns.join(ticket);
    for (;;) {
      const limit = extended();
      const left = limit - performance.now();
      if (this.#turns.has(ticket) || left <= 0) return limit;
      await call.sleep(left, (wake) => {
        ticket.wake = wake;
      });
    }
  }

  async #attempt(request: Request, deadline: number, call: Call, history: History): Promise<Result[]> {
    const node = this.#current();
    const left = Math.max(deadline - performance.now(), SHORTEST_ATTEMPT_MS);
    // A node that is cut off refuses alike, so some time is kept for another.
    history.stayUntil ??= performance.now() + Math.min(FAILOVER_MS, 0.7 * left);
    const hurries = history.silences < QUICK_DEPARTURES && this.#mayHurry(request);
    const timeoutMs = Math.min(hurries ? SILENCE_MS : ATTEMPT_MS, left);
    const results = await node.endpoint.send(request, timeoutMs, call);
    const failures = results.filter((result): result is UnavailableError => result instanceof UnavailableError);
    if (failures.length < results.length) this.#progressAt = performance.now();
    this.#lastFailure = failures[0] ? ` The client's last failure: ${failures[0].message}` : "";
    history.isStaying = performance.now() < history.stayUntil && failures.every(awaitsFailover);
    if (failures.length === 0 || history.isStaying) return results;
    const responded = failures.some(({ slug }) => slug !== "");
    if (!responded) history.silences += 1;
    this.#leave(node, responded);
    return results;
  }

  /** Whether the request is small, and another node could take it. */
  #mayHurry({ json = "", lines = [] }: Request): boolean {
    const hasOther = this.#nodes.slice(1).some(({ avoidUntil }) => avoidUntil <= performance.now());
    return hasOther && lines.reduce((sum, line) => sum + line.length, json.length) <= QUICK_LENGTH_MAX;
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

/** Whether the refusal is about another node, which could be the next one in the list. */
function awaitsFailover({ slug }: UnavailableError): boolean {
  return ["shard-moves", "no-answer", "no-coordinator"].includes(slug);
}

/** Whether the next call would fail alike. The failed one then keeps its turn while it waits to retry. */
function affectsEveryCall({ slug }: UnavailableError): boolean {
  return slug === "" || slug === "producer-limit";
}
