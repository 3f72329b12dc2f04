// Plans an undo by the rules of `cairnutl undo`. A plan has the `first` and the `last` revision that it undoes, the `current` keys,
// and `steps`, each with a `key` and an `outcome`.
// A step that writes also has the `former` and the `seen` key-value, and the revision `since` which the key must not have changed.
// A scope has the `ranges` to read, `contains(key)`, `isNamespace(key)`, `namespaceKey(key)` and an abort `signal`.
import {call, inspect, stream} from './api.js';
import {fromBase64} from './bytes.js';
import {counted, hexId, size} from './format.js';
import {isOpaque, kubernetes} from './kubernetes.js';
import {clip, inspected, keyRange, wire} from './ranges.js';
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
  const steps = [...later.values()].filter(({key}) => !deleted.has(key) && !current.has(key))
      .map(({key, mod_revision: at}) => ({key, at, outcome: 'later'})).sort((one, other) => one.at - other.at);
  for (const [key, former] of deleted) {
    const outcome = isSame(former, current.get(key)) ? 'done' : current.has(key) || later.has(key) ? 'conflict' : 'restore';
    steps.push({key, former, since: last, isShortLived: former.create_revision >= first, outcome});
  }
  return {first, last, current, steps: await checked(scope, steps, current, first)};
}

/** Plans the return to a revision from `wantedUntil`, or from the newest. `actions` are the outcomes that the user has chosen. */
export async function planState(scope, revision, wantedUntil, actions) {
  const newest = await newestRevision(scope);
  const until = wantedUntil ?? newest;
  if (revision > until || until > newest) {
    throw new Error(`The two revisions must be in order, and at most ${newest}.`);
  }
  const before = await state(scope, revision);
  const after = await state(scope, until);
  const current = until === newest ? after : await state(scope, newest);
  const {deleted, later} = await deletions(scope, revision + 1, until);
  const steps = [...deleted.keys()].filter((key) => !before.has(key) && !current.has(key)).map((key) => ({key, outcome: 'missed'}));
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const [former, seen] = [before.get(key), after.get(key)];
    if (!isSame(former, seen)) {
      const action = !former ? 'remove' : seen ? 'revert' : 'restore';
      const isOutdated = !seen && !isSame(former, deleted.get(key));
      const hasChanged = later.has(key) || current.get(key)?.mod_revision !== seen?.mod_revision;
      const outcome = isSame(former, current.get(key)) ? 'done' : hasChanged ? 'conflict' : action;
      steps.push({key, former, seen, since: until, isOutdated, outcome: actions.includes(action) ? outcome : 'kept'});
    }
  }
  return {first: revision + 1, last: until, withPuts: actions.length > 1, current, steps: await checked(scope, steps, current, revision + 1)};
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
  for await (const {kv} of changesBetween(scope, since + 1, Infinity, {})) {
    if (kv.mod_revision > due.get(kv.key)?.since) {
      due.get(kv.key).outcome = 'conflict';
    }
  }
}

/** Takes out the writes that would do harm, and adds the warnings. */
async function checked({isNamespace, signal}, steps, current, first) {
  const marked = [...current.values()].filter((kv) => isTerminating(kv) || (kv.mod_revision >= first && hasStatus(kv, 'uninstalled')));
  const warnings = [];
  if (marked.some(({key}) => isNamespace(key))) {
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
    if (step.isShortLived) {
      warnings.push({key, outcome: 'brief'});
    }
    if (step.isOutdated) {
      warnings.push({key, outcome: 'outdated'});
    }
  }
  const written = new Set(steps.filter(isDue).map(({key}) => key));
  for (const kv of marked.filter(({key}) => !written.has(key))) {
    const {mark} = await goBack(kv, (each) => isDoomed(each) || hasStatus(each, 'uninstalled'), signal);
    warnings.push({key: kv.key, at: Math.min(mark, kv.mod_revision), outcome: isTerminating(kv) ? 'deleting' : 'uninstalled'});
  }
  return [...steps, ...warnings];
}

