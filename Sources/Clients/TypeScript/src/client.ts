import {
  type Activity,
  type ActivityFilter,
  type ActivityPage,
  type CardVerdict,
  type Funnel,
  type Moved,
  readActivity,
} from "./activities.js";
import { chunks, rounds } from "./batches.js";
import { Call, type CallOptions, splitOptions } from "./calls.js";
import type { CardHolder, Device, DeviceFilter, DevicePage, TokenRegistration, TokenRemoval } from "./devices.js";
import { encode, unixMilliseconds } from "./encoding.js";
import { BatchError, type Failure, PausedError, RefusedError, readError, UnavailableError } from "./errors.js";
import {
  type CarillonEvent,
  type EndOptions,
  events,
  type PutOptions,
  type StartOptions,
  type Target,
  type UpdateOptions,
} from "./events.js";
import {
  Endpoint,
  type ExtraHeaders,
  eventsRequest,
  type LineErrors,
  query,
  type Request,
  type Result,
  segment,
} from "./http.js";
import { type Ack, describe, type Finding, type Outcome, readFindings, readState, type State } from "./results.js";
import { Retries } from "./retries.js";

type Starts = { id?: string } & CallOptions;

export interface ClientOptions {
  app: string;
  token?: string;
  /** They go with every request, for example to pass an access proxy. */
  headers?: ExtraHeaders;
  /** How long each request is retried across the nodes. Time in a moving queue does not count. Default: 30. */
  timeout_s?: number;
  /** Gets each warning about an accepted event. By default they go to `console.warn`. */
  on_warning?: (warning: Finding, ack: Ack) => void;
  /** For calls without `instance`. Default: null, the latest run of the name. With 1 they reach only the first. */
  default_instance?: 1 | null;
}

/** A client for one app. Calls reject with RefusedError or UnavailableError. */
export class Carillon {
  readonly #retries: Retries;
  readonly #onWarning: (warning: Finding, ack: Ack) => void;
  readonly #defaultInstance: 1 | null;

