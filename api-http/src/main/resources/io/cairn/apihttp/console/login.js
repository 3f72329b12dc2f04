// The login page.

import {hasExpiredSession, hasUnendedSession, logIn} from './api.js';
import {readName} from './bytes.js';
import {absence} from './diagnosis.js';
import {hasBusyDialog} from './dialog.js';
import {outage} from './monitor.js';
import {el, field, form, quiet, update} from './page.js';
import {hasUnsentTransaction} from './transaction.js';

const UNENDED = 'This tab has discarded its token, but the cluster has not confirmed the logout. A copy of the token may work until it expires, '
  + 'or until the password is changed.';

const EXPIRED = ' Your session has ended, because it has expired, the member has restarted, or the password has changed.';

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
  const message = el('p', {class: 'bad', role: 'alert'}, hasUnendedSession() ? UNENDED : '');
  const send = (data) => {
    message.textContent = '';
    return logIn(readName(data.get('name')), data.get('password')).catch((error) => {
      message.textContent = error.leaderless || error.timedOut
        ? 'This member has no leader, so it cannot verify passwords. Start the members that are down, then log in.'
        : error.message;
    });
  };
  return form(send, {class: 'panel login'},
    el('h1', {}, 'Log in'),
    quiet('This cluster requires authentication.', hasExpiredSession() ? EXPIRED : '',
      hasBusyDialog() || hasUnsentTransaction() ? ' Unsaved text returns if its user logs in, and is discarded if another does.' : ''),
    outageView(signal),
    field('User', {name: 'name', required: true, autocomplete: 'username', autocapitalize: 'none'}),
    field('Password', {name: 'password', type: 'password', autocomplete: 'current-password'}),
    message,
    el('button', {class: 'main'}, 'Log in'));
}