/** The keys that some revisions have `deleted`, with the values to restore, and those that were deleted `later`. */
async function deletions(scope, first, last) {
  const [deleted, later] = [new BoundedKeys(), new BoundedKeys()];
  for await (const {kv, prev_kv: former} of changesBetween(scope, first, Infinity, {withValues: true})) {
    if (kv.mod_revision > last) {
      later.add(kv);
    } else {
      deleted.add({...former, deletedAt: Number(kv.mod_revision)});
    }
  }
  // Newest first, so that one look at a namespace serves all objects that were deleted since its creation.
  const lives = new Map();
  for (const kv of [...deleted.values()].sort((one, other) => other.deletedAt - one.deletedAt)) {
    const key = scope.namespaceKey(kv.key);
    const value = fromBase64(kv.value);
    if (key && !(lives.get(key)?.since < kv.deletedAt) && (isOpaque(value) || kubernetes(value))) {
      lives.set(key, await lifeOfNamespace(scope, key, kv.deletedAt - 1));
    }
    const mark = lives.get(key)?.mark;
    deleted.add((await goBack(kv, (each) => isDoomed(each) || each.mod_revision > mark, scope.signal)).kv);
  }
  return {deleted, later};
}

/** The revision `since` which a namespace had existed at `revision`, and that of its `mark` if it was terminating. */
async function lifeOfNamespace({ranges, signal}, key, revision) {
  const isInScope = clip(ranges, keyRange(fromBase64(key))).length > 0;
  const {kvs: [kv] = []} = isInScope ? await call('kv/range', {key, revision}, {signal, bytesMax: Infinity}) : {};
  return {since: Number(kv?.create_revision ?? 0), mark: (await goBack(kv, isTerminating, signal)).mark};
}

/** The watch events of the deletions in some revisions, and optionally of the puts. `withValues` adds the former values. */
export async function* changesBetween({ranges, contains, signal}, first, until, {withValues = false, withPuts = false}) {
  for (const range of ranges) {
    const history = await inspect('History', {range: inspected(range), until: Number.isFinite(until) ? until : 0, limit: 1}, signal);
    const oldest = history.oldest_revision;
    const last = Math.max(...history.deletions.concat(withPuts ? history.puts : []).map((burst) => burst.last_revision));
    // Revision 1 is the empty store.
    if (withValues && oldest >= Math.max(2, first)) {
      throw new Error(COMPACTED);
    }
    const request = {create_request: {...wire(range), start_revision: Math.max(first, oldest + 1), filters: withPuts ? [] : ['NOPUT'], prev_kv: withValues, fragment: true}};
    for await (const {events = [], canceled, fragment, cancel_reason: reason} of last >= first ? stream('watch', [request], signal) : []) {
      if (canceled || (withValues && events.some((event) => !event.prev_kv))) {
        throw new Error(reason ?? COMPACTED);
      }
      yield* events.filter(({kv}) => kv.mod_revision <= until && contains(kv.key));
      if (!fragment && events.at(-1)?.kv.mod_revision >= last) {
        break;
      }
    }
  }
}

/** The last version `kv` of a key that is not marked, or else the oldest that the history has. `mark` is the revision of the first marked one. */
async function goBack(last, isMarked, signal) {
  let [kv, mark] = [last, Infinity];
  try {
    while (isMarked(kv) && kv.version > 1) {
      mark = Number(kv.mod_revision);
      [kv] = (await call('kv/range', {key: kv.key, revision: kv.mod_revision - 1}, {signal, bytesMax: Infinity})).kvs;
    }
  } catch (error) {
    if (!error.compacted) {
      throw error;
    }
  }
  return {kv, mark};
}

function isTerminating(kv) {
  return kubernetes(fromBase64(kv?.value))?.isTerminating;
}

/** Helm cannot upgrade a release whose record has the label `status=uninstalling`. */
function isDoomed(kv) {
  return isTerminating(kv) || hasStatus(kv, 'uninstalling');
}

/** Whether a key-value is a release of Helm with this label `status`. */
function hasStatus({key, value = ''}, status) {
  return atob(key).includes('/sh.helm.release.v1.') && atob(value).includes(`\n\x06status\x12${String.fromCharCode(status.length)}${status}`);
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
export class BoundedKeys extends Map {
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