  /** `nodes` is a list of URLs, or a string of URLs separated by commas. */
  constructor(nodes: string | readonly string[], options: ClientOptions) {
    const urls = typeof nodes === "string" ? nodes.split(",").map((url) => url.trim()) : (nodes ?? []);
    const endpoints = urls.map((url) => new Endpoint(url, options.app, options.token ?? undefined, options.headers));
    this.#retries = new Retries(endpoints, options.timeout_s ?? 30);
    this.#onWarning = options.on_warning ?? logWarning;
    this.#defaultInstance = options.default_instance ?? null;
    if (![1, null].includes(this.#defaultInstance)) {
      throw new RangeError(`default_instance must be 1, or null for the latest, not ${this.#defaultInstance}`);
    }
  }

  /** States what the activity shows now. The node opens or updates its run, and skips a repeat. */
  async put(activity: string, state: object, options: PutOptions & CallOptions = {}): Promise<Required<Ack>> {
    const [fields, call] = splitOptions<PutOptions>(options);
    return (await this.#publishOne(events.put(activity, state, fields), call)) as Required<Ack>;
  }

  /** Starts the activity on the devices of `topics`, `users` and `devices`. A later start adds devices. */
  async start(activity: string, state: object, options: StartOptions & CallOptions): Promise<Ack> {
    const [fields, call] = splitOptions<StartOptions>(options);
    return this.#publishOne(events.start(activity, state, fields), call);
  }

  /** Replaces the state of an activity or channel. */
  async update(target: Target, state: object, options: UpdateOptions & CallOptions = {}): Promise<Ack> {
    const [fields, call] = splitOptions<UpdateOptions>(options);
    return this.#publishOne(events.update(target, state, fields), call);
  }

  /**
   * Ends an activity or channel. Without `state`, the cards keep their last one: `end(name, undefined, options)`.
   * With `run` or `missing_ok`, it also succeeds if the activity has ended already.
   */
  async end(target: Target, state?: object, options?: EndOptions & CallOptions): Promise<Ack> {
    const [fields, call] = splitOptions<EndOptions>(options ?? {});
    return this.#publishOne(events.end(target, state, options && fields), call);
  }

  /** Publishes any number of events, in order for each target. Rejects with BatchError if any of them fails. */
  async publish(batch: Iterable<CarillonEvent>, options?: CallOptions): Promise<Ack[]> {
    const call = new Call(options);
    const items = [...batch].map((event, index) => ({ ...this.#withDefault(event), index }));
    if (items.some(({ line }) => typeof line !== "string")) {
      throw new TypeError("publish() takes events from events.put(), events.start(), events.update() and events.end()");
    }
    const acks = new Map<number, Ack>();
    const errors = new Map<number, Failure>();
    let outage: UnavailableError | undefined;
    const keyOf = ({ target }: CarillonEvent): string => JSON.stringify(target);
    // Targets that a pause refuses are set aside at first, so that they hold up no others.
    for (const awaitsResume of [false, true]) {
      const paused = new Set<string>();
      const unsettled = items.filter(({ index }) => !acks.has(index) && !errors.has(index));
      for (const planned of rounds(unsettled, keyOf).flatMap((round) => [...chunks(round)])) {
        const chunk = planned.filter((item) => !paused.has(keyOf(item)));
        if (outage) {
          for (const { index } of chunk) errors.set(index, outage);
          continue;
        }
        for (const [item, result] of await this.#retries.send(chunk, eventsRequest, call, awaitsResume)) {
          if (result instanceof PausedError && !awaitsResume) {
            paused.add(keyOf(item));
            continue;
          }
          if (isFailure(result)) errors.set(item.index, result);
          else acks.set(item.index, this.#acknowledge(item, result));
          if (result instanceof UnavailableError) {
            outage = new UnavailableError(`Not sent, because event ${item.index} failed: ${result.message}`);
          }
        }
      }
    }
    if (errors.size > 0) throw batchError("events", items.length, errors, acks);
    return [...byIndex(acks).values()];
  }

  /**
   * Gets the outcome of one of a target's last 16 events, and waits up to `wait_s` for it to be final.
   * `timeout_s` applies to each poll.
   */
  async outcome({ target, id, instance }: Ack, options: { wait_s?: number } & CallOptions = {}): Promise<Outcome> {
    const path = `${keyPath(target)}/events/${segment("id", id)}${query({ instance })}`;
    const request: Request = { method: "GET", path, echoes: [{ ...keyOf(target), id }] };
    const deadline = performance.now() + 1000 * (options.wait_s ?? 0);
    for (let pause = 20; ; pause = Math.min(2 * pause, 500)) {
      const call = new Call(options);
      const report = await this.#call<Partial<Outcome>>(request, call);
      const { outcome = "accepted", reason = "", destinations = 0, reached = 0, fallbacks = 0 } = report;
      const final = outcome !== "accepted" && outcome !== "deferred";
      const left = deadline - performance.now();
      if (final || !(left > 0))
        return { target, id, instance, outcome, final, reason, destinations, reached, fallbacks };
      await call.sleep(Math.min(pause, left));
    }
  }

  /** Gets the latest event of an activity or channel, or null if it has none. */
  async state(target: Target, options?: CallOptions): Promise<State | null> {
    const fields = await this.#find<State>(target, "/state", new Call(options));
    return fields && readState(target, fields);
  }

  /** Gets an activity's tokens, starts, funnel and timeline, or null if it is unknown. */
  async activity(activity: string, options?: CallOptions): Promise<Activity | null> {
    const fields = await this.#find<Activity>(activity, "", new Call(options));
    return fields && readActivity(fields);
  }

  /** Counts how far the starts of the latest instance have come. Returns null before the first start. */
  async funnel(activity: string, options?: CallOptions): Promise<Funnel | null> {
    return (await this.activity(activity, options))?.funnel ?? null;
  }

  /** Creates or changes any number of devices and their topics. Rejects with BatchError if any of them fails. */
  async registerDevices(devices: Iterable<Device>, options?: CallOptions): Promise<void> {
    const call = new Call(options);
    const items = [...devices].map((device, index) => ({ line: encode(device), index }));
    const errors = new Map<number, Failure>();
    let first = 0;
    for (const chunk of chunks(items)) {
      const result = await this.#send({ method: "POST", path: "devices", lines: chunk.map(({ line }) => line) }, call);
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

  /** Signs out a device, or all of a user's, and returns their number. Their cards go, unless `end` is false. */
  async removeDevices(which: { user?: string; device?: string; end?: boolean } & CallOptions): Promise<number> {
    return (await this.#post<{ devices: number }>("devices/remove", which)).devices;
  }

  /** Erases a user's cards, devices, tokens and own activities, and returns the number of devices. */
  async eraseUser(user: string, options?: CallOptions): Promise<number> {
    return (await this.#post<{ devices: number }>("users/erase", { ...options, user })).devices;
  }

  /** Gets one page of devices. */
  async listDevices(filter: DeviceFilter & CallOptions = {}): Promise<DevicePage> {
    const [fields, call] = splitOptions<DeviceFilter>(filter);
    return this.#call({ method: "GET", path: `devices${query(fields)}`, echoes: [{ user: fields.user }] }, call);
  }

  /** Counts the devices that follow a topic. */
  async topicSize(topic: string, options?: CallOptions): Promise<number> {
    const request: Request = { method: "GET", path: `topics/${segment("topic", topic)}`, echoes: [{ topic }] };
    return (await this.#call<{ size: number }>(request, new Call(options))).size;
  }

  /**
   * Subscribes a card's update token to an activity. The card gets the latest state.
   *
   * With the `run` of `put`, the card follows only that run: it waits for it to open, or ends if it is over. Without
   * one, a card that joins an ended run gets that end, and a warning is logged.
   */
  async registerToken(activity: string, token: string, options: TokenRegistration & CallOptions = {}): Promise<void> {
    const namesRun: boolean = options.run != null;
    const fields = { ...options, token, ...(namesRun && { instance: options.instance ?? null }) };
    type Registered = { instance: number; ended?: boolean; warnings?: Finding[] };
    const { instance, ended, warnings } = await this.#postCard<Registered>(activity, "tokens", fields);
    for (const warning of readFindings(warnings)) {
      console.warn(`Carillon registered a token for ${activity} with a warning: ${describe(warning)}`);
    }
    if (ended && !namesRun) {
      console.warn(
        `The token joined run ${instance} of ${activity}, which has ended, so its card gets that end. ` +
          "For a card of the next run, pass the `run` of its `put`, or publish with `begin` before you register it.",
      );
    }
  }

  /** Unsubscribes an update token, or those of a user or device. */
  async removeTokens(activity: string, which: TokenRemoval & CallOptions): Promise<void> {
    await this.#postCard(activity, "tokens/remove", which);
  }

  /** Quietly starts the card of a user or device again, even after a swipe. Returns the number of devices. */
  async restartCards(activity: string, holder: CardHolder & CallOptions): Promise<number> {
    return (await this.#postCard<{ devices: number }>(activity, "cards/restart", holder)).devices;
  }

  /** Ends the card of a user or device until `restartCards`. Returns the number of devices. */
  async endCards(activity: string, holder: CardHolder & CallOptions): Promise<number> {
    return (await this.#postCard<{ devices: number }>(activity, "cards/end", holder)).devices;
  }

  /** Asks whether a phone should keep a card. A relay passes the result back to CarillonKit. */
  async checkCard(
    activity: string,
    card: CardHolder & { device: string; generation: number } & CallOptions,
  ): Promise<CardVerdict> {
    return this.#postCard(activity, "cards/check", card);
  }

  /** Moves starts and, if `with_timeline` is true, the timeline's entries by as much. Reports on both. */
  moveSchedule(activity: string, notBefore: Date, which: Starts & { with_timeline: boolean }): Promise<Moved>;
  /** Gives the start with this ID, or all unsent starts, a new time. Returns their number. */
  moveSchedule(activity: string, notBefore: Date, which?: Starts): Promise<number>;
  async moveSchedule(activity: string, time: Date, which?: Starts & { with_timeline?: boolean }): Promise<unknown> {
    const fields = { ...which, not_before_ms: unixMilliseconds(time, "notBefore") };
    const { starts, timeline } = await this.#post<Moved>(`${activityPath(activity)}/schedule/move`, fields);
    if (fields.with_timeline != null) return { starts, timeline };
    if (timeline === "stayed") {
      console.warn(`The start of ${activity} moved, but not its timeline. Publish the timeline again.`);
    }
    return starts;
  }

  /** Cancels the start with this ID, or all unsent starts. Returns their number. */
  async cancelSchedule(activity: string, which: Starts = {}): Promise<number> {
    return (await this.#post<{ starts: number }>(`${activityPath(activity)}/schedule/cancel`, { ...which })).starts;
  }

  /** Gets one page of activities with their scheduled starts. */
  async listActivities(filter: ActivityFilter & CallOptions = {}): Promise<ActivityPage> {
    const [fields, call] = splitOptions<ActivityFilter>(filter);
    return this.#call({ method: "GET", path: `activities${query(fields)}` }, call);
  }

  /**
   * Creates a channel unless it exists, and returns its APNs channel ID. `permanent` exempts it from automatic ends and
   * deletion. A later call without it does not undo that.
   */
  async createChannel(
    name: string,
    options: { storage?: "newest" | "none"; permanent?: boolean } & CallOptions = {},
  ): Promise<string> {
    const [fields, call] = splitOptions({ ...options, permanent: options?.permanent || undefined });
    const request: Request = { method: "PUT", path: channelPath(name) + query(fields), echoes: [{ channel: name }] };
    return (await this.#call<{ channel_id: string }>(request, call)).channel_id;
  }

  /** Deletes a channel, without waiting for its end to be delivered. */
  async deleteChannel(name: string, options?: CallOptions): Promise<void> {
    await this.#call({ method: "DELETE", path: channelPath(name), echoes: [{ channel: name }] }, new Call(options));
  }

  async #publishOne(event: CarillonEvent, call: Call): Promise<Ack> {
    const result = await this.#retries.sendEvent(JSON.stringify(event.target), this.#withDefault(event), call);
    if (isFailure(result)) throw result;
    return this.#acknowledge(event, result);
  }

  #withDefault(event: CarillonEvent): CarillonEvent {
    if (this.#defaultInstance === null || !event?.takes_default_instance) return event;
    return { ...event, line: `{"instance":${this.#defaultInstance},${event.line.slice(1)}` };
  }

  #acknowledge({ target, id }: CarillonEvent, fields: Partial<Ack>): Ack {
    const { instance = 0, repeated = false, warnings, result, cards, watched } = fields;
    const report = result && { id: fields.id ?? id, result, cards, watched };
    const notes = fields.notes ? { notes: readFindings(fields.notes) } : {};
    const ack = { target, id, instance, repeated, warnings: readFindings(warnings), ...notes, ...report };
    for (const warning of ack.warnings) this.#onWarning(warning, ack);
    return ack;
  }

  async #find<Body extends object>(target: Target, route: string, call: Call): Promise<Body | null> {
    const result = await this.#send({ method: "GET", path: keyPath(target) + route, echoes: [keyOf(target)] }, call);
    if (!isFailure(result)) return result as Body;
    if (result.slug === "unknown-key" || result.slug === "unknown-channel") return null;
    throw result;
  }

  async #postCard<Body extends object>(
    activity: string,
    route: string,
    { instance = this.#defaultInstance, ...options }: TokenRegistration & TokenRemoval & CallOptions,
  ): Promise<Body> {
    return this.#post(`${activityPath(activity)}/${route}`, { ...options, instance: instance ?? undefined });
  }

  async #post<Body extends object>(path: string, options: object): Promise<Body> {
    const [fields, call] = splitOptions(options);
    return this.#call({ method: "POST", path, json: encode(fields) }, call);
  }

  async #send(request: Request, call: Call): Promise<Result> {
    return (await this.#retries.send([request], () => request, call)).get(request) as Result;
  }

  async #call<Body extends object>(request: Request, call: Call): Promise<Body> {
    const result = await this.#send(request, call);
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

function keyPath(target: Target): string {
  return typeof target === "string" ? activityPath(target) : channelPath(target.channel);
}

function keyOf(target: Target): { activity: string } | { channel: string } {
  return typeof target === "string" ? { activity: target } : { channel: target.channel };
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
