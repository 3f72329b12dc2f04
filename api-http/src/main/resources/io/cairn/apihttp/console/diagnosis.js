// Derives the cluster's problems, and their remedies, from the result of a poll.

import {keyAddress} from './address.js';
import {StoreError} from './api.js';
import {show, startsWith} from './bytes.js';
import {counted, duration, hexId, latency, percent, size} from './format.js';
import {mean} from './metrics.js';
import {connection} from './shell.js';

/** The console warns about the quota earlier than the alert rules do. The other thresholds match those rules. */
export const QUOTA_WARNING = 0.8;
export const CERTIFICATE_DAYS_MIN = 14;
const LIMIT_WARNING = 0.9;
const SYNC_SECONDS_MAX = 0.5;
const LAG_ENTRIES_MAX = 10000;

/** A member that has been down for less time is probably restarting, so the console does not offer to remove it. */
const REMOVAL_SECONDS_MIN = 600;

/** The options that name the certificate of each role. */
const CERTIFICATE_OPTIONS = {
  'client listener': '--cert-file and --key-file',
  'peer listener': '--peer-cert-file and --peer-key-file',
  'peer connections': '--peer-client-cert-file and --peer-client-key-file, or else --peer-cert-file and --peer-key-file',
};

/**
 * The problems, the critical ones first. Each has a `tone`, a `title` and a `remedy`. It may have `commands` that carry out the
 * remedy, `links`, and an `alarm` that the user can clear.
 */
export function diagnose(state) {
  if (state.failure) {
    return [unreachable(state)];
  }
  const problems = [
    leadership(state),
    ...alarms(state),
    ...refusals(state),
    ...state.members.flatMap((member) => member.down ? down(member, state) : ofRunning(member, state)),
  ].filter(Boolean);
  return ['critical', 'warning'].flatMap((tone) => problems.filter((problem) => problem.tone === tone));
}

/** Summarizes the problems in a tone and a word or two. */
export function verdict(problems) {
  return problems.length === 0 ? {tone: 'good', label: 'Healthy'} : {tone: problems[0].tone, label: counted(problems.length, 'problem')};
}

/** The tone for the problems that a plugin's health check reports. */
export function toneOf(problems) {
  return problems.length === 0 ? 'good' : problems.some(({severity}) => severity === 'FAILURE') ? 'critical' : 'warning';
}

/** The used fraction of a member's quota; null if it has none. */
export function quotaUsed({dbSizeInUse = 0, dbSizeQuota = 0}) {
  return Number(dbSizeQuota) > 0 && Number(dbSizeQuota) < 2 ** 62 ? Number(dbSizeInUse) / Number(dbSizeQuota) : null;
}

/** The number of committed entries that a member has not applied. */
export function lag({raftAppliedIndex = 0}, own) {
  return Math.max(0, Number(own.raftIndex ?? 0) - Number(raftAppliedIndex));
}

/** The days until the first of a member's certificates expires; Infinity if it has none. */
export function certificateDays(member) {
  return Math.min(...member.metrics?.certificates.values() ?? []);
}

/** Says how long a member has been disconnected. Whole minutes keep screen readers from repeating the text at each poll. */
export function absence({absentSeconds}) {
  const length = absentSeconds < 60 ? 'under a minute' : duration(absentSeconds - absentSeconds % 60);
  return absentSeconds > 0 ? `The connection has been down for ${length}. ` : '';
}

function etcdctl(command) {
  return `etcdctl ${command} ${connection()}`;
}

/** The number of voters that must run; null if the consensus engine needs no majority. */
function majority({members}) {
  const needed = members.find(({self}) => self)?.metrics?.needsMajority !== 0;
  return needed ? Math.floor(members.filter(({learner}) => !learner).length / 2) + 1 : null;
}

function runningVoters({members}) {
  return members.filter((member) => !member.learner && !member.down).length;
}

function names(members) {
  return new Intl.ListFormat('en').format(members.map(({name}) => name));
}

function unreachable({failure, members}) {
  const others = members.filter(({self}) => !self);
  return {
    tone: 'critical',
    title: `${members.find(({self}) => self)?.name ?? 'The member'}, which serves this console, cannot be queried`,
    remedy: failure.message + (failure instanceof StoreError ? '' : ' Check that its process is running, and read its log.')
      + (others.length ? ' Other members serve the same console:' : ''),
    links: others.flatMap(({name, urls}) => urls.filter((url) => /^https?:/.test(url)).map((url) => [name, `${url}/console/`])),
  };
}

