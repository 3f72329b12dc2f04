// The Undo page: the changes of a prefix, a preview of taking one back, and its result. The member plans and writes.
//
// The options of the URL select the keys and revisions. `run` names the member's record of the writes, and `started` shows the
// writes in place of their preview. A run that `reverses` another has the same selection, and counts its `reversals`.
import {addressOf, go, here, keyLink, remember} from './address.js';
import {inspect, user, writing} from './api.js';
import {fromBase64, read, readName, show, showName, toBase64} from './bytes.js';
import {counted, number, parseRevision, parseSpan, parseTime, span, timeOf} from './format.js';
import {button, el, form, notice, pause, quiet, table} from './page.js';
import {inspected, prefixRange} from './ranges.js';
import {reading} from './reading.js';
import {commandBox, connection, quoted} from './shell.js';
import {drawing} from './surroundings.js';

const BURSTS = 10;
const KEYS_SHOWN = 20;
const FOLDERS_SHOWN = 50;
const MARGIN_MILLIS = 50;
const POLL_MILLIS = 300;
const RUNS_MILLIS = 3000;
const WRITES = ['restore', 'revert', 'remove'];
const STATES = {RUNNING: 'Writing', STOPPED: 'Stopped', INCOMPLETE: 'Incomplete', FINISHED: 'Finished'};
const UNMARK = '; to keep one, revert it to the revision before its mark';

/** The headings that differ from those of `cairnutl undo`, which name its options. */
const HEADINGS = {
  kept_changed: () => 'Changed keys that are kept',
  kept_new: () => 'New keys that are kept',
  missed: () => 'Not restored, because they were created after that state; undo their deletion instead',
  outdated: () => 'Warning: these had a newer value when they were deleted; undo their deletion instead',
  still_terminating: (heading) => heading + UNMARK,
  uninstalled: (heading) => heading + UNMARK,
  terminating: (heading) => `${heading}; use an earlier state, or cairnutl undo with the archive`,
};

export function undoPage(subject, signal) {
  const {options} = here();
  const result = el('div');
  // A preview must not outlive the choices from which it was made.
  const input = (name, properties) => el('input', {name, value: options[name], oninput: () => result.querySelector('.preview')?.remove(), ...properties});
  const box = (name) => input(name, {type: 'checkbox', checked: Boolean(options[name])});
  const prefix = input('prefix', {type: 'search', value: subject, placeholder: 'Prefix (empty for all keys)', 'aria-label': 'Prefix'});
  const filters = ['only', 'except', 'namespace'].map((name) => input(name, {size: 14, placeholder: name === 'namespace' ? 'Of Kubernetes' : 'Text in the key'}));
  const deleted = input('deleted', {required: true, placeholder: '7, or 7-9', class: 'revisions'});
  const point = input('point', {required: true, placeholder: 'Revision, or 2026-12-26 14:05', size: 28});
  const until = input('until', {placeholder: 'Newest', class: 'revision'});
  const [revert, remove] = ['revert', 'remove'].map(box);
  const open = (more) => go(addressOf('undo', prefix.value, {...Object.fromEntries(filters.map(({name, value}) => [name, value])), ...more}));
  const restore = (first, last) => open({deleted: span(first, last)});
  const goBack = (revision, last, reverts = revert.checked) => open({point: revision, until: last, revert: reverts, remove: remove.checked});
  const before = (revision) => String(BigInt(revision) - 1n);
  const changes = reading(signal, (stop) => recent(read(subject), restore, (first, last) => goBack(before(first), last, true), stop), {explain});
  const runs = reading(signal, runTable, {periodMillis: () => RUNS_MILLIS, waiting: '', explain: ({message}) => `Your undos cannot be listed. ${message}`});
  if (options.started) {
    filled(result, signal, () => follow(subject, options, result, signal)).then(() => [changes, runs].forEach(({refresh}) => refresh()));
  } else if (options.deleted || options.point) {
    result.append(quiet('Comparing …'));
    filled(result, signal, () => preview(subject, options, options.deleted ? restore : (first, last) => goBack(before(first), last), signal))
      .then(() => result.scrollIntoView({block: 'nearest'}));
  }
  const submitSpan = () => open({deleted: parseSpan(deleted.value) ?? refuse('Enter a revision or a range, such as 7 or 7-9.')});
  const submitPoint = async () => goBack(await revisionOf(point.value, signal), until.value.trim() && await revisionOf(until.value, signal));
  return el('div', {class: 'undo'},
    el('h1', {}, 'Undo'),
    form(() => open({}), {class: 'line'}, prefix, el('button', {}, 'List changes')),
    el('div', {class: 'line'}, ['Only', 'Except', 'Namespace'].map((label, at) => el('label', {}, label, filters[at]))),
    form(submitSpan, {class: 'line'}, el('label', {}, 'Deleted at revision', deleted), el('button', {}, 'Preview')),
    form(submitPoint, {class: 'line'},
      el('label', {}, 'Or back to', point), el('label', {}, 'Changes until', until),
      el('label', {}, revert, 'Also revert changed keys'), el('label', {}, remove, 'Also remove new keys'), el('button', {}, 'Preview')),
    result,
    runs.element,
    changes.element);
}

