const SWIFT_EPOCH_MS = Date.UTC(2001, 0, 1);
/** Ends a property's name that says that the app keeps a number, such as endInMilliseconds, end_ms or endEpoch. */
const UNIT = /[a-z\d]_(ms|millis|milliseconds|seconds|epoch|unix)$/i;

/** JSON as Swift's default JSONDecoder reads it. Throws where JSON.stringify would silently lose a value. */
export function encode(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, key: string, converted: unknown): unknown {
    const original = this[key];
    if (original instanceof Date && UNIT.test(key.replace(/([a-z\d])([A-Z])/g, "$1_$2"))) {
      console.warn(
        `"${key}" is a Date, which is sent as seconds since 2001 for a Swift Date. If the app's property is a ` +
          "number, pass one, such as date.getTime() for Unix milliseconds.",
      );
    }
    if (original instanceof Date) return (unixMilliseconds(original, key) - SWIFT_EPOCH_MS) / 1000;
    if (original instanceof Uint8Array) return toBase64(original);
    if (isArrayBuffer(original)) return toBase64(new Uint8Array(original));
    if (typeof converted === "number" && !Number.isFinite(converted)) throw new TypeError(`"${key}" is ${converted}`);
    if (converted instanceof Map || converted instanceof Set || converted instanceof Promise) {
      throw new TypeError(`"${key}" is a ${converted.constructor.name}, which has no JSON form`);
    }
    if (isAbortSignal(converted)) throw new TypeError(`"${key}" is an AbortSignal. Pass it in the call's options.`);
    return converted;
  });
}

export function isAbortSignal(value: unknown): boolean {
  return typeof value === "object" && Object.prototype.toString.call(value) === "[object AbortSignal]";
}

/** Unlike instanceof, this also holds for a buffer of another realm, as in Jest. */
export function isArrayBuffer(value: unknown): value is ArrayBuffer {
  return typeof value === "object" && Object.prototype.toString.call(value) === "[object ArrayBuffer]";
}

export function unixMilliseconds(date: Date, name: string): number {
  if (!(date instanceof Date) || Number.isNaN(date.getTime())) throw new TypeError(`"${name}" is not a valid Date`);
  return date.getTime();
}

// Without a return type, because later versions of TypeScript need a narrower one than this version can name.
export function utf8(text: string) {
  return new TextEncoder().encode(text);
}

export function toBase64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

export function fromBase64(text: string) {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}