function leadership(state) {
  const hasLeader = Boolean(state.own.leader);
  const lost = state.members.filter((member) => member.down && !member.learner);
  // If there is a leader, the members connected to it are running, even if this browser cannot reach them.
  if (runningVoters(state) < (majority(state) ?? 0) && (!hasLeader || !lost.some(({connected}) => connected))) {
    return {
      tone: 'critical',
      title: 'The majority is lost: the cluster accepts no writes',
      remedy: `Writes need ${majority(state)} voting members, but ${names(lost)} ${lost.length === 1 ? 'is' : 'are'} down or cut off. `
        + 'Start them or repair the network, and the cluster resumes by itself. Only if they are gone for good, restart one '
        + 'remaining member with --force-new-cluster. That discards the writes that only the lost members had.',
    };
  }
  return !hasLeader && {
    tone: 'critical',
    title: 'This member has no leader and accepts no writes',
    remedy: majority(state) === null
      ? 'A new leader takes over within seconds. If none does, the health checks and the logs of the members name the cause.'
      : 'An election takes a few seconds. If it lasts longer, check that the members reach each other at their peer URLs.',
  };
}

export function isFull(own) {
  return own.errors?.some((error) => error.includes('NOSPACE'));
}

/** Names what fills the store, and the remedy that fits. */
function freeSpace({own, contents}, lastStep) {
  const {total, largest = []} = contents ?? {};
  // The deepest entry that still holds most of the largest one says the most.
  const cause = largest.reduce((outer, inner) => startsWith(inner.key, outer.key) && 2 * inner.amount > largest[0].amount ? inner : outer, largest[0]);
  const all = total?.bytes + total?.history;
  return {
    remedy: (cause ? `${percent(total.history / all)} of the data is history, and ${show(cause.key)} takes ${percent(cause.amount / all)}. ` : '') +
        (total?.history > total?.bytes ? 'Discard the history with this command, and set or shorten --auto-compaction-retention. '
          : 'Delete the keys that you do not need, and discard the history with this command. ') +
        'Without the history, an undo needs a backup. ' +
        `If you need all the data, restart the members one at a time with a larger --quota-backend-bytes instead. ${lastStep}`,
    commands: [etcdctl(`compact --physical ${own.header.revision} --command-timeout=10m`)],
    links: [...cause ? [[show(cause.key), keyAddress(cause.key)]] : [], ['Find the largest folders', '#keys']],
  };
}

/** A full store raises the alarm, but only the user clears it. */
function noSpace(state, where) {
  const measured = state.members.filter(({status}) => status);
  const fullest = Math.max(0, ...measured.map(({status}) => quotaUsed(status)));
  const unknown = state.members.filter(({status}) => !status);
  return fullest >= QUOTA_WARNING ? {
    title: `The storage quota is full on ${where}: the cluster accepts only reads and deletions`,
    ...freeSpace(state, 'Then clear the alarm.'),
  } : {
    title: 'The alarm NOSPACE is still raised: the cluster accepts only reads and deletions',
    remedy: `There is space again: ${percent(fullest)} of the quota is in use`
      + `${unknown.length ? `, though this browser cannot check ${names(unknown)}` : ''}. Clear the alarm.`,
  };
}

/** A migration raises CORRUPT for an ID that no member has, and marks it in bits 16 to 31. */
function isFence([, id = '0', kind], members) {
  return kind === 'CORRUPT' && ((BigInt(id) >> 16n) & 0xffffn) === 0xfe0cn && !members.some((member) => member.id === id);
}

/** A status lists alarms in the form `memberID:5 alarm:NOSPACE`. */
function alarms(state) {
  const {own, members} = state;
  const raised = (own.errors ?? []).map((error) => error.match(/^(?:memberID:(\d+) )?alarm:(\w+)/)).filter(Boolean);
  if (raised.some((alarm) => isFence(alarm, members))) {
    // No alarm is offered for clearing, because both clusters would then accept writes.
    return [{
      tone: 'critical',
      title: 'A migration has blocked writes to this cluster',
      remedy: 'Its CORRUPT alarm does not mean that data is damaged. If clients have moved to another cluster, stop this one and '
        + 'leave the alarm. Run "etcdctl alarm disarm" only if this is the cluster that they are to use.',
    }];
  }
  return [...new Set(raised.map(([, , kind]) => kind))].map((alarm) => {
    const where = names(raised.filter(([, , kind]) => kind === alarm)
      .map(([, id = '0']) => members.find((member) => member.id === id) ?? {name: hexId(id)}));
    const problem = {tone: 'critical', alarm};
    if (raised.some(([, id = '0', kind]) => kind === alarm && kind === 'CORRUPT' && id === '0')) {
      return {
        ...problem,
        title: 'The members have different data, and no majority agrees: the cluster serves no keys',
        remedy: 'Start the members that are down. If all are running, decide whose data to keep, stop all members, and start that one '
          + 'with --force-new-cluster. Do not just clear the alarm, or the members serve different data.',
      };
    }
    return alarm === 'NOSPACE' ? {...problem, ...noSpace(state, where)} : {
      ...problem,
      title: alarm === 'CORRUPT' ? `The data of ${where} differs from that of the other members`
        : `The alarm ${alarm} is raised on ${where}`,
      remedy: 'The cluster accepts no writes. Remove the member, add it again with an empty data directory, and clear the alarm.',
    };
  });
}

