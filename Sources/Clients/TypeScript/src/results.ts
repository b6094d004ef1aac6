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

export function readFindings(entries: readonly Partial<Finding>[] = []): Finding[] {
  return entries.map(({ rule = "", severity = "", path = "", text = "" }) => ({ rule, severity, path, text }));
}

export function describe({ rule, path, text }: Finding): string {
  return `${path ? `${path}: ` : ""}${text} (${rule})`;
}
