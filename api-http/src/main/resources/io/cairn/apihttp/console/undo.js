// The Undo page: the changes of a prefix, a preview of going back, and its result.
import {call, inspect, user} from './api.js';
import {fromBase64, read} from './bytes.js';
import {counted, number, timeOf} from './format.js';
import {keyLink, undoAddress} from './list.js';
import {attempt, button, el, quiet, table} from './page.js';
import {inspected, prefixRange, readable} from './ranges.js';
import {ACTIONS, plan, reversed, skipDeletedLater, write} from './reversal.js';

const BURSTS = 10;
const KEYS_SHOWN = 20;

/** The heading of each outcome in a preview, and after the writes if it differs. */
const OUTCOMES = {
  restore: ['Deleted keys to restore', 'Deleted keys restored'],
  revert: ['Changed keys to revert', 'Changed keys reverted'],
  remove: ['New keys to remove', 'New keys removed'],
  conflict: ['Skipped, because they have changed since'],
  ended: ['Skipped, because their lease has ended'],
  lock: ['Skipped, because they are named after their lease, like the keys of a lock'],
  kept: ['Changed or new keys that are kept'],
};

export function undoPage(address, signal) {
  const prefix = el('input', {type: 'search', name: 'prefix', value: address, placeholder: 'Prefix (empty for all keys)', 'aria-label': 'Prefix'});
  const point = el('input', {name: 'point', required: true, placeholder: 'Revision, or 2026-12-26 14:05', size: 28});
  const boxes = ['revert', 'remove'].map((name) => el('input', {type: 'checkbox', name, onchange: () => result.replaceChildren()}));
  const result = el('div');
  const changes = el('div', {}, quiet('Loading …'));
  const ranges = () => readable(prefixRange(read(address)));
  const chosen = () => ['restore', ...boxes.filter(({checked}) => checked).map(({name}) => name)];
  const list = async () => changes.replaceChildren(...await recent(await ranges(), (revision) => {
    point.value = revision;
    return preview(revision);
  }, signal));
  const preview = async (revision) => {
    result.replaceChildren(quiet('Comparing …'));
    const until = (await call('maintenance/status', {}, {signal})).header.revision;
    offer(await plan(await ranges(), revision, until, chosen(), signal).finally(() => result.replaceChildren()), revision, until);
  };
  const offer = (steps, revision, until) => {
    const count = steps.filter(({outcome}) => ACTIONS.includes(outcome)).length;
    const apply = button(`Write ${counted(count, 'key')}`, async () => {
      apply.disabled = true;
      try {
        await skipDeletedLater(steps, await ranges(), until, signal);
        await write(steps, signal);
      } catch (error) {
        apply.disabled = false;
        throw new Error(`The undo has stopped after ${counted(steps.filter((step) => step.revision).length, 'key')}. ${error.message}`, {cause: error});
      }
      const written = steps.map((step) => step.revision).filter(Boolean);
      result.replaceChildren(outcomes(`Went back to revision ${revision}`, steps, -1,
          written.length ? button('Undo this', () => offer(reversed(steps), until, written.at(-1))) : null));
      await list();
    }, {class: 'main'});
    result.replaceChildren(outcomes(`Preview: back to revision ${revision}`, steps, 0,
        count ? [apply, el('span', {class: 'quiet'}, 'The keys are written in batches, not atomically.')] : 'There is nothing to write.'));
    result.scrollIntoView({block: 'nearest'});
  };
  const form = (submit, ...children) => el('form', {class: 'line', onsubmit: (event) => {
    event.preventDefault();
    attempt(submit);
  }}, children);
  attempt(list, () => changes.replaceChildren());
  return el('div', {},
      el('h1', {}, 'Undo'),
      form(() => prefix.value === address ? list() : location.assign(undoAddress(read(prefix.value))), prefix, el('button', {}, 'List changes')),
      form(async () => {
        if (prefix.value !== address) {
          throw new Error('List the changes of the new prefix first.');
        }
        await preview(await revisionOf(point.value.trim(), signal));
      }, el('label', {}, 'Back to', point), el('label', {}, boxes[0], 'Also revert changed keys'), el('label', {}, boxes[1], 'Also remove new keys'),
      el('button', {}, 'Preview')),
      result,
      changes);
}

async function revisionOf(text, signal) {
  if (/^[1-9]\d*$/.test(text)) {
    return text;
  }
  const age = /^\d{4}-\d\d-\d\d[ T]\d\d:/.test(text) ? Date.now() - Date.parse(text.replace(' ', 'T')) : NaN;
  if (!(age >= 0)) {
    throw new Error('Enter a revision, or a past time such as 2026-12-26 14:05.');
  }
  const revision = await inspect('Revision', {age_millis: age}, signal);
  if (revision < 0) {
    throw new Error('No member remembers the revision of that time. Enter a revision.');
  }
  return revision;
}

/** @param goBack receives the revision before the changes that the user chooses */
async function recent(ranges, goBack, signal) {
  if (ranges.length === 0) {
    return [quiet(`${user()} may not read any key with this prefix.`)];
  }
  const parts = [];
  for (const range of ranges) {
    parts.push(await inspect('History', {range: inspected(range), limit: BURSTS}, signal));
  }
  const section = (title) => {
    const bursts = parts.flatMap((part) => part[title.toLowerCase()]).sort((one, other) => other.last_revision - one.last_revision);
    return [el('h2', {}, title), bursts.length === 0 ? quiet('The history has none with this prefix.')
      : table(['Began', 'Revisions', 'Count', 'For example', ''], bursts.map(({first_revision: first, last_revision: last, ...burst}) => [
        timeOf(burst.first_age_millis), first === last ? String(first) : `${first} to ${last}`, number(burst.changes), keyLink(fromBase64(burst.key)),
        button('Go back to before', () => goBack(first - 1), {class: 'small'}),
      ]))];
  };
  return [...section('Deletions'), ...section('Puts'),
    quiet(`The history begins at revision ${parts[0].oldest_revision}. For earlier states, cairnutl undo reads a backup or the archive.`)];
}

/** @param tense selects the heading from `OUTCOMES` */
function outcomes(title, steps, tense, footer) {
  return el('section', {class: 'panel'},
      el('h2', {}, title),
      Object.entries(OUTCOMES).map(([outcome, headings]) => {
        const keys = steps.filter((step) => step.outcome === outcome);
        return keys.length === 0 ? null : el('details', {open: outcome !== 'kept'},
            el('summary', {}, `${headings.at(tense)}: ${number(keys.length)}`),
            keys.slice(0, KEYS_SHOWN).map(({key}) => el('div', {}, keyLink(fromBase64(key)))),
            keys.length > KEYS_SHOWN ? quiet(`and ${number(keys.length - KEYS_SHOWN)} more`) : null);
      }),
      el('div', {class: 'line version'}, footer));
}
