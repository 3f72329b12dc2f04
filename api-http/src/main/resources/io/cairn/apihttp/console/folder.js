// The summary of a folder: its size, the entries that take the most space and writes, and the actions on all of its keys.

import {addressOf, go, keyAddress, keyLink} from './address.js';
import {user, write} from './api.js';
import {show} from './bytes.js';
import {ask} from './dialog.js';
import {counted, percent, size} from './format.js';
import {bar, button, download, el, field, notice, quiet} from './page.js';
import {isRestricted, prefixRange, readable, wire} from './ranges.js';
import {countKeys, footprint} from './sizes.js';
import {nameOffset, snapshot} from './store.js';

/** The browser holds a download in memory. */
const DOWNLOAD_BYTES_MAX = 64 << 20;
const DOWNLOAD_KEYS_MAX = 100000;
const DOWNLOAD_PAGE_BYTES = 400000;

export function folderView(folder, separator, signal) {
  const summary = el('div', {}, quiet('Measuring …'));
  summarize(folder, separator, signal).then(
    (elements) => summary.replaceChildren(...elements),
    (error) => summary.replaceChildren(el('p', {class: 'bad'}, `The folder cannot be measured. ${error.message}`)));
  return el('div', {}, el('h1', {class: folder.length ? 'key' : ''}, show(folder) || 'All keys'), summary);
}

async function summarize(folder, separator, signal) {
  const ranges = await readable(prefixRange(folder));
  const {total, largest, rewritten} = await footprint(ranges, nameOffset(folder), separator, {signal});
  const undo = total.records > 0 ? button('Undo changes', () => go(addressOf('undo', show(folder)))) : '';
  const restricted = isRestricted(ranges, prefixRange(folder));
  if (total.keys === 0) {
    return [quiet(restricted ? `The folder has no keys that ${user()} may read.` : 'The folder is empty.',
      total.records > 0 ? ` Its deleted keys take ${size(total.history)} of history.` : ''), undo];
  }
  const label = (key) => show(key.subarray(folder.length)) || show(key);
  return [
    el('p', {}, el('strong', {}, counted(total.keys, 'key')), restricted ? ' that you may read' : '',
      `, ${size(total.bytes)}, and ${size(total.history)} of history`),
    el('div', {class: 'line'},
      button('Watch', () => go(addressOf('changes', show(folder)))),
      button('Download', () => downloadFolder(folder, ranges, total, signal)),
      undo,
      el('span', {class: 'space'}),
      folder.length ? button('Delete folder', () => deleteFolder(folder, separator, ranges), {class: 'danger'}) : null),
    el('h2', {}, 'Most space'),
    bars(largest, label, ({amount, history}) => size(amount) + (history ? `, ${percent(history / amount)} history` : '')),
    el('h2', {}, 'Most rewritten keys'),
    rewritten.length ? bars(rewritten, label, ({records}) => counted(records, 'old record')) : quiet('This folder has no history.'),
  ];
}

function bars(ranked, label, text) {
  return el('ol', {class: 'ranking'}, ranked.map((entry) => el('li', {},
      keyLink(entry.key, {label: label(entry.key), exact: false}), bar(entry.amount / ranked[0].amount, text(entry)), el('span', {class: 'quiet'}, text(entry)))));
}

/** The file has the field `kvs` of a range response, so keys and values are in Base64. */
async function downloadFolder(folder, ranges, total, signal) {
  const tooLarge = new Error(`The console downloads at most ${counted(DOWNLOAD_KEYS_MAX, 'key')} and ${size(DOWNLOAD_BYTES_MAX)}. `
    + 'Use etcdctl get --prefix for this folder.');
  if (total.bytes > DOWNLOAD_BYTES_MAX || total.keys > DOWNLOAD_KEYS_MAX) {
    throw tooLarge;
  }
  const limit = Math.min(1000, Math.ceil(DOWNLOAD_PAGE_BYTES * total.keys / total.bytes));
  const parts = [];
  let keys = 0;
  let bytes = 0;
  for await (const kvs of snapshot(ranges, limit, signal)) {
    parts.push(new Blob(kvs.map((kv) => `${keys++ ? ',' : ''}\n${JSON.stringify(kv)}`)));
    bytes += kvs.reduce((all, {key, value = ''}) => all + (key.length + value.length) * 3 / 4, 0);
    if (bytes > DOWNLOAD_BYTES_MAX) {
      throw tooLarge; // The folder has grown.
    }
    notice(`Read ${counted(keys, 'key')} …`);
  }
  download(`${show(folder).replace(/^\W+|\W+$/g, '') || 'keys'}.json`, ['{"kvs": [', ...parts, '\n]}\n']);
  notice(`Downloaded ${counted(keys, 'key')}.`);
}

async function deleteFolder(folder, separator, ranges) {
  const name = show(folder);
  const act = (data) => {
    if (data.get('folder') !== name) {
      throw new Error(`type ${name} to confirm.`);
    }
    return write('kv/deleterange', wire(prefixRange(folder)));
  };
  const response = await ask('Delete folder', [field('Folder', {name: 'folder', required: true, autocomplete: 'off'})], 'Delete', {
    text: async () => `This deletes every key that begins with ${name}: ${counted(await countKeys(ranges), 'key')}`
      + `${isRestricted(ranges, prefixRange(folder)) ? ', and any that you may not read' : ''}. Type the name of the folder to confirm.`,
    act,
    danger: true,
  });
  if (response !== null) {
    const cut = folder.lastIndexOf(separator, -2);
    go(keyAddress(folder.slice(0, cut > 0 ? cut + 1 : 0)));
    notice(`Deleted ${counted(Number(response.deleted ?? 0), 'key')}.`);
  }
}
