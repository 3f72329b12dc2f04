// Polls the members while the tab is visible, and keeps the history for the charts. The window receives the event `cluster`
// after each poll, and `recovered` when the member responds and has a leader again.

import {call, get, needsLogin, StoreError} from './api.js';
import {isFull, QUOTA_WARNING, quotaUsed} from './diagnosis.js';
import {hexId} from './format.js';
import {count, mean, rates, scrape, sum} from './metrics.js';
import {pause} from './page.js';
import {prefixRange} from './ranges.js';
import {footprint} from './sizes.js';

/** A failure becomes visible after at most one polling period plus one timeout. */
export const PERIOD_MILLIS = 2000;
const TIMEOUT_MILLIS = 2000;

export const HISTORY_MILLIS = 10 * 60000;
const HISTORY = 'cairn-history';

/** An older result is not shown. It is left from before the tab was hidden, or the computer slept. */
const STATE_AGE_MILLIS_MAX = 10000;

/** Older scrapes are discarded, because they would average the rates over the time in which the tab was hidden. */
const SCRAPE_AGE_MILLIS_MAX = 15000;

/** Measuring the store takes a pass over its key index, so a result serves several polls. */
const CONTENTS_AGE_MILLIS_MAX = 10000;

/** A poll goes on without a measurement that takes longer. */
const CONTENTS_WAIT_MILLIS = 1000;

/** The history survives a reload of the tab. */
let samples = JSON.parse(sessionStorage.getItem(HISTORY) ?? '[]');
let state = null;
let polledAt = 0;
let measurement = null;
let timer;
let polling = false;

/** The client URL at which this browser last reached each member, by ID. */
const reachedAt = new Map();

/**
 * The result of the latest poll, or null if there is no recent one. It has `own` (the status of the member that serves the console) and
 * `members`. If that member did not respond, `failure` is set, and the other fields are from an earlier poll.
 */
export function latest() {
  return Date.now() - polledAt < STATE_AGE_MILLIS_MAX ? state : null;
}

/** The names of the members that have a `figure`, if a running member lacks it; otherwise null. */
export function onlyOn(members, figure) {
  return members.every((member) => member.down || member[figure]) ? null
    : members.filter((member) => member[figure]).map(({name}) => name).join(', ') || 'no member';
}

/** The load, oldest first. Each sample says whether it was measured `onlyOn` some members. */
export function history() {
  return samples;
}

/** The members that the serving member cannot reach, if it has no leader; otherwise null. This needs no login. */
export async function outage() {
  const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
  const {hasLeader, peers, absences} = await scrape({signal});
  if (hasLeader !== 0) {
    return null;
  }
  const names = await get('names', {}, {signal});
  return [...peers].filter(([, connected]) => !connected).map(([id]) => ({name: names[id] || `member ${id}`, absentSeconds: absences.get(id) ?? 0}));
}

export function forgetCluster() {
  samples = [];
}

function isOutage() {
  return state !== null && Boolean(state.failure || !state.own.leader);
}

/** Polls at once, and then periodically. */
export async function refresh() {
  if (polling) {
    return;
  }
  clearTimeout(timer);
  const began = performance.now();
  if (!document.hidden) {
    polling = true;
    if (state !== null && latest() === null) {
      dispatchEvent(new Event('cluster'));
    }
    const wasOutage = isOutage();
    state = needsLogin() ? null : await poll().catch((failure) => failure.needsLogin ? null : {members: [], ...state, failure});
    polledAt = Date.now();
    polling = false;
    dispatchEvent(new Event('cluster'));
    if (wasOutage && state !== null && !isOutage()) {
      dispatchEvent(new Event('recovered'));
    }
  }
  timer = setTimeout(refresh, Math.max(PERIOD_MILLIS / 4, began + PERIOD_MILLIS - performance.now()));
}

