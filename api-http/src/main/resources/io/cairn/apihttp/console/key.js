// One key: its metadata, its value in several forms, and its history.

import {call, inspect} from './api.js';
import {asText, show, toBase64} from './bytes.js';
import {deleteKey, editKey, restoreKey} from './edit.js';
import {duration, hexId, size, timeOf} from './format.js';
import {kubernetes} from './kubernetes.js';
import {describeLease, revokeLease} from './leases.js';
import {attempt, badge, button, copy, download, el, facts, quiet} from './page.js';
import {reading} from './reading.js';
import {completed, deletedVersion, read, versions} from './store.js';
import {difference, forms, view} from './value.js';

const VERSIONS_AT_ONCE = 20;
const CHECK_MILLIS = 3000;

/**
 * @param page has the functions that `open` a key, note the tab that it is `showing`, and show a key that has `changed`
 * @param first the name of the tab to show
 * @param signal ends when the key is no longer shown
 */
export function keyView(kv, page, first, signal) {
  const shown = el('div');
  const tab = (name, select) => el('button', {
    'aria-pressed': 'false',
    onclick: ({currentTarget}) => {
      tabs.forEach((each) => each.setAttribute('aria-pressed', String(each === currentTarget)));
      page.showing(currentTarget === tabs[0] ? '' : name);
      select();
    },
  }, name);
  const tabs = [
    ...forms(kv.value).map((form) => tab(form.name, () => shown.replaceChildren(...view(form)))),
    tab('History', () => attempt(() => showHistory(kv, shown, page))),
  ];
  (tabs.find(({textContent}) => textContent === first) ?? tabs[0]).click();
  const object = kubernetes(kv.value);
  const text = kv.rest ? null : asText(kv.value);
  // The editor begins with the current value, however long the key has been shown.
  const edit = async () => {
    const now = await read(kv.key, undefined, {whole: true});
    if (now?.changed !== kv.changed) {
      await page.changed(kv.key, now === null);
    }
    if (now !== null && asText(now.value) !== null) {
      await editKey(now, kv.key, page.changed);
    }
  };
  return [
    facts([
      ...(object ? [['Kind', object.kind], ['Name', object.name]] : []),
      ['Size', size(kv.value.length + kv.rest)],
      ['Changed', `at revision ${kv.changed}, version ${kv.version}`],
      ['Created', `at revision ${kv.created}`],
      ...(kv.lease === '0' ? [] : [['Expires', expiry(kv, page, signal)]]),
    ]),
    el('div', {class: 'line'},
      text === null ? null : button('Edit', edit),
      button('Copy key', () => copy(show(kv.key), 'the key')),
      text === null ? null : button('Copy value', () => copy(text, 'the value')),
      button('Download', async () => download(show(kv.key).split('/').at(-1) || 'value', [(await completed(kv)).value])),
      el('span', {class: 'space'}),
      button('Delete', () => deleteKey(kv, page), {class: 'danger'})),
    kv.rest ? quiet(`These are the first ${size(kv.value.length)}. `,
      button('Read all of it', () => page.open(kv.key, {whole: true}))) : '',
    el('div', {class: 'tabs'}, tabs),
    shown,
  ];
}

/** Says so when a key differs from `kv`, which is null if it did not exist. Replacing the value would disturb its reader. */
export function changeMark(key, kv, page, signal) {
  const check = async (stop) => {
    const {kvs: [now] = []} = await call('kv/range', {key: toBase64(key), keys_only: true}, {signal: stop, needsLeader: true});
    return now?.mod_revision === kv?.changed ? null : el('p', {class: 'line bad'},
      `Not current: this key has been ${!now ? 'deleted' : kv ? 'changed' : 'created'} since you opened it.`,
      button('Show its current state', () => page.changed(key, !now || !kv), {class: 'small'}));
  };
  return reading(signal, check, {periodMillis: () => CHECK_MILLIS, waiting: '', explain: ({message}) => `This may not be current. ${message}`}).element;
}

function expiry({key, lease}, page, signal) {
  const revoke = async () => await revokeLease(lease) && page.changed(key, true);
  const load = async (stop) => {
    const {left} = await describeLease(lease, stop, {withKeys: false});
    return left < 0 ? `Lease ${hexId(lease)} has ended.`
      : [`in ${duration(left)} unless renewed, `, `with lease ${hexId(lease)} `, button('Revoke', revoke, {class: 'small danger'})];
  };
  return reading(signal, load, {periodMillis: () => CHECK_MILLIS, waiting: ''}).element;
}

/** Shows the history of a key that does not exist, if it has one. */
export async function showDeleted(key, place, page) {
  const last = await deletedVersion(key);
  if (last !== null) {
    await showHistory(last, place, page);
  }
}

/** Says roughly when a revision was written, if the member knows. */
function written(revision) {
  const place = el('span', {class: 'quiet'});
  inspect('Age', {revision}).then(
      (age) => place.append(age < 0 ? '' : timeOf(age)),
      (error) => place.setAttribute('title', error.message));
  return place;
}

async function showHistory(newest, place, page) {
  const current = newest.deleted ? null : newest;
  const found = versions(newest);
  const list = el('div');
  const more = button('Older', () => add());
  const footer = el('div', {}, more);
  let newer = null;
  const heading = (kv) => el('div', {class: 'line version'},
    el('h2', {}, `Revision ${kv.changed}`),
      written(kv.changed),
      kv.deleted ? badge(`deleted at revision ${kv.deleted}`, 'critical') : null,
    el('span', {class: 'space'}),
    kv === current ? el('span', {class: 'quiet'}, 'current') : button('Restore', () => restoreKey(kv, current, page)));
  const add = async () => {
    for (let i = 0; i < VERSIONS_AT_ONCE; i++) {
      const {value: version, done} = await found.next();
      if (done) {
        more.replaceWith(quiet(newer.version === '1' ? 'This was the first version.' : 'Older versions have been compacted.'));
        list.append(heading(newer), ...view(forms(newer.value)[0]));
        return;
      }
      if (newer) {
        list.append(heading(newer),
          version.rest || newer.rest ? quiet('The values are too long to compare here.') : difference(version.value, newer.value));
      }
      newer = version;
    }
  };
  place.replaceChildren(list);
  await add();
  list.after(footer);
}
