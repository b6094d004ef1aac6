import { RefusedError } from "./errors.js";
import type { Result } from "./http.js";

const SHARED_EVENTS_MAX = 256;
/** A larger request would wait longer for a silent node. */
const SHARED_LENGTH_MAX = 60_000;
const REQUESTS_MAX = 32;
/** A node takes 8,000 of one producer at a time. */
const EVENTS_MAX = 2048;
const UNCROWDED_REQUESTS = 2;
/** How much later than expected a call may act, before it counts as dropped. */
const SLACK_MS = 1000;

/** The result of an attempt. */
export interface Exchange<Node> {
  node: Node;
  results: Result[];
  /** Scales the pause before a retry. Calls that have failed together share it, and so retry together. */
  jitter: number;
}

/** One call's place in an outbox. */
export class Seat<Event, Node> {
  /** A seat is away before it joins and between two attempts. */
  stage: "away" | "waiting" | "sent" | "left" = "away";
  deadline: number = Number.POSITIVE_INFINITY;
  goesAlone = false;
  /** When a leader took it for its latest attempt. */
  sentAt: number = Number.POSITIVE_INFINITY;
  answer: Exchange<Node> | undefined;
  /** The seats in its request while that is under way, with itself first. */
  carried: Seat<Event, Node>[] = [];
  /** Called when it has become the leader, or has an answer. */
  wake: (() => void) | undefined;
  /** When its call will have acted again, unless the runtime has dropped it. */
  dueBy: number = Number.POSITIVE_INFINITY;

  constructor(
    readonly name: string,
    readonly event: Event,
  ) {}

  expectWithin(milliseconds: number): void {
    this.dueBy = performance.now() + milliseconds + SLACK_MS;
  }
}

/**
 * Lets single events that wait at the same time share a request, and keeps the order of each name's events.
 *
 * One waiting call at a time is the leader: it takes the others' events along in its own attempt, and hands them their
 * results. An event is sent only when the earlier calls for its name have finished, or behind them in the same request.
 */
export class Outbox<Event extends { line: string }, Node> {
  readonly #lines = new Map<string, Set<Seat<Event, Node>>>();
  /** The names whose first call waits. */
  readonly #ready = new Set<string>();
  /** The leaders whose requests are under way. */
  readonly #senders = new Set<Seat<Event, Node>>();
  #eventCount = 0;
  #leader: Seat<Event, Node> | undefined;

  isLeader(seat: Seat<Event, Node>): boolean {
    return this.#leader === seat;
  }

  /** Whether the leader had better wait for a response, so that more calls can join it. */
  get isCrowded(): boolean {
    return this.#senders.size >= UNCROWDED_REQUESTS && this.#ready.size < SHARED_EVENTS_MAX;
  }

  /** Makes the seat wait for its next attempt. It keeps its place among the calls for its name. */
  join(seat: Seat<Event, Node>, deadline: number): void {
    Object.assign(seat, { stage: "waiting", deadline, sentAt: Number.POSITIVE_INFINITY, answer: undefined });
    seat.expectWithin(0);
    this.#lines.set(seat.name, (this.#lines.get(seat.name) ?? new Set()).add(seat));
    this.#review(seat.name);
    this.#elect();
  }

  /**
   * Removes the dropped calls that hold up this one. Edge runtimes drop the promises of a cancelled request.
   * All timers before `firedAt` must have run, because a call is also overdue after the event loop was blocked.
   */
  sweepFor(seat: Seat<Event, Node>, firedAt: number): void {
    const isDropped = (other?: Seat<Event, Node>): other is Seat<Event, Node> =>
      other !== undefined && other !== seat && other.dueBy < firedAt;
    for (const other of [...this.#senders, this.#leader]) if (isDropped(other)) this.leave(other);
    for (let first = this.#first(seat.name); isDropped(first); first = this.#first(seat.name)) this.leave(first);
  }

  /** Returns the events for the leader's request. It gives up by `horizon`, so calls with more time stay. */
  depart(leader: Seat<Event, Node>, horizon: number): Event[] {
    const now = performance.now();
    leader.carried = leader.goesAlone ? [leader] : this.#waitingSeats(leader, horizon);
    for (const seat of leader.carried) {
      seat.stage = "sent";
      seat.sentAt = now;
      this.#ready.delete(seat.name);
    }
    this.#senders.add(leader);
    this.#eventCount += leader.carried.length;
    this.#leader = undefined;
    this.#elect();
    return leader.carried.map(({ event }) => event);
  }

  /** Gives each carried seat its result, and returns the leader's. */
  arrive(leader: Seat<Event, Node>, exchange: Exchange<Node>): Exchange<Node> {
    const answer = (index: number): Exchange<Node> => ({ ...exchange, results: [exchange.results[index] as Result] });
    const [seats, [first]] = [this.#unload(leader), exchange.results];
    // A node that can read none of the events names only the first one's fault.
    if (first instanceof RefusedError && first === exchange.results.at(-1)) {
      for (const seat of seats) seat.goesAlone = true;
      this.#putBack(seats.splice(1));
    }
    for (const [index, seat] of seats.entries()) {
      if (seat.stage !== "sent") continue;
      seat.stage = "away";
      seat.answer = answer(index);
      seat.wake?.();
    }
    this.#elect();
    return answer(0);
  }

  /** If the call was aborted during its request, the events that it carried wait for another leader. */
  leave(seat: Seat<Event, Node>): void {
    seat.stage = "left";
    this.#lines.get(seat.name)?.delete(seat);
    this.#putBack(this.#unload(seat));
    this.#review(seat.name);
    if (this.#leader === seat) this.#leader = undefined;
    this.#elect();
  }

  /** The leader comes first, and fits at any size. */
  #waitingSeats(leader: Seat<Event, Node>, horizon: number): Seat<Event, Node>[] {
    const seats: Seat<Event, Node>[] = [];
    let length = 0;
    for (const name of this.#ready) {
      for (const seat of this.#lines.get(name) ?? []) {
        const mayShare = seat.stage === "waiting" && !seat.goesAlone && seat.deadline <= horizon;
        if (!mayShare && seat !== leader) break;
        length += seat.event.line.length;
        if (seats.length === SHARED_EVENTS_MAX || (seats.length > 0 && length > SHARED_LENGTH_MAX)) return seats;
        seats.push(seat);
      }
    }
    return seats;
  }

  #putBack(seats: readonly Seat<Event, Node>[]): void {
    for (const seat of seats.filter(({ stage }) => stage === "sent")) {
      seat.stage = "waiting";
      seat.sentAt = Number.POSITIVE_INFINITY;
      this.#review(seat.name);
    }
  }

  #unload(leader: Seat<Event, Node>): Seat<Event, Node>[] {
    const seats = leader.carried.splice(0);
    this.#eventCount -= seats.length;
    // The leader may be waiting for the crowd to thin.
    if (this.#senders.delete(leader)) this.#leader?.wake?.();
    return seats;
  }

  #first(name: string): Seat<Event, Node> | undefined {
    return this.#lines.get(name)?.values().next().value;
  }

  #review(name: string): void {
    const first = this.#first(name);
    if (first?.stage === "waiting") this.#ready.add(name);
    else this.#ready.delete(name);
    if (!first) this.#lines.delete(name);
  }

  #elect(): void {
    if (this.#leader || this.#senders.size >= REQUESTS_MAX || this.#eventCount >= EVENTS_MAX) return;
    const [name] = this.#ready;
    this.#leader = name === undefined ? undefined : this.#first(name);
    this.#leader?.expectWithin(0);
    this.#leader?.wake?.();
  }
}
