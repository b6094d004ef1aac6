import { type Call, toMilliseconds } from "./calls.js";
import { PausedError, ThrottledError, UnavailableError } from "./errors.js";
import { type Endpoint, type EventLine, eventsRequest, type Request, type Result } from "./http.js";
import { type Exchange, Outbox, Seat } from "./outbox.js";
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
/** The longest that a slow request delays the calls behind it. */
const GATHER_MS = 25;
/** How often a waiting call looks for dropped ones. */
const SWEEP_MS = 1000;
/** A node takes 256 concurrent requests of one token by default. */
const TURNS = 64;

interface Node {
  endpoint: Endpoint;
  avoidUntil: number;
}

/** What the attempts of one call have met so far. */
class Course {
  deadline: number;
  backoff = 50;
  silences = 0;
  /** Until then, the refusals of a failover do not move the client on. */
  stayUntil = 0;

  constructor(
    readonly call: Call,
    timeoutMs: number,
  ) {
    this.deadline = call.deadline ?? performance.now() + timeoutMs;
  }

  /** Returns how long the attempt may take. */
  beginAttempt(now: number): number {
    const left = Math.max(this.deadline - now, SHORTEST_ATTEMPT_MS);
    // A node that is cut off refuses alike, so some time is kept for another.
    this.stayUntil ||= now + Math.min(FAILOVER_MS, 0.7 * left);
    return left;
  }
}

