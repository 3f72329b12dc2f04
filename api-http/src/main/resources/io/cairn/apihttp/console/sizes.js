// Counts and sizes of key ranges. A size has `keys` and `bytes`.

import {get, inspect} from './api.js';
import {fromBase64} from './bytes.js';
import {clip, inspected, keyRange, prefixRange, readable, wire} from './ranges.js';

/** The member accepts this many ranges in a request. */
const RANGES_MAX = 32;

/** Proxies commonly limit the length of a URL to 8 KiB. */
const QUERY_CHARS_MAX = 6000;

/** A longer key is not measured, because its range may not fit into a URL. */
export const KEY_BYTES_MAX = 1024;

const RANKED_MAX = 6;

function parameter(range) {
  const {key, range_end: end} = wire(range);
  return ['range', `${key},${end}`];
}

async function measure(path, ranges, signal) {
  const sizes = [];
  for (const waiting = ranges.map(parameter); waiting.length > 0;) {
    const batch = [waiting.shift()];
    while (waiting.length > 0 && batch.length < RANGES_MAX
        && String(new URLSearchParams([...batch, waiting[0]])).length < QUERY_CHARS_MAX) {
      batch.push(waiting.shift());
    }
    sizes.push(...(await get(path, batch, {signal})).sizes);
  }
  return sizes;
}

function total(sizes) {
  return sizes.reduce((all, {keys, bytes}) => ({keys: all.keys + keys, bytes: all.bytes + bytes}), {keys: 0, bytes: 0});
}

export async function countKeys(ranges, signal) {
  return total(await measure('counts', ranges, signal)).keys;
}

/** The size of each entry of a list, counting only the keys that the user may read. */
export async function sizesOf(entries, signal) {
  const permitted = await readable();
  const parts = entries.map(({key, folder}) => clip(permitted, folder ? prefixRange(key) : keyRange(key)));
  const sizes = await measure('sizes', parts.flat(), signal);
  return parts.map(({length}) => total(sizes.splice(0, length)));
}

/**
 * The `total` of some ranges, and their `largest` and most `rewritten` entries. Each is a size with a `key`, the bytes of its
 * `history`, and the number of `records` in that history.
 * @param offset the position in a key at which the search for the separator begins
 */
export async function footprint(ranges, offset, separator, {signal, depth = 1} = {}) {
  const parts = [];
  for (const range of ranges) {
    parts.push(await inspect('Usage', {range: inspected(range), offset, separator, depth, limit: RANKED_MAX}, {signal}));
  }
  const added = (entries) => {
    const sum = (figure) => entries.reduce((all, entry) => all + entry[figure], 0);
    return {keys: sum('keys'), bytes: sum('live_bytes'), history: sum('history_bytes'), records: sum('history_records')};
  };
  const ranked = (list, amount) => [...Map.groupBy(parts.flatMap((part) => part[list]), ({name}) => name)]
      .map(([name, entries]) => ({key: fromBase64(name), ...added(entries)}))
      .map((entry) => ({...entry, amount: amount(entry)}))
      .sort((one, other) => other.amount - one.amount).slice(0, RANKED_MAX);
  return {
    total: added(parts.map((part) => part.total)),
    largest: ranked('largest', (entry) => entry.bytes + entry.history),
    rewritten: ranked('most_rewritten', (entry) => entry.records),
  };
}
