import { type Ack, describe, type Finding, readFindings } from "./results.js";

/** The base of this package's errors. */
export class CarillonError extends Error {
  override name = "CarillonError";
}

/** The node refused the request, and would refuse it again. `slug` says why, such as "ended". */
export class RefusedError extends CarillonError {
  override name = "RefusedError";

  constructor(
    message: string,
    readonly slug: string = "",
    readonly field: string = "",
    readonly findings: readonly Finding[] = [],
  ) {
    super(message);
  }
}

/**
 * Retries did not succeed in time. The request may have been applied, and can be repeated with the same ID.
 * `slug` is that of the last refusal, or empty if the node did not respond.
 */
export class UnavailableError extends CarillonError {
  override name = "UnavailableError";

  constructor(
    message: string,
    readonly slug: string = "",
    readonly retry_after_s: number = 0,
  ) {
    super(message);
  }
}

/** The name can hold no more events until its app is resumed. Other names are not affected. */
export class PausedError extends UnavailableError {}

/** The producer sends faster than its limits allow. */
export class ThrottledError extends UnavailableError {}

const RATE_LIMITS: readonly string[] = ["requests_per_second", "http_requests", "http_work", "batch_lines"];

export type Failure = RefusedError | UnavailableError;

/** Some items of a batch failed, and the others were stored. `errors` and `acks` are keyed by the item's index. */
export class BatchError extends CarillonError {
  override name = "BatchError";

  constructor(
    message: string,
    readonly errors: ReadonlyMap<number, Failure>,
    readonly acks: ReadonlyMap<number, Ack>,
  ) {
    super(message);
  }
}

/** A webhook request has a missing, wrong or old signature. */
export class WebhookError extends CarillonError {
  override name = "WebhookError";
}

/** Problem details, or a refused line of a device batch. */
export interface Problem {
  code?: string;
  type?: string;
  slug?: string;
  title?: string;
  detail?: string;
  field?: string;
  retry_ms?: number;
  findings?: Finding[];
}

/** `retryAfterSeconds` marks the problem as temporary even without retry_ms. */
export function readError(problem: Problem, retryAfterSeconds?: number): Failure {
  const slug = problem.slug ?? problem.type?.split("/").pop() ?? "";
  const findings = readFindings(problem.findings);
  const message = [`${problem.code} ${slug}: ${problem.detail || problem.title}`, ...findings.map(describe)].join(
    "\n  ",
  );
  // When a node drains, another can take the request immediately.
  if (slug === "draining") return new UnavailableError(message, slug);
  const seconds = problem.retry_ms === undefined ? retryAfterSeconds : problem.retry_ms / 1000;
  if (seconds === undefined) return new RefusedError(message, slug, problem.field, findings);
  const isThrottled = slug === "producer-limit" && RATE_LIMITS.includes(problem.field ?? "");
  if (isThrottled) return new ThrottledError(message, slug, seconds);
  const isPaused = slug === "overloaded" && problem.field === "app";
  return new (isPaused ? PausedError : UnavailableError)(message, slug, seconds);
}