/** Queues requests, and retries them across nodes. It stays with one node until that fails. */
export class Retries {
  /** The current node comes first. */
  readonly #nodes: [Node, ...Node[]];
  #isShuffled = false;
  readonly #timeoutMs: number;
  readonly #turns = new Turns(TURNS);
  readonly #outbox = new Outbox<EventLine, Node>();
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
    const course = new Course(call, this.#timeoutMs);
    let waiting = items;
    try {
      while (waiting.length > 0 && (await this.#awaitTurn(ticket, course))) {
        const exchange = await this.#attempt(request(waiting), course);
        const pauses = this.#review(exchange, course);
        const retries = waiting.flatMap((item, index) => {
          const [result, waitMs] = [exchange.results[index] as Result, pauses[index]];
          results.set(item, result);
          const isSetAside = result instanceof PausedError && !awaitsResume;
          return waitMs === undefined || isSetAside ? [] : [{ item, waitMs, error: result as UnavailableError }];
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

  /** Like `send` for one event, which shares its requests with the events of other calls. */
  async sendEvent(name: string, event: EventLine, call: Call): Promise<Result> {
    const course = new Course(call, this.#timeoutMs);
    const seat = new Seat<EventLine, Node>(name, event);
    let result: Result | undefined;
    call.throwIfAborted();
    try {
      for (;;) {
        const exchange = await this.#shareAttempt(seat, course);
        if (!exchange) break;
        result = exchange.results[0] as Result;
        // A rate limit that lets other events through is a queue that moves.
        if (result instanceof ThrottledError && call.deadline === undefined) {
          course.deadline = Math.max(course.deadline, this.#progressAt + this.#timeoutMs);
        }
        const [waitMs] = this.#review(exchange, course);
        if (waitMs === undefined) return result;
        seat.expectWithin(waitMs);
        await call.sleep(waitMs);
      }
    } finally {
      this.#outbox.leave(seat);
    }
    const progress = Number.isFinite(seat.sentAt) ? "while it waited for the response" : "before it was sent";
    return result ?? new UnavailableError(`The call timed out ${progress}.${this.#lastFailure}`);
  }

  /**
   * The deadline of a call that has waited in a queue.
   * Time in a queue that moves does not count, so a burst of any size succeeds, and an outage fails it all at once.
   */
  #extended({ call, deadline }: Course, joinedAt: number, leftAt: number = Number.POSITIVE_INFINITY): number {
    return call.deadline ?? deadline + Math.max(0, Math.min(this.#progressAt, leftAt) - joinedAt);
  }

  /** Returns false if the deadline has passed. */
  async #awaitTurn(ticket: Ticket, course: Course): Promise<boolean> {
    const joinedAt = performance.now();
    ticket.endsBy = () => this.#extended(course, joinedAt) + ATTEMPT_MS;
    course.call.throwIfAborted();
    this.#turns.join(ticket);
    for (;;) {
      const limit = this.#extended(course, joinedAt);
      const left = limit - performance.now();
      if (this.#turns.has(ticket) || left <= 0) {
        course.deadline = limit;
        return left > 0;
      }
      await course.call.sleep(left, (wake) => {
        ticket.wake = wake;
      });
    }
  }

  /** Waits until another call has sent the seat's event, or sends it as the leader. Undefined if time has run out. */
  async #shareAttempt(seat: Seat<EventLine, Node>, course: Course): Promise<Exchange<Node> | undefined> {
    const [outbox, joinedAt] = [this.#outbox, performance.now()];
    let gatherUntil: number | undefined;
    outbox.join(seat, course.deadline);
    await undefined; // The calls that are made in the same tick join first.
    while (!seat.answer) {
      if (seat.stage === "left") outbox.join(seat, course.deadline);
      const now = performance.now();
      let until = this.#extended(course, joinedAt, seat.sentAt);
      if (until <= now) return undefined;
      if (outbox.isLeader(seat)) {
        gatherUntil ??= Math.min(now + GATHER_MS, (now + until) / 2);
        if (!outbox.isCrowded || gatherUntil <= now) break;
        until = gatherUntil;
      }
      const waitMs = Math.min(until - now, SWEEP_MS);
      seat.expectWithin(waitMs);
      await course.call.sleep(waitMs, (wake) => {
        seat.wake = wake;
      });
      outbox.sweepFor(seat, Math.min(now + waitMs, performance.now()));
    }
    course.deadline = this.#extended(course, joinedAt, seat.sentAt);
    if (seat.answer) {
      course.beginAttempt(seat.sentAt);
      return seat.answer;
    }
    seat.expectWithin(ATTEMPT_MS);
    const isShort = course.deadline < performance.now() + ATTEMPT_MS;
    const events = outbox.depart(seat, isShort ? course.deadline + SHORTEST_ATTEMPT_MS : Number.POSITIVE_INFINITY);
    return outbox.arrive(seat, await this.#attempt(eventsRequest(events), course));
  }

  async #attempt(request: Request, course: Course): Promise<Exchange<Node>> {
    const node = this.#current();
    const left = course.beginAttempt(performance.now());
    const hurries = course.silences < QUICK_DEPARTURES && this.#mayHurry(request);
    const results = await node.endpoint.send(request, Math.min(hurries ? SILENCE_MS : ATTEMPT_MS, left), course.call);
    return { node, results, jitter: 0.5 + Math.random() / 2 };
  }

  /** Moves on if the node has failed. Returns a pause for each result that is a failure and can be retried in time. */
  #review({ node, results, jitter }: Exchange<Node>, course: Course): (number | undefined)[] {
    const now = performance.now();
    const failures = results.filter((result): result is UnavailableError => result instanceof UnavailableError);
    if (failures.length < results.length) this.#progressAt = now;
    this.#lastFailure = failures[0] ? ` The client's last failure: ${failures[0].message}` : "";
    if (failures.length === 0) return [];
    if (now < course.stayUntil && failures.every(awaitsFailover)) {
      course.backoff = Math.min(course.backoff, FAILOVER_BACKOFF_MS);
    } else {
      const responded = failures.some(({ slug }) => slug !== "");
      if (!responded) course.silences += 1;
      this.#leave(node, responded);
    }
    const pause = course.backoff * jitter;
    course.backoff = Math.min(2 * course.backoff, 1000);
    return results.map((result) => {
      if (!(result instanceof UnavailableError)) return undefined;
      const waitMs = Math.max(pause, 1000 * result.retry_after_s);
      return now + waitMs < course.deadline ? waitMs : undefined;
    });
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
