import { encode, isAbortSignal, unixMilliseconds } from "./encoding.js";

/** An activity's name, or a channel. */
export type Target = string | { channel: string };

type Text = string | { "loc-key": string; "loc-args"?: readonly string[] };

export interface Alert {
  title: Text;
  body: Text;
  sound?: string;
}

interface Options {
  alert?: Alert;
  /** Default: a random ID. Use your own if you may publish the same event again. */
  id?: string;
  /** null is the latest. Default: the client's `default_instance`, but 1 for a start, which then reopens nothing. */
  instance?: number | null;
  /** Default for updates: the current time. A Date counts as microseconds since 1970. */
  revision?: number | Date;
  priority?: 5 | 10;
  important?: boolean;
  fallback?: boolean;
  no_store?: boolean;
  not_before?: Date;
  expires_at?: Date;
  relevance_score?: number;
  dismiss_after_s?: number;
}

interface RunningOptions extends Options {
  /** Begins the next instance if the latest has ended. `instance` then defaults to null. */
  begin?: boolean;
  stale_after_s?: number;
  /** Counts `stale_after_s` from this event, not from the timeline's next entry. */
  stale_from_event?: boolean;
  end_after_idle_s?: number;
  /** Entries from `events.at`, the earliest first. They replace the pending ones, so [] clears those. */
  timeline?: readonly TimelineEntry[];
}

export interface StartOptions extends RunningOptions {
  /** Ends the name's previous run, removes its cards, and begins the next instance. Do not set `instance`. */
  replace?: boolean;
  attributes_type: string;
  attributes: object;
  alert: Alert;
  topics?: readonly string[];
  users?: readonly string[];
  devices?: readonly { user?: string; device: string }[];
  localized_alerts?: Readonly<Record<string, Alert>>;
  /** Subscribes the cards to this channel instead of an automatic one. */
  channel_id?: string;
  channel_storage?: "newest" | "none";
  start_expiration_s?: number;
}

export interface UpdateOptions extends RunningOptions {
  conflate?: boolean;
}

export interface EndOptions extends Options {
  /** Ends only this run of `put`. It implies `missing_ok`. */
  run?: string | number;
  /** Succeeds if the activity has ended already. */
  missing_ok?: boolean;
  /** Lets a `put` without `run` open the next run at once, instead of after a minute. It implies `missing_ok`. */
  allow_reopen?: boolean;
  /** As for `put`. It needs `run` or `missing_ok`. */
  alert_id?: string | number;
  /** As for `put`. It implies `missing_ok`. */
  notification?: object;
}

type ContentOption = "alert" | "fallback" | "priority" | "relevance_score";
type LifecycleOption = "stale_after_s" | "stale_from_event" | "end_after_idle_s" | "dismiss_after_s";
type AudienceOption = "topics" | "users" | "devices" | "attributes" | "channel_storage" | "start_expiration_s";

export interface PutOptions extends Partial<Pick<StartOptions, ContentOption | LifecycleOption | AudienceOption>> {
  /** Your ID for this job, ride or match. Another one begins a new run, and one that has ended is refused. */
  run?: string | number;
  /** The alert is sent once per run. Without it, an alert is sent if it differs from the previous call's. */
  alert_id?: string | number;
  /** When the cards turn stale. It takes the place of `stale_after_s`. */
  stale_at?: Date;
  /** One of your channels. The run then also reaches the cards that the app has started on it. */
  channel?: string;
  /** When the cards appear. A call without it keeps the time. */
  start_at?: Date;
  /** The shortest time between pushes without an alert. The last state always follows. */
  min_interval_s?: number;
  /** Further keys of the fallback notification, such as "thread-id", "apns-collapse-id" and your app's own. */
  notification?: object;
  /** Keys of the state whose change alone sends nothing. */
  ignore_changes?: readonly string[];
  /** Entries from `events.at`, the earliest first. A call without them clears the pending ones. */
  timeline?: readonly TimelineEntry[];
  /** Starts cards for `topics`, `users` and `devices`. Without it, the app starts them. */
  attributes_type?: string;
  /** Default: the current time. Set it if several processes call for one name. */
  revision?: number | Date;
  /** None is needed. A call with a known one changes nothing. */
  id?: string;
}

export interface EntryOptions {
  alert?: Omit<Alert, "body"> & Partial<Alert>;
  /** The entry's alert is sent once per run, wherever the entry moves. */
  alert_id?: string | number;
  /** Makes the entry the end. Only the last one can be. */
  end?: boolean;
  /** Default: 10. */
  priority?: 5 | 10;
  fallback?: boolean;
  /** As for `put`. Only its timeline takes it. */
  notification?: object;
  relevance_score?: number;
  stale_after_s?: number;
  end_after_idle_s?: number;
  dismiss_after_s?: number;
}

