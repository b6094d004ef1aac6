import type { Target } from "./events.js";

/** A lint error, or a warning about an accepted event. */
export interface Finding {
  rule: string;
  severity: string;
  path: string;
  text: string;
}

/** The event is stored. `Carillon.outcome` tells whether APNs accepted it. */
export interface Ack {
  target: Target;
  id: string;
  instance: number;
  /** The ID was already known, so nothing new is sent. */
  repeated: boolean;
  warnings: Finding[];
  /** What a real iPhone may drop, delay or play silently, if anything. They are not logged. */
  notes?: Finding[];
  /** Only `put`, and `end` with `run` or `missing_ok`, report it. */
  result?: "opened" | "updated" | "refreshed" | "unchanged" | "ended";
  /** An upper bound on the cards that show the activity. It comes with `result`. */
  cards?: number;
  /** Whether a card exists or may soon. A poller may stop once it is false. It comes with `result`. */
  watched?: boolean;
}

/** The delivery status of an event. */
export interface Outcome {
  target: Target;
  id: string;
  instance: number;
  outcome: "accepted" | "deferred" | "apns_accepted" | "superseded" | "expired" | "failed" | "unknown";
  final: boolean;
  reason: string;
  destinations: number;
  reached: number;
  fallbacks: number;
}

/** The latest event of an activity or channel. */
export interface State {
  target: Target;
  id: string;
  instance: number;
  event: "start" | "update" | "end";
  ended: boolean;
  /** null after an end without a state. Dates are seconds since 2001, as they were sent. */
  content_state: Record<string, unknown> | null;
  revision: number | null;
  stored_at_ms: number;
  outcome: Outcome["outcome"];
  payload: { aps: Record<string, unknown> };
}

export function readState(target: Target, fields: State): State {
  const { id, instance = 1, event, revision = null, stored_at_ms, outcome, payload } = fields;
  const content_state = (payload.aps["content-state"] ?? null) as State["content_state"];
  const ended = event === "end";
  return { target, id, instance, event, ended, content_state, revision, stored_at_ms, outcome, payload };
}

export function readFindings(entries: readonly Partial<Finding>[] = []): Finding[] {
  return entries.map(({ rule = "", severity = "", path = "", text = "" }) => ({ rule, severity, path, text }));
}

export function describe({ rule, path, text }: Finding): string {
  return `${path ? `${path}: ` : ""}${text} (${rule})`;
}
