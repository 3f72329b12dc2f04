// The Keys page: a folder or a search result on one side, and the folder's summary or the chosen key on the other.

import {user} from './api.js';
import {read as typed, show} from './bytes.js';
import {editKey} from './edit.js';
import {folderView} from './folder.js';
import {counted} from './format.js';
import {keyView, showDeleted} from './key.js';
import {keyAddress, keyList} from './list.js';
import {attempt, button, el, quiet} from './page.js';
import {entries, nameOffset, read, search} from './store.js';
import {view} from './value.js';

/** The bytes that may divide keys into folders. The user's choice is kept until the tab is closed. */
const SEPARATORS = {'/': 0x2f, ':': 0x3a, '.': 0x2e, '-': 0x2d, 'none': -1};
const SEPARATOR = 'cairn-separator';

/** Builds the page. `address` is the folder or key that follows `#keys/`. */
export function keysPage(address, signal) {
  const separator = SEPARATORS[sessionStorage.getItem(SEPARATOR)] ?? SEPARATORS['/'];
  const chosen = typed(address);
  const cut = chosen.lastIndexOf(separator);
  const folder = chosen.slice(0, cut > 0 ? cut + 1 : 0);
  const detail = el('section', {class: 'panel', 'aria-label': 'Key'});
  const wanted = el('input', {type: 'search', name: 'wanted', placeholder: 'Search this folder', 'aria-label': 'Search'});
  const list = keyList((key) => attempt(() => open(key)), signal);
  const split = el('div', {class: 'split'}, el('section', {class: 'panel folder', 'aria-label': 'Folder'}, list.elements), detail);
  let openings = 0;

  /** Update the URL to the chosen key, so that the user can share the link or come back to it. */
  const choose = (key) => {
    list.mark(key);
    split.classList.toggle('opened', key !== null);
    if (!signal.aborted) {
      history.replaceState(null, '', keyAddress(key ?? folder));
    }
  };
  const showFolder = () => {
    openings++;
    choose(null);
    detail.replaceChildren(folderView(folder, separator, signal));
  };
  const open = async (key, {whole = false, unsaved = ''} = {}) => {
    const mine = ++openings;
    const kv = await read(key, undefined, {whole});
    if (mine !== openings) {
      return; // The user has chosen something else in the meantime.
    }
    choose(key);
    const past = el('div');
    detail.replaceChildren(
      button('Back to the folder', showFolder, {class: 'back'}),
      ...(kv === null ? [el('h1', {class: 'key'}, show(key)), quiet('This key does not exist.'), past] : keyView(kv, {open, refresh})),
      ...(unsaved ? [el('h2', {}, 'Your text, which was not saved'), ...view({text: unsaved})] : []));
    if (detail.getBoundingClientRect().top < 0) {
      scrollTo(0, 0);
    }
    if (kv === null) {
      await showDeleted(key, past, {open, refresh});
    }
  };
  const refresh = () => list.fill((stop) => entries(folder, separator, stop), {
    label: (key) => show(key.subarray(folder.length)) || show(key),
    empty: user() === null ? 'There are no keys.' : `There are no keys that ${user()} may read.`,
  });
  const find = (event) => {
    event.preventDefault();
    const text = wanted.value;
    split.classList.remove('opened');
    attempt(() => text === '' ? refresh() : list.fill(
      (stop) => search(folder, typed(text), stop, (count) => list.report(`${counted(count, 'key')} searched`)),
      {label: show, empty: `No key in this folder contains ${text}.`}));
  };
  const create = () => editKey(null, folder, async (key, options) => {
    await refresh();
    await open(key, options);
  });
  const separators = el('select', {
    onchange: ({target}) => {
      sessionStorage.setItem(SEPARATOR, target.value);
      history.replaceState(null, '', '#keys/');
      dispatchEvent(new Event('hashchange'));
    },
  }, Object.entries(SEPARATORS).map(([name, byte]) => el('option', {selected: byte === separator}, name)));

  attempt(() => Promise.all([refresh(), chosen.length > folder.length ? open(chosen) : showFolder()]));
  return el('div', {},
    el('h1', {class: 'unseen'}, 'Keys'),
    el('form', {class: 'line', onsubmit: find},
      wanted,
      el('button', {}, 'Search'),
      el('label', {}, 'Separator', separators),
      button('New key', create, {class: 'main'})),
    el('nav', {class: 'path', 'aria-label': 'Path'}, crumbs(folder, separator)),
    split);
}

function crumbs(folder, separator) {
  const links = [el('a', {href: '#keys/'}, 'All keys')];
  for (let parent = folder.subarray(0, 0); parent.length < folder.length;) {
    const child = folder.subarray(0, folder.indexOf(separator, nameOffset(parent)) + 1);
    links.push(el('a', {class: 'key', href: keyAddress(child)}, show(child.subarray(parent.length))));
    parent = child;
  }
  return links;
}
