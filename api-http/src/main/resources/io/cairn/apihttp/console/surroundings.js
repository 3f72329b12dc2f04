// Draws the changes in and around the revisions that an undo selects.
import {keyLink} from './address.js';
import {fromBase64} from './bytes.js';
import {number, rounded, span, timeOf} from './format.js';
import {badge, bar, button, el, quiet, table} from './page.js';

/** `select` receives the first and the last revision of another selection. */
export function drawing({around, lacks_times: lacksTimes, routine}, withPuts, select) {
  const {selection: {first, last}, before, selected, after, cut_at: cutAt} = around;
  const rows = [...before, ...selected, ...after];
  const seconds = (row) => (row.first_age_millis - row.last_age_millis) / 1000;
  const isDated = (row) => row.first_age_millis >= 0;
  const isRate = rows.every(isDated);
  // The duration of a few changes says little about their rate.
  const height = (row) => row.changes / (isRate ? Math.max(seconds(row), 0.1, 1 / row.changes) : 1);
  const highest = Math.max(...rows.map(height));
  const sum = (part) => number(part.reduce((all, {changes}) => all + changes, 0));
  const choice = (label, from, until) => button(label, () => select(from, until), {class: 'small'});
  const warning = (strong, rest) => el('p', {}, el('strong', {}, strong), ' ', rest);
  return el('div', {class: 'surroundings'},
    el('p', {}, `${withPuts ? 'Changes' : 'Deletions'} over time: ${sum(selected)} selected, ${sum(before)} before, ${sum(after)} after`),
    rows.length === 0 ? null : table(['Began', 'Took', 'Revisions', 'Count', isRate ? 'Rate' : 'Size', 'For example', 'Selection'], rows.map((row) => [
      timeOf(row.first_age_millis, {withTenths: true}),
      isDated(row) ? `${seconds(row).toFixed(1)} s` : '',
      span(row.first_revision, row.last_revision),
      number(row.changes),
      bar(height(row) / highest, `${rounded(height(row))}${isRate ? ' a second' : ''}`, selected.includes(row) ? 'selected' : 'outside'),
      keyLink(fromBase64(row.key)),
      selected.includes(row)
        ? [badge('selected', 'good'), ' ', selected.length > 1 ? choice('Narrow to this', row.first_revision, row.last_revision) : null]
        : before.includes(row) ? choice('Widen from here', row.first_revision, last) : choice('Widen to here', first, row.last_revision),
    ])),
    quiet(`Rows more than one minute away are left out: ${number(around.far_before)} earlier and ${number(around.far_after)} later changes.`),
    lacksTimes ? warning('The rates of these changes are unknown, so the selection may include routine changes around the accident.',
      'Check its keys. A member forgets times after some hours, and when it restarts.') : null,
    routine > 0 ? warning(`At the rate before and after, about ${number(routine)} of the selected changes may be routine.`,
      'To leave out keys, enter a part of their name under "Except".') : null,
    cutAt ? warning(`Warning: the history begins at revision ${cutAt}, so it may lack the beginning of this change.`,
      'For compacted changes, use cairnutl undo with --archive-url URL, or with --backup FILE --list.') : null);
}
