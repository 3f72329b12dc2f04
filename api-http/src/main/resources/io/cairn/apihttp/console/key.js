// One key: its metadata, its value in several forms, and its history.

import {call, inspect} from './api.js';
import {asText, show} from './bytes.js';
import {deleteKey, editKey, restoreKey} from './edit.js';
import {duration, hexId, size, timeOf} from './format.js';
import {kubernetes} from './kubernetes.js';
import {attempt, badge, button, copy, download, el, facts, quiet} from './page.js';
import {completed, deletedVersion, versions} from './store.js';
import {difference, forms, view} from './value.js';

const VERSIONS_AT_ONCE = 20;

/**
 * @param page has the functions that `open` a key, note the tab that it is `showing`, and show a key that has `changed`
 * @param first the name of the tab to show
 */
export function keyView(kv, page, first) {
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
  return [
    el('h1', {class: 'key'}, show(kv.key)),
    facts([
      ...(object ? [['Kind', object.kind], ['Name', object.name]] : []),
      ['Size', size(kv.value.length + kv.rest)],
      ['Changed', `at revision ${kv.changed}, version ${kv.version}`],
      ['Created', `at revision ${kv.created}`],
      ...(kv.lease === '0' ? [] : [['Expires', expiry(kv.lease)]]),
    ]),
    el('div', {class: 'line'},
      text === null ? null : button('Edit', () => editKey(kv, kv.key, page.changed)),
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

function expiry(lease) {
  const place = el('span', {}, `with lease ${hexId(lease)}`);
  call('lease/timetolive', {ID: lease}, {needsLeader: true}).then(
    ({TTL = 0}) => place.prepend(`in ${duration(Number(TTL))} unless renewed, `),
    (error) => place.setAttribute('title', error.message));
  return place;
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
