// What the pages ask of the store, in pieces that stay small however many keys there are.

import {call, LongAnswer, value} from './api.js';
import {after, compare, concat, endOf, fromBase64, startsWith, toBase64} from './bytes.js';
import {notice} from './page.js';

const PAGE_KEYS = 100;
const SEARCH_KEYS = 1000;

/** How much of a page of keys is wanted at most, and how much of a value unless it is asked for. */
const PAGE_BYTES = 400000;
const VALUE_BYTES = 200000;
export const ZERO = Uint8Array.of(0);

const STALE = 'This member has no leader. The keys are those that it has stored, and may be out of date.';

/** Reads a range. During an outage the member's own keys are better than none; `serializable` then says so. */
async function range(request, signal) {
  try {
    return await call('kv/range', request, {signal, needsLeader: true});
  } catch (error) {
    if (!error.leaderless) {
      throw error;
    }
  }
  const answer = await call('kv/range', {...request, serializable: true}, {signal});
  notice(STALE, true);
  return {...answer, serializable: true};
}

/** Keys from `start` to `end`, without their values. */
export async function keys(start, end, limit, revision, signal) {
  let answer;
  try {
    answer = await range({
      key: toBase64(start.length ? start : ZERO),
      range_end: toBase64(end),
      limit,
      revision,
      keys_only: true,
    }, signal);
  } catch (error) {
    if (!(error instanceof LongAnswer) || limit === 1) {
      throw error;
    }
    return keys(start, end, Math.ceil(limit / 10), revision, signal); // These keys are long.
  }
  return {
    revision: answer.header.revision,
    keys: (answer.kvs ?? []).map((kv) => fromBase64(kv.key)),
    more: answer.more ?? false,
  };
}

/**
 * What lies directly below `prefix`: keys, and folders of keys that go on behind a separator. A
 * folder costs one request, whatever it holds.
 */
export async function* entries(prefix, separator, revision, signal) {
  const end = prefix.length ? endOf(prefix) : ZERO;
  let start = prefix;
  while (true) {
    const page = await keys(start, end, PAGE_KEYS, revision, signal);
    let folder = null;
    for (const key of page.keys) {
      if (folder !== null && startsWith(key, folder)) {
        continue;
      }
      const cut = key.indexOf(separator, prefix.length);
      folder = cut < 0 ? null : key.slice(0, cut + 1);
      yield folder === null ? {key, folder: false} : {key: folder, folder: true};
    }
    if (!page.more) {
      return;
    }
    start = folder === null ? after(page.keys.at(-1)) : endOf(folder);
  }
}

/** The same for a user who may not see all that lies below `prefix`: what the roles of the user show of it. */
export async function* permitted(name, prefix, separator, signal) {
  const {roles = []} = await call('auth/user/get', {name}, {signal});
  const seen = new Set();
  for (const role of roles) {
    const {perm = []} = await call('auth/role/get', {role}, {signal});
    for (const {permType, key, range_end: end} of perm) {
      const from = fromBase64(key);
      if (permType === 'WRITE' || !startsWith(from, prefix)) {
        continue;
      }
      for await (const entry of within(from, fromBase64(end), separator, signal)) {
        if (!seen.has(String(entry.key))) {
          seen.add(String(entry.key));
          yield entry;
        }
      }
    }
  }
}

async function* within(from, end, separator, signal) {
  if (end.length > 0 && compare(endOf(from), end) === 0) {
    yield* entries(from, separator, undefined, signal);
    return;
  }
  const last = end.length ? end : after(from);
  for (let start = from, more = true; more;) {
    const page = await keys(start, last, PAGE_KEYS, undefined, signal);
    yield* page.keys.map((key) => ({key, folder: false}));
    more = page.more;
    start = more ? after(page.keys.at(-1)) : start;
  }
}

/**
 * Keys below `prefix` that contain `wanted`, first those that go on with it, which are found at once.
 * @param looked is told now and then how many keys have been looked at
 */
export async function* search(prefix, wanted, signal, looked) {
  const first = concat(prefix, wanted);
  const beginning = await keys(first, endOf(first), PAGE_KEYS, undefined, signal);
  yield* beginning.keys;
  const end = prefix.length ? endOf(prefix) : ZERO;
  let count = 0;
  // All pages are of one revision, and the next is on its way while one is looked through.
  let next = keys(prefix, end, PAGE_KEYS, beginning.revision, signal);
  while (next) {
    const page = await next;
    const limit = Math.min(SEARCH_KEYS, Math.max(1, Math.floor(PAGE_BYTES / longest(page.keys))));
    next = page.more ? keys(after(page.keys.at(-1)), end, limit, beginning.revision, signal) : null;
    // One that fails while the reader looks at what was found fails when it is awaited.
    next?.catch(() => {});
    for (const key of page.keys) {
      if (contains(key, wanted) && !(startsWith(key, first) && isAmong(key, beginning))) {
        yield key;
      }
    }
    count += page.keys.length;
    looked(count);
  }
}

/** How many bytes a key takes in an answer at most, as far as these tell. */
function longest(found) {
  return found.reduce((bytes, key) => Math.max(bytes, key.length * 4 / 3), 0) + 150;
}

/** Whether a key was on a page that began with it or before. */
function isAmong(key, page) {
  return !page.more || compare(key, page.keys.at(-1)) <= 0;
}

function contains(key, wanted) {
  const last = key.length - wanted.length;
  for (let at = key.indexOf(wanted[0]); at >= 0 && at <= last; at = key.indexOf(wanted[0], at + 1)) {
    let same = 1;
    while (same < wanted.length && key[at + same] === wanted[same]) {
      same++;
    }
    if (same === wanted.length) {
      return true;
    }
  }
  return false;
}

/**
 * One key at a revision, null if there is none. Of a long value only the beginning is read, unless
 * all of it is wanted; `rest` then says how many bytes are missing.
 */
export async function read(key, revision, {whole = false} = {}) {
  const answer = await range({key: toBase64(key), revision, keys_only: true});
  if (!answer.kvs) {
    return null;
  }
  const at = revision ?? answer.header.revision;
  const part = await value(key, at, whole ? Infinity : VALUE_BYTES, answer.serializable);
  return {...keyValue(answer.kvs[0]), ...part};
}

export function keyValue(kv) {
  return {
    key: fromBase64(kv.key),
    value: fromBase64(kv.value),
    created: kv.create_revision,
    changed: kv.mod_revision,
    version: kv.version,
    lease: kv.lease ?? '0',
    rest: 0,
  };
}

/**
 * Changes a key if it still has the revision that the reader saw, 0 for none.
 * @returns whether it was changed
 */
export async function change(key, seen, operation) {
  const answer = await call('kv/txn', {
    compare: [{key: toBase64(key), target: 'MOD', result: 'EQUAL', mod_revision: seen}],
    success: [operation],
  });
  return answer.succeeded ?? false;
}

/** The versions of a key, newest first, as far as history is kept. */
export async function* versions(current) {
  for (let kv = current; kv !== null;) {
    yield kv;
    if (kv.version === '1') {
      return;
    }
    try {
      kv = await read(kv.key, String(BigInt(kv.changed) - 1n));
    } catch (error) {
      if (error.message.includes('compacted')) {
        return;
      }
      throw error;
    }
  }
}

