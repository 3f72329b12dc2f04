// Shows something that is read from the store. It is either read again and again, or says when it was read.

import {clock} from './format.js';
import {button, el, quiet, update} from './page.js';

/** What is shown is marked as not current if reading it again takes longer. */
const SLOW_MILLIS = 2000;

/** Says when something was read, and offers to read it again. */
export function asOf(millis, refresh) {
  return el('div', {class: 'line as-of'}, el('span', {class: 'quiet'}, `As of ${clock(millis)}`), button('Refresh', refresh, {class: 'small'}));
}

/**
 * Keeps the result of `load` in an element until `signal` ends. A result that cannot be renewed stays, with a mark that says why.
 * @param load receives a signal, and returns elements
 * @param periodMillis returns the pause between reads. Without it, only the user and the end of an outage cause another read
 * @param explain returns the message for an error
 * @returns the `element`, and a function to `refresh` it at once
 */
export function reading(signal, load, {periodMillis, explain = ({message}) => message, waiting = 'Loading …'} = {}) {
  const mark = el('div', {role: 'status'});
  const content = el('div', {}, waiting && quiet(waiting));
  let running = new AbortController();
  let timer;
  let readAt = null;
  let hasFailed = false;
  const setMark = (reason) => {
    content.classList.toggle('outdated', reason !== '');
    update(mark, reason && el('p', {class: 'bad'},
      readAt !== null && content.textContent ? `Not current: this was read at ${clock(readAt)}. ` : '', reason));
  };
  const refresh = async () => {
    running.abort();
    running = new AbortController();
    const mine = AbortSignal.any([signal, running.signal]);
    clearTimeout(timer);
    if (mine.aborted) {
      return;
    }
    timer = setTimeout(() => readAt === null || hasFailed || setMark('Waiting for the member …'), SLOW_MILLIS);
    const began = Date.now();
    const {elements, error} = await load(mine).then((found) => ({elements: found}), (failure) => ({error: failure}));
    if (mine.aborted) {
      return;
    }
    clearTimeout(timer);
    hasFailed = error !== undefined;
    if (!hasFailed) {
      readAt = began;
      update(content, elements, periodMillis ? null : asOf(readAt, refresh));
    } else if (readAt === null) {
      update(content, periodMillis ? null : button('Try again', refresh));
    }
    setMark(hasFailed ? explain(error) : '');
    if (periodMillis) {
      timer = setTimeout(() => document.hidden || refresh(), periodMillis());
    }
  };
  document.addEventListener('visibilitychange', () => periodMillis && !document.hidden && refresh(), {signal});
  addEventListener('recovered', () => hasFailed && refresh(), {signal});
  refresh();
  return {element: el('div', {}, mark, content), refresh};
}
