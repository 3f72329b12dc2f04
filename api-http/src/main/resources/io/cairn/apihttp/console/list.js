// The list of keys and folders. It loads entries in pages, and measures only those that are on the screen.

import {keyAddress} from './address.js';
import {compare} from './bytes.js';
import {counted, number, size} from './format.js';
import {button, complain, el, quiet} from './page.js';
import {asOf} from './reading.js';
import {KEY_BYTES_MAX, sizesOf} from './sizes.js';

const SHOWN_AT_ONCE = 200;

/** A longer list drops its first entries, so that the page stays responsive. */
const LISTED_MAX = 2000;

/**
 * @param open receives the key that the user chooses
 * @returns the `elements` of the list, and functions that `fill` it, `mark` a key, `measure` it again and `report` the
 * progress of a search
 */
export function keyList(open, signal) {
  const list = el('ul', {class: 'list', onkeydown: move, onfocusin: ({target}) => makeTabStop(list, target)});
  const dropped = el('div', {class: 'line'});
  const age = el('div');
  const footer = el('div', {class: 'line'});
  const progress = el('span', {class: 'quiet'});
  const entryOf = new WeakMap();
  const onScreen = measurer(entryOf, signal);
  let marked = null;
  let running;
  let appended = 0;

  const isMarked = ({key, folder}) => !folder && marked !== null && compare(key, marked) === 0;
  const append = (entry, {label, restart}) => {
    const control = el('button', {
      class: entry.folder ? 'key is-folder' : 'key',
      tabindex: -1,
      'aria-current': isMarked(entry) ? 'true' : null,
      onclick: () => entry.folder ? location.assign(keyAddress(entry.key)) : open(entry.key),
    }, label(entry.key));
    const item = el('li', {}, control, el('span', {class: 'quiet'}));
    entryOf.set(item, entry);
    list.append(item);
    if (entry.key.length <= KEY_BYTES_MAX) {
      onScreen.observe(item);
    }
    if (++appended > LISTED_MAX) {
      dropped.replaceChildren(quiet(`The list begins at entry ${number(appended - LISTED_MAX + 1)}.`), restart);
      onScreen.unobserve(list.firstElementChild);
      list.firstElementChild.remove();
    }
    if (!list.querySelector('[tabindex="0"]')) {
      makeTabStop(list, list.querySelector('button'));
      if (document.activeElement?.id === 'view') {
        control.focus({preventScroll: true}); // The user came from another folder with the keyboard.
      }
    }
  };
  const next = async (found, mine, options) => {
    footer.replaceChildren(el('button', {onclick: () => mine.abort()}, 'Stop'), progress);
    progress.textContent = '';
    try {
      for (let shown = 0; shown < SHOWN_AT_ONCE; shown++) {
        const {value, done} = await found.next();
        mine.signal.throwIfAborted();
        if (done) {
          footer.replaceChildren(...list.children.length ? [] : [quiet(options.empty)]);
          return;
        }
        append(value, options);
      }
      footer.replaceChildren(button('More', () => next(found, mine, options)));
    } catch (error) {
      if (mine === running) { // Otherwise a newer list has replaced this one.
        footer.replaceChildren(quiet('The list is incomplete.'), button('Load again', options.reload));
      }
      throw error;
    }
  };
  return {
    elements: [dropped, age, list, footer],
    /** Replaces the entries with those that `load(signal)` yields. The options are their `label` and the text for `empty`. */
    fill(load, options) {
      running?.abort();
      running = new AbortController();
      onScreen.disconnect();
      list.replaceChildren();
      dropped.replaceChildren();
      appended = 0;
      const reload = () => this.fill(load, options);
      age.replaceChildren(asOf(Date.now(), reload));
      return next(load(AbortSignal.any([signal, running.signal])), running, {...options, reload, restart: button('Go to the beginning', reload)});
    },
    mark(key) {
      marked = key;
      for (const item of list.children) {
        item.firstElementChild.ariaCurrent = isMarked(entryOf.get(item)) ? 'true' : null;
      }
    },
    measure(key) {
      const item = [...list.children].find((each) => compare(entryOf.get(each).key, key) === 0);
      if (item && key.length <= KEY_BYTES_MAX) {
        onScreen.observe(item);
      }
    },
    report(text) {
      progress.textContent = text;
    },
  };
}

/** Shows the size of each observed item when it scrolls into view. One request is in flight at a time. */
function measurer(entryOf, signal) {
  const visible = new Set();
  let measuring = false;
  const measure = async () => {
    while (visible.size > 0) {
      const items = [...visible];
      visible.clear();
      items.forEach((item) => observer.unobserve(item));
      const sizes = await sizesOf(items.map((item) => entryOf.get(item)), signal);
      items.forEach((item, at) => item.lastElementChild.replaceChildren(
        ...figures(entryOf.get(item), sizes[at]).map((text) => el('span', {}, text))));
    }
  };
  const observer = new IntersectionObserver((changes) => {
    changes.forEach(({target, isIntersecting}) => isIntersecting ? visible.add(target) : visible.delete(target));
    if (!measuring) {
      measuring = true;
      measure().catch((error) => signal.aborted || complain({...error, message: `Sizes are not shown. ${error.message}`})).finally(() => {
        measuring = false;
      });
    }
  });
  signal.addEventListener('abort', () => observer.disconnect());
  return observer;
}

/** A folder shows the number and size of its keys, and a key shows the size of its value. */
function figures({key, folder}, measured) {
  return folder ? [counted(measured.keys, 'key'), size(measured.bytes)] : [measured.keys ? size(measured.bytes - key.length) : 'deleted'];
}

/** The arrow keys move within the list, and Tab leaves it. */
function move(event) {
  const item = event.target.closest('li');
  const list = event.currentTarget;
  const next = {
    ArrowDown: item?.nextElementSibling,
    ArrowUp: item?.previousElementSibling,
    Home: list.firstElementChild,
    End: list.lastElementChild,
  }[event.key];
  if (next) {
    event.preventDefault();
    next.firstElementChild.focus();
  }
}

function makeTabStop(list, control) {
  list.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
  control.setAttribute('tabindex', '0');
}
