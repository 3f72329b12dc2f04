// The dialogs that change a key. Each change applies only if the key is still as the user saw it.

import {call, write} from './api.js';
import {asText, fromBase64, read as typed, show, toBase64} from './bytes.js';
import {ask, Doubt} from './dialog.js';
import {hexId, parseDuration} from './format.js';
import {el, field, notice} from './page.js';
import {isWriteOnly} from './ranges.js';
import {change, completed} from './store.js';
import {forms, view, withLineEndsOf} from './value.js';

/** The beginning of a JSON object or array. It does not match the `[section]` of an INI file. */
const LOOKS_LIKE_JSON = /^\s*(?:\{|\[\s*[[{"])/;

/** Stores a value like `change`. `isSame` says that the key had it already, as after a request whose response was lost. */
async function put(key, seen, bytes, lease) {
  const value = toBase64(bytes);
  const {succeeded, current} = await change(key, seen, {request_put: {key: toBase64(key), value, lease}});
  return {succeeded, current, isSame: current !== null && (current.value ?? '') === value};
}

/**
 * Asks for the value of a key, and stores it. If another client has changed the key, the editor stays open and shows that value.
 * @param kv null for a new key
 * @param done receives the key
 */
export async function editKey(kv, key, done) {
  const before = kv === null ? '' : asText(kv.value);
  let seen = {key, changed: kv?.changed ?? '0', lease: kv?.lease ?? '0'};
  let acceptedText = null;
  let uncheckedKey = null;
  const theirs = el('div');
  const fields = [
    field('Key', {name: 'key', value: show(key), required: true, readonly: kv !== null, class: 'key', autocomplete: 'off'}),
    el('textarea', {name: 'value', value: before, 'aria-label': 'Value', spellcheck: 'false', autofocus: kv !== null}),
    field('TTL', {name: 'ttl', autocomplete: 'off', placeholder: `${seen.lease === '0' ? 'None; or' : 'Unchanged; or none,'} 30s, 5m, 2h, 7d`}),
    theirs,
  ];
  const act = async (data) => {
    const target = typed(data.get('key'));
    const text = withLineEndsOf(before, data.get('value'));
    const ttl = ttlOf(data.get('ttl'));
    const wantsJson = before === '' ? LOOKS_LIKE_JSON.test(text) : /^\s*[[{]/.test(before) && jsonError(before) === null;
    if (wantsJson && text !== acceptedText && jsonError(text) !== null) {
      throw new Doubt(`the value is not valid JSON. ${jsonError(text)}`, () => { acceptedText = text; });
    }
    const bytes = new TextEncoder().encode(text);
    if (kv === null && await isWriteOnly(target)) {
      if (show(target) !== uncheckedKey) {
        throw new Doubt(`you may write ${show(target)}, but not read it, so the console cannot check whether it exists. `
          + 'Saving replaces any value and lease that it has.', () => { uncheckedKey = show(target); });
      }
      const overwrite = async (id) => ({succeeded: Boolean(await write('kv/put', {key: toBase64(target), value: toBase64(bytes), lease: id}))});
      return {target, isUnreadable: true, ...await (ttl ? withNewLease(ttl, overwrite) : overwrite('0'))};
    }
    const {changed, lease: kept} = show(target) === show(seen.key) ? seen : {changed: '0', lease: '0'};
    const lease = ttl === 0 ? '0' : kept;
    const store = (id) => put(target, changed, bytes, id);
    const {succeeded, current, isSame} = await (ttl ? withNewLease(ttl, store) : store(lease));
    const currentLease = current?.lease ?? '0';
    if (succeeded || (isSame && (ttl ? currentLease !== kept : currentLease === lease))) {
      return {target, succeeded};
    }
    theirs.replaceChildren(...current ? [el('h2', {}, 'The current value'), ...view(forms(fromBase64(current.value))[0])] : []);
    const reason = changed === '0' ? `the key ${show(target)} already exists.` : `${show(target)} has ${current ? 'changed' : 'been deleted'} since you opened it.`;
    throw new Doubt(reason, () => { seen = {key: target, changed: current?.mod_revision ?? '0', lease: currentLease}; });
  };
  const result = await ask(kv === null ? 'New key' : 'Edit', fields, 'Save', {act, failed: 'Not saved'});
  if (result !== null) {
    notice(result.succeeded ? `Saved ${show(result.target)}.` : `${show(result.target)} has this value already.`);
    if (!result.isUnreadable) {
      await done(result.target);
    }
  }
}

/** The seconds of a new lease, 0 for no lease, or null to keep the lease. */
function ttlOf(text) {
  const word = text.trim().toLowerCase();
  const seconds = word === 'none' ? 0 : parseDuration(word);
  if (seconds === null && word !== '') {
    throw new Error('the TTL must be a duration such as 30s, 5m, 2h or 7d, or none.');
  }
  return seconds;
}

function jsonError(text) {
  try {
    JSON.parse(text.replace(/^\ufeff/, ''));
    return null;
  } catch (error) {
    return error.message;
  }
}

/** Revokes the lease again unless the key may have it. */
async function withNewLease(ttl, store) {
  const {ID} = await call('lease/grant', {TTL: ttl}, {needsLeader: true});
  // If this fails too, the lease expires by itself, and the outcome of the put matters more.
  const revoke = () => write('lease/revoke', {ID}).catch(() => {});
  try {
    const result = await store(ID);
    if (!result.succeeded && result.current?.lease !== ID) {
      await revoke();
    }
    return result;
  } catch (error) {
    if (!error.isUnknown) {
      await revoke();
    }
    throw error;
  }
}

function report(isDone, success, key) {
  notice(isDone ? success : `Not done: ${show(key)} has changed since you opened it. This is its current state.`, !isDone);
}

/**
 * Stores the value of an earlier version again, with the lease of that version unless it has ended.
 * @param current null if the key has been deleted
 */
export async function restoreKey(version, current, page) {
  let lease;
  const text = async () => {
    const hasEnded = version.lease !== '0' && (await call('lease/timetolive', {ID: version.lease}, {needsLeader: true})).TTL < 0;
    lease = hasEnded ? '0' : version.lease;
    const expiry = hasEnded ? ' The lease of that version has ended, so the key will not expire.'
      : lease !== '0' ? ` The key will expire with lease ${hexId(lease)}.`
      : current && current.lease !== '0' ? ' The key will lose its lease, and will not expire.' : '';
    return `Store the value of revision ${version.changed} as a new version of ${show(version.key)}?${expiry}`;
  };
  const act = async () => put(version.key, current?.changed ?? '0', (await completed(version)).value, lease);
  const result = await ask('Restore', [], 'Restore', {text, act});
  if (result !== null) {
    const isDone = result.succeeded || (result.isSame && (result.current.lease ?? '0') === lease);
    report(isDone, `Restored the value of revision ${version.changed}.`, version.key);
    await page.changed(version.key, current === null);
  }
}

export async function deleteKey(kv, page) {
  const result = await ask('Delete key', [], 'Delete', {
    text: `Delete ${show(kv.key)}?`,
    act: () => change(kv.key, kv.changed, {request_delete_range: {key: toBase64(kv.key)}}),
    danger: true,
  });
  if (result !== null) {
    report(result.succeeded || result.current === null, result.succeeded ? `Deleted ${show(kv.key)}.` : `${show(kv.key)} no longer exists.`, kv.key);
    await page.changed(kv.key, true);
  }
}
