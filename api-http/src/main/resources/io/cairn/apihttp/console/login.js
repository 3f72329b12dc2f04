// The login page, and the dialog that renews a session without losing unsaved text.

import {logIn} from './api.js';
import {absence} from './diagnosis.js';
import {ask} from './dialog.js';
import {outage} from './monitor.js';
import {el, field, form, quiet, update} from './page.js';

function fields(name) {
  return [
    field('User', {name: 'name', value: name, readonly: Boolean(name), required: true, autocomplete: 'username', autocapitalize: 'none'}),
    field('Password', {name: 'password', type: 'password', autocomplete: 'current-password', autofocus: Boolean(name)}),
  ];
}

function submit(data) {
  return logIn(data.get('name'), data.get('password'));
}

function outageView(signal) {
  const view = el('div', {class: 'health', 'aria-live': 'polite'});
  const render = async () => {
    // If the member does not respond, the login reports it.
    const lost = await outage().catch(() => null);
    update(view, lost === null ? '' : el('div', {class: 'finding critical'},
      el('h2', {}, 'This member has no leader'),
      lost.map((member) => el('p', {}, `It cannot reach ${member.name}. ${absence(member)}`))));
  };
  addEventListener('cluster', render, {signal});
  return view;
}

export function loginPage(_, signal) {
  const message = el('p', {class: 'bad', role: 'alert'});
  const send = (data) => {
    message.textContent = '';
    return submit(data).catch((error) => {
      message.textContent = error.leaderless || error.timedOut
        ? 'This member has no leader, so it cannot verify passwords. Start the members that are down, then log in.'
        : error.message;
    });
  };
  return form(send, {class: 'panel login'},
    el('h1', {}, 'Log in'),
    quiet('This cluster requires authentication.'),
    outageView(signal),
    fields(),
    message,
    el('button', {class: 'main'}, 'Log in'));
}

/** Only the user who has typed the text may continue with it. */
export function loginDialog(name) {
  return ask('Log in', fields(name), 'Log in', {act: submit, failed: 'Not logged in'});
}
