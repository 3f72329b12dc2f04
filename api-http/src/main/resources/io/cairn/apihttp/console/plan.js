// Plans an undo by the rules of `cairnutl undo`. A plan is a list of steps, each with a `key` and an `outcome`.
// A step that writes also has the `former` and the `seen` key-value, and the revision `since` which the key must not have changed.
// A scope has the `ranges` to read, `contains(key)`, `isNamespace(key)` and an abort `signal`.
import {call, inspect, stream} from './api.js';
import {fromBase64} from './bytes.js';
import {counted, hexId, size} from './format.js';
import {isOpaque, kubernetes} from './kubernetes.js';
import {inspected, wire} from './ranges.js';
import {snapshot} from './store.js';

/** The browser holds the keys in memory. */
const KEYS_MAX = 100000;
const BYTES_MAX = 64 << 20;
const PAGE_KEYS = 200;

const COMPACTED = 'The history has been compacted. cairnutl undo can read a backup or the archive.';

/** Plans the return of the keys that the revisions `first` to `last` have deleted. */
export async function planDeletions(scope, first, last) {
  const newest = await newestRevision(scope);
  if (last > newest) {
    throw new Error(`The history ends at revision ${newest}.`);
  }
  const current = await state(scope);
  const {deleted, later} = await deletions(scope, first, last);
  const steps = [...later.keys()].filter((key) => !deleted.has(key) && !current.has(key)).map((key) => ({key, outcome: 'later'}));
  for (const [key, former] of deleted) {
    const outcome = isSame(former, current.get(key)) ? 'done' : current.has(key) || later.has(key) ? 'conflict' : 'restore';
    steps.push({key, former, since: last, outcome});
  }
  return checked(scope, steps, current);
}

/** Plans the return to a revision. `actions` are the outcomes that the user has chosen. */
export async function planState(scope, revision, actions) {
  const until = await newestRevision(scope);
  const before = await state(scope, revision);
  const after = await state(scope, until);
  const {deleted} = await deletions(scope, revision + 1, until);
  const steps = [...deleted.keys()].filter((key) => !before.has(key) && !after.has(key)).map((key) => ({key, outcome: 'missed'}));
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const [former, seen] = [before.get(key), after.get(key)];
    if (!isSame(former, seen)) {
      const action = !former ? 'remove' : seen ? 'revert' : 'restore';
      const isOutdated = !seen && !isSame(former, deleted.get(key));
      steps.push({key, former, seen, since: until, isOutdated, outcome: actions.includes(action) ? action : 'kept'});
    }
  }
  return checked(scope, steps, after);
}

/** Whether a step has yet to be written. */
export function isDue({outcome, revision}) {
  return ['restore', 'revert', 'remove'].includes(outcome) && !revision;
}

/** Whether two key-values have the same content, or are both absent. */
export function isSame(one, other) {
  return one && other ? one.value === other.value && one.lease === other.lease : one === other;
}

/** Gives the outcome `conflict` to the keys that were created and deleted again since the plan, which no guard can notice. */
export async function skipDeletedLater(scope, steps) {
  const due = new Map(steps.filter((step) => isDue(step) && !step.seen).map((step) => [step.key, step]));
  const since = [...due.values()].reduce((lowest, step) => Math.min(lowest, step.since), Infinity);
  for await (const {kv} of deletionsFrom(scope, since + 1, false)) {
    if (kv.mod_revision > due.get(kv.key)?.since) {
      due.get(kv.key).outcome = 'conflict';
    }
  }
}

