// Shows the changes in and around the revisions that an undo selects, as the preview of `cairnutl undo` does.
// A row has the `first` and the `last` revision, the `count` of their changes, and one `key`.
import {inspect} from './api.js';
import {fromBase64} from './bytes.js';
import {number, rounded} from './format.js';
import {keyLink} from './list.js';
import {badge, bar, button, el, quiet, table} from './page.js';
import {BoundedKeys, changesBetween} from './plan.js';
import {inspected} from './ranges.js';

/** A row is near the selection if it reaches within both distances. */
const NEAR_REVISIONS = 10000;
const NEAR_MILLIS = 60000;

/** A gap within a row is unusual if it reaches this length and this multiple of the median. */
const UNUSUAL_MILLIS_MIN = 250;
const UNUSUAL_FACTOR = 8;

const BURSTS_MAX = 100;
const SELECTED_ROWS = 6;
const NEAR_ROWS = 3;
const REVISIONS_MAX = 500000;

/** The rows `before`, `selected` and `after`, oldest first, and as `steps` the keys that the rows `before` have deleted. */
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
  const timeAt = times(await inspect('Times', {}, scope.signal));
  const isNear = (earlier, later) => !(timeAt(later) - timeAt(earlier) > NEAR_MILLIS);
  const outer = await borders(scope, {from, until, limit: BURSTS_MAX}, withPuts);
  const inner = await borders(scope, {from: first, until: last, limit: SELECTED_ROWS}, withPuts);
  const rows = divided(all, [...outer.starts, first, last + 1]);
  const before = shortened(rows.filter((row) => row.last < first && isNear(row.last, first)).reverse()).reverse();
  const after = shortened(rows.filter((row) => row.first > last && isNear(last, row.first)));
  const inside = all.filter((row) => row.first >= first && row.first <= last);
  const parts = divided(inside, inner.starts);
  return {
    before,
    selected: parts.length === 1 ? divided(inside, afterUnusualGaps(inside, timeAt)) : parts,
    after,
    farBefore: total(rows.filter((row) => row.last < first)) - total(before),
    farAfter: total(rows.filter((row) => row.first > last)) - total(after),
    cutAt: outer.oldest >= from && isNear(outer.oldest, first) ? outer.oldest : 0,
    timeAt,
    steps: [...deleted.values()].map(({key, mod_revision: at}) => ({key, at: Number(at), outcome: 'earlier'}))
        .filter(({at}) => at >= before[0]?.first && at < first).sort((one, other) => other.at - one.at),
  };
}

/** `select` receives the first and the last revision of another selection. */
export function drawing({before, selected, after, farBefore, farAfter, cutAt, timeAt}, {first, last, withPuts}, select) {
  const rows = [...before, ...selected, ...after];
  const seconds = (row) => (timeAt(row.last) - timeAt(row.first)) / 1000;
  const isDated = (row) => !Number.isNaN(seconds(row));
  const isRate = rows.every(isDated);
  // The duration of a few changes says little about their rate.
  const height = (row) => row.count / (isRate ? Math.max(seconds(row), 0.1, 1 / row.count) : 1);
  const highest = Math.max(...rows.map(height));
  const sum = (part) => number(total(part));
  const routine = routineInside(before, selected, after, timeAt);
  const choice = (label, from, until) => button(label, () => select(from, until), {class: 'small'});
  const clock = {hour: 'numeric', minute: 'numeric', second: 'numeric', fractionalSecondDigits: 1};
  return el('div', {class: 'surroundings'},
      el('p', {}, `${withPuts ? 'Changes' : 'Deletions'} over time: ${sum(selected)} selected, ${sum(before)} before, ${sum(after)} after`),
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
      quiet(`Of ${number(NEAR_REVISIONS)} revisions to each side, rows more than one minute away are left out: `
          + `${number(farBefore)} earlier and ${number(farAfter)} later changes.`),
      first < last && !selected.every(isDated)
        ? el('p', {}, el('strong', {}, 'The rates of these changes are unknown, so the selection may include routine changes around the accident.'),
            ' Check its keys. A member forgets times after some hours, and when it restarts.') : null,
      routine > 0 ? el('p', {}, el('strong', {}, `At the rate before and after, about ${number(routine)} of the selected changes may be routine.`),
          ' To leave out the keys that contain TEXT, enter ^(?!.*TEXT) under "Undo only".') : null,
      cutAt ? el('p', {}, el('strong', {}, `Warning: the history begins at revision ${cutAt}, so it may lack the beginning of this change.`),
          ' For compacted changes, use cairnutl undo with --archive-url URL, or with --backup FILE --list.') : null);
}

/** Estimates how many selected changes are routine, from the lower rate on the two sides. */
function routineInside(before, selected, after, timeAt) {
  if ([before, selected, after].some((rows) => rows.length === 0) || Number.isNaN(timeAt(before[0].first))) {
    return 0;
  }
  const [begin, end] = [timeAt(selected[0].first), timeAt(selected.at(-1).last)];
  const perMilli = Math.min(total(before) / (begin - timeAt(before[0].first) + 1), total(after) / (timeAt(after.at(-1).last) - end + 1));
  return Math.min(total(selected), Math.round(perMilli * (end - begin)));
}

function total(rows) {
  return rows.reduce((sum, {count}) => sum + count, 0);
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
export function times({revisions, age_millis: ages, coarse}) {
  const now = Date.now();
  return (revision) => {
    let [low, high] = [0, revisions.length];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      [low, high] = revisions[middle] > revision ? [low, middle] : [middle + 1, high];
    }
    // The oldest ticks are seconds. Without interpolation, a steady load would seem to pause in each.
    const tick = low - 1;
    const within = tick < coarse ? Math.min(1000, ages[tick] - ages[low]) * (revision - revisions[tick]) / (revisions[low] - revisions[tick]) : 0;
    return now - ages[tick] + within;
  };
}

/** The revisions after the first and the last unusually long gap, which may enclose routine. An even burst has none. */
export function afterUnusualGaps(rows, timeAt) {
  const gaps = rows.slice(1).map((row, at) => timeAt(row.first) - timeAt(rows[at].last));
  const median = Float64Array.from(gaps).sort()[Math.floor((gaps.length - 1) / 2)];
  const unusual = rows.slice(1).filter((_, at) => gaps[at] >= Math.max(UNUSUAL_MILLIS_MIN, UNUSUAL_FACTOR * median));
  return unusual.length === 0 ? [] : [unusual[0].first, unusual.at(-1).first];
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
