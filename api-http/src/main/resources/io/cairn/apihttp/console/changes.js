// The Changes page, which shows writes as they happen.

import {StoreError, stream, user} from './api.js';
import {asText, fromBase64, read} from './bytes.js';
import {counted} from './format.js';
import {keyLink} from './list.js';
import {attempt, badge, el, row, table} from './page.js';
import {isRestricted, prefixRange, readable, wire} from './ranges.js';
import {forms} from './value.js';

const HEADINGS = ['Time', 'Revision', 'Key', 'Value'];
const ROWS_MAX = 500;
const RENDER_MILLIS = 250;
const RETRY_MILLIS = 1000;
const PREVIEW_CHARS = 300;

/** The number of Base64 characters decoded for a preview. It is a multiple of four. */
const PREVIEW_BASE64 = 2000;

/** The gRPC code of a member that is stopping or has no leader. */
const UNAVAILABLE = 14;

export function changesPage(address, signal) {
  const changes = table(HEADINGS, []);
  changes.classList.add('changes');
  const list = changes.querySelector('tbody');
  const prefix = el('input', {type: 'search', value: address, placeholder: 'Prefix (empty for all keys)', 'aria-label': 'Prefix'});
  const status = el('p', {class: 'quiet'});
  const pause = el('button', {
    type: 'button',
    'aria-pressed': 'false',
    onclick: () => pause.setAttribute('aria-pressed', String(pause.getAttribute('aria-pressed') === 'false')),
  }, 'Pause');
  let arrived = [];
  let count = 0;
  let scope = '';
  let running;
  const start = async () => {
    running?.abort();
    running = new AbortController();
    const mine = AbortSignal.any([signal, running.signal]);
    list.replaceChildren();
    arrived = [];
    count = 0;
    status.textContent = 'Starting …';
    const bounds = prefixRange(read(prefix.value));
    const ranges = await readable(bounds);
    mine.throwIfAborted();
    scope = isRestricted(ranges, bounds) ? ` of the keys that ${user()} may read` : '';
    if (ranges.length === 0) {
      status.textContent = `${user()} may not read any key with this prefix.`;
      return;
    }
    await watch(ranges, mine, {
      started: () => { status.textContent = `Waiting for changes${scope} …`; },
      broken: (error) => { status.textContent = `${error.message} Trying again …`; },
      changed: (events) => {
        const time = new Date().toLocaleTimeString();
        count += events.length;
        arrived = [...arrived, ...events.slice(-ROWS_MAX).map((event) => ({...event, time}))].slice(-ROWS_MAX);
      },
    });
  };
  const run = () => attempt(() => start().catch((error) => {
    if (error.name !== 'AbortError') {
      status.textContent = 'Later changes are not shown.';
    }
    throw error;
  }));
  // Render on a timer, because the store may change far more often than the page can be rendered.
  const timer = setInterval(() => {
    if (arrived.length > 0 && pause.getAttribute('aria-pressed') === 'false') {
      add(arrived, list);
      arrived = [];
      status.textContent = counted(count, 'change') + scope;
    }
  }, RENDER_MILLIS);
  signal.addEventListener('abort', () => clearInterval(timer));
  run();
  return el('div', {},
    el('h1', {}, 'Changes'),
    el('form', {class: 'line', onsubmit: (event) => { event.preventDefault(); run(); }}, prefix, el('button', {}, 'Watch'), pause),
    status,
    changes);
}

/** Watches ranges on one stream. After a broken connection, each watcher resumes at its next revision, so no change is missed. */
async function watch(ranges, signal, {started, broken, changed}) {
  const nextRevisions = ranges.map(() => 0n);
  while (true) {
    try {
      const requests = ranges.map((range, at) =>
        ({create_request: {...wire(range), watch_id: at + 1, start_revision: String(nextRevisions[at])}}));
      let created = 0;
      for await (const message of stream('watch', requests, signal)) {
        if (message.canceled) {
          throw new StoreError({message: message.cancel_reason || 'The store has cancelled the watch.'});
        }
        const at = message.watch_id - 1;
        if (message.events) {
          nextRevisions[at] = BigInt(message.events.at(-1).kv.mod_revision) + 1n;
          changed(message.events);
        } else if (message.created) {
          nextRevisions[at] ||= BigInt(message.header.revision) + 1n;
          if (++created === ranges.length) {
            started();
          }
        }
      }
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof StoreError && error.code !== UNAVAILABLE) {
        throw error;
      }
      broken(error);
      await new Promise((resolve) => setTimeout(resolve, RETRY_MILLIS));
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
