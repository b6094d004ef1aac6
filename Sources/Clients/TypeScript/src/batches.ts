import { utf8 } from "./encoding.js";

const ITEMS_MAX = 1000;
const BYTES_MAX = 1_000_000;

/** Splits lines into requests that a node accepts. */
export function* chunks<Item extends { line: string }>(items: readonly Item[]): Generator<Item[]> {
  let chunk: Item[] = [];
  let total = 0;
  for (const item of items) {
    const size = utf8(item.line).length + 1;
    if (chunk.length === ITEMS_MAX || (chunk.length > 0 && total + size > BYTES_MAX)) {
      yield chunk;
      chunk = [];
      total = 0;
    }
    chunk.push(item);
    total += size;
  }
  if (chunk.length > 0) yield chunk;
}

/** Groups items so that no round has a key twice. A retry then cannot overtake a later event of its key. */
export function rounds<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[][] {
  const result: Item[][] = [];
  const seen = new Map<string, number>();
  for (const item of items) {
    const key = keyOf(item);
    const round = seen.get(key) ?? 0;
    if (round === result.length) result.push([]);
    result[round]?.push(item);
    seen.set(key, round + 1);
  }
  return result;
}
