// The Keys page: a folder or a search result on one side, and the folder's summary or the chosen key on the other.

import {addressOf, choice, go, here, keyAddress, remember} from './address.js';
import {user} from './api.js';
import {read as typed, show} from './bytes.js';
import {editKey} from './edit.js';
import {folderView} from './folder.js';
import {counted} from './format.js';
import {changeMark, keyView, showDeleted} from './key.js';
import {keyList} from './list.js';
import {attempt, button, el, notice, quiet} from './page.js';
import {entries, nameOffset, read, search} from './store.js';

/** The bytes that may divide keys into folders. */
const SEPARATORS = {'/': 0x2f, ':': 0x3a, '.': 0x2e, '-': 0x2d, 'none': -1};

/** Builds the page. `address` is the folder or key that follows `#keys/`. */
export function keysPage(address, signal) {
  const {options} = here();
  const separator = SEPARATORS[Object.hasOwn(SEPARATORS, options.separator) ? options.separator : '/'];
  const chosen = typed(address);
  // A search finds keys in deeper folders, so the URL then names the folder too.
  const folder = options.in || options.top ? typed(options.in ?? '') : folderOf(chosen, separator);
  const detail = el('section', {class: 'panel', 'aria-label': 'Key'});
  const wanted = el('input', {type: 'search', name: 'wanted', value: options.search, placeholder: 'Search this folder', 'aria-label': 'Search'});
  const list = keyList((key) => {
    notice('');
    attempt(() => open(key));
  }, signal);
  const split = el('div', {class: 'split'}, el('section', {class: 'panel folder', 'aria-label': 'Folder'}, list.elements), detail);
  let openings = 0;
  let shown = new AbortController();

  /** Returns a signal that ends with the next choice. */
  const choose = (key, view) => {
    shown.abort();
    shown = new AbortController();
    list.mark(key);
    split.classList.toggle('opened', key !== null);
    const isElsewhere = key !== null && show(folderOf(key, separator)) !== show(folder);
    remember(signal, {view, exact: key?.at(-1) === separator, in: isElsewhere && show(folder), top: isElsewhere && folder.length === 0},
      {subject: show(key ?? folder), isStep: openings > 1});
    return AbortSignal.any([signal, shown.signal]);
  };
  const showFolder = () => {
    openings++;
    detail.replaceChildren(folderView(folder, separator, choose(null), signal));
  };
  const open = async (key, {whole = false, view} = {}) => {
    const mine = ++openings;
    const kv = await read(key, undefined, {whole});
    if (mine !== openings) {
      return; // The user has chosen something else in the meantime.
    }
    const closed = choose(key, view);
    const past = el('div');
    detail.replaceChildren(
      button('Back to the folder', showFolder, {class: 'back'}),
      el('h1', {class: 'key'}, show(key)),
      changeMark(key, kv, page, closed),
      ...(kv === null ? [quiet('This key does not exist.'), past] : keyView(kv, page, view, closed)));
    if (detail.getBoundingClientRect().top < 0) {
      scrollTo(0, 0);
    }
    if (kv === null) {
      await showDeleted(key, past, page);
    }
  };
  const fill = (text) => text
    ? list.fill((stop) => search(folder, typed(text), stop, (count) => list.report(`${counted(count, 'key')} searched`)),
      {label: show, empty: `No key in this folder contains ${text}.`})
    : list.fill((stop) => entries(folder, separator, stop), {
      label: (key) => show(key.subarray(folder.length)) || show(key),
      empty: user() === null ? 'There are no keys.' : `There are no keys that ${user()} may read.`,
    });
  const page = {
    open,
    showing: (view) => remember(signal, {view}),
    /** Shows a key after a write. `movesEntries` says that the key may have entered or left the list. */
    async changed(key, movesEntries) {
      if (!signal.aborted) {
        list.measure(key);
        await Promise.all([open(key), movesEntries && fill(here().options.search)]);
      }
    },
  };
  // A new search replaces one that still runs.
  const find = (event) => {
    event.preventDefault();
    notice('');
    split.classList.remove('opened');
    remember(signal, {search: wanted.value}, {isStep: true});
    attempt(() => fill(wanted.value));
  };
  const create = () => editKey(null, folder, (key) => page.changed(key, true));
  const separators = choice('separator', Object.keys(SEPARATORS), (option) => go(addressOf('keys', '', option)));

  attempt(() => Promise.all([
    fill(options.search),
    chosen.length > folder.length || options.exact ? open(chosen, {view: options.view}) : showFolder(),
  ]));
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

function folderOf(key, separator) {
  const cut = key.lastIndexOf(separator);
  return key.slice(0, cut > 0 ? cut + 1 : 0);
}

function crumbs(folder, separator) {
  const links = [el('a', {href: keyAddress(new Uint8Array())}, 'All keys')];
  for (let parent = folder.subarray(0, 0); parent.length < folder.length;) {
    const child = folder.subarray(0, folder.indexOf(separator, nameOffset(parent)) + 1);
    links.push(el('a', {class: 'key', href: keyAddress(child)}, show(child.subarray(parent.length))));
    parent = child;
  }
  return links;
}
