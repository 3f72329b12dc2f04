// Counts and sizes of key ranges. A size has `keys`, `bytes`, and `exact`, which is false if `bytes` is estimated from a sample.

import {get} from './api.js';
import {fromBase64} from './bytes.js';
import {clip, keyRange, prefixRange, readable, wire} from './ranges.js';

/** The member accepts this many ranges in a request. */
const RANGES_MAX = 32;

/** Proxies commonly limit the length of a URL to 8 KiB. */
const QUERY_CHARS_MAX = 6000;

/** A longer key is not measured, because its range may not fit into a URL. */
export const KEY_BYTES_MAX = 1024;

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
  return sizes.reduce((all, {keys, bytes, exact}) => ({keys: all.keys + keys, bytes: all.bytes + bytes, exact: all.exact && exact}),
    {keys: 0, bytes: 0, exact: true});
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
 * The `size` of some ranges, and their `largest` and `busiest` entries, each with a `key` and an `amount`.
 * @param from the offset in a key at which the search for the separator begins
 */
export async function ranking(ranges, from, separator, signal) {
  const parts = [];
  for (const range of ranges) {
    parts.push(await get('ranking', [parameter(range), ['from', from], ['separator', separator]], {signal}));
  }
  const merged = (name) => {
    const amounts = new Map();
    parts.flatMap((part) => part[name]).forEach(({key, amount}) => amounts.set(key, (amounts.get(key) ?? 0) + amount));
    return Array.from(amounts, ([key, amount]) => ({key: fromBase64(key), amount})).sort((one, other) => other.amount - one.amount);
  };
  return {size: total(parts.map(({size}) => size)), largest: merged('largest'), busiest: merged('busiest')};
}
