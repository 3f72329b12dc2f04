// Reads the figures that the console needs from a member's Prometheus metrics.

import {metrics} from './api.js';

const GAUGES = {
  indexBytes: 'cairn_index_bytes',
  indexLimit: 'cairn_index_limit_bytes',
  files: 'process_open_fds',
  filesLimit: 'process_max_fds',
  needsMajority: 'cairn_consensus_needs_majority',
  hasLeader: 'etcd_server_has_leader',
  watchers: 'etcd_debugging_mvcc_watcher_total',
  compactRevision: 'etcd_debugging_mvcc_compact_revision',
  foundEqual: 'cairn_members_equal_timestamp_seconds',
  archives: 'cairn_archive_active',
  archiveLag: 'cairn_archive_lag_seconds',
  archiveRevision: 'cairn_archive_revision',
  archiveVerified: 'cairn_archive_verified_timestamp_seconds',
};
const REQUESTS = 'etcd_server_request_duration_seconds';
const SYNCS = 'etcd_disk_wal_fsync_duration_seconds';
const EXCHANGES = 'cairn_journal_exchange_duration_seconds';
const CERTIFICATES = 'cairn_tls_certificate_days_left';
const PEERS = 'etcd_network_active_peers';
const ABSENCES = 'cairn_peer_disconnected_seconds';
const REFUSED = 'cairn_refused_prefix';
const READS = ['Range', 'ReadonlyTxn'];
const HISTOGRAMS = ['reads', 'writes', 'syncs', 'exchanges'];
const LOG_HISTOGRAMS = {[SYNCS]: 'syncs', [EXCHANGES]: 'exchanges'};

const NAMES = [...Object.values(GAUGES), REQUESTS, SYNCS, EXCHANGES, CERTIFICATES, PEERS, ABSENCES, REFUSED];
const SAMPLE = new RegExp(`^(${NAMES.join('|')})(_bucket|_sum)?(?:\\{(.*)\\})? (\\S+)$`, 'gm');

/**
 * Scrapes a member.
 * @returns the gauges; the `HISTOGRAMS`; the days left of `certificates` by role; the limits that have `refused` puts; and whether
 *     each of the `peers` is connected, and the seconds of their `absences`, by hexadecimal ID
 */
export async function scrape(options) {
  const text = await metrics(options);
  const histograms = Object.fromEntries(HISTOGRAMS.map((kind) => [kind, empty()]));
  const found = {at: performance.now(), ...histograms, refused: [], certificates: new Map(), peers: new Map(), absences: new Map()};
  for (const [, name, suffix, labels = '', written] of text.matchAll(SAMPLE)) {
    const label = (wanted) => labels.match(String.raw`(?:^|,)${wanted}="((?:[^"\\]|\\.)*)"`)?.[1].replace(/\\(.)/g, '$1');
    const value = Number(written);
    if (name === CERTIFICATES) {
      found.certificates.set(label('role'), value);
    } else if (name === REFUSED) {
      found.refused.push(...value > 0 ? [label('limit')] : []);
    } else if (name === PEERS) {
      found.peers.set(label('Remote'), value > 0);
    } else if (name === ABSENCES) {
      found.absences.set(label('Remote'), value);
    } else if (suffix) {
      const histogram = found[LOG_HISTOGRAMS[name] ?? (READS.includes(label('type')) ? 'reads' : 'writes')];
      if (suffix === '_sum') {
        histogram.seconds += value;
      } else {
        add(histogram, label('le') === '+Inf' ? Infinity : Number(label('le')), value);
      }
    } else {
      found[Object.keys(GAUGES).find((key) => GAUGES[key] === name)] = value;
    }
  }
  return found;
}

/** A histogram has the sum of its durations, and a cumulative count for each upper bound. */
function empty() {
  return {seconds: 0, buckets: new Map()};
}

function add({buckets}, bound, value) {
  buckets.set(bound, (buckets.get(bound) ?? 0) + value);
}

/** The histograms per second between two scrapes; null if there is only one, or the member has restarted in between. */
export function rates(from, to) {
  if (!from || !to || HISTOGRAMS.some((kind) => count(to[kind]) < count(from[kind]))) {
    return null;
  }
  const seconds = (to.at - from.at) / 1000;
  return Object.fromEntries(HISTOGRAMS.map((kind) => [kind, {
    seconds: (to[kind].seconds - from[kind].seconds) / seconds,
    buckets: new Map(Array.from(to[kind].buckets, ([bound, value]) => [bound, (value - (from[kind].buckets.get(bound) ?? 0)) / seconds])),
  }]));
}

export function sum(histograms) {
  const all = empty();
  for (const {seconds, buckets} of histograms) {
    all.seconds += seconds;
    buckets.forEach((value, bound) => add(all, bound, value));
  }
  return all;
}

export function count({buckets}) {
  return buckets.get(Infinity) ?? 0;
}

/** The mean duration in seconds; null if the histogram is empty. */
export function mean(histogram) {
  return count(histogram) === 0 ? null : histogram.seconds / count(histogram);
}

/** The upper bound of the bucket that contains the 99th percentile, which may be Infinity. */
export function percentile99(histogram) {
  const bounds = [...histogram.buckets.keys()].sort((one, other) => one - other);
  return bounds.find((bound) => histogram.buckets.get(bound) >= count(histogram) * 0.99);
}
