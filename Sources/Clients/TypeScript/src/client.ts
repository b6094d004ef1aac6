import type { ActivityFilter, ActivityPage, CardVerdict } from "./activities.js";
import { chunks, rounds } from "./batches.js";
import type { CardHolder, Device, DevicePage, TokenRegistration, TokenRemoval } from "./devices.js";
import { encode, unixMilliseconds } from "./encoding.js";
import { BatchError, type Failure, RefusedError, readError, UnavailableError } from "./errors.js";
import {
  type CarillonEvent,
  type EndOptions,
  events,
  type StartOptions,
  type Target,
  type UpdateOptions,
} from "./events.js";
import { Endpoint, type LineErrors, query, type Request, type Result, segment } from "./http.js";
import { type Ack, describe, type Finding, type Outcome, readFindings } from "./results.js";
import { Retries, sleep } from "./retries.js";

export interface ClientOptions {
  app: string;
  token?: string;
  /** How long each request is retried across the nodes. Default: 30. */
  timeout_s?: number;
  /** Gets each warning about an accepted event. By default they go to `console.warn`. */
  on_warning?: (warning: Finding, ack: Ack) => void;
}

/** A client for one app. Calls reject with RefusedError or UnavailableError. */
export class Carillon {
  readonly #retries: Retries;
  readonly #onWarning: (warning: Finding, ack: Ack) => void;

  /** `nodes` is a list of URLs, or a string of URLs separated by commas. */
  constructor(nodes: string | readonly string[], options: ClientOptions) {
    const urls = typeof nodes === "string" ? nodes.split(",").map((url) => url.trim()) : (nodes ?? []);
    const endpoints = urls.map((url) => new Endpoint(url, options.app, options.token));
    this.#retries = new Retries(endpoints, options.timeout_s ?? 30);
    this.#onWarning = options.on_warning ?? logWarning;
  }

  /** Starts the activity on the devices of `topics`, `users` and `devices`. A later start adds devices. */
  async start(activity: string, state: object, options: StartOptions): Promise<Ack> {
    return this.#publishOne(events.start(activity, state, options));
  }

  /** Replaces the state of an activity or channel. */
  async update(target: Target, state: object, options?: UpdateOptions): Promise<Ack> {
    return this.#publishOne(events.update(target, state, options));
  }

  /** Ends an activity or channel. Without `state`, the cards keep their last one. */
  async end(target: Target, state?: object, options?: EndOptions): Promise<Ack> {
    return this.#publishOne(events.end(target, state, options));
  }

