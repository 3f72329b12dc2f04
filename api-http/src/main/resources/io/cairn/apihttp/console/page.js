// Builds elements and shows notices. Strings are always inserted as text, so they cannot become markup.

/** Holds all that is shown outside the page: the notice and the dialogs. It is out of the document while a login is needed. */
export const owned = document.getElementById('owned');

/** The listeners of each element by type, so that `update` can replace them. */
const listeners = new WeakMap();

function listen(element, byType) {
  listeners.set(element, byType);
  Object.keys(byType).forEach((type) => element.addEventListener(type, dispatch));
}

function dispatch(event) {
  listeners.get(event.currentTarget)[event.type]?.(event);
}

/** An element with attributes, listeners (`on…`) and children. */
export function el(name, properties = {}, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(properties)) {
    if (value === undefined || value === null || value === false) {
      continue;
    }
    if (key.startsWith('on')) {
      listen(element, {...listeners.get(element), [key.slice(2)]: value});
    } else if (key === 'value') {
      element.value = value;
    } else {
      element.setAttribute(key, value === true ? '' : value);
    }
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined));
  return element;
}

/**
 * Makes `place` show new children. Only what differs is changed, so the selection and the focus stay in all that is still true.
 * An element with a `data-id` is never reused for another ID.
 */
export function update(place, ...children) {
  const focused = document.activeElement;
  merge(place, el('div', {}, children));
  if (focused !== document.activeElement && place.contains(focused)) {
    focused.focus({preventScroll: true}); // Its row has moved.
  }
}

/** A control must not turn into another one under the user's focus. */
function identity(node) {
  return `${node.nodeName} ${node.dataset?.id ?? (node.matches?.('a, button') ? node.textContent : '')}`;
}

function merge(place, next) {
  const unused = Map.groupBy(place.childNodes, identity);
  const pairs = [...next.childNodes].map((node) => [unused.get(identity(node))?.shift(), node]);
  [...unused.values()].flat().forEach((old) => old.remove());
  let position = place.firstChild;
  for (const [old, node] of pairs) {
    if (old === position) {
      position = position.nextSibling;
    } else {
      place.insertBefore(old ?? node, position);
    }
    if (old instanceof Element) {
      copyAttributes(node, old);
      listen(old, listeners.get(node) ?? {});
      merge(old, node);
    } else if (old && old.data !== node.data) {
      old.data = node.data;
    }
  }
}

function copyAttributes(from, to) {
  for (const name of new Set([...from.getAttributeNames(), ...to.getAttributeNames()])) {
    if (name === 'style') {
      to.style.cssText = from.style.cssText; // The security policy forbids setting the attribute.
    } else if (from.hasAttribute(name)) {
      to.setAttribute(name, from.getAttribute(name));
    } else if (name !== 'aria-busy') {
      to.removeAttribute(name);
    }
  }
}

/**
 * A table with a row of headings. On a narrow screen each row becomes a block, in which each cell shows its heading. The roles
 * tell screen readers that it is still a table.
 * @param ids what each row is about, if the table is updated
 */
export function table(headings, rows, ids = []) {
  return el('div', {class: 'scroll'},
    el('table', {role: 'table'},
      el('thead', {role: 'rowgroup'}, el('tr', {role: 'row'}, headings.map((heading) =>
        el('th', {scope: 'col', role: 'columnheader'}, heading)))),
      el('tbody', {role: 'rowgroup'}, rows.map((cells, at) => row(headings, cells, ids[at])))));
}

/** A row for a table with these headings. */
export function row(headings, cells, id) {
  return el('tr', {role: 'row', 'data-id': id}, cells.map((cell, at) =>
    el('td', {role: 'cell', 'data-heading': headings[at]}, cell ? el('div', {}, cell) : null)));
}

/** A list of names and values. */
export function facts(pairs) {
  return el('dl', {}, pairs.map(([name, value]) => [el('dt', {}, name), el('dd', {}, value)]));
}

export function quiet(...children) {
  return el('p', {class: 'quiet'}, children);
}

/** A badge with a short status text. The tone is `good`, `warning`, `critical` or empty. */
export function badge(text, tone = '') {
  return el('span', {class: `badge ${tone}`}, text);
}

