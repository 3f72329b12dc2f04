// The dialogs that change a key. Each change applies only if the key is still as the user saw it.

import {call} from './api.js';
import {asText, read as typed, show, toBase64} from './bytes.js';
import {ask, Doubt} from './dialog.js';
import {parseDuration} from './format.js';
import {el, field, notice} from './page.js';
import {change, completed} from './store.js';
import {withLineEndsOf} from './value.js';

/** The beginning of a JSON object or array. It does not match the `[section]` of an INI file. */
const LOOKS_LIKE_JSON = /^\s*(?:\{|\[\s*[[{"])/;

function put(key, seen, bytes, lease) {
  return change(key, seen, {request_put: {key: toBase64(key), value: toBase64(bytes), lease}});
}

/**
 * Asks for the value of a key, and stores it. If another client has changed the key, the user's text is shown below that value.
 * @param kv null for a new key
 * @param done receives the key and the options for opening it
 */
export async function editKey(kv, key, done) {
  const before = kv === null ? '' : asText(kv.value);
  const lease = kv?.lease ?? '0';
  const fields = [
    field('Key', {name: 'key', value: show(key), required: true, readonly: kv !== null, class: 'key', autocomplete: 'off'}),
    el('textarea', {name: 'value', value: before, 'aria-label': 'Value', spellcheck: 'false', autofocus: kv !== null}),
    field('TTL', {name: 'ttl', autocomplete: 'off', placeholder: `${lease === '0' ? 'None' : 'Unchanged'}; or 30s, 5m, 2h, 7d`}),
  ];
  const act = async (data, insists) => {
    const target = typed(data.get('key'));
    const text = withLineEndsOf(before, data.get('value'));
    const ttl = data.get('ttl').trim() === '' ? 0 : parseDuration(data.get('ttl'));
    if (ttl === null) {
      throw new Error('the TTL must be a duration such as 30s, 5m, 2h or 7d.');
    }
    const wantsJson = before === '' ? LOOKS_LIKE_JSON.test(text) : /^\s*[[{]/.test(before) && jsonError(before) === null;
    if (wantsJson && !insists && jsonError(text) !== null) {
      throw new Doubt(`the value is not valid JSON. ${jsonError(text)}`);
    }
    const store = (id) => put(target, kv?.changed ?? '0', new TextEncoder().encode(text), id);
    const saved = await (ttl ? withNewLease(ttl, store) : store(lease));
    if (!saved && kv === null) {
      throw new Error(`the key ${show(target)} already exists.`);
    }
    return {target, text, saved};
  };
  const result = await ask(kv === null ? 'New key' : 'Edit', fields, 'Save', {act, failed: 'Not saved: '});
  if (result !== null) {
    const {target, text, saved} = result;
    report(saved, `Saved ${show(target)}.`, target);
    await done(target, {unsaved: saved ? '' : text});
  }
}

function jsonError(text) {
  try {
    JSON.parse(text.replace(/^\ufeff/, ''));
    return null;
  } catch (error) {
    return error.message;
  }
}

/** After an error the put may have been applied, so the lease is then left to expire. */
async function withNewLease(ttl, store) {
  const {ID} = await call('lease/grant', {TTL: ttl});
  const saved = await store(ID);
  if (!saved) {
    await call('lease/revoke', {ID});
  }
  return saved;
}

function report(succeeded, success, key) {
  notice(succeeded ? success : `Another client has changed ${show(key)}, so nothing was done. This is its current value.`, !succeeded);
}

/**
 * Stores the value of an earlier version again.
 * @param current null if the key has been deleted
 */
export async function restoreKey(version, current, page) {
  const restored = await ask('Restore', [], 'Restore', {
    text: `Store the value of revision ${version.changed} as a new version of ${show(version.key)}?`,
    act: async () => put(version.key, current?.changed ?? '0', (await completed(version)).value, (current ?? version).lease),
  });
  if (restored !== null) {
    report(restored, `Restored the value of revision ${version.changed}.`, version.key);
    await Promise.all([page.open(version.key), current === null ? page.refresh() : null]);
  }
}

export async function deleteKey(kv, page) {
  const deleted = await ask('Delete key', [], 'Delete', {
    text: `Delete ${show(kv.key)}?`,
    act: () => change(kv.key, kv.changed, {request_delete_range: {key: toBase64(kv.key)}}),
    danger: true,
  });
  if (deleted !== null) {
    report(deleted, `Deleted ${show(kv.key)}.`, kv.key);
    await page.refresh();
    await page.open(kv.key);
  }
}
