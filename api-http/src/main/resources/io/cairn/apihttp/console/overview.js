// The first page: whether the cluster is healthy, and what to do if it is not.

import {call, write} from './api.js';
import {chart} from './chart.js';
import {CERTIFICATE_DAYS_MIN, certificateDays, diagnose, lag, QUOTA_WARNING, quotaUsed, toneOf} from './diagnosis.js';
import {ask} from './dialog.js';
import {counted, duration, hexId, latency, number, percent, rounded, size} from './format.js';
import {count, percentile99} from './metrics.js';
import {history, latest, onlyOn, refresh} from './monitor.js';
import {badge, bar, button, el, facts, notice, quiet, table, update} from './page.js';
import {isRestricted, readable} from './ranges.js';
import {commandBox} from './shell.js';
import {countKeys} from './sizes.js';

const COUNT_MILLIS_MAX = 5000;

export function overviewPage(_, signal) {
  const health = el('section', {class: 'health', 'aria-label': 'Health', 'aria-live': 'polite'});
  const tiles = el('section', {class: 'tiles', 'aria-label': 'Summary'});
  const charts = el('section', {class: 'charts', 'aria-label': 'Load'});
  const members = el('section', {'aria-label': 'Members'});
  const about = el('section', {'aria-label': 'This member'});
  const plugins = el('div');
  const details = el('div', {}, tiles, charts, members, about, el('details', {}, el('summary', {}, 'Plugins'), plugins));
  let keys = null;
  const render = () => {
    const state = latest();
    const problems = state && diagnose(state);
    update(health, state === null ? quiet('Querying the members …') : problems.length ? problems.map(problemView) : healthyView(state));
    // Hide the details without a recent poll, because the old figures would look current.
    details.hidden = state === null || Boolean(state.failure);
    if (!details.hidden) {
      update(tiles, summary(state, keys));
      update(charts, load(history(), state.members));
      update(members, el('h2', {}, 'Members'), memberTable(state));
      update(about, aboutView(state));
      update(plugins, pluginTable(state));
    }
  };
  let counting = false;
  const recount = async () => {
    render();
    if (!counting) {
      counting = true;
      // The health section reports a member that does not respond, so a failed count only leaves its tile empty.
      const stop = AbortSignal.any([signal, AbortSignal.timeout(COUNT_MILLIS_MAX)]);
      keys = await readable().then(async (ranges) => ({count: await countKeys(ranges, stop), restricted: isRestricted(ranges)}))
        .catch(() => null);
      counting = false;
      render();
    }
  };
  addEventListener('cluster', recount, {signal});
  recount();
  return el('div', {}, el('h1', {class: 'unseen'}, 'Cluster'), health, details);
}

function healthyView({members}) {
  const running = members.length === 1 ? 'Its only member is running' : `All ${members.length} members are running`;
  const unchecked = members.filter(({status, metrics}) => !status || !metrics).map(({name}) => name);
  return el('div', {class: 'finding good', 'data-id': 'healthy'},
    el('h2', {}, 'The cluster is healthy'),
    el('p', {}, `${running}, and no alarm is raised.`,
      unchecked.length ? ` This browser cannot check the storage and the certificates of ${unchecked.join(', ')}.` : ''));
}

function problemView({tone, title, remedy, commands, links = [], alarm}) {
  return el('div', {class: `finding ${tone}`, 'data-id': title},
    el('h2', {}, title),
    el('p', {}, remedy.split(/(--[a-z-]+)/).map((part, at) => at % 2 ? el('code', {}, part) : part)),
    commands && commandBox(commands),
    el('div', {class: 'line'},
      alarm && button('Clear the alarm', () => clearAlarm(alarm)),
      links.map(([label, href]) => el('a', {href}, label))));
}