/** A future update or end from `events.at`, as the HTTP API takes it. */
export interface TimelineEntry {
  readonly at_ms: number;
  readonly payload: object;
}

/** A put, start, update or end. Its ID and revision are fixed, so publishing it again is a safe retry. */
export interface CarillonEvent {
  readonly target: Target;
  /** Empty for a put without `id`. */
  readonly id: string;
  /** The event as a line of the HTTP API's batches. */
  readonly line: string;
  /** The client adds its `default_instance` to the line. */
  readonly takes_default_instance?: boolean;
}

/** Creates events without publishing them. Pass a list of them to `Carillon.publish`. */
export const events = {
  put(activity: string, state: object, options: PutOptions = {}): CarillonEvent {
    const revision = options.revision == null ? { revision: nextRevision(), revision_is_clock: true } : {};
    const timeline = checkedTimeline(options.timeline)?.map(plainEntry);
    const { stale_at, start_at, ...others } = options;
    const stale = stale_at == null ? {} : { stale_at_ms: unixMilliseconds(stale_at, "stale_at") };
    const start = start_at == null ? {} : { start_at_ms: unixMilliseconds(start_at, "start_at") };
    return plainEvent("put", activity, { ...others, ...revision, ...stale, ...start, timeline, state });
  },
  start(activity: string, state: object, options: StartOptions): CarillonEvent {
    return createEvent("start", activity, state, options);
  },
  update(target: Target, state: object, options: UpdateOptions = {}): CarillonEvent {
    return createEvent("update", target, state, { ...options, revision: options.revision ?? nextRevision() });
  },
  end(target: Target, state?: object, options?: EndOptions): CarillonEvent {
    const fields = Object.entries(state ?? {});
    if (fields.some(([, value]) => isAbortSignal(value)) || (options === undefined && looksLikeOptions(fields))) {
      throw new TypeError(
        "The second argument of end() is the final state, but it looks like options. Call end(name, undefined, " +
          "options), or end(name, state, {}) if it is a state.",
      );
    }
    if (options === undefined) warnOfNewOptions("end(name, ", state, REPEATABLE_END_OPTIONS, END_OPTIONS);
    const { run, missing_ok, allow_reopen, alert_id, notification, ...others } = options ?? {};
    if (missing_ok || allow_reopen || run != null || notification != null) {
      return repeatableEnd(target, state, { ...others, run, alert_id, allow_reopen, notification });
    }
    if (alert_id != null) throw new TypeError("end() takes alert_id only with run or missing_ok");
    return createEvent("end", target, state, others);
  },
  /** An entry for `timeline`: an update at that time, or with `end` the end. Without `state`, it takes the latest. */
  at(time: Date, state?: object, options?: EntryOptions): TimelineEntry {
    const names = Object.keys(state ?? {});
    if (options === undefined && names.length > 0 && names.every((name) => ENTRY_OPTIONS.includes(name))) {
      throw new TypeError(
        "The second argument of at() is the state, but it looks like options. Call at(time, undefined, options), " +
          "or at(time, state, {}) if it is a state.",
      );
    }
    if (options === undefined) warnOfNewOptions("at(time, ", state, ["alert_id"], ENTRY_OPTIONS);
    const { alert, end, relevance_score, ...fields } = options ?? {};
    const payload = { aps: commonAps(end ? "end" : "update", state, { alert, relevance_score }) };
    // The copy keeps the state as it is now.
    return JSON.parse(encode({ ...fields, at_ms: unixMilliseconds(time, "time"), payload }));
  },
};

const ENTRY_OPTIONS = [
  "alert",
  "end",
  "priority",
  "fallback",
  "relevance_score",
  "stale_after_s",
  "end_after_idle_s",
  "dismiss_after_s",
];

/** The options of an end that an app could also have as its whole state. */
const AMBIGUOUS_OPTIONS = ["alert", "id", "revision", "priority", "important", "fallback", "expires_at", "signal"];
const DISTINCT_OPTIONS = ["instance", "timeout_s", "dismiss_after_s", "not_before", "no_store", "relevance_score"];
const END_OPTIONS = [...AMBIGUOUS_OPTIONS, ...DISTINCT_OPTIONS, "alert_id"];
const REPEATABLE_END_OPTIONS = ["run", "missing_ok", "allow_reopen"];
const PUBLISH_ONLY_OPTIONS = ["instance", "important", "no_store", "not_before", "expires_at"];

/** Earlier releases took these names for a state, so they stay one. */
function warnOfNewOptions(call: string, state: object | undefined, added: string[], others: string[]): void {
  const names = Object.keys(state ?? {});
  const found = names.find((name) => added.includes(name));
  if (!found || !names.every((name) => added.includes(name) || others.includes(name))) return;
  console.warn(
    `"${found}" is sent as part of the state. Call ${call}undefined, options) if it is an option, or ` +
      `${call}state, {}) to silence this warning.`,
  );
}