/** Takes out the writes that would do harm, and adds the warnings. */
async function checked({isNamespace, signal}, steps, current) {
  const warnings = [...current.values()].filter(isTerminating).map(({key}) => ({key, outcome: 'deleting'}));
  if (warnings.some(({key}) => isNamespace(key))) {
    throw new Error('The namespace is still terminating, so Kubernetes would delete its objects again. Wait until it is gone.');
  }
  const hasEnded = new Map([[undefined, false]]);
  for (const step of steps.filter(isDue)) {
    const {key, former, seen} = step;
    if (isLock(seen ?? former) || isTerminating(former)) {
      step.outcome = isTerminating(former) ? 'terminating' : 'lock';
      continue;
    }
    if (!hasEnded.has(former?.lease)) {
      hasEnded.set(former.lease, (await call('lease/timetolive', {ID: former.lease}, {signal})).TTL < 0);
    }
    if (hasEnded.get(former?.lease)) {
      step.outcome = 'ended';
    }
    const value = fromBase64(former?.value);
    step.isObject = isOpaque(value) || Boolean(kubernetes(value));
    if (isOpaque(value)) {
      warnings.push({key, outcome: 'opaque'});
    }
    if (step.isOutdated) {
      warnings.push({key, outcome: 'outdated'});
    }
  }
  return [...steps, ...warnings];
}

/** The keys that some revisions have `deleted`, with the values to restore, and those that were deleted `later`. */
async function deletions(scope, first, last) {
  const [deleted, later] = [new BoundedKeys(), new BoundedKeys()];
  for await (const {kv, prev_kv: former} of deletionsFrom(scope, first, true)) {
    if (kv.mod_revision > last) {
      later.add(kv);
    } else {
      deleted.add(former);
    }
  }
  for (const kv of deleted.values()) {
    deleted.add(await beforeTermination(kv, scope.signal));
  }
  return {deleted, later};
}

async function* deletionsFrom({ranges, contains, signal}, first, withValues) {
  for (const range of ranges) {
    const {deletions: [last], oldest_revision: oldest} = await inspect('History', {range: inspected(range), limit: 1}, signal);
    // Revision 1 is the empty store.
    if (withValues && oldest >= Math.max(2, first)) {
      throw new Error(COMPACTED);
    }
    const request = {create_request: {...wire(range), start_revision: Math.max(first, oldest + 1), filters: ['NOPUT'], prev_kv: withValues, fragment: true}};
    for await (const {events = [], canceled, fragment, cancel_reason: reason} of last?.last_revision >= first ? stream('watch', [request], signal) : []) {
      if (canceled || (withValues && events.some((event) => !event.prev_kv))) {
        throw new Error(reason ?? COMPACTED);
      }
      yield* events.filter(({kv}) => contains(kv.key));
      if (!fragment && events.at(-1)?.kv.mod_revision >= last.last_revision) {
        break;
      }
    }
  }
}

/** The last version of an object that was not terminating, or else the oldest that the history has. */
async function beforeTermination(last, signal) {
  let kv = last;
  try {
    while (isTerminating(kv) && kv.version > 1) {
      [kv] = (await call('kv/range', {key: kv.key, revision: kv.mod_revision - 1}, {signal, bytesMax: Infinity})).kvs;
    }
  } catch (error) {
    if (!error.compacted) {
      throw error;
    }
  }
  return kv;
}

function isTerminating(kv) {
  return kubernetes(fromBase64(kv?.value))?.isTerminating;
}

/** The keys of locks and elections are named after their lease. */
function isLock({key, lease}) {
  return lease !== undefined && atob(key).endsWith('/' + hexId(lease));
}

async function newestRevision({signal}) {
  return Number((await call('maintenance/status', {}, {signal})).header.revision);
}

async function state({ranges, contains, signal}, revision) {
  const found = new BoundedKeys();
  for await (const kvs of snapshot(ranges, PAGE_KEYS, signal, revision)) {
    kvs.filter(({key}) => contains(key)).forEach((kv) => found.add(kv));
  }
  return found;
}

/** Key-values by their keys. */
class BoundedKeys extends Map {
  #bytes = 0;

  add(kv) {
    const bytesOf = ({key = '', value = ''} = {}) => (key.length + value.length) * 3 / 4;
    this.#bytes += bytesOf(kv) - bytesOf(this.get(kv.key));
    this.set(kv.key, kv);
    if (this.size > KEYS_MAX || this.#bytes > BYTES_MAX) {
      throw new Error(`The console compares at most ${counted(KEYS_MAX, 'key')} and ${size(BYTES_MAX)}. Use a longer prefix, or cairnutl undo.`);
    }
  }
}
