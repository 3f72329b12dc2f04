// Modal dialogs. They keep the user's input until it is saved or discarded, and stay open until their action has an outcome.

import {el, outcomeOf, owned, unsettled} from './page.js';

/** The open dialogs, each with a promise that resolves when it closes. */
const dialogs = new Map();

/** Thrown by an action that needs a second confirmation. If the user gives it, `accept` is called, and the action runs again. */
export class Doubt extends Error {
  constructor(message, accept) {
    super(message);
    this.accept = accept;
  }
}

/**
 * Shows a dialog. If the action fails, the dialog shows the outcome and stays open.
 * @param text what the user should know before confirming. A function reads it from the store, and does so again before the action
 * @param act receives the form's data, and a function to call if it finds the text outdated. That is null if the user has
 *     accepted any state
 * @param failed what to say of an action that was not done
 * @param danger whether the action destroys something
 * @returns the result of the action, or null if the user cancelled
 */
export async function ask(title, fields, confirm, {text = '', act, failed, danger = false}) {
  const statement = el('p', {}, typeof text === 'function' ? await text() : text);
  const message = el('p', {class: 'bad', role: 'alert'});
  // Cancel must not be a submit button, because Enter in a field presses the first submit button.
  const cancel = el('button', {type: 'button', onclick: () => leave()}, 'Cancel');
  const confirmed = el('button', {value: 'yes', class: danger ? 'main danger' : 'main'}, confirm);
  const form = el('form', {onsubmit: (event) => { event.preventDefault(); submit(); }, oninput: () => say('')},
    el('h1', {}, title), text ? statement : null, fields, message, el('div', {class: 'line'}, cancel, confirmed));
  // A browser lets a page refuse only the first Escape as `cancel`.
  const escape = (event) => {
    if (event.type === 'cancel' || event.key === 'Escape') {
      event.preventDefault();
      leave();
    }
  };
  const dialog = el('dialog', {open: true, 'aria-label': title, oncancel: escape, onkeydown: escape}, form);
  const inputs = () => [...form.querySelectorAll('textarea, input')];
  const typed = () => JSON.stringify(inputs().map(({value}) => value));
  const before = typed();
  let result = null;
  let doubt = null;
  let isRunning = false;
  const say = (words) => {
    doubt = null;
    message.textContent = words;
    cancel.textContent = unsettled.has(confirmed) ? 'Close' : 'Cancel';
    confirmed.textContent = confirm;
  };
  const setRunning = (running) => {
    isRunning = running;
    confirmed.ariaBusy = running ? 'true' : null;
    cancel.ariaDisabled = running ? 'true' : null;
    inputs().filter((input) => !input.dataset.fixed).forEach((input) => {
      input.readOnly = running;
    });
  };
  // Facts that never hold still must not make the action impossible.
  let changes = 0;
  const restate = async (isOutdated) => {
    const now = await text();
    if (isOutdated || now !== statement.textContent) {
      statement.textContent = now;
      const acceptsAny = ++changes > 1;
      throw Object.assign(new Doubt(acceptsAny
        ? 'the facts keep changing. If you go on, the action applies to whatever is there at that moment.'
        : 'the facts have changed. Read the text again.'), {acceptsAny});
    }
  };
  const submit = async () => {
    if (isRunning) {
      return;
    }
    const insisted = doubt;
    say('');
    setRunning(true);
    try {
      insisted?.accept?.();
      const isChecked = typeof text === 'function' && !insisted?.acceptsAny;
      if (isChecked) {
        await restate(false);
      }
      result = await act(new FormData(form), isChecked ? () => restate(true) : null);
      dialog.close();
    } catch (error) {
      say(outcomeOf(error, confirmed, failed));
      if (error instanceof Doubt) {
        doubt = error;
        confirmed.textContent = `${confirm} anyway`;
      }
    } finally {
      setRunning(false);
    }
  };
  const leave = () => {
    if (isRunning) {
      say('The request has been sent, and cannot be cancelled.');
    } else if (typed() === before || cancel.textContent === 'Discard') {
      dialog.close();
    } else {
      say(unsettled.has(confirmed) ? 'Your text may not have been saved.' : 'Your text has not been saved.');
      cancel.textContent = 'Discard';
    }
  };
  inputs().filter(({readOnly}) => readOnly).forEach((input) => {
    input.dataset.fixed = 'true';
  });
  const closed = new Promise((resolve) => {
    dialog.onclose = () => {
      dialogs.delete(dialog);
      dialog.remove();
      resolve(result);
    };
  });
  dialogs.set(dialog, {closed, isBusy: () => dialog.open && (isRunning || unsettled.has(confirmed) || typed() !== before)});
  owned.append(dialog);
  showDialogs();
  return closed;
}

/** Makes the dialogs modal, which they can be only in the document. Returns for each a promise that resolves when it closes. */
export function showDialogs() {
  for (const dialog of document.querySelectorAll('dialog[open]:not(:modal)')) {
    dialog.open = false;
    dialog.showModal();
  }
  return [...dialogs.values()].map(({closed}) => closed);
}

/** Whether a dialog has unsaved text, or an action without a known outcome. */
export function hasBusyDialog() {
  return [...dialogs.values()].some(({isBusy}) => isBusy());
}

export function closeIdleDialogs() {
  for (const [dialog, {isBusy}] of dialogs) {
    if (!isBusy()) {
      dialog.close();
    }
  }
}
