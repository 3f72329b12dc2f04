// The login page, and the dialog that renews a session without losing unsaved text.

import {logIn} from './api.js';
import {ask} from './dialog.js';
import {el, field, quiet} from './page.js';

function fields() {
  return [
    field('User', {name: 'name', required: true, autocomplete: 'username', autocapitalize: 'none'}),
    field('Password', {name: 'password', type: 'password', autocomplete: 'current-password'}),
  ];
}

function submit(data) {
  return logIn(data.get('name'), data.get('password'));
}

export function loginPage() {
  const message = el('p', {class: 'bad', role: 'alert'});
  const onsubmit = (event) => {
    event.preventDefault();
    message.textContent = '';
    submit(new FormData(event.currentTarget)).catch((error) => {
      message.textContent = error.leaderless || error.timedOut
        ? 'This member has no leader, so it cannot verify passwords. Start the members that are down, then log in.'
        : error.message;
    });
  };
  return el('form', {class: 'panel login', onsubmit},
    el('h1', {}, 'Log in'),
    quiet('This cluster requires authentication.'),
    fields(),
    message,
    el('button', {class: 'main'}, 'Log in'));
}

export function loginDialog() {
  return ask('Log in', fields(), 'Log in', {act: submit});
}
