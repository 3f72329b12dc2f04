// The summary of a folder: its size, the entries that take the most space and writes, and the actions on all of its keys.

import {addressOf, go, keyAddress, keyLink} from './address.js';
import {call, user, write} from './api.js';
import {read, show} from './bytes.js';
import {ask} from './dialog.js';
import {counted, percent, size} from './format.js';
import {bar, button, download, el, field, notice, quiet} from './page.js';
import {isRestricted, prefixRange, readable, wire} from './ranges.js';
import {reading} from './reading.js';
import {countKeys, footprint} from './sizes.js';
import {nameOffset, snapshot} from './store.js';

/** The browser holds a download in memory. */
const DOWNLOAD_BYTES_MAX = 64 << 20;
const DOWNLOAD_KEYS_MAX = 100000;
const DOWNLOAD_PAGE_BYTES = 400000;

/** `closed` ends with this view. A download goes on until the page is `left`. */
export function folderView(folder, separator, closed, left) {
  const summary = reading(closed, (signal) => summarize(folder, separator, signal, left),
    {waiting: 'Measuring …', explain: ({message}) => `The folder cannot be measured. ${message}`});
  return el('div', {}, el('h1', {class: folder.length ? 'key' : ''}, show(folder) || 'All keys'), summary.element);
}

async function summarize(folder, separator, signal, left) {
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
      button('Download', () => downloadFolder(folder, ranges, total, left)),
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
  const all = wire(prefixRange(folder));
  const restricted = isRestricted(ranges, prefixRange(folder));
  let countedAt;
  const text = async () => {
    let count;
    if (restricted) {
      count = `${counted(await countKeys(ranges), 'key')}, and any that you may not read`;
    } else {
      const found = await call('kv/range', {...all, count_only: true}, {needsLeader: true});
      count = counted(Number(found.count ?? 0), 'key');
      countedAt = BigInt(found.header.revision);
    }
    return `This deletes every key that begins with ${name}: ${count}. Type the name of the folder to confirm.`;
  };
  const act = async (data, outdated) => {
    if (show(read(data.get('folder'))) !== name) {
      throw new Error(`type ${name} to confirm.`);
    }
    if (restricted || outdated === null) {
      return write('kv/deleterange', all);
    }
    const {succeeded, responses} = await write('kv/txn', {
      compare: [{...all, target: 'CREATE', result: 'LESS', create_revision: String(countedAt + 1n)}],
      success: [{request_delete_range: all}],
    });
    return succeeded ? responses[0].response_delete_range : outdated();
  };
  const response = await ask('Delete folder', [field('Folder', {name: 'folder', required: true, autocomplete: 'off'})], 'Delete',
    {text, act, danger: true});
  if (response !== null) {
    const cut = folder.lastIndexOf(separator, -2);
    go(keyAddress(folder.slice(0, cut > 0 ? cut + 1 : 0)));
    notice(`Deleted ${counted(Number(response.deleted ?? 0), 'key')}.`);
  }
}