async function poll() {
  const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
  const [own, list] = await Promise.all([
    call('maintenance/status', {}, {signal}),
    call('cluster/member/list', {linearizable: false}, {signal}),
  ]);
  const members = await Promise.all(list.members.map((member) => examine(member, own)));
  members.sort((one, other) => one.name.localeCompare(other.name, 'en', {numeric: true}));
  const {peers, absences} = members.find(({self}) => self)?.metrics ?? {};
  for (const member of members) {
    member.connected = peers?.get(hexId(member.id));
    member.absentSeconds = absences?.get(hexId(member.id)) ?? 0;
    // The browser may be unable to reach a healthy member, for example if it connects through a
    // port forward.
    member.down = !member.responds && (!member.connected || reachedAt.has(member.id));
  }
  record(members, own);
  const isShort = isFull(own) || members.some(({status}) => status && quotaUsed(status) >= QUOTA_WARNING);
  return {own, members, contents: isShort ? await contents(members.find(({self}) => self)?.metrics?.compactRevision) : null};
}

/** What fills the store; null if it has not been measured, as for a user who may not read all keys. A compaction outdates it. */
function contents(compactRevision) {
  if (measurement === null || measurement.compactRevision !== compactRevision || performance.now() - measurement.at > CONTENTS_AGE_MILLIS_MAX) {
    const options = {depth: 4, signal: AbortSignal.timeout(CONTENTS_AGE_MILLIS_MAX)};
    const found = footprint([prefixRange(new Uint8Array())], 1, 0x2f, options).catch(() => null);
    const former = measurement?.compactRevision === compactRevision ? state?.contents : null;
    measurement = {compactRevision, at: performance.now(), found, former};
  }
  return Promise.race([measurement.found, pause(CONTENTS_WAIT_MILLIS).then(() => measurement.former)]);
}

async function examine({ID: id, name = '', clientURLs: urls = [], isLearner: learner = false}, own) {
  const self = id === own.header.member_id;
  // The member that serves the console is reached at this origin, whatever it advertises.
  const candidates = self ? [''] : reachedAt.has(id) && urls.includes(reachedAt.get(id)) ? [reachedAt.get(id)] : urls;
  const found = await Promise.any(candidates.map((url) => ask(url, id, self ? own : null))).catch(() => null);
  if (found) {
    reachedAt.set(id, found.url);
  }
  const before = state?.members.find((member) => member.id === id)?.metrics;
  return {
    id, name: name || hexId(id), started: name !== '', urls, learner, self,
    leader: id === own.leader,
    responds: found !== null,
    ...found,
    load: found?.metrics?.at - before?.at < SCRAPE_AGE_MILLIS_MAX ? rates(before, found.metrics) : null,
  };
}

/** Queries one address of a member. A member that refuses the request still counts as running. */
async function ask(url, id, known) {
  const options = {member: url, signal: AbortSignal.timeout(TIMEOUT_MILLIS)};
  const [status, metrics, about] = await Promise.allSettled([
    known ?? call('maintenance/status', {}, options),
    scrape(options),
    get('member', {}, options),
  ]);
  if (status.reason && !(status.reason instanceof StoreError)) {
    throw status.reason;
  }
  // Through a port forward, an advertised address such as localhost may lead to another member.
  if (status.value && status.value.header.member_id !== id) {
    throw new Error(`${url} is another member`);
  }
  return {url, status: status.value, refusal: status.reason, metrics: metrics.value, about: about.value};
}

function record(members, own) {
  const loads = members.map(({load}) => load).filter(Boolean);
  const sample = {at: Date.now(), onlyOn: onlyOn(members, 'load'), bytes: Number(own.dbSizeInUse ?? 0)};
  for (const kind of loads.length ? ['reads', 'writes'] : []) {
    const all = sum(loads.map((load) => load[kind]));
    sample[kind] = count(all);
    sample[`${kind}Latency`] = mean(all);
  }
  samples = [...samples.filter(({at}) => sample.at - at < HISTORY_MILLIS), sample];
}

document.addEventListener('visibilitychange', refresh);
addEventListener('pagehide', () => sessionStorage.setItem(HISTORY, JSON.stringify(samples)));