  /** Publishes any number of events, in order for each target. Rejects with BatchError if any of them fails. */
  async publish(batch: Iterable<CarillonEvent>): Promise<Ack[]> {
    const items = [...batch].map((event, index) => ({ ...event, index }));
    if (items.some(({ line }) => typeof line !== "string")) {
      throw new TypeError("publish() takes events from events.start(), events.update() and events.end()");
    }
    const acks = new Map<number, Ack>();
    const errors = new Map<number, Failure>();
    let outage: UnavailableError | undefined;
    for (const chunk of rounds(items, ({ target }) => JSON.stringify(target)).flatMap((round) => [...chunks(round)])) {
      if (outage) {
        for (const { index } of chunk) errors.set(index, outage);
        continue;
      }
      for (const [item, result] of await this.#retries.send(chunk, eventsRequest)) {
        if (isFailure(result)) errors.set(item.index, result);
        else acks.set(item.index, this.#acknowledge(item, result));
        if (result instanceof UnavailableError) {
          outage = new UnavailableError(`Not sent, because event ${item.index} failed: ${result.message}`);
        }
      }
    }
    if (errors.size > 0) throw batchError("events", items.length, errors, acks);
    return [...byIndex(acks).values()];
  }

  /** Gets the outcome of one of a target's last 16 events, and waits up to `wait_s` for it to be final. */
  async outcome({ target, id, instance }: Ack, { wait_s = 0 }: { wait_s?: number } = {}): Promise<Outcome> {
    const key = typeof target === "string" ? activityPath(target) : channelPath(target.channel);
    const path = `${key}/events/${segment("id", id)}${query({ instance })}`;
    const deadline = performance.now() + 1000 * wait_s;
    for (let pause = 20; ; pause = Math.min(2 * pause, 500)) {
      const report = await this.#call<Partial<Outcome>>({ method: "GET", path });
      const { outcome = "accepted", reason = "", destinations = 0, reached = 0, fallbacks = 0 } = report;
      const final = outcome !== "accepted" && outcome !== "deferred";
      const left = deadline - performance.now();
      if (final || !(left > 0))
        return { target, id, instance, outcome, final, reason, destinations, reached, fallbacks };
      await sleep(Math.min(pause, left));
    }
  }

  /** Creates or changes any number of devices and their topics. Rejects with BatchError if any of them fails. */
  async registerDevices(devices: Iterable<Device>): Promise<void> {
    const items = [...devices].map((device, index) => ({ line: encode(device), index }));
    const errors = new Map<number, Failure>();
    let first = 0;
    for (const chunk of chunks(items)) {
      const result = await this.#send({ method: "POST", path: "devices", lines: chunk.map(({ line }) => line) });
      if (result instanceof UnavailableError) {
        for (const { index } of items.slice(first)) errors.set(index, result);
        break;
      }
      if (result instanceof RefusedError) for (const { index } of chunk) errors.set(index, result);
      else {
        const { errors: refused = [], ignored = [] } = result as LineErrors;
        for (const line of refused) errors.set(first + line.line - 1, readError(line));
        for (const line of ignored) {
          const index = first + line.line - 1;
          console.warn(`Carillon ignored part of the device at index ${index}: ${readError(line).message}`);
        }
      }
      first += chunk.length;
    }
    if (errors.size > 0) throw batchError("devices", items.length, errors, new Map());
  }

  /** Signs out a device, or all devices of a user, and returns their number. `end` also ends their cards. */
  async removeDevices(which: { user?: string; device?: string; end?: boolean }): Promise<number> {
    const request: Request = { method: "POST", path: "devices/remove", json: encode(which) };
    return (await this.#call<{ devices: number }>(request)).devices;
  }

  /** Gets one page of devices. */
  async listDevices(
    filter: { user?: string; device?: string; topic?: string; cursor?: string | null; limit?: number } = {},
  ): Promise<DevicePage> {
    return this.#call({ method: "GET", path: `devices${query(filter)}` });
  }

  /** Counts the devices that follow a topic. */
  async topicSize(topic: string): Promise<number> {
    return (await this.#call<{ size: number }>({ method: "GET", path: `topics/${segment("topic", topic)}` })).size;
  }

  /** Subscribes a card's update token to an activity. The card gets the latest state. */
  async registerToken(activity: string, token: string, options: TokenRegistration = {}): Promise<void> {
    await this.#call(cardRequest(`${activityPath(activity)}/tokens`, { ...options, token }));
  }

  /** Unsubscribes an update token, or those of a user or device. */
  async removeTokens(activity: string, which: TokenRemoval): Promise<void> {
    await this.#call(cardRequest(`${activityPath(activity)}/tokens/remove`, which));
  }

  /** Quietly starts the card of a user or device again, even after a swipe. Returns the number of devices. */
  async restartCards(activity: string, holder: CardHolder): Promise<number> {
    const request = cardRequest(`${activityPath(activity)}/cards/restart`, holder);
    return (await this.#call<{ devices: number }>(request)).devices;
  }

  /** Ends the card of a user or device until `restartCards`. Returns the number of devices. */
  async endCards(activity: string, holder: CardHolder): Promise<number> {
    const request = cardRequest(`${activityPath(activity)}/cards/end`, holder);
    return (await this.#call<{ devices: number }>(request)).devices;
  }

  /** Asks whether a phone should keep a card. A relay passes the result back to CarillonKit. */
  async checkCard(activity: string, card: CardHolder & { device: string; generation: number }): Promise<CardVerdict> {
    return this.#call(cardRequest(`${activityPath(activity)}/cards/check`, card));
  }

  /** Gives the start with this ID, or all unsent starts, a new time. Returns their number. */
  async moveSchedule(activity: string, notBefore: Date, which: { id?: string } = {}): Promise<number> {
    const json = encode({ ...which, not_before_ms: unixMilliseconds(notBefore, "notBefore") });
    const request: Request = { method: "POST", path: `${activityPath(activity)}/schedule/move`, json };
    return (await this.#call<{ starts: number }>(request)).starts;
  }

  /** Cancels the start with this ID, or all unsent starts. Returns their number. */
  async cancelSchedule(activity: string, which: { id?: string } = {}): Promise<number> {
    const json = encode({ ...which });
    const request: Request = { method: "POST", path: `${activityPath(activity)}/schedule/cancel`, json };
    return (await this.#call<{ starts: number }>(request)).starts;
  }

  /** Gets one page of activities with their scheduled starts. */
  async listActivities(filter: ActivityFilter = {}): Promise<ActivityPage> {
    return this.#call({ method: "GET", path: `activities${query(filter)}` });
  }

  /** Creates a channel unless it exists, and returns its APNs channel ID. */
  async createChannel(name: string, options: { storage?: "newest" | "none" } = {}): Promise<string> {
    const request: Request = { method: "PUT", path: channelPath(name) + query(options) };
    return (await this.#call<{ channel_id: string }>(request)).channel_id;
  }

  /** Deletes a channel, without waiting for its end to be delivered. */
  async deleteChannel(name: string): Promise<void> {
    await this.#call({ method: "DELETE", path: channelPath(name) });
  }

  async #publishOne(event: CarillonEvent): Promise<Ack> {
    return this.#acknowledge(event, await this.#call(eventsRequest([event])));
  }

  #acknowledge({ target, id }: CarillonEvent, result: Partial<Ack>): Ack {
    const { instance = 0, repeated = false, warnings } = result;
    const ack = { target, id, instance, repeated, warnings: readFindings(warnings) };
    for (const warning of ack.warnings) this.#onWarning(warning, ack);
    return ack;
  }

  async #send(request: Request): Promise<Result> {
    return (await this.#retries.send([request], () => request)).get(request) as Result;
  }

  async #call<Body extends object>(request: Request): Promise<Body> {
    const result = await this.#send(request);
    if (isFailure(result)) throw result;
    return result as Body;
  }
}

function activityPath(name: string): string {
  return `activities/${segment("activity", name)}`;
}

function channelPath(name: string): string {
  return `channels/${segment("channel", name)}`;
}

function eventsRequest(batch: readonly CarillonEvent[]): Request {
  return { method: "POST", path: "events", lines: batch.map(({ line }) => line) };
}

function cardRequest(path: string, { instance = 1, ...fields }: TokenRegistration & TokenRemoval): Request {
  return { method: "POST", path, json: encode({ ...fields, instance: instance ?? undefined }) };
}

function isFailure(result: Result): result is Failure {
  return result instanceof RefusedError || result instanceof UnavailableError;
}

function byIndex<Value>(values: Map<number, Value>): Map<number, Value> {
  return new Map([...values].sort(([left], [right]) => left - right));
}

function batchError(noun: string, count: number, errors: Map<number, Failure>, acks: Map<number, Ack>): BatchError {
  const sorted = byIndex(errors);
  const [first] = sorted;
  const message = `${errors.size} of ${count} ${noun} failed. At index ${first?.[0]}: ${first?.[1].message}`;
  return new BatchError(message, sorted, byIndex(acks));
}

function logWarning(warning: Finding, { target, id }: Ack): void {
  const name = typeof target === "string" ? target : target.channel;
  console.warn(`Carillon accepted event ${id} for ${name} with a warning: ${describe(warning)}`);
}