/** Several members usually reach the same limit. */
function refusals(state) {
  const refused = isFull(state.own) ? [] : state.members.flatMap(({metrics}) => metrics?.refused ?? []);
  return [...new Set(refused)].map((limit) => ({
    tone: 'critical',
    title: `The ${limit === 'quota' ? 'storage quota' : 'limit of the key index'} has refused puts below the largest prefixes`,
    remedy: 'Smaller prefixes go on, and writes resume when space returns. Stop the client that fills the store, delete its keys, and compact. '
      + 'This notice stays for two minutes after the last refusal.',
    links: [['Find the largest folders', '#keys']],
  }));
}

function down(member, state) {
  const spare = majority(state) === null || member.learner ? null : runningVoters(state) - majority(state);
  if (spare !== null && spare < 0 && leadership(state)) {
    // Report nothing here. The problem "majority lost" already names this member, and a member
    // cannot be removed without a majority.
    return [];
  }
  const mayBeGone = member.absentSeconds >= REMOVAL_SECONDS_MIN;
  return {
    tone: 'warning',
    title: member.started ? `${member.name} is down` : `Member ${member.name} was added but has not started`,
    remedy: (member.started ? `It does not respond at ${member.urls.join(' or ')}. ${absence(member)}` : '')
      + (spare === 0 ? 'The cluster works, but one more failure will stop it. ' : '')
      + 'Start the member, or check its log and its network. '
      + (mayBeGone ? 'Only if it is gone for good, remove it and add a replacement:' : 'This command shows when it is back:'),
    commands: [etcdctl(mayBeGone ? `member remove ${hexId(member.id)}` : 'endpoint health --cluster')],
  };
}

function ofRunning(member, state) {
  const {own} = state;
  const {name, status, metrics, load, about} = member;
  const used = status ? quotaUsed(status) : null;
  const index = metrics?.indexBytes / metrics?.indexLimit;
  // The lack of a leader or a majority is a problem of its own, and explains why a member cannot serve.
  const checks = Object.entries(about?.checks ?? {}).filter(([check]) => !leadership(state) || check !== 'linearizable_read');
  return [
    used >= QUOTA_WARNING && !isFull(own) && {
      tone: 'warning',
      title: `${name} uses ${percent(used)} of its storage quota`,
      ...freeSpace(state, `At ${size(status.dbSizeQuota)} the cluster refuses puts below its largest prefixes.`),
    },
    metrics?.indexLimit > 0 && index >= LIMIT_WARNING && {
      tone: index >= 1 ? 'critical' : 'warning',
      title: `${name} uses ${percent(index)} of the memory for its key index`,
      remedy: 'At the limit the cluster refuses puts. Delete keys and compact the history, or raise --index-memory-limit.',
      commands: [etcdctl(`compact --physical ${own.header.revision}`)],
    },
    certificate(member),
    status && lag(status, own) > LAG_ENTRIES_MAX && {
      tone: 'warning',
      title: `${name} lags behind the cluster`,
      remedy: 'This is normal for a while after a start. If the lag does not shrink, check the disk, CPU and network of the member.',
    },
    load && mean(load.syncs) > SYNC_SECONDS_MAX && {
      tone: 'warning',
      title: `The disk of ${name} is slow`,
      remedy: `A sync of the log takes ${latency(mean(load.syncs))}. `
        + 'Move other load off the disk, or put the log on a faster one with --wal-dir.',
    },
    load && mean(load.exchanges) > SYNC_SECONDS_MAX && {
      tone: 'warning',
      title: `The database of ${name} is slow`,
      remedy: `A transaction in PostgreSQL takes ${latency(mean(load.exchanges))}. `
        + 'Check the disk of the database, its synchronous standbys, its open transactions and the network.',
    },
    metrics?.filesLimit > 0 && metrics.files / metrics.filesLimit >= LIMIT_WARNING && {
      tone: 'warning',
      title: `${name} is running out of file descriptors`,
      remedy: 'New clients will have to wait. Raise the limit of open files, or close unused connections.',
    },
    ...checks.flatMap(([check, problems]) => problems.map((problem) =>
      ({tone: toneOf([problem]), title: `${check} on ${name}: ${problem.what}`, remedy: problem.remedy}))),
  ];
}

function certificate(member) {
  const days = certificateDays(member);
  if (days >= CERTIFICATE_DAYS_MIN) {
    return null;
  }
  const [role] = [...member.metrics.certificates].find(([, left]) => left === days);
  const when = days <= 0 ? 'has expired'
    : `expires in ${days >= 1 ? counted(Math.floor(days), 'day') : duration(Math.ceil(days * 24) * 3600)}`;
  return {
    tone: days <= 0 ? 'critical' : 'warning',
    title: `A certificate of ${member.name} ${when}`,
    remedy: `Renew the certificate of the ${role} by replacing the files of ${CERTIFICATE_OPTIONS[role] ?? 'its options'}. `
      + 'The member reloads them without a restart. If it generated the certificate itself, restart it after the expiry.',
  };
}
