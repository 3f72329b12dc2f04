// Reads and writes keys. Reads are paginated, so responses stay small however many keys there are.

import {call, inspect, ResponseTooLong, value, write} from './api.js';
import {after, concat, endOf, fromBase64, startsWith, toBase64} from './bytes.js';
import {complain} from './page.js';
import {inspected, isBefore, keyRange, prefixRange, readable, wire} from './ranges.js';
import {KEY_BYTES_MAX} from './sizes.js';

const PAGE_KEYS = 100;
const SEARCH_KEYS = 1000;

/** How much of a value is read until the user asks for all of it. */
const VALUE_BYTES = 200000;

const STALE = {message: 'This member has no leader. It shows the keys that it has stored, which may be out of date.', isOutage: true};

/** Reads a range. Without a leader, it reads the member's own state and sets `serializable` in the result. */
async function range(request, options = {}) {
  try {
    return await call('kv/range', request, {...options, needsLeader: true});
  } catch (error) {
    if (!error.leaderless && !error.timedOut) {
      throw error;
    }
  }
  const response = await call('kv/range', {...request, serializable: true}, options);
  complain(STALE);
  return {...response, serializable: true};
}

/** The first keys of a range, without their values. */
async function page(bounds, limit, signal) {
  try {
    const {kvs = [], more = false} = await range({...wire(bounds), limit, keys_only: true}, {signal});
    return {keys: kvs.map((kv) => fromBase64(kv.key)), more, limit};
  } catch (error) {
    if (!(error instanceof ResponseTooLong) || limit === 1) {
      throw error;
    }
    // The keys are too long for this page size, so retry with a smaller page.
    return page(bounds, Math.ceil(limit / 10), signal);
  }
}

/**
 * The offset in a key at which the search for the next separator begins. A leading separator is part of the first name,
 * as in `/registry/`.
 */
export function nameOffset(folder) {
  return Math.max(folder.length, 1);
}

/** The keys and folders directly below `prefix` that the user may read. A folder costs one request at most, whatever it holds. */
export async function* entries(prefix, separator, signal) {
  let folder = null;
  for (const {start: first, end} of await readable(prefixRange(prefix))) {
    for (let start = first, more = true; more && isBefore(start, end);) {
      const found = await page({start, end}, PAGE_KEYS, signal);
      for (const key of found.keys) {
        if (folder === null || !startsWith(key, folder)) {
          const cut = key.indexOf(separator, nameOffset(prefix));
          folder = cut < 0 ? null : key.slice(0, cut + 1);
          yield {key: folder ?? key, folder: folder !== null};
        }
      }
      more = found.more;
      start = !more ? start : folder === null ? after(found.keys.at(-1)) : endOf(folder);
    }
  }
}

/** The readable keys with a prefix, page by page. */
async function* pages(prefix, signal) {
  for (const {start, end} of await readable(prefixRange(prefix))) {
    let found = await page({start, end}, PAGE_KEYS, signal);
    yield found.keys;
    for (let limit = SEARCH_KEYS; found.more; limit = Math.min(SEARCH_KEYS, found.limit * 2)) {
      found = await page({start: after(found.keys.at(-1)), end}, limit, signal);
      yield found.keys;
    }
  }
}

/**
 * The keys below `prefix` that contain `wanted`. Keys that begin with `prefix` + `wanted` come first, because they need
 * no scan.
 *
 * @param searched receives the number of keys that have been scanned
 */
export async function* search(prefix, wanted, signal, searched) {
  const beginning = concat(prefix, wanted);
  for await (const keys of pages(beginning, signal)) {
    yield* keys.map((key) => ({key, folder: false}));
  }
  let count = 0;
  for await (const keys of pages(prefix, signal)) {
    yield* keys.filter((key) => contains(key, wanted) && !startsWith(key, beginning)).map((key) => ({key, folder: false}));
    count += keys.length;
    searched(count);
  }
}

function contains(key, wanted) {
  for (let at = key.indexOf(wanted[0]); at >= 0; at = key.indexOf(wanted[0], at + 1)) {
    if (startsWith(key.subarray(at), wanted)) {
      return true;
    }
  }
  return false;
}

/** The key-values of some ranges as the gateway returns them, in pages of `limit` that are all read at one revision. */
export async function* snapshot(ranges, limit, signal, at) {
  let revision = at;
  for (const {start: first, end} of ranges) {
    for (let start = first; start !== null;) {
      const {header, kvs = [], more} = await range({...wire({start, end}), limit, revision}, {signal, bytesMax: Infinity});
      revision ??= header.revision;
      yield kvs;
      start = more ? after(fromBase64(kvs.at(-1).key)) : null;
    }
  }
}

/**
 * One key at a revision; null if it does not exist. Unless `whole` is set, only the beginning of a long value is read, and `rest`
 * is the number of missing bytes.
 */
export async function read(key, revision, {whole = false} = {}) {
  // Sort by value to make the store read the full record. Otherwise a keys-only response would lack
  // the lease.
  const response = await range({key: toBase64(key), revision, keys_only: true, sort_target: 'VALUE'});
  if (!response.kvs) {
    return null;
  }
  const [kv] = response.kvs;
  const part = await value(key, revision ?? response.header.revision, whole ? Infinity : VALUE_BYTES, response.serializable);
  return {key, created: kv.create_revision, changed: kv.mod_revision, version: kv.version, lease: kv.lease ?? '0', ...part};
}

/** Takes a key that `read` has returned, and returns it with its whole value. */
export async function completed(kv) {
  // If the revision of the key's last change has been compacted, that version can only still exist
  // as the current one.
  const whole = kv.rest === 0 ? kv : await read(kv.key, kv.changed, {whole: true}).catch((error) => {
    if (!error.compacted) {
      throw error;
    }
    return read(kv.key, undefined, {whole: true});
  });
  if (whole?.changed !== kv.changed) {
    throw new Error('This version of the key has been compacted.');
  }
  return whole;
}

/**
 * Runs an operation if the key was last changed at the revision `seen`, or does not exist if that is 0.
 * @returns whether it has `succeeded`, and otherwise the `current` key-value as the gateway returns it, or null
 */
export async function change(key, seen, operation) {
  const {succeeded = false, responses} = await write('kv/txn', {
    compare: [{key: toBase64(key), target: 'MOD', result: 'EQUAL', mod_revision: seen}],
    success: [operation],
    failure: [{request_range: {key: toBase64(key)}}],
  });
  return {succeeded, current: responses[0].response_range?.kvs?.[0] ?? null};
}

/** The last version of a key before it was deleted, at or before the revision `until`; null if the history has none. */
export async function deletedVersion(key, until = 0) {
  const {deletions: [last]} = key.length > KEY_BYTES_MAX ? {deletions: []}
    : await inspect('History', {range: inspected(keyRange(key)), until, limit: 1}, {needsLeader: true});
  const kv = last ? await read(key, String(BigInt(last.last_revision) - 1n)) : null;
  return kv && {...kv, deleted: last.last_revision};
}

/** The versions of a key that have not been compacted, newest first. One that a deletion has ended has its revision as `deleted`. */
export async function* versions(current) {
  for (let kv = current; kv !== null;) {
    yield kv;
    try {
      kv = await (kv.version === '1' ? deletedVersion(kv.key, kv.changed) : read(kv.key, String(BigInt(kv.changed) - 1n)));
    } catch (error) {
      if (error.compacted) {
        return;
      }
      throw error;
    }
  }
}
