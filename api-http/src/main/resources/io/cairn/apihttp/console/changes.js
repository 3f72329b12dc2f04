// The Changes page, which shows writes as they happen.

import {addressOf, go, here, keyLink, remember} from './address.js';
import {StoreError, stream, UNAVAILABLE, user} from './api.js';
import {asText, fromBase64, read} from './bytes.js';
import {clock, counted, number, parseRevision} from './format.js';
import {latest} from './monitor.js';
import {badge, button, el, form, pause, row, table, update} from './page.js';
import {isRestricted, prefixRange, readable, wire} from './ranges.js';
import {forms} from './value.js';

const HEADINGS = ['Time', 'Revision', 'Key', 'Value'];
const ROWS_MAX = 500;
const RENDER_MILLIS = 250;
const RETRY_MILLIS = 1000;
const PREVIEW_CHARS = 300;

/** The number of Base64 characters decoded for a preview. It is a multiple of four. */
const PREVIEW_BASE64 = 2000;

/** The option `from` of the URL is the revision of the oldest row, so that the page can show its rows again. */
export function changesPage(address, signal) {
  const changes = table(HEADINGS, []);
  changes.classList.add('changes');
  const list = changes.querySelector('tbody');
  const prefix = el('input', {type: 'search', value: address, placeholder: 'Prefix (empty for all keys)', 'aria-label': 'Prefix'});
  const status = el('p', {class: 'quiet'});
  const gap = el('p', {class: 'bad'});
  const hold = button('Pause', () => {
    isPaused = !isPaused;
    hold.textContent = isPaused ? 'Resume' : 'Pause';
  });
  const from = BigInt(parseRevision(here().options.from ?? '') ?? 0);
  let arrived = [];
  let count = 0;
  let scope = '';
  let isPaused = false;
  let countShown = 0;
  let obstacle = 'Starting …';
  const progress = () => isPaused ? `Paused, with ${counted(count - countShown, 'new change')}${scope}`
    : count === 0 ? `Waiting for changes${scope} …`
    : counted(count, 'change') + scope + (count > ROWS_MAX ? `, of which the newest ${number(ROWS_MAX)} are shown` : '');
  const start = async () => {
    const bounds = prefixRange(read(address));
    const ranges = await readable(bounds);
    scope = isRestricted(ranges, bounds) ? ` of the keys that ${user()} may read` : '';
    if (ranges.length === 0) {
      obstacle = `${user()} may not read any key with this prefix.`;
      return;
    }
    await watch(ranges, from, signal, {
      started: (revision) => {
        remember(signal, {from: here().options.from ?? revision});
        obstacle = '';
      },
      broken: (error) => { obstacle = `${error.message} Trying again …`; },
      skipped: (text, revision) => {
        gap.textContent = text;
        remember(signal, {from: revision});
      },
      changed: (events, liveFrom) => {
        const now = clock(Date.now());
        count += events.length;
        const timed = events.slice(-ROWS_MAX).map((event) => ({...event, time: BigInt(event.kv.mod_revision) < liveFrom ? 'earlier' : now}));
        arrived = [...arrived, ...timed].slice(-ROWS_MAX);
      },
    });
  };
  // Render on a timer, because the store may change far more often than the page can be rendered.
  const timer = setInterval(() => {
    if (arrived.length > 0 && !isPaused) {
      add(arrived, list);
      arrived = [];
      countShown = count;
      if (count > ROWS_MAX) {
        remember(signal, {from: list.lastElementChild.cells[1].textContent});
      }
    }
    const {own, failure} = latest() ?? {};
    const silence = failure ? 'The member does not respond, so changes may be missing.'
      : own && !own.leader ? 'This member has no leader, so it receives no changes. The Cluster page shows why.' : null;
    update(status, obstacle || [progress(), silence && el('div', {class: 'bad'}, silence)]);
  }, RENDER_MILLIS);
  signal.addEventListener('abort', () => clearInterval(timer));
  start().catch((error) => {
    obstacle = `Later changes are not shown. ${error.message} Press Watch to begin again.`;
  });
  return el('div', {},
    el('h1', {}, 'Changes'),
    form(() => go(addressOf('changes', prefix.value)), {class: 'line'}, prefix, el('button', {}, 'Watch'), hold),
    gap,
    status,
    changes);
}

/**
 * Watches ranges on one stream, from a revision or, for 0, from now on. After a broken connection, each watcher resumes at its
 * next revision. If the store lacks that, `skipped` receives the reason and the revision at which the watch goes on.
 */
async function watch(ranges, from, signal, {started, broken, skipped, changed}) {
  let nextRevisions = ranges.map(() => from);
  const connect = async () => {
    const requests = ranges.map((range, at) => ({create_request: {...wire(range), watch_id: at + 1, start_revision: String(nextRevisions[at])}}));
    let created = 0;
    let liveFrom = 0n;
    for await (const message of stream('watch', requests, signal)) {
      const at = message.watch_id - 1;
      if (message.compact_revision > 0) {
        const oldest = BigInt(message.compact_revision);
        skipped(`The revisions ${nextRevisions[at]} to ${oldest - 1n} have been compacted. If they changed these keys, that is not shown.`, oldest);
        nextRevisions = nextRevisions.map((next) => next < oldest ? oldest : next);
        return;
      }
      if (message.canceled) {
        throw new StoreError({message: message.cancel_reason || 'The store has cancelled the watch.'});
      }
      if (message.events) {
        nextRevisions[at] = BigInt(message.events.at(-1).kv.mod_revision) + 1n;
        changed(message.events, liveFrom);
      } else if (message.created) {
        liveFrom = BigInt(message.header.revision) + 1n;
        if (nextRevisions[at] > liveFrom) {
          skipped(`The member is at revision ${liveFrom - 1n}, before the changes that were shown. It is catching up, or has been restored.`, liveFrom);
          nextRevisions = ranges.map(() => liveFrom);
          return;
        }
        nextRevisions[at] ||= liveFrom;
        if (++created === ranges.length) {
          started(nextRevisions[0]);
        }
      }
    }
  };
  while (true) {
    try {
      await connect();
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof StoreError && error.code !== UNAVAILABLE) {
        throw error;
      }
      broken(error);
      await pause(RETRY_MILLIS);
    }
  }
}

function add(events, list) {
  const rows = events.map(({type, kv, time}) => {
    const text = preview(kv.value ?? '');
    return row(HEADINGS, [
      time,
      kv.mod_revision,
      keyLink(fromBase64(kv.key)),
      type === 'DELETE' ? badge('deleted', 'critical')
        : el('span', {class: 'key'}, text.length > PREVIEW_CHARS ? text.slice(0, PREVIEW_CHARS) + ' …' : text),
    ]);
  });
  list.prepend(...rows.reverse());
  while (list.children.length > ROWS_MAX) {
    list.lastElementChild.remove();
  }
}

/** Returns the beginning of a value as text. A value that is not text is shown in its first format from `forms`. */
function preview(base64) {
  const start = fromBase64(base64.slice(0, PREVIEW_BASE64));
  // The cut may fall within a character of up to four bytes.
  const cutMax = base64.length > PREVIEW_BASE64 ? 3 : 0;
  for (let cut = 0; cut <= cutMax; cut++) {
    const text = asText(start.subarray(0, start.length - cut));
    if (text !== null) {
      return text;
    }
  }
  return forms(fromBase64(base64))[0].text;
}
