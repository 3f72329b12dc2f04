// Selects the page to show, and keeps the header current.

import {logOut, needsLogin, user} from './api.js';
import {holdsText, leaveDialogs} from './dialog.js';
import {attempt, badge, el, notice, update} from './page.js';
import {accessPage} from './access.js';
import {changesPage} from './changes.js';
import {diagnose, verdict} from './diagnosis.js';
import {keysPage} from './keys.js';
import {leasesPage} from './leases.js';
import {loadPage} from './load.js';
import {loginDialog, loginPage} from './login.js';
import {forgetNames, latest, refresh} from './monitor.js';
import {overviewPage} from './overview.js';
import {transactionPage} from './transaction.js';
import {undoPage} from './undo.js';

const PAGES = {
  cluster: ['Cluster', overviewPage],
  load: ['Load', loadPage],
  keys: ['Keys', keysPage],
  changes: ['Changes', changesPage],
  undo: ['Undo', undoPage],
  leases: ['Leases', leasesPage],
  access: ['Access', accessPage],
  transaction: ['Transaction', transactionPage],
};

const links = Object.entries(PAGES).map(([page, [label]]) => el('a', {
  href: '#' + page,
  // A link to the current URL fires no `hashchange` event, but the user expects the page to reload.
  onclick: ({currentTarget}) => currentTarget.hash === location.hash && show(),
}, label));
const view = document.getElementById('view');
let left = new AbortController();
let showsLogin = false;

/** Builds the page for the current address. */
function show(keepsNotice = false) {
  left.abort();
  left = new AbortController();
  const [name, ...rest] = location.hash.slice(1).split('/');
  const chosen = Object.hasOwn(PAGES, name) ? name : 'cluster';
  showsLogin = needsLogin();
  const [title, build] = showsLogin ? ['Log in', loginPage] : PAGES[chosen];
  document.title = `${title} – Cairn`;
  document.body.classList.toggle('anonymous', showsLogin);
  if (!keepsNotice) {
    notice('');
  }
  links.forEach((link) => {
    link.ariaCurrent = link.hash === '#' + chosen ? 'page' : null;
  });
  const hadFocus = view.contains(document.activeElement);
  view.replaceChildren(build(decoded(rest.join('/')), left.signal));
  if (showsLogin) {
    view.querySelector('input').focus();
  } else if (hadFocus) {
    view.focus({preventScroll: true});
  }
}

/** An address that the user typed may contain a percent sign that is not an escape. */
function decoded(address) {
  try {
    return decodeURIComponent(address);
  } catch {
    return address;
  }
}

function showSession() {
  // The reload removes everything that the user has seen or typed.
  const leave = () => {
    logOut();
    forgetNames();
    location.reload();
  };
  update(document.getElementById('session'), user() === null ? '' : el('button', {onclick: leave}, `Log out ${user()}`));
}

function showHealth() {
  const state = latest();
  const {tone, label} = state ? verdict(diagnose(state)) : {};
  update(document.getElementById('health'), state ? el('a', {href: '#cluster'}, badge(label, tone)) : '');
}

addEventListener('hashchange', async () => {
  const wasEditing = holdsText();
  await leaveDialogs();
  show(wasEditing);
});
addEventListener('beforeunload', (event) => {
  if (holdsText()) {
    event.preventDefault();
  }
});
addEventListener('session', async () => {
  showSession();
  // A dialog with unsaved text offers its own login, so that the user can continue there.
  if (needsLogin() !== showsLogin && !holdsText()) {
    await leaveDialogs();
    show();
  }
  if (!needsLogin()) {
    refresh();
  }
});
addEventListener('login', () => attempt(loginDialog));
addEventListener('cluster', () => {
  showHealth();
  if (needsLogin() !== showsLogin && !holdsText()) {
    show();
  }
});
document.getElementById('pages').append(...links);
showSession();
show();
refresh();
