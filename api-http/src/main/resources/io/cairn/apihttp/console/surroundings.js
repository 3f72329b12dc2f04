// Shows the changes in and around the revisions that an undo selects, as the preview of `cairnutl undo` does.
// A row has the `first` and the `last` revision, the `count` of their changes, and one `key`.
import {inspect} from './api.js';
import {fromBase64} from './bytes.js';
import {number, rounded} from './format.js';
import {keyLink} from './list.js';
import {badge, bar, button, el, table} from './page.js';
import {BoundedKeys, changesBetween} from './plan.js';
import {inspected} from './ranges.js';

/** A row is near the selection if it reaches within both distances. */
const NEAR_REVISIONS = 10000;
const NEAR_MILLIS = 60000;

const BURSTS_MAX = 100;
const SELECTED_ROWS = 6;
const NEAR_ROWS = 3;
const REVISIONS_MAX = 500000;

/** The rows `before`, `selected` and `after`, oldest first, and as `steps` the keys that were deleted shortly before. */
export async function surroundings(scope, {first, last, withPuts}) {
  const [from, until] = [Math.max(2, first - NEAR_REVISIONS), last + NEAR_REVISIONS];
  const revisions = new Map();
  const deleted = new BoundedKeys();
  for await (const {kv, type} of changesBetween(scope, from, until, {withPuts})) {
    const at = Number(kv.mod_revision);
    revisions.set(at, {first: at, last: at, key: revisions.get(at)?.key ?? kv.key, count: (revisions.get(at)?.count ?? 0) + 1});
    if (type === 'DELETE') {
      deleted.add(kv);
    }
    if (revisions.size > REVISIONS_MAX) {
      throw new Error(`The console draws at most ${number(REVISIONS_MAX)} revisions.`);
    }
  }
  const all = [...revisions.values()].sort((one, other) => one.first - other.first);
  const timeAt = await times(scope.signal);
  const isNear = (earlier, later) => !(timeAt(later) - timeAt(earlier) > NEAR_MILLIS);
  const outer = await borders(scope, {from, until, limit: BURSTS_MAX}, withPuts);
  const inner = await borders(scope, {from: first, until: last, limit: SELECTED_ROWS}, withPuts);
  const rows = divided(all, [...outer.starts, first, last + 1]);
  const before = shortened(rows.filter((row) => row.last < first && isNear(row.last, first)).reverse()).reverse();
  const inside = all.filter((row) => row.first >= first && row.first <= last);
  const parts = divided(inside, inner.starts);
  return {
    before,
    selected: parts.length === 1 ? divided(inside, [afterLongestPause(inside, timeAt)]) : parts,
    after: shortened(rows.filter((row) => row.first > last && isNear(last, row.first))),
    cutAt: outer.oldest >= from && isNear(outer.oldest, first) ? outer.oldest : 0,
    timeAt,
    steps: [...deleted.values()].map(({key, mod_revision: at}) => ({key, at: Number(at), outcome: 'earlier'}))
        .filter(({at}) => at >= before[0]?.first && at < first).sort((one, other) => other.at - one.at),
  };
}

/** `select` receives the first and the last revision of another selection. */
export function drawing({before, selected, after, cutAt, timeAt}, {first, last, withPuts}, select) {
  const rows = [...before, ...selected, ...after];
  const seconds = (row) => (timeAt(row.last) - timeAt(row.first)) / 1000;
  const isDated = (row) => !Number.isNaN(seconds(row));
  const isRate = rows.every(isDated);
  // The duration of a few changes says little about their rate.
  const height = (row) => row.count / (isRate ? Math.max(seconds(row), 0.1, 1 / row.count) : 1);
  const highest = Math.max(...rows.map(height));
  const sum = (part) => number(part.reduce((total, {count}) => total + count, 0));
  const choice = (label, from, until) => button(label, () => select(from, until), {class: 'small'});
  const clock = {hour: 'numeric', minute: 'numeric', second: 'numeric', fractionalSecondDigits: 1};
  return el('div', {class: 'surroundings'},
      el('p', {}, `${withPuts ? 'Changes' : 'Deletions'} over time: ${sum(selected)} selected, ${sum(before)} shortly before, ${sum(after)} shortly after`),
      rows.length === 0 ? null : table(['Began', 'Took', 'Revisions', 'Count', isRate ? 'Rate' : 'Size', 'For example', 'Selection'], rows.map((row) => [
        isDated(row) ? new Date(timeAt(row.first)).toLocaleTimeString([], clock) : 'unknown',
        isDated(row) ? `${seconds(row).toFixed(1)} s` : '',
        row.first === row.last ? String(row.first) : `${row.first} to ${row.last}`,
        number(row.count),
        bar(height(row) / highest, `${rounded(height(row))}${isRate ? ' a second' : ''}`, selected.includes(row) ? 'selected' : 'outside'),
        keyLink(fromBase64(row.key)),
        selected.includes(row)
          ? [badge('selected', 'good'), ' ', selected.length > 1 ? choice('Narrow to this', row.first, row.last) : null]
          : choice(row.first < first ? 'Widen from here' : 'Widen to here', Math.min(first, row.first), Math.max(last, row.last)),
      ])),
      cutAt ? el('p', {}, el('strong', {}, `Warning: the history begins at revision ${cutAt}, so it may lack the beginning of this change.`),
          ' For compacted changes, use cairnutl undo with --archive-url URL, or with --backup FILE --list.') : null);
}

/** The revisions at which the member begins a row. It knows neither the pattern nor the namespace, so the browser counts. */
async function borders({ranges, signal}, question, withPuts) {
  const found = {starts: [], oldest: 1};
  for (const range of ranges) {
    const {deletions, puts, oldest_revision: oldest} = await inspect('History', {range: inspected(range), ...question}, signal);
    found.starts.push(...deletions.concat(withPuts ? puts : []).map((burst) => burst.first_revision));
    found.oldest = oldest;
  }
  return found;
}

/** A function that gives the time of a revision, or NaN. */
async function times(signal) {
  const {revisions, age_millis: ages} = await inspect('Times', {}, signal);
  const now = Date.now();
  return (revision) => {
    let [low, high] = [0, revisions.length];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      [low, high] = revisions[middle] > revision ? [low, middle] : [middle + 1, high];
    }
    return now - ages[low - 1];
  };
}

function afterLongestPause(rows, timeAt) {
  const pause = (at) => timeAt(rows[at].first) - timeAt(rows[at - 1].last);
  return rows[rows.reduce((longest, _, at) => at < 2 || pause(at) > pause(longest) ? at : longest, 0)].first;
}

/** Joins ascending rows, except across the `starts`. */
function divided(rows, starts) {
  const parts = [];
  for (const row of rows) {
    const isNew = parts.length === 0 || starts.some((start) => parts.at(-1).last < start && start <= row.first);
    parts.push(isNew ? row : joined(parts.pop(), row));
  }
  return parts;
}

/** Keeps the nearest rows, which come first, and joins the others. */
function shortened(rows) {
  return rows.length > NEAR_ROWS ? [...rows.slice(0, NEAR_ROWS), rows.slice(NEAR_ROWS).reduce(joined)] : rows;
}

function joined(one, other) {
  return {first: Math.min(one.first, other.first), last: Math.max(one.last, other.last), count: one.count + other.count, key: one.key};
}
