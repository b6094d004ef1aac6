import type { Call } from "./calls.js";
import { type Failure, type Problem, RefusedError, readError, UnavailableError } from "./errors.js";

export interface Request {
  method: "GET" | "POST" | "PUT" | "DELETE";
  /** Below the app, with the query. */
  path: string;
  json?: string;
  lines?: readonly string[];
  /** The names that the response, or each of its lines, must have if it repeats them. */
  echoes?: readonly Echo[];
}

export type EventLine = { id: string; line: string };

type Echo = { id?: string; activity?: string; channel?: string; topic?: string; user?: string };

export type ExtraHeaders = Readonly<Record<string, string>> | Iterable<readonly [string, string]>;

const USER_AGENT = "carillon-client/0.10.0 (TypeScript)";

/** The refused lines of a device batch. */
export interface LineErrors {
  errors?: (Problem & { line: number })[];
  ignored?: (Problem & { line: number })[];
  resume_line?: number;
}

export type Result = object | Failure;

/** One node's HTTP API for one app. It reports network errors as results too. */
export class Endpoint {
  readonly #url: string;
  readonly #base: string;
  readonly #headers: Record<string, string>;

  constructor(url: string, app: string, token: string | undefined, headers?: ExtraHeaders) {
    // The messages quote neither value, because a wrong one may hold a secret.
    if (!/^https?:\/\/(\[[\w:.]+\]|[\w.-]+)(:\d+)?(\/[^\s?#]*)?$/.test(url)) {
      throw new TypeError("A node's URL must look like http://HOST:PORT or https://HOST/PATH, without credentials");
    }
    if (token !== undefined && !/^[!-~]+$/.test(token.trim())) {
      throw new TypeError("token must be an HTTP token, such as the contents of data/token");
    }
    const pairs = Symbol.iterator in Object(headers) ? [...Object(headers)] : Object.entries(headers ?? {});
    const extra = pairs.map(checkHeader);
    const has = (header: string) => extra.some(([name]) => name.toLowerCase() === header);
    if (token !== undefined && has("authorization")) {
      throw new TypeError("headers cannot set Authorization, which carries the token. Use another header.");
    }
    this.#headers = Object.fromEntries(has("user-agent") ? extra : [["User-Agent", USER_AGENT], ...extra]);
    this.#url = url.replace(/\/+$/, "");
    this.#base = `${this.#url}/v1/apps/${segment("app", app)}/`;
    if (token !== undefined) this.#headers.Authorization = `Bearer ${token.trim()}`;
  }

  /** Returns a result for each line of `POST events`, and otherwise one. */
  async send({ method, path, json, lines, echoes = [] }: Request, timeoutMs: number, call: Call): Promise<Result[]> {
    const count = path === "events" && lines ? lines.length : 1;
    const body = lines ? `${lines.join("\n")}\n` : json;
    const type = lines ? "application/x-ndjson" : "application/json";
    const headers = body === undefined ? this.#headers : { ...this.#headers, "Content-Type": type };
    let response: Response;
    let text: string;
    const controller = new AbortController();
    const { signal } = controller;
    const cancel = call.after(timeoutMs, () => controller.abort(`timed out after ${Math.round(timeoutMs)} ms`));
    try {
      response = await fetch(this.#base + path, { method, headers, body, signal, redirect: "manual" });
      text = await response.text();
    } catch (error) {
      call.throwIfAborted();
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      return Array(count).fill(new UnavailableError(`${this.#url} did not respond: ${cause}`));
    } finally {
      cancel();
    }
    if (path !== "events" || !response.ok) {
      const document = parse(text);
      const result = read(response.status, document, response) ?? this.#foreign(response);
      if (differs(echoes[0], document)) return Array(count).fill(this.#mismatch());
      return Array(count).fill(result);
    }
    const documents = text.trimEnd().split("\n").map(parse) as ({ status?: number; answer?: unknown } | undefined)[];
    const results = documents.map((line) => read(line?.status ?? 0, line?.answer, response));
    if (results.includes(undefined)) return Array(count).fill(this.#foreign(response));
    const matches = results.length === count && !documents.some((line, index) => differs(echoes[index], line));
    return matches ? (results as Result[]) : Array(count).fill(this.#mismatch());
  }

  #mismatch(): Failure {
    const cause = "it sent the response to another request. Check proxies and caches.";
    return new UnavailableError(`${this.#url} did not respond: ${cause}`);
  }

  #foreign(response: Response): Failure {
    const advice = "Check the URL and proxies.";
    const message = `${this.#url} returned status ${response.status} without a Carillon response. ${advice}`;
    const seconds = retryAfter(response.status, response);
    return seconds === undefined ? new RefusedError(message) : new UnavailableError(message, "", seconds);
  }
}

/** The messages quote no value and no invalid name, because either may hold a secret. */
function checkHeader([name, value]: readonly [string, string]): [string, string] {
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) {
    throw new TypeError("headers has an invalid name. A name has no spaces or colons.");
  }
  if (["content-type", "content-length", "transfer-encoding"].includes(name.toLowerCase())) {
    throw new TypeError(`headers cannot set ${name}, which the client sets for each request`);
  }
  if (typeof value !== "string" || !/^[ -~]+$/.test(value.trim())) {
    throw new TypeError(`The header ${name} must be one line of ASCII text, and not empty`);
  }
  return [name, value.trim()];
}

export function eventsRequest(batch: readonly EventLine[]): Request {
  const echoes = batch.map(({ id }) => ({ id }));
  return { method: "POST", path: "events", lines: batch.map(({ line }) => line), echoes };
}

export function segment(name: string, value: string): string {
  if (typeof value !== "string" || ["", ".", ".."].includes(value)) {
    throw new TypeError(`${JSON.stringify(value)} is not a valid ${name}`);
  }
  return encodeURIComponent(value);
}

export function query(fields: object): string {
  const pairs = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null);
  return pairs.map(([name, value], index) => `${index ? "&" : "?"}${name}=${encodeURIComponent(value)}`).join("");
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Compares the names that a response repeats with those of its request. */
function differs(asked: Echo | undefined, json: unknown): boolean {
  if (!asked || typeof json !== "object" || json === null) return false;
  const { devices, ...fields } = json as Record<string, unknown>;
  if (Array.isArray(devices)) return devices.some((device) => differs(asked, device));
  return Object.entries(asked).some(([name, value]) => value && name in fields && fields[name] !== String(value));
}

/** Returns undefined if the document is not Carillon's. */
function read(status: number, json: unknown, response: Response): Result | undefined {
  if (typeof json !== "object" || json === null) return undefined;
  const document: Problem & LineErrors = json;
  if (status < 200 || status >= 300) {
    if (!String(document.code).startsWith("CRL-")) return undefined;
    const error = readError(document, retryAfter(status, response));
    // A device batch of which every line was refused has the status of its first error.
    if (error instanceof UnavailableError || !document.errors?.length || document.resume_line) return error;
  }
  // If a line of a device batch can succeed later, the whole batch is repeated, to keep its order.
  const temporary = document.errors?.find((line) => line.retry_ms !== undefined);
  return temporary ? readError(temporary) : document;
}

/** The seconds to wait, or undefined if a retry cannot help. */
function retryAfter(status: number, response: Response): number | undefined {
  if (status < 500 && status !== 408 && status !== 429) return undefined;
  return Number(response.headers.get("Retry-After")) || 0;
}