function looksLikeOptions(fields: [string, unknown][]): boolean {
  const telling = fields.filter(([name]) => !AMBIGUOUS_OPTIONS.includes(name));
  // None of the distinct options takes text.
  const isOption = ([name, value]: [string, unknown]) => DISTINCT_OPTIONS.includes(name) && typeof value !== "string";
  return telling.length > 0 && telling.every(isOption);
}

function repeatableEnd(target: Target, state: object | undefined, options: EndOptions): CarillonEvent {
  const fields = Object.entries(options).filter(([, value]) => value != null && value !== false);
  const unsupported = fields.find(([name]) => PUBLISH_ONLY_OPTIONS.includes(name));
  if (unsupported) throw new TypeError(`end() cannot combine ${unsupported[0]} with run or missing_ok`);
  // With an ID, a retry cannot end a run that has opened since the first attempt.
  return plainEvent("end", target, { id: crypto.randomUUID(), ...Object.fromEntries(fields), state });
}

/** The node checks the fields, and refuses unknown ones. */
function plainEvent(
  command: "put" | "end",
  target: Target,
  fields: { id?: string; revision?: number | Date; state?: object; timeline?: object[] },
): CarillonEvent {
  if (typeof target !== "string") {
    throw new TypeError("put(), and end() with run or missing_ok, take an activity's name, not a channel");
  }
  const entries = Object.entries({ ...fields, revision: revisionNumber(fields.revision) });
  const body = Object.fromEntries(entries.filter(([, value]) => value !== null));
  return { target, id: fields.id ?? "", line: encode({ activity: target, [command]: body }) };
}

/** The entry as the body of a put has it, without `aps`. */
function plainEntry({ payload, ...fields }: TimelineEntry): object {
  const { aps } = payload as { aps: Record<string, unknown> };
  const end = aps.event === "end" || undefined;
  return { ...fields, state: aps["content-state"], alert: aps.alert, relevance_score: aps["relevance-score"], end };
}

function checkedTimeline(timeline: readonly TimelineEntry[] | undefined): readonly TimelineEntry[] | undefined {
  if (timeline != null && !(Array.isArray(timeline) && timeline.every((entry) => entry?.payload))) {
    throw new TypeError("timeline must be an array of entries from events.at()");
  }
  return timeline ?? undefined;
}

function revisionNumber(revision: number | Date | undefined): number | undefined {
  return revision instanceof Date ? 1000 * unixMilliseconds(revision, "revision") : revision;
}

function createEvent(
  event: string,
  target: Target,
  state: object | undefined,
  options: Partial<StartOptions & UpdateOptions>,
): CarillonEvent {
  if (typeof target !== "string" && typeof target?.channel !== "string") {
    throw new TypeError("The target must be an activity's name, or { channel: name }");
  }
  const { alert, attributes_type, attributes, localized_alerts, channel_id, relevance_score, ...header } = options;
  // The node checks the remaining options, and refuses unknown ones.
  const takesDefault = header.instance === undefined && !header.begin && !header.replace;
  const defaultInstance = takesDefault && event === "start" ? 1 : null;
  const { id = crypto.randomUUID(), instance = defaultInstance, revision, ...rest } = header;
  const { not_before, expires_at, replace, timeline, ...fields } = rest;
  for (const name of ["not_before", "expires_at"]) {
    if (`${name}_ms` in fields) throw new TypeError(`Instead of ${name}_ms, pass a Date as ${name}`);
  }
  const line = encode({
    ...fields,
    ...(typeof target === "string" ? { activity: target } : { channel: target.channel }),
    id,
    instance: instance ?? undefined,
    revision: revisionNumber(revision),
    not_before_ms: not_before ? unixMilliseconds(not_before, "not_before") : undefined,
    expires_at_ms: expires_at ? unixMilliseconds(expires_at, "expires_at") : undefined,
    replace: replace || undefined,
    timeline: checkedTimeline(timeline),
    payload: {
      aps: {
        ...commonAps(event, state, { alert, relevance_score }),
        "attributes-type": attributes_type,
        attributes,
        "localized-alerts": localized_alerts,
        "input-push-channel": channel_id,
      },
    },
  });
  return { target, id, line, takes_default_instance: takesDefault && instance === null };
}

function commonAps(event: string, state: object | undefined, { alert, relevance_score }: EntryOptions): object {
  return { event, "content-state": state ?? undefined, alert: alert ?? undefined, "relevance-score": relevance_score };
}

let lastRevision = 0;

/** Microseconds since 1970 that increase with every call, even if the system clock steps back. */
function nextRevision(): number {
  lastRevision = Math.max(lastRevision + 1, 1000 * Date.now());
  return lastRevision;
}
