// The Access page: users, roles and permissions.

import {call, checkAuthentication, write} from './api.js';
import {compare, endOf, fromBase64, read, readName, show, showName, toBase64, ZERO} from './bytes.js';
import {ask, Doubt} from './dialog.js';
import {badge, button, el, field, notice, table} from './page.js';
import {reading} from './reading.js';

const REFRESH_MILLIS = 5000;
const KINDS = {READ: 'read', WRITE: 'write', READWRITE: 'read and write'};

export function accessPage(_, signal) {
  const act = (action) => async () => {
    if (await action() !== null) {
      await checkAuthentication();
      await refresh();
    }
  };
  /** Shows a grant with a button that revokes it. */
  const revocable = (text, what, revoke) => el('div', {class: 'key', 'data-id': text}, text, ' ', button('×',
    act(() => ask('Revoke', [], 'Revoke', {text: `Revoke ${what}?`, act: revoke, danger: true})),
    {class: 'small danger', 'aria-label': `Revoke ${what}`, title: `Revoke ${what}`}));
  const userRow = ({name, roles}, allRoles) => [
    showName(name),
    roles.map((role) => revocable(showName(role), `the role ${showName(role)} from ${showName(name)}`, () => write('auth/user/revoke', {name, role}))),
    el('div', {class: 'line'},
      button('Grant role', act(() => grantRole(name, allRoles))),
      button('New password', act(() => changePassword(name))),
      button('Delete', act(() => remove('user', name, {name})), {class: 'danger'})),
  ];
  const roleRow = ({name: role, perm}) => [
    showName(role),
    // The permissions of the role root are built in.
    role === 'root' ? 'read and write all keys, and administer the cluster'
      : perm.length === 0 ? el('span', {class: 'quiet'}, 'nothing') : perm.map((permission) => revocable(describe(permission), `"${describe(permission)}" from ${showName(role)}`, () =>
        write('auth/role/revoke', {role, key: permission.key, range_end: permission.range_end}))),
    el('div', {class: 'line'},
      role === 'root' ? null : button('Grant permission', act(() => grantPermission(role))),
      button('Delete', act(() => remove('role', role, {role})), {class: 'danger'})),
  ];
  let known = null;
  const load = async (stop) => {
    const {enabled = false, authRevision} = await call('auth/status', {}, {signal: stop, needsLeader: true});
    // Each user and role costs a request, so they are read only after a change.
    if (known === null || known.authRevision !== authRevision) {
      known = {authRevision, ...await directory(stop)};
    }
    const {users, roles} = known;
    const names = (list) => list.map(({name}) => name);
    return [
      el('div', {class: 'line'},
        enabled ? badge('Authentication is on', 'good') : badge('Authentication is off', 'warning'),
        enabled ? 'Clients must log in.' : 'Every client may do everything.',
        el('span', {class: 'space'}),
        button(enabled ? 'Disable' : 'Enable', act(() => toggle(enabled)), {class: enabled && 'danger'})),
      el('h2', {}, 'Users'), users.length ? table(['User', 'Roles', ''], users.map((each) => userRow(each, names(roles))), names(users)) : null,
      el('p', {}, button('New user', act(addUser))),
      el('h2', {}, 'Roles'), roles.length ? table(['Role', 'May', ''], roles.map(roleRow), names(roles)) : null,
      el('p', {}, button('New role', act(addRole))),
    ];
  };
  const {element, refresh} = reading(signal, load, {
    periodMillis: () => REFRESH_MILLIS,
    explain: ({denied, message}) => denied ? 'Only users with the role root may view and change users and roles.' : message,
  });
  return el('div', {class: 'access'}, el('h1', {}, 'Access'), element);
}

async function directory(signal) {
  const options = {signal, needsLeader: true};
  const [{users = []}, {roles = []}] = await Promise.all(['auth/user/list', 'auth/role/list'].map((path) => call(path, {}, options)));
  return {
    users: await Promise.all(users.map(async (name) => ({name, roles: [], ...await call('auth/user/get', {name}, options)}))),
    roles: await Promise.all(roles.map(async (name) => ({name, perm: [], ...await call('auth/role/get', {role: name}, options)}))),
  };
}

function describe({permType = 'READ', key = '', range_end: end = ''}) {
  const from = fromBase64(key);
  const to = fromBase64(end);
  const kind = KINDS[permType];
  if (to.length === 0) {
    return `${kind} ${show(from)}`;
  }
  if (compare(from, ZERO) <= 0 && compare(to, ZERO) === 0) {
    return `${kind} all keys`;
  }
  if (from.length && String(endOf(from)) === String(to)) {
    return `${kind} the prefix ${show(from)}`;
  }
  return to.length === 1 && to[0] === 0 ? `${kind} ${show(from)} and all later keys`
    : `${kind} from ${show(from)} up to, but excluding, ${show(to)}`;
}

