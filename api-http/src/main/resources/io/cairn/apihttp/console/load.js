// The Load page: the busiest clients, prefixes and keys of the cluster, and the watchers that lag.
import {choice, keyLink, remember} from './address.js';
import {inspect} from './api.js';
import {fromBase64, showName} from './bytes.js';
import {counted, duration, latency, number, percent, size} from './format.js';
import {bar, el, quiet, table} from './page.js';
import {reading} from './reading.js';

const REFRESH_MILLIS = 3000;
const ROWS = 6;

/** Each order with the figure that it compares. */
const ORDERS = {Bytes: 'bytes', Requests: 'requests', Time: 'nanos'};
const PERIODS = {'1 minute': 60, '5 minutes': 300, '10 seconds': 10};

export function loadPage(_, signal) {
  const choose = (option) => {
    remember(signal, option);
    refresh();
  };
  const order = choice('order', Object.keys(ORDERS), choose);
  const period = choice('period', Object.keys(PERIODS), choose);
  const load = async (stop) => {
    const chosen = order.value;
    return render(await inspect('Top', {seconds: PERIODS[period.value], order: chosen.toUpperCase(), limit: ROWS}, {signal: stop}), chosen);
  };
  const {element, refresh} = reading(signal, load, {
    periodMillis: () => REFRESH_MILLIS,
    explain: ({denied, message}) => denied ? 'Only users with the role root may see the load.' : message,
  });
  return el('div', {class: 'load'},
      el('div', {class: 'line'}, el('h1', {}, 'Load'), el('span', {class: 'space'}), el('label', {}, 'Last', period), el('label', {}, 'Sort by', order)),
      element);
}

function render(load, order) {
  const {total, silent_members: silent, lagging_watchers: lagging} = load;
  const ranking = (title, subject, rows, name) => rows.length === 0 ? [] : [
    el('h2', {}, title),
    table([subject, 'Kind', 'Share', 'Requests', 'Failed', 'Bytes', 'Time'], rows.map((row) => {
      const {requests, failures, bytes, nanos} = row.cost;
      const share = row.cost[ORDERS[order]] / (total[ORDERS[order]] || 1);
      return [name(row), row.kind, bar(share, percent(share)), number(requests), number(failures), size(bytes), latency(nanos / 1e9)];
    })),
  ];
  return [
    el('p', {}, el('strong', {}, counted(total.requests, 'request')),
        ` and ${size(total.bytes)} in ${duration(load.millis / 1000)} on ${load.members.join(', ')}`),
    silent.length ? el('p', {class: 'bad'}, `Not included: ${silent.join(', ')} (down or starting)`) : null,
    ranking('Clients', 'Client', load.clients, client),
    ranking('Connections', 'Connection and prefix', load.connections, (row) => [client(row), ' ', key(row, '')]),
    ranking('Prefixes', 'Prefix', load.prefixes, (row) => key(row, 'all keys')),
    ranking('Keys', 'Key', load.keys, key),
    el('h2', {}, 'Watchers that lag'),
    lagging.length === 0 ? quiet('No watcher lags.') : table(['Client', 'Key', 'Member', 'Revisions', 'Time'], lagging.map((lag) =>
      [client(lag), key(lag), lag.member, number(lag.revisions), lag.age_millis < 0 ? 'unknown' : duration(lag.age_millis / 1000)])),
  ];
}

function client({user, address}) {
  return el('span', {class: 'key'}, user && `${showName(user)}@`, address || 'local socket');
}

function key(row, otherwise) {
  return row.key ? keyLink(fromBase64(row.key), {exact: false}) : otherwise;
}