function refuse(message) {
  throw new Error(message);
}

function explain({denied, message}) {
  return denied ? `An undo needs permission to read all keys with the prefix. Enter a prefix that ${showName(user())} may read.`
    : message + (/\s--/.test(message) ? ' (options of cairnutl undo)' : '');
}

/** Fills a place with the elements that `load` returns, or with its error. */
async function filled(place, signal, load) {
  try {
    place.replaceChildren(...await load());
  } catch (error) {
    if (!signal.aborted) {
      place.replaceChildren(el('p', {class: 'line bad'}, explain(error), error.isOutage ? button('Try again', () => go(location.hash)) : null));
    }
  }
}

function question(subject, options, apply) {
  const {only = '', except = '', namespace = '', deleted = '', point = 0, until = 0, run = '', reverses = ''} = options;
  return {
    prefix: toBase64(read(subject)), only: readName(only), except: readName(except), namespace: namespace.trim(), deleted,
    revision: point, until, run, reverses, apply, revert_changed: Boolean(options.revert), remove_new: Boolean(options.remove),
  };
}

/** The runs that the member keeps for the user, newest first, each with the `subject` and the `options` of its address. */
async function listRuns(signal) {
  return (await inspect('Undos', {}, {signal})).map(({question: asked, reversals, ...run}) => ({
    ...run,
    subject: show(fromBase64(asked.prefix)),
    options: {
      only: showName(asked.only), except: showName(asked.except), namespace: asked.namespace, deleted: asked.deleted, point: asked.revision,
      until: asked.until, revert: asked.revert_changed, remove: asked.remove_new, run: asked.run, reverses: asked.reverses, reversals,
    },
  }));
}

async function runTable(signal) {
  const runs = await listRuns(signal);
  return runs.length === 0 ? null : [
    el('h2', {}, 'Your undos on this member'),
    table(['Run', 'Prefix', 'Started', 'State', 'Written'], runs.map(({subject, options, age_millis: age, state, written}) => [
      el('a', {href: addressOf('undo', subject, {...options, started: true})}, titleOf(options)),
      subject ? el('span', {class: 'key'}, subject) : 'all keys', timeOf(age), STATES[state], counted(written, 'key'),
    ]), runs.map(({options}) => options.run)),
  ];
}

function titleOf({deleted, point, until, reversals = 0}) {
  const kind = Number(reversals) === 0 ? '' : reversals % 2 ? 'reversal of the ' : 'repetition of the ';
  return `${kind}undo of the ${deleted ? `deletions at ${deleted}` : `changes after revision ${point} until ${until}`}`;
}

/** The options of a preview that takes back the writes of a run. */
function reversalOf(options) {
  return {...options, started: false, run: undefined, reverses: options.run, reversals: Number(options.reversals ?? 0) + 1};
}

/** Starts or continues the writes. The member ignores a second request while they run. */
async function start(subject, options) {
  const shown = location.hash;
  await writing((signal) => inspect('Undo', question(subject, options, true), {signal, needsLeader: true}));
  if (location.hash === shown) {
    go(addressOf('undo', subject, {...options, started: true}));
  }
}