async function clearAlarm(kind) {
  const act = async () => {
    const {alarms = []} = await call('maintenance/alarm', {action: 'GET'}, {needsLeader: true});
    for (const {memberID, alarm} of alarms.filter((raised) => raised.alarm === kind)) {
      await write('maintenance/alarm', {action: 'DEACTIVATE', memberID, alarm});
    }
  };
  const text = 'The cluster accepts writes again. The alarm returns if its cause remains.';
  if (await ask(`Clear the alarm ${kind}`, [], 'Clear', {text, act, danger: kind !== 'NOSPACE'}) !== null) {
    notice('The alarm is cleared.');
    await refresh();
  }
}

function tile(label, value, detail, tone = '') {
  return el('div', {class: `panel tile ${tone}`},
    el('span', {class: 'quiet'}, label), el('strong', {}, value), el('div', {class: 'quiet'}, detail));
}

function summary({own, members}, keys) {
  const running = members.filter(({down}) => !down).length;
  const leader = members.find((member) => member.leader);
  const fullest = members.map(({status}) => status).filter(Boolean)
    .reduce((one, other) => quotaUsed(other) > quotaUsed(one) ? other : one, own);
  const days = Math.min(...members.map(certificateDays));
  const only = (figure) => onlyOn(members, figure) === null ? '' : `on ${onlyOn(members, figure)} only`;
  const scope = (figure) => el('div', {}, only(figure));
  return [
    tile('Members', `${running} of ${members.length} up`, leader ? `${leader.name} is the leader` : 'no leader',
      !leader ? 'critical' : running < members.length ? 'warning' : ''),
    tile('Storage', size(fullest.dbSizeInUse), [quota(fullest), scope('status')], quotaTone(fullest)),
    tile(keys?.restricted ? 'Keys that you may read' : 'Keys', keys ? number(keys.count) : '–',
      `revision ${own.header.revision}`),
    tile('Watchers', number(members.reduce((all, {metrics}) => all + (metrics?.watchers ?? 0), 0)), `open ${only('metrics') || 'on the members'}`),
    days === Infinity ? tile('Certificates', 'None', only('metrics') || 'TLS is not in use')
      : tile('Certificates', daysLeft(days), ['until the first one expires', scope('metrics')], certificateTone(days)),
  ];
}

function quotaTone(status) {
  return status.errors?.some((error) => error.includes('NOSPACE')) ? 'critical' : quotaUsed(status) >= QUOTA_WARNING ? 'warning' : '';
}

function quota(status) {
  const used = quotaUsed(status);
  const text = `${percent(used)} of the ${size(status.dbSizeQuota)} quota`;
  return used === null ? 'no quota' : [bar(used, text, quotaTone(status)), text];
}

function daysLeft(days) {
  return days <= 0 ? 'Expired' : days < 1 ? 'Under a day' : counted(Math.floor(days), 'day');
}

function certificateTone(days) {
  return days <= 0 ? 'critical' : days < CERTIFICATE_DAYS_MIN ? 'warning' : '';
}

function load(all, members) {
  const only = onlyOn(members, 'metrics');
  const scope = only === null ? '' : ` on ${only} only`;
  const samples = all.map((sample) => sample.onlyOn === only ? sample : {at: sample.at});
  return [
    chart(`Requests per second${scope}`, samples, [['Reads', 'reads'], ['Writes', 'writes']], {format: rounded, least: 2}),
    chart(`Mean latency${scope}`, samples, [['Reads', 'readsLatency'], ['Writes', 'writesLatency']], {format: latency, least: 0.001}),
    chart(members.length > 1 ? `Storage of ${members.find(({self}) => self)?.name ?? 'this member'}` : 'Storage', all, [['In use', 'bytes']],
      {format: size, least: 1024, base: 1024}),
  ];
}

function withDetail(value, detail) {
  return [value, el('div', {class: 'quiet detail'}, detail)];
}

function memberTable({own, members}) {
  return table(['Member', 'State', 'Reads/s', 'Writes/s', 'Storage', 'Lag', 'Certificate', 'Version'], members.map((member) => {
    const {status, about} = member;
    const days = certificateDays(member);
    return [
      withDetail([el('strong', {}, member.name), ' ', el('code', {class: 'quiet'}, hexId(member.id))], member.urls.join(' ')),
      memberState(member),
      requests(member.load?.reads),
      requests(member.load?.writes),
      status && withDetail(size(status.dbSizeInUse), `${size(status.dbSize)} on disk`),
      status && number(lag(status, own)),
      days === Infinity ? '' : el('span', {class: certificateTone(days)}, daysLeft(days)),
      status && withDetail(about?.version ?? '', `etcd API ${status.version}`),
    ];
  }), members.map(({id}) => id));
}

