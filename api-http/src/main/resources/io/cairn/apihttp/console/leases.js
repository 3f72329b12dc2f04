// The Leases page: when each lease expires, and which keys are deleted with it.

import {choice, keyLink, remember} from './address.js';
import {call, inspect, ResponseTooLong, write} from './api.js';
import {fromBase64, show} from './bytes.js';
import {ask} from './dialog.js';
import {counted, dateAndTime, duration, hexId, number} from './format.js';
import {button, el, notice, quiet, table} from './page.js';
import {reading} from './reading.js';

/** The number of leases loaded at a time. Each lease needs one request. */
const LOADED_AT_ONCE = 100;
const KEYS_SHOWN = 5;
const REFRESH_MILLIS = 5000;

const ORDERS = {
  'Expiry, soonest first': (one, other) => one.expiresAt - other.expiresAt,
  'Expiry, latest first': (one, other) => other.expiresAt - one.expiresAt,
  'TTL, longest first': (one, other) => other.granted - one.granted,
  'Keys, most first': (one, other) => other.keyCount - one.keyCount,
};

export function leasesPage(_, signal) {
  const order = choice('order', Object.keys(ORDERS), (option) => {
    remember(signal, option);
    refresh();
  });
  let batches = 1;
  const more = () => {
    batches++;
    return refresh();
  };
  const load = async (stop) => {
    const {ids, all, isOwn} = await list(stop);
    const leases = await Promise.all(ids.slice(0, batches * LOADED_AT_ONCE).map((id) => describeLease(id, stop)));
    leases.sort(ORDERS[order.value]);
    const total = `${all ? '' : 'More than '}${counted(ids.length, 'lease')}${isOwn ? ' whose keys you may read' : ''}`;
    return [
      quiet(ids.length === 0 ? `There are no leases${isOwn ? ' whose keys you may read' : ''}. A key that you create with a TTL gets one.`
        : leases.length < ids.length ? `${total}, of which ${number(leases.length)} are loaded and sorted` : total),
      leases.length ? table(['Lease', 'Expires in', 'TTL', 'Keys', ''], leases.map((lease) => cells(lease, refresh)), leases.map(({id}) => id)) : null,
      leases.length < ids.length ? el('p', {}, button('More', more)) : null,
    ];
  };
  // A longer list is read less often, so that the rate of requests stays the same.
  const {element, refresh} = reading(signal, load, {periodMillis: () => batches * REFRESH_MILLIS});
  return el('div', {},
    el('div', {class: 'line'}, el('h1', {}, 'Leases'), el('span', {class: 'space'}), el('label', {}, 'Sort by', order)),
    element);
}

/** The IDs of all leases, or of the first ones. The store refuses that list if the user may not read one of their keys. */
async function list(signal) {
  try {
    const {leases = []} = await call('lease/leases', {}, {signal, needsLeader: true});
    return {ids: leases.map(({ID}) => ID), all: true};
  } catch (error) {
    if (error.denied) {
      const {ids, all} = await inspect('OwnLeases', {}, {signal, needsLeader: true});
      return {ids: ids.map(String), all, isOwn: true};
    }
    if (!(error instanceof ResponseTooLong)) {
      throw error;
    }
    return {ids: Array.from(error.start.matchAll(/"ID":\s*"(-?\d+)"/g), ([, id]) => id), all: false};
  }
}

/** Describes a lease. If its keys cannot be listed, the field `unlisted` has a message to show instead. */
export async function describeLease(id, signal, {withKeys = true} = {}) {
  const timeToLive = async (keys, unlisted = '') => {
    const lease = await call('lease/timetolive', {ID: id, keys}, {signal, needsLeader: true});
    const left = Number(lease.TTL ?? 0);
    const attached = lease.keys ?? [];
    return {
      id, left, unlisted,
      expiresAt: Date.now() + left * 1000,
      granted: Number(lease.grantedTTL ?? 0),
      keys: attached.slice(0, KEYS_SHOWN).map((key) => fromBase64(key)),
      keyCount: attached.length,
      allKeys: attached.join(),
    };
  };
  try {
    return await timeToLive(withKeys);
  } catch (error) {
    if (error instanceof ResponseTooLong) {
      return {...await timeToLive(false, 'too many to list'), keyCount: Number.MAX_SAFE_INTEGER};
    }
    if (error.denied) {
      return timeToLive(false, 'keys that you may not read');
    }
    throw error;
  }
}

/** Asks whether to revoke a lease, and returns whether it was revoked. */
export async function revokeLease(id) {
  let stated;
  let current;
  const text = async () => {
    [stated, current] = [current, await describeLease(id)];
    const {unlisted, keys, keyCount} = current;
    const names = keys.map((key) => show(key)).join(', ') + (keyCount > keys.length ? ', …' : '');
    return unlisted ? `All of its keys are deleted with it (${unlisted}). You must be allowed to write each of them.`
      : keyCount === 0 ? 'It has no keys.' : `This deletes ${counted(keyCount, 'key')}: ${names}`;
  };
  // The text names only some keys, so it can stay the same although one has been exchanged.
  const act = (_, outdated) => outdated && stated.allKeys !== current.allKeys ? outdated() : write('lease/revoke', {ID: id});
  const isRevoked = await ask(`Revoke lease ${hexId(id)}`, [], 'Revoke', {text, act, danger: true}) !== null;
  if (isRevoked) {
    notice(`Revoked lease ${hexId(id)}.`);
  }
  return isRevoked;
}

function cells({id, left, expiresAt, granted, keys, keyCount, unlisted}, refresh) {
  return [
    el('code', {}, hexId(id)),
    left < 0 ? 'expired' : el('span', {title: `${dateAndTime(expiresAt)}, unless it is renewed`}, duration(left)),
    duration(granted),
    [
      keys.map((key) => el('div', {}, keyLink(key))),
      el('span', {class: 'quiet'},
        unlisted || (keyCount === 0 ? 'none' : keyCount > keys.length ? `and ${number(keyCount - keys.length)} more` : '')),
    ],
    button('Revoke', async () => await revokeLease(id) && refresh(), {class: 'danger'}),
  ];
}