function toggle(enabled) {
  const text = enabled
    ? 'Every client will be able to read, change and delete everything.'
    : 'Clients will have to log in. The user root must exist and have the role root.';
  return ask(`${enabled ? 'Disable' : 'Enable'} authentication`, [], enabled ? 'Disable' : 'Enable', {
    text, act: () => write(enabled ? 'auth/disable' : 'auth/enable'), danger: enabled,
  });
}

/** The action that adds a user or a role. */
function adding(kind) {
  let accepted = null;
  return (data) => {
    const name = readName(data.get('name'));
    if (name !== name.trim() && name !== accepted) {
      throw new Doubt('the name begins or ends with a space.', () => { accepted = name; });
    }
    return write(`auth/${kind}/add`, {...Object.fromEntries(data), name});
  };
}

function addUser() {
  return ask('New user', [
    field('Name', {name: 'name', required: true, autocomplete: 'off'}),
    field('Password', {name: 'password', type: 'password', required: true, autocomplete: 'new-password'}),
  ], 'Add', {act: adding('user')});
}

function addRole() {
  return ask('New role', [field('Name', {name: 'name', required: true})], 'Add', {act: adding('role')});
}

async function changePassword(name) {
  const changed = await ask(`New password of ${showName(name)}`, [
    field('Password', {name: 'password', type: 'password', required: true, autocomplete: 'new-password'}),
  ], 'Change', {act: (data) => write('auth/user/changepw', {name, password: data.get('password')})});
  if (changed !== null) {
    notice(`Changed the password of ${showName(name)}.`);
  }
  return changed;
}

/** A selection of a privilege, in which the user must choose. */
function privilege(label, name, choices) {
  return el('p', {class: 'field'}, el('label', {}, label, el('select', {name, required: true},
    el('option', {value: ''}, 'Choose …'), choices.map(([value, text]) => el('option', {value}, text)))));
}

function grantRole(user, roles) {
  // The role root can be granted without having been created.
  const choices = [...new Set([...roles, 'root'])].map((role) => [role, showName(role)]);
  return ask(`Grant a role to ${showName(user)}`, [privilege('Role', 'role', choices)], 'Grant',
    {act: (data) => write('auth/user/grant', {user, role: data.get('role')})});
}

function grantPermission(name) {
  const accepted = new Set();
  const confirm = (doubt) => {
    if (!accepted.has(doubt)) {
      throw new Doubt(doubt, () => accepted.add(doubt));
    }
  };
  const act = async (data) => {
    const perm = permissionOf(data);
    if (data.get('key') === '') {
      confirm('an empty prefix grants all keys.');
    }
    // A role has one permission for a range.
    const former = (await call('auth/role/get', {role: name}, {needsLeader: true})).perm
      ?.find(({key, range_end: end = ''}) => key === perm.key && end === perm.range_end);
    if (former && perm.permType !== 'READWRITE' && perm.permType !== (former.permType ?? 'READ')) {
      confirm(`the role may ${describe(former)}. This grant replaces that permission, so the role can no longer `
        + `${perm.permType === 'READ' ? 'write' : 'read'} with it.`);
    }
    return write('auth/role/grant', {name, perm});
  };
  return ask(`Grant a permission to ${showName(name)}`, [
    privilege('May', 'type', Object.entries(KINDS)),
    field('Key', {name: 'key', size: 40}),
    el('p', {}, el('label', {}, el('input', {type: 'checkbox', name: 'prefix'}), 'and all keys that begin with it')),
  ], 'Grant', {act});
}

function permissionOf(data) {
  const key = read(data.get('key'));
  const all = data.get('prefix') !== null;
  if (key.length === 0 && !all) {
    throw new Error('enter a key, or choose the prefix option to grant all keys.');
  }
  return {
    permType: data.get('type'),
    key: toBase64(key.length ? key : ZERO),
    range_end: all ? toBase64(key.length ? endOf(key) : ZERO) : '',
  };
}

async function holdersOf(role) {
  const {users = []} = await call('auth/user/list', {}, {needsLeader: true});
  const granted = await Promise.all(users.map((name) => call('auth/user/get', {name})));
  const holders = users.filter((_, at) => granted[at].roles?.includes(role));
  return holders.length ? ` These users lose it: ${holders.map(showName).join(', ')}.` : ' No user has it.';
}

async function remove(kind, name, request) {
  const text = async () => `Delete the ${kind} ${showName(name)}?${kind === 'role' ? await holdersOf(name) : ''}`;
  const deleted = await ask('Delete', [], 'Delete', {text, act: () => write(`auth/${kind}/delete`, request), danger: true});
  if (deleted !== null) {
    notice(`Deleted ${showName(name)}.`);
  }
  return deleted;
}
