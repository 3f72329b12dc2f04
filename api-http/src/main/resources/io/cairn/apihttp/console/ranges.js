// Key ranges, and the ranges that the user may read. A range has a `start` and an exclusive `end`, which is null if it is open.

import {call, user} from './api.js';
import {after, compare, endOf, fromBase64, toBase64, ZERO} from './bytes.js';

/** A change of the user's roles becomes visible within this time. */
const PERMISSIONS_MILLIS = 10000;

const ALL = prefixRange(new Uint8Array());

/** The permissions that were loaded last. They are also used while the cluster has no leader. */
let known = null;

export function prefixRange(prefix) {
  return {start: prefix.length ? prefix : ZERO, end: openIfZero(endOf(prefix))};
}

export function keyRange(key) {
  return {start: key, end: after(key)};
}

function openIfZero(end) {
  return compare(end, ZERO) === 0 ? null : end;
}

/** Whether `key` is before the end of a range. */
export function isBefore(key, end) {
  return end === null || compare(key, end) < 0;
}

/** A range as the fields of a request. */
export function wire({start, end}) {
  return {key: toBase64(start), range_end: end !== null && compare(end, after(start)) === 0 ? '' : toBase64(end ?? ZERO)};
}

/** A range as the field of a question for `inspect`. */
export function inspected(range) {
  const {key, range_end: end} = wire(range);
  return {key, end};
}

/** The parts of `ranges` that lie within `bounds`. */
export function clip(ranges, bounds) {
  return ranges.map(({start, end}) => ({
    start: compare(start, bounds.start) > 0 ? start : bounds.start,
    end: end !== null && isBefore(end, bounds.end) ? end : bounds.end,
  })).filter(({start, end}) => isBefore(start, end));
}

/** Whether `ranges` leave out a part of `bounds`. */
export function isRestricted(ranges, bounds = ALL) {
  return ranges.length !== 1 || JSON.stringify(wire(ranges[0])) !== JSON.stringify(wire(bounds));
}

/**
 * The ranges within `bounds` that the user may read, ordered and disjoint. The store refuses a whole request if one of its keys is
 * not permitted, so the console requests only these ranges.
 */
export async function readable(bounds = ALL) {
  if (user() === null) {
    return [bounds];
  }
  if (known === null || performance.now() - known.at > PERMISSIONS_MILLIS) {
    try {
      known = {ranges: await permissions(), at: performance.now()};
    } catch (error) {
      if (known === null || !(error.leaderless || error.timedOut)) {
        throw error;
      }
    }
  }
  return clip(known.ranges, bounds);
}

async function permissions() {
  try {
    // This probe needs no leader, unlike the requests for roles.
    await call('kv/range', {...wire(ALL), count_only: true, serializable: true});
    return [ALL];
  } catch (error) {
    if (!error.denied) {
      throw error;
    }
  }
  return granted('WRITE');
}

/** The ranges of the user's permissions, except for those of one type. */
async function granted(except) {
  const {roles = []} = await call('auth/user/get', {name: user()}, {needsLeader: true});
  const found = await Promise.all(roles.map((role) => call('auth/role/get', {role}, {needsLeader: true})));
  return merge(found.flatMap(({perm = []}) => perm).filter(({permType = 'READ'}) => permType !== except).map(({key, range_end: end}) =>
    end ? {start: key ? fromBase64(key) : ZERO, end: openIfZero(fromBase64(end))} : keyRange(fromBase64(key))));
}

/** Whether the user may write a key, but not read it. */
export async function isWriteOnly(key) {
  return (await readable(keyRange(key))).length === 0 && clip(await granted('READ'), keyRange(key)).length > 0;
}

function merge(ranges) {
  const merged = [];
  for (const range of ranges.sort((one, other) => compare(one.start, other.start))) {
    const last = merged.at(-1);
    if (!last || !isBefore(range.start, last.end)) {
      merged.push(range);
    } else if (last.end !== null && isBefore(last.end, range.end)) {
      last.end = range.end;
    }
  }
  return merged;
}

addEventListener('session', () => {
  known = null;
});