/** The user's last run with the same selection, if that is a reversal. */
async function findReversal(subject, options, signal) {
  const selection = (prefix, {only, except, namespace, deleted, point, until, revert, remove}) =>
    addressOf('undo', show(read(prefix)), {only, except, namespace, deleted, point, until, revert, remove});
  const last = (await listRuns(signal)).find((run) => selection(run.subject, run.options) === selection(subject, options));
  return last?.options.reversals % 2 ? last : null;
}

async function preview(subject, given, select, signal) {
  const plan = await inspect('Undo', question(subject, given, false), {signal, needsLeader: true});
  // With a fixed end, the writes cannot include a change that the preview has not shown.
  const pinned = {until: given.deleted ? undefined : given.until || plan.until, run: given.run ?? crypto.getRandomValues(new Uint32Array(2)).join('-')};
  const options = {...given, ...pinned};
  const has = (outcome) => plan.outcomes.some(({name}) => name === outcome);
  const due = plan.outcomes.filter(({name}) => WRITES.includes(name)).reduce((all, {count}) => all + count, 0);
  // After a reversal, the keys count as changed. Only its record shows that nobody else has changed them.
  const reversal = due === 0 && has('conflict') && !options.reverses && await findReversal(subject, options, signal);
  if (reversal) {
    return preview(subject, {...reversalOf(reversal.options), until: options.until}, select, signal);
  }
  remember(signal, options);
  const picture = plan.drawing && drawing(plan.drawing, Boolean(options.revert || options.remove), select);
  const nothing = `There is nothing to write.${has('conflict') ? ' To take back a later change of these keys, choose it below.' : ''}`;
  return [el('div', {class: 'preview'}, outcomes(`Preview: ${titleOf(options)}`, plan, picture, due === 0 ? nothing : [
    button(`Write ${counted(due, 'key')}`, () => start(subject, options), {class: 'main'}),
    el('span', {class: 'quiet'}, 'The keys are written one by one, not atomically. Keys that change meanwhile are skipped.'),
    plan.has_kubernetes_objects ? el('strong', {}, 'Stop kube-controller-manager while you write, or it deletes objects whose owner is missing.') : null,
  ]))];
}

/** Shows the progress of the writes in `place`, and returns the elements of their result. */
async function follow(subject, options, place, signal) {
  const goesOn = () => notice('The undo goes on. The Undo page has a link to its result.');
  let state = {written: 0};
  while (!state.outcomes) {
    try {
      state = await inspect('UndoRun', {run: options.run}, {signal});
      if (!state.outcomes) {
        signal.addEventListener('abort', goesOn);
        place.replaceChildren(quiet(`Writing: ${counted(state.written, 'key')} so far. The member goes on if you leave this page.`));
      }
    } catch (error) {
      if (error.forgotten) {
        signal.removeEventListener('abort', goesOn);
        return [el('p', {class: 'bad'}, `The writes may be incomplete. ${error.message} `, options.reverses ? 'Check the changes below.'
          : el('a', {href: addressOf('undo', subject, {...options, started: false})}, 'Preview again to write the rest.'))];
      }
      if (signal.aborted || error.isRefusal) {
        throw error;
      }
      place.replaceChildren(el('p', {class: 'bad'}, `The outcome is unknown. ${error.message} Trying again …`));
    }
    await pause(state.outcomes ? 0 : POLL_MILLIS);
  }
  signal.removeEventListener('abort', goesOn);
  const {failure} = state;
  // Each pass reads the former keys from the history again.
  const canContinue = failure && !failure.includes('has been compacted');
  const needsBackup = failure && !options.reverses && (!canContinue || failure.includes('cairnutl snapshot save'));
  const stop = needsBackup ? [
    el('p', {class: 'bad'}, `The writes have stopped: ${failure}. With a backup from before any compaction, this command previews the rest:`),
    commandBox([commandWithBackup(subject, options)]),
  ] : failure && el('p', {class: 'bad'}, `${explain({message: failure})}.`,
    canContinue ? ' The outcome of the last writes may be unknown. Continuing finds it out.' : null);
  return [outcomes(`${STATES[state.state]}: ${titleOf(options)}`, state, stop, [
    canContinue ? button('Continue', () => start(subject, options), {class: 'main'}) : null,
    button('Undo this', () => go(addressOf('undo', subject, reversalOf(options)))),
  ])];
}

