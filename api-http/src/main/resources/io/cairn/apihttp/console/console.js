// Selects the page to show, and keeps the header current. A page ends with its `signal`, at the latest when the login ends.

import {accessPage} from './access.js';
import {arrive, go, here} from './address.js';
import {checkAuthentication, endSession, logOut, needsLogin, user} from './api.js';
import {showName} from './bytes.js';
import {changesPage} from './changes.js';
import {diagnose, verdict} from './diagnosis.js';
import {ask, closeIdleDialogs, hasBusyDialog, showDialogs} from './dialog.js';
import {keysPage} from './keys.js';
import {leasesPage} from './leases.js';
import {loadPage} from './load.js';
import {loginPage} from './login.js';
import {forgetCluster, latest, refresh} from './monitor.js';
import {overviewPage} from './overview.js';
import {disown, dropForeignAddress, turn} from './owner.js';
import {badge, complainsOfOutage, dropComplaint, el, notice, owned, update} from './page.js';
import {hasUnsentTransaction, transactionPage} from './transaction.js';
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
  onclick: ({currentTarget}) => currentTarget.hash === location.hash && go(location.hash),
}, label));
const [view, health, session] = ['view', 'health', 'session'].map((id) => document.getElementById(id));
let left = new AbortController();
let showsLogin = false;
const loadedInTurn = turn();

/** Ends the page, and builds that of the current address. Dialogs end first, unless they are away with their login. */
async function show() {
  dropComplaint();
  left.abort();
  left = new AbortController();
  const {signal} = left;
  showsLogin = needsLogin();
  const hadFocus = view.contains(document.activeElement);
  dropForeignAddress();
  if (showsLogin) {
    closeIdleDialogs();
    owned.remove();
  } else {
    arrive();
    if (!owned.isConnected) {
      view.before(owned);
    }
  }
  document.body.classList.toggle('anonymous', showsLogin);
  const {page, subject} = here();
  const chosen = Object.hasOwn(PAGES, page) ? page : 'cluster';
  const [title, build] = showsLogin ? ['Log in', loginPage] : PAGES[chosen];
  document.title = `${title} – Cairn`;
  const closings = showDialogs();
  if (!showsLogin && closings.length > 0) {
    view.replaceChildren();
    await Promise.all(closings);
    if (signal.aborted) {
      return;
    }
  }
  links.forEach((link) => {
    link.ariaCurrent = link.hash === '#' + chosen ? 'page' : null;
  });
  view.replaceChildren(build(subject, signal));
  if (showsLogin) {
    view.querySelector('input').focus();
  } else if (hadFocus) {
    view.focus({preventScroll: true});
  }
  checkAuthentication();
}

/** Loads the document again, which removes everything that a user has seen or typed. It stays blank until `pending` ends. */
async function forgetUser(pending) {
  removeEventListener('beforeunload', protectText);
  left.abort();
  document.body.replaceChildren();
  forgetCluster();
  await pending;
  location.reload();
}

function protectText(event) {
  if (hasBusyDialog() || hasUnsentTransaction()) {
    event.preventDefault();
  }
}

function showSession() {
  const leave = async () => {
    const discards = {text: 'The transaction that you have typed will be discarded.', act: () => true, danger: true};
    if (!hasUnsentTransaction() || await ask('Log out', [], 'Log out', discards)) {
      const ending = endSession();
      logOut();
      disown();
      await forgetUser(ending);
    }
  };
  update(session, user() === null ? '' : el('button', {onclick: leave}, `Log out ${showName(user())}`));
}

function showHealth() {
  const state = latest();
  const {tone, label} = state ? verdict(diagnose(state)) : {};
  update(health, state ? el('a', {href: '#cluster'}, badge(label, tone)) : '');
}

addEventListener('hashchange', () => {
  notice('');
  closeIdleDialogs();
  show();
});
addEventListener('beforeunload', protectText);
addEventListener('stranger', () => forgetUser());
// Back can bring a document out of the browser's cache after the tab has changed its owner.
addEventListener('pageshow', () => turn() !== loadedInTurn && forgetUser());
addEventListener('session', () => {
  showSession();
  if (needsLogin() !== showsLogin) {
    show();
  }
  if (!needsLogin()) {
    refresh();
  }
});
addEventListener('cluster', () => {
  showHealth();
  if (showsLogin) {
    checkAuthentication();
  }
});
addEventListener('recovered', () => {
  if (complainsOfOutage()) {
    show();
  }
});
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault(); // The fragment of the URL names the page.
  view.focus();
});
document.getElementById('pages').append(...links);
showSession();
show();
refresh();
