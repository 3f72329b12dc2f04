// Plans and writes the return of some ranges to a former revision, by the rules of `cairnutl undo`.
import {call, inspect, stream} from './api.js';
import {counted, hexId, size} from './format.js';
import {inspected, wire} from './ranges.js';
import {snapshot} from './store.js';

/** The browser holds both states in memory. */
const KEYS_MAX = 100000;
const BYTES_MAX = 64 << 20;
const PAGE_KEYS = 200;
const BATCH_KEYS = 100;
const BATCH_BYTES = 512 << 10;

/** The outcomes that need a write. */
export const ACTIONS = ['restore', 'revert', 'remove'];

/**
 * The keys that differ between two revisions. Each has its `former` and its `seen` key-value, and an `outcome`.
 * @param actions those of `ACTIONS` that the user has chosen
 */
export async function plan(ranges, revision, until, actions, signal) {
  const before = await state(ranges, revision, signal);
  const after = await state(ranges, until, signal);
  const hasEnded = new Map([[undefined, false]]);
  const steps = [];
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const [former, seen] = [before.get(key), after.get(key)];
    if (former && seen && former.value === seen.value && former.lease === seen.lease) {
      continue;
    }
    const action = !former ? 'remove' : seen ? 'revert' : 'restore';
    if (actions.includes(action) && !hasEnded.has(former?.lease)) {
      hasEnded.set(former.lease, (await call('lease/timetolive', {ID: former.lease}, {signal})).TTL < 0);
    }
    const outcome = !actions.includes(action) ? 'kept' : hasEnded.get(former?.lease) ? 'ended' : isLock(seen ?? former) ? 'lock' : action;
    steps.push({key, former, seen, outcome});
  }
  return steps;
}

/** Writes the steps in batches, and gives each the `revision` of its write, or the outcome `conflict`. It can be repeated. */
export async function write(steps, signal) {
  const due = steps.filter(({outcome, revision}) => ACTIONS.includes(outcome) && !revision).reverse();
  while (due.length > 0) {
    const batch = [due.pop()];
    let bytes = bytesOf(batch[0].former ?? batch[0]);
    while (due.length > 0 && batch.length < BATCH_KEYS && (bytes += bytesOf(due.at(-1).former ?? due.at(-1))) <= BATCH_BYTES) {
      batch.push(due.pop());
    }
    const {header, responses} = await call('kv/txn', {success: batch.map(guarded)}, {signal});
    batch.forEach((step, at) => Object.assign(step, responses[at].response_txn.succeeded ? {revision: header.revision} : {outcome: 'conflict'}));
  }
}

/** Gives the outcome `conflict` to the keys that were created and deleted again after `until`, which no guard can notice. */
export async function skipDeletedLater(steps, ranges, until, signal) {
  const restored = new Map(steps.filter(({outcome, revision}) => outcome === 'restore' && !revision).map((step) => [step.key, step]));
  for (const range of ranges) {
    const {deletions: [last]} = await inspect('History', {range: inspected(range), limit: 1}, signal);
    const request = {create_request: {...wire(range), start_revision: Number(until) + 1, filters: ['NOPUT']}};
    for await (const {events = [], canceled} of last?.last_revision > until ? stream('watch', [request], signal) : []) {
      if (canceled) {
        throw new Error('The history has been compacted. Make a new preview.');
      }
      events.forEach(({kv}) => Object.assign(restored.get(kv.key) ?? {}, {outcome: 'conflict'}));
      if (events.at(-1)?.kv.mod_revision >= last.last_revision) {
        break;
      }
    }
  }
}

/** The steps that take back those that have been written. */
export function reversed(steps) {
  return steps.filter(({revision}) => revision).map(({key, former, seen, revision}) =>
    ({key, former: seen, seen: former && {mod_revision: revision}, outcome: !seen ? 'remove' : former ? 'revert' : 'restore'}));
}

function guarded({key, former, seen}) {
  return {request_txn: {
    compare: [{key, target: 'MOD', result: 'EQUAL', mod_revision: seen?.mod_revision ?? '0'}],
    success: [former ? {request_put: {key, value: former.value, lease: former.lease}} : {request_delete_range: {key}}],
  }};
}

/** The keys of locks and elections are named after their lease. */
function isLock({key, lease}) {
  return lease !== undefined && atob(key).endsWith('/' + hexId(lease));
}

function bytesOf({key, value = ''}) {
  return (key.length + value.length) * 3 / 4;
}

async function state(ranges, revision, signal) {
  const found = new Map();
  let bytes = 0;
  for await (const kvs of snapshot(ranges, PAGE_KEYS, signal, revision)) {
    for (const kv of kvs) {
      found.set(kv.key, kv);
      bytes += bytesOf(kv);
    }
    if (found.size > KEYS_MAX || bytes > BYTES_MAX) {
      throw new Error(`The console compares at most ${counted(KEYS_MAX, 'key')} and ${size(BYTES_MAX)}. Use a longer prefix, or cairnutl undo.`);
    }
  }
  return found;
}