/** The command that selects the same keys and revisions as the options. */
function commandWithBackup(subject, {only = '', except = '', namespace, deleted, point, until, revert, remove}) {
  const literal = (text) => readName(text).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const pattern = (except && `(?s)^(?!.*${literal(except)}).*`) + literal(only);
  return [
    'cairnutl undo --backup FILE', deleted ? `--deleted ${quoted(deleted)}` : `--rev ${quoted(point)} --until ${quoted(until)}`,
    revert && '--revert-changed', remove && '--remove-new', pattern && `--match ${quoted(pattern)}`,
    namespace && `--namespace ${quoted(namespace.trim())}`, connection(), `-- ${quoted(subject)}`,
  ].filter(Boolean).join(' ');
}

async function revisionOf(text, signal) {
  const typed = parseRevision(text);
  if (typed !== null && typed !== '0') {
    return typed;
  }
  const time = parseTime(text) ?? NaN;
  if (!(time <= Date.now())) {
    refuse('Enter a revision, or a past time such as 2026-12-26 14:05.');
  }
  // The member counts the age from the arrival of the request. The margin keeps that delay from selecting a later state.
  for (let margin = MARGIN_MILLIS; ; margin *= 2) {
    const asked = Date.now();
    const revision = await inspect('Revision', {age_millis: asked - time + margin}, {signal});
    if (Date.now() - asked <= margin) {
      return revision < 0 ? refuse('No member remembers the revision of that time. Enter a revision.') : revision;
    }
  }
}

/** `restore` and `revert` receive the first and the last revision of the row that the user chooses. */
async function recent(prefix, restore, revert, signal) {
  const history = await inspect('History', {range: inspected(prefixRange(prefix)), limit: BURSTS}, {signal, needsLeader: true});
  const section = (title, bursts, label, choose) => [el('h2', {}, title), bursts.length === 0 ? quiet('The history has none with this prefix.')
    : table(['Began', 'Revisions', 'Count', 'For example', ''], bursts.map((burst) => [
      timeOf(burst.first_age_millis), span(burst.first_revision, burst.last_revision), number(burst.changes), keyLink(fromBase64(burst.key)),
      button(label, () => choose(burst.first_revision, burst.last_revision), {class: 'small'}),
    ]))];
  return [
    ...section('Deletions', history.deletions, 'Restore these', restore),
    ...section('Puts', history.puts, 'Revert these', revert),
    quiet(`The history begins at revision ${history.oldest_revision}. For earlier states, cairnutl undo reads a backup or the archive.`),
  ];
}

function outcomes(title, {outcomes: groups, notices}, picture, footer) {
  return el('section', {class: 'panel'},
    el('h2', {}, title),
    picture,
    notices.map((text) => el('p', {}, el('strong', {}, text))),
    groups.map(({name, heading, count, keys, folders}) => el('details', {open: !name.startsWith('kept')},
      el('summary', {}, `${HEADINGS[name]?.(heading) ?? heading}: ${number(count)}`),
      paged(keys, KEYS_SHOWN, count - keys.length, (row) => el('div', {}, keyLink(fromBase64(row.key)), row.number ? ` at ${row.number}` : null)),
      count > KEYS_SHOWN ? [quiet('All of them by folder:'),
        paged(folders, FOLDERS_SHOWN, folders.reduce((rest, row) => rest - row.number, count),
          (row) => el('div', {}, `${number(row.number)} ${show(fromBase64(row.key))}`))] : null)),
    el('div', {class: 'line version'}, footer));
}

/** The first `count` rows, and a button for the others. `unlisted` is the number of keys that the member has left out. */
function paged(rows, count, unlisted, render) {
  const rest = unlisted > 0 ? quiet(`and ${counted(unlisted, 'more key')}, which cairnutl undo can list`) : '';
  const more = button(`Show more (${number(rows.length - count)})`, () => more.replaceWith(...rows.slice(count).map(render), rest), {class: 'small'});
  return el('div', {}, rows.slice(0, count).map(render), rows.length > count ? more : rest);
}