function memberState({down, started, refusal, status, leader, learner}) {
  if (down) {
    return badge(started ? 'Down' : 'Not started', 'critical');
  }
  const role = badge(leader ? 'Leader' : learner ? 'Learner' : status && !status.leader ? 'No leader' : 'Follower',
    status && !status.leader ? 'warning' : leader ? 'good' : '');
  return status ? role : withDetail(role, !refusal ? 'not reachable from this browser'
    : refusal.needsLogin ? 'does not know your session; log in again to see its figures' : refusal.message);
}

function requests(histogram) {
  if (!histogram) {
    return '';
  }
  const bound = percentile99(histogram);
  return withDetail(rounded(count(histogram)), count(histogram) > 0 && bound < Infinity ? `p99 ≤ ${latency(bound)}` : '');
}

/** A metric is a floating-point number, which rounds large revisions. */
function revisionOf(metric) {
  return `${Number.isSafeInteger(metric) ? '' : 'about '}revision ${BigInt(metric)}`;
}

/** Only the leader writes the archive, and knows its state. */
function archive(members) {
  const writer = members.find(({metrics}) => metrics?.archives === 1)?.metrics;
  if (!writer) {
    const leader = members.find((member) => member.leader);
    return leader?.metrics ? 'none; --archive-url turns on continuous backup'
      : leader ? `unknown, because this browser cannot query the leader, ${leader.name}` : 'unknown without a leader';
  }
  const {archiveRevision, archiveLag, archiveVerified} = writer;
  const behind = archiveLag < 1 ? 'under a second' : duration(Math.floor(archiveLag));
  const verified = archiveVerified > 0 ? `verified ${duration(Math.floor(Date.now() / 1000 - archiveVerified))} ago` : 'never verified';
  return archiveRevision > 0 ? `restores up to ${revisionOf(archiveRevision)}, ${behind} behind; ${verified}` : 'not restorable yet';
}

function comparison(members) {
  const at = Math.max(...members.map(({metrics}) => metrics?.foundEqual ?? 0));
  return at > 0 ? `found equal on all members ${duration(Math.floor(Date.now() / 1000 - at))} ago`
    : onlyOn(members, 'metrics') === null ? 'not yet found equal on all members' : 'unknown, because this browser cannot query all members';
}

function pluginTable({members}) {
  const parts = members.find(({self}) => self)?.about?.parts ?? [];
  return table(['Plugin', 'Kind', 'Version', 'Description'], parts.map((part) =>
    [el('strong', {}, part.name), part.kind, part.version, el('span', {class: 'quiet'}, part.summary)]));
}

function aboutView({own, members}) {
  const {about, metrics} = members.find(({self}) => self) ?? {};
  const checks = Object.entries(about?.checks ?? {}).map(([check, problems]) =>
    badge(`${check}: ${problems.length ? counted(problems.length, 'problem') : 'ok'}`, toneOf(problems)));
  const compacted = metrics?.compactRevision;
  return [
    el('h2', {}, 'Details'),
    el('div', {class: 'panel'}, facts([
      ['Cluster ID', el('code', {}, hexId(own.header.cluster_id))],
      ['Term', own.raftTerm],
      ['History', compacted > 0 ? `from ${revisionOf(compacted)}` : metrics ? 'never compacted' : 'unknown'],
      ...(members.length > 1 ? [['Keys and history', comparison(members)]] : []),
      ['Archive', archive(members)],
      ...(about ? [['Cairn', about.version], ['Java', about.java]] : []),
      ...(checks.length ? [['Health checks', el('div', {class: 'line'}, checks)]] : []),
    ])),
  ];
}
