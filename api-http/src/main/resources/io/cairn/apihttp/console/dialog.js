// Modal dialogs that keep the user's input until it is saved or discarded.

import {el} from './page.js';

/** The open dialogs, each with a promise that resolves when it closes. */
const dialogs = new Map();

/** Thrown by an action that needs a second confirmation. */
export class Doubt extends Error {}

/**
 * Shows a dialog. If the action fails, the dialog shows the error and stays open.
 * @param text what the user should know before confirming
 * @param act receives the form's data, and whether the user has confirmed a `Doubt`
 * @param failed the prefix of an error message
 * @param danger whether the action destroys something
 * @returns the result of the action, or null if the user cancelled
 */
export function ask(title, fields, confirm, {text = '', act = (data) => data, failed = '', danger = false} = {}) {
  const message = el('p', {class: 'bad', role: 'alert'});
  // Cancel must not be a submit button, because Enter in a field presses the first submit button.
  const cancel = el('button', {type: 'button', onclick: () => leave()}, 'Cancel');
  const confirmed = el('button', {value: 'yes', class: danger ? 'main danger' : 'main'}, confirm);
  const form = el('form', {onsubmit: (event) => { event.preventDefault(); submit(); }, oninput: () => say('')},
    el('h1', {}, title),
    text ? el('p', {}, text) : null,
    fields,
    message,
    el('div', {class: 'line'}, cancel, confirmed));
  const dialog = el('dialog', {'aria-label': title, oncancel: (event) => { event.preventDefault(); leave(); }}, form);
  const typed = () => Array.from(form.querySelectorAll('textarea'), ({value}) => value).join();
  const before = typed();
  let result = null;
  const say = (...parts) => {
    message.replaceChildren(...parts);
    cancel.textContent = 'Cancel';
    confirmed.textContent = confirm;
  };
  const logIn = () => {
    say('');
    confirmed.focus(); // The user continues here after logging in.
    dispatchEvent(new Event('login'));
  };
  const submit = async () => {
    if (result !== null) {
      return; // The action is already in flight.
    }
    const insists = confirmed.textContent !== confirm;
    say('');
    try {
      result = Promise.resolve(act(new FormData(form), insists));
      await result;
      dialog.close();
    } catch (error) {
      result = null;
      say(failed + error.message, ' ', error.needsLogin ? el('button', {type: 'button', onclick: logIn}, 'Log in') : '');
      if (error instanceof Doubt) {
        confirmed.textContent = `${confirm} anyway`;
      }
    }
  };
  const leave = () => {
    if (typed() === before || cancel.textContent !== 'Cancel') {
      dialog.close();
    } else {
      say('Your text has not been saved.');
      cancel.textContent = 'Discard';
    }
  };
  document.body.append(dialog);
  dialog.showModal();
  const closed = new Promise((resolve) => {
    dialog.onclose = () => {
      dialogs.delete(dialog);
      dialog.remove();
      resolve(result);
    };
  });
  dialogs.set(dialog, {closed, isEdited: () => typed() !== before});
  return closed;
}

/** Whether a dialog has unsaved text. */
export function holdsText() {
  return Array.from(dialogs.values()).some(({isEdited}) => isEdited());
}

/** Closes the dialogs of the previous page. A dialog with unsaved text stays until the user closes it. */
export async function leaveDialogs() {
  for (const [dialog, {closed, isEdited}] of dialogs) {
    if (!isEdited()) {
      dialog.close();
    }
    await closed.catch(() => {}); // The page that opened the dialog reports its error.
  }
}