/** A bar that is filled to a fraction of its width. */
export function bar(fraction, label, tone = '') {
  const filled = el('span');
  filled.style.width = `${Math.min(100, fraction * 100).toFixed(1)}%`;
  return el('div', {class: `bar ${tone}`, role: 'img', 'aria-label': label}, filled);
}

/** A button that runs an action, once at a time, and shows its error. */
export function button(label, action, properties = {}) {
  return el('button', {type: 'button', onclick: ({currentTarget}) => run(currentTarget, action), ...properties}, label);
}

/** A form that runs an action like a `button`. The action receives the form's data. */
export function form(action, properties, ...children) {
  const onsubmit = (event) => {
    event.preventDefault();
    run(element.querySelector('button:not([type=button])'), () => action(new FormData(element)));
  };
  const element = el('form', {onsubmit, ...properties}, children);
  return element;
}

async function run(control, action) {
  if (!control.ariaBusy) {
    control.ariaBusy = 'true';
    notice('');
    await attempt(action, control);
    control.ariaBusy = null;
  }
}

/** The buttons with an attempt that may have taken effect, or may yet. A later refusal does not settle that. */
export const unsettled = new WeakSet();

/** Says whether the action of `control`, which has failed, was not done, or may have been. */
export function outcomeOf(error, control, failed = 'Not done') {
  if (error.isUnknown) {
    unsettled.add(control);
    return `The outcome is unknown. ${error.message} Check before you repeat it.`;
  }
  return `${unsettled.has(control) ? `The outcome of an earlier attempt is still unknown. ${failed} this time` : failed}: ${error.message}`;
}

export function pause(millis) {
  return new Promise((resolve) => {
    setTimeout(resolve, millis);
  });
}

/** An input with its label. */
export function field(label, properties) {
  return el('p', {class: 'field'}, el('label', {}, label, el('input', properties)));
}

/** Shows a message above the page until the next notice. It is not cleared while its user is away. */
export function notice(text, bad = false) {
  const place = owned.firstElementChild;
  if (text === '' && !owned.isConnected) {
    return;
  }
  if (place.textContent !== text) {
    place.textContent = text; // Update only changed text, or a screen reader would announce it again.
  }
  place.className = bad ? 'bad' : '';
}

let complaint = null;

/** Shows why something could not be read. Unlike the outcome of a change, that ends with its page. */
export function complain(error) {
  complaint = error;
  notice(error.message, true);
}

function showsComplaint() {
  return owned.firstElementChild.textContent === complaint?.message;
}

/** Whether the notice says that something could not be read for lack of a member or a leader. */
export function complainsOfOutage() {
  return showsComplaint() && complaint.isOutage;
}

export function dropComplaint() {
  if (showsComplaint()) {
    owned.firstElementChild.replaceChildren();
  }
}

/** Runs an action, and shows its error. */
export async function attempt(action, control = {}) {
  try {
    await action();
    unsettled.delete(control);
  } catch (error) {
    if (error.isWrite) {
      notice(outcomeOf(error, control), true);
    } else if (error.name !== 'AbortError' && !error.needsLogin) {
      complain(error);
    }
  }
}

export async function copy(text, what) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
  } else {
    // Browsers offer the Clipboard API only over HTTPS and on localhost.
    document.addEventListener('copy', (event) => {
      event.clipboardData.setData('text/plain', text);
      event.preventDefault();
    }, {once: true});
    document.execCommand('copy');
  }
  notice(`Copied ${what}.`);
}

/** Saves strings or bytes as a file. The browser replaces characters that a file name cannot have. */
export function download(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, {type: 'application/octet-stream'}));
  el('a', {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

// An action may end between the clicks of a double click, or while Enter is still held. Neither asks for a second run.
addEventListener('click', (event) => {
  if (event.detail > 1 && event.target.closest('button.main')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, {capture: true});
addEventListener('keydown', (event) => {
  if (event.repeat && event.key === 'Enter' && !event.target.matches('textarea')) {
    event.preventDefault();
  }
}, {capture: true});
