// The Transaction page: conditions and operations that run atomically.

import {call, write} from './api.js';
import {asText, fromBase64, read, show, toBase64} from './bytes.js';
import {ask} from './dialog.js';
import {parseRevision} from './format.js';
import {el, form, notice, quiet, table} from './page.js';
import {view} from './value.js';

/** What the user has typed outlives the page, because the user may visit other pages or log in again before running it. */
let parts;
let isUnsent = false;

/** The button outlives the page too, because it knows whether an attempt still runs, or is unsettled. */
const runButton = el('button', {class: 'main'}, 'Run');

/** Values are taken as they are typed; keys may have `\xNN` for a byte. */
const bytes = (text) => toBase64(new TextEncoder().encode(text));

const CONDITIONS = {
  'exists': (key) => ({key, target: 'VERSION', result: 'GREATER', version: '0'}),
  'does not exist': (key) => ({key, target: 'VERSION', result: 'EQUAL', version: '0'}),
  'has the value': (key, value) => ({key, target: 'VALUE', result: 'EQUAL', value: bytes(value)}),
  'was last changed at revision': (key, value) => ({key, target: 'MOD', result: 'EQUAL', mod_revision: revision(value)}),
};

const OPERATIONS = {
  'read': (key) => ({request_range: {key}}),
  'store the value': (key, value) => ({request_put: {key, value: bytes(value)}}),
  'store, and keep the lease': (key, value) => ({request_put: {key, value: bytes(value), ignore_lease: true}}),
  'delete': (key) => ({request_delete_range: {key}}),
};

function revision(text) {
  if (parseRevision(text) === null) {
    throw new Error(`Not done: a revision must be a number, but one is "${text}".`);
  }
  return parseRevision(text);
}

/** A put without a lease removes the key's lease, so the user is asked first. The page says so too, for keys that cannot be read. */
async function confirmLeases({success, failure}) {
  const keys = new Set([...success, ...failure].map(({request_put: put}) => put).filter((put) => put && !put.ignore_lease).map(({key}) => key));
  // Only a sort by value makes the store read the lease for a keys-only response.
  const found = await Promise.all([...keys].map((key) => call('kv/range', {key, keys_only: true, sort_target: 'VALUE'}, {needsLeader: true})
    .catch((error) => error.denied ? {} : Promise.reject(Object.assign(error, {isWrite: true})))));
  const leased = found.flatMap(({kvs = []}) => kvs).filter(({lease}) => lease).map(({key}) => show(fromBase64(key)));
  const text = `Storing a value removes the lease of ${leased.join(', ')}, which then does not expire. `
    + 'To avoid that, choose "store, and keep the lease".';
  if (leased.length > 0 && !await ask('Remove a lease', [], 'Run anyway', {text, act: () => true})) {
    throw new DOMException('The user has cancelled.', 'AbortError');
  }
}

export function hasUnsentTransaction() {
  return isUnsent;
}

export function transactionPage() {
  if (!parts) {
    parts = {compare: part('If all of these hold', CONDITIONS), success: part('Then', OPERATIONS), failure: part('Otherwise', OPERATIONS)};
    parts.success.add();
  }
  const output = el('div');
  const run = async () => {
    output.replaceChildren();
    const request = Object.fromEntries(Object.entries(parts).map(([name, {rows}]) => [name, rows()]));
    await confirmLeases(request);
    const result = await write('kv/txn', request);
    isUnsent = false;
    notice(request.compare.length === 0 ? 'Done.' : result.succeeded ? 'Done. The conditions held.' : 'Done. The conditions did not hold.');
    output.replaceChildren(
      el('h2', {}, `Result at revision ${result.header.revision}`),
      el('p', {}, result.succeeded ? 'The branch "Then" has run.' : 'The conditions did not hold, so the branch "Otherwise" has run.'),
      table(['Operation', 'Result'], (result.responses ?? []).map((response, at) =>
        describe(response, (result.succeeded ? request.success : request.failure)[at]))));
  };
  return el('div', {},
    el('h1', {}, 'Transaction'),
    form(run, {oninput: () => { isUnsent = true; }},
      Object.values(parts).map(({element}) => element),
      quiet('"Store the value" removes the lease of a key.'),
      el('p', {}, runButton)),
    output);
}

/** Describes an operation and its result. */
function describe(response, operation) {
  const [{key}] = Object.values(operation);
  const name = el('span', {class: 'key'}, show(fromBase64(key)));
  if (response.response_range) {
    const [kv] = response.response_range.kvs ?? [];
    const value = fromBase64(kv?.value);
    return [['read ', name], kv
      ? [view({text: asText(value) ?? show(value)}),
        el('div', {class: 'quiet'}, `changed at revision ${kv.mod_revision}, version ${kv.version}`)]
      : 'no such key'];
  }
  if (response.response_delete_range) {
    return [['delete ', name], response.response_delete_range.deleted ? 'deleted' : 'no such key'];
  }
  return [['store ', name], 'stored'];
}

function part(title, kinds) {
  const list = el('div');
  const add = () => {
    const value = el('textarea', {placeholder: 'Value', 'aria-label': 'Value', rows: 1, spellcheck: 'false'});
    const takesValue = (event) => { value.hidden = kinds[event.target.value].length < 2; };
    const kind = el('select', {'aria-label': 'Kind', onchange: takesValue},
      Object.keys(kinds).map((name) => el('option', {}, name)));
    takesValue({target: kind});
    list.append(el('div', {class: 'line'},
      el('input', {class: 'key', placeholder: 'Key', 'aria-label': 'Key', required: true}), kind, value,
      el('button', {type: 'button', onclick: (event) => event.currentTarget.parentElement.remove()}, 'Remove')));
  };
  return {
    add,
    element: el('section', {class: 'panel'},
      el('h2', {}, title), list, el('button', {type: 'button', onclick: add}, 'Add')),
    rows: () => Array.from(list.children, (row) => {
      const [key, kind, value] = row.children;
      return kinds[kind.value](toBase64(read(key.value)), value.value);
    }),
  };
}
