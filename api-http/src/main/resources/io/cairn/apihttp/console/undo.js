// The Undo page: the changes of a prefix, a preview of taking one back, and its result.
import {inspect, user} from './api.js';
import {fromBase64, read, show} from './bytes.js';
import {counted, number, timeOf} from './format.js';
import {namespaceOf} from './kubernetes.js';
import {keyLink, undoAddress} from './list.js';
import {attempt, button, el, quiet, table} from './page.js';
import {isDue, planDeletions, planState, skipDeletedLater} from './plan.js';
import {inspected, prefixRange, readable} from './ranges.js';
import {reversed, write} from './reversal.js';
import {drawing, surroundings} from './surroundings.js';

const BURSTS = 10;
const KEYS_SHOWN = 20;
const FOLDERS_SHOWN = 50;
const ROWS_ADDED = 1000;
const REGISTRY = '/registry/';

/** The heading of each outcome in a preview, and after the writes if it differs. */
const OUTCOMES = {
  restore: ['Deleted keys to restore', 'Deleted keys restored'],
  revert: ['Changed keys to revert', 'Changed keys reverted'],
  remove: ['New keys to remove', 'New keys removed'],
  done: ['Already as they were'],
  conflict: ['Skipped, because they have changed since'],
  ended: ['Skipped, because their lease has expired or was revoked'],
  lock: ['Skipped, because they are named after their lease, like the keys of a lock'],
  earlier: ['Not restored, because they were deleted in the rows before these revisions'],
  later: ['Not restored, because they were deleted after these revisions'],
  missed: ['Not restored, because they were created after that state; undo their deletion instead'],
  outdated: ['Warning: these had a newer value when they were deleted; undo their deletion instead'],
  brief: ['Warning: these were also created within these revisions, so they may be routine'],
  opaque: ['Warning: these are encrypted or CBOR, so it is unknown whether they were terminating'],
  deleting: ['Warning: Kubernetes is still deleting these, and what they own or contain; to keep one, revert it to the revision before its mark'],
  uninstalled: ['Warning: Helm has marked these releases as uninstalled; to keep one, revert it to the revision before its mark'],
  terminating: ['Refused, because they were terminating; use an earlier state, or cairnutl undo with the archive'],
  refused: ['Refused by the cluster'],
  kept: ['Changed or new keys that are kept'],
};

export function undoPage(address, signal) {
  const result = el('div');
  const input = (name, properties) => el('input', {name, oninput: () => result.querySelector('.preview')?.remove(), ...properties});
  const prefix = el('input', {type: 'search', name: 'prefix', value: address, placeholder: 'Prefix (empty for all keys)', 'aria-label': 'Prefix'});
  const pattern = input('match', {placeholder: 'Regular expression'});
  const namespace = input('namespace', {placeholder: 'Of Kubernetes'});
  const span = input('deleted', {required: true, placeholder: '7, or 7-9'});
  const point = input('point', {required: true, placeholder: 'Revision, or 2026-12-26 14:05', size: 28});
  const until = input('until', {placeholder: 'Newest', size: 10, pattern: '[1-9][0-9]*'});
  const boxes = ['revert', 'remove'].map((name) => input(name, {type: 'checkbox'}));
  const changes = el('div', {}, quiet('Loading …'));
  const ranges = () => readable(prefixRange(read(address)));
  const preview = async (title, makePlan, select) => {
    if (prefix.value !== address) {
      throw new Error('List the changes of the new prefix first.');
    }
    const scope = {...selection(read(address), pattern.value, namespace.value.trim()), ranges: await ranges(), signal};
    result.replaceChildren(quiet('Comparing …'));
    const shown = await makePlan(scope).then((plan) => withSurroundings(scope, plan, select)).finally(() => result.replaceChildren());
    offer({title, scope, ...shown}, result, list);
  };
  const restore = (text) => {
    span.value = text;
    const [, first, last = first] = /^([1-9]\d*)(?:-(\d+))?$/.exec(text) ?? [];
    if (!(Number(first) <= Number(last))) {
      throw new Error('Enter a revision or a range, such as 7 or 7-9.');
    }
    return preview(`the deletions at ${text}`, (scope) => planDeletions(scope, Number(first), Number(last)), restoreRow);
  };
  const restoreRow = (first, last) => restore(first === last ? String(first) : `${first}-${last}`);
  const goBack = async (text) => {
    point.value = text;
    const revision = Number(await revisionOf(text, signal));
    const actions = ['restore', ...boxes.filter(({checked}) => checked).map(({name}) => name)];
    const last = until.value ? Number(until.value) : undefined;
    await preview(`the changes after revision ${revision}${last ? ` until ${last}` : ''}`, (scope) => planState(scope, revision, last, actions), undoRow);
  };
  const undoRow = (first, last) => {
    until.value = last;
    return goBack(String(first - 1));
  };
  const revertRow = (first, last) => {
    boxes[0].checked = true;
    return undoRow(first, last);
  };
  const list = async () => changes.replaceChildren(...await recent(await ranges(), restoreRow, revertRow, signal));
  const form = (submit, ...children) => el('form', {class: 'line', onsubmit: (event) => {
    event.preventDefault();
    attempt(submit);
  }}, children);
  attempt(list, () => changes.replaceChildren());
  return el('div', {},
      el('h1', {}, 'Undo'),
      form(() => prefix.value === address ? list() : location.assign(undoAddress(read(prefix.value))), prefix, el('button', {}, 'List changes')),
      el('div', {class: 'line'}, el('label', {}, 'Undo only', pattern), el('label', {}, 'Namespace', namespace)),
      form(() => restore(span.value.trim()), el('label', {}, 'Deleted at', span), el('button', {}, 'Preview')),
      form(() => goBack(point.value.trim()), el('label', {}, 'Or back to', point), el('label', {}, 'Changes until', until),
          el('label', {}, boxes[0], 'Also revert changed keys'), el('label', {}, boxes[1], 'Also remove new keys'), el('button', {}, 'Preview')),
      result,
      changes);
}

/** The parts of a scope that depend on the user's choice of keys. They take keys in Base64. */
function selection(prefix, pattern, namespace) {
  const expression = new RegExp(pattern);
  const decoder = new TextDecoder();
  const rest = (key) => atob(key).slice(prefix.length);
  // The API server's prefix is the given one, or else Kubernetes' default.
  const rootLength = (key) => atob(key).startsWith(REGISTRY) && (prefix.length <= REGISTRY.length || !namespaceOf(rest(key)))
    ? REGISTRY.length : prefix.length + Number(rest(key).startsWith('/'));
  const path = (key) => atob(key).slice(rootLength(key));
  return {
    contains: (key) => expression.test(decoder.decode(fromBase64(key))) && (!namespace || namespaceOf(path(key)) === namespace),
    isNamespace: (key) => namespace !== '' && path(key) === `namespaces/${namespace}`,
    namespaceKey: (key) => namespaceOf(path(key)) && btoa(`${atob(key).slice(0, rootLength(key))}namespaces/${namespaceOf(path(key))}`),
    folderOf: (key) => show(fromBase64(key).subarray(0, prefix.length + rest(key).indexOf('/', 1) + 1)),
  };
}

/** The `steps` of a plan with the keys just outside it, and a `picture`. A failure outside the selection must not prevent the undo. */
async function withSurroundings(scope, plan, select) {
  try {
    const around = await surroundings(scope, plan);
    return {steps: [...plan.steps, ...around.steps.filter(({key}) => !plan.current.has(key))], picture: drawing(around, plan, select)};
  } catch (error) {
    scope.signal.throwIfAborted();
    return {steps: plan.steps, picture: el('p', {}, el('strong', {}, `Warning: cannot show the changes around the selection. ${error.message}`))};
  }
}

/** Shows a plan in `place`, and writes it on request. */
function offer({title, scope, steps, picture}, place, afterWrites) {
  const keysDue = () => counted(steps.filter(isDue).length, 'key');
  const takeBack = button('Undo this', async () => offer({title: 'the last undo', scope, steps: await reversed(steps, scope.signal)}, place, afterWrites));
  const apply = async () => {
    const status = quiet('Writing …');
    place.replaceChildren(status);
    try {
      await skipDeletedLater(scope, steps);
      await write(steps, (left, error) => status.replaceChildren(`Writing, with ${counted(left, 'key')} left. Stay on this page. ${error?.message ?? ''}`), scope.signal);
    } finally {
      const hasStopped = steps.some(isDue);
      place.replaceChildren(outcomes(`${hasStopped ? 'Stopped' : 'Finished'}: undo of ${title}`, steps.filter((step) => !isDue(step)), scope, -1, [
        hasStopped ? button(`Continue with ${keysDue()}`, apply, {class: 'main'}) : null,
        steps.some(({revision, isUncertain}) => revision || isUncertain) ? takeBack : null,
      ]));
    }
    await afterWrites();
  };
  place.replaceChildren(el('div', {class: 'preview'}, outcomes(`Preview: undo of ${title}`, steps, scope, 0, steps.some(isDue)
    ? [button(`Write ${keysDue()}`, apply, {class: 'main'}), el('span', {class: 'quiet'}, 'The keys are written one by one, not atomically.'),
      steps.some(({isObject}) => isObject) ? el('strong', {}, 'Stop kube-controller-manager while you write, or it deletes objects whose owner is missing.') : null]
    : 'There is nothing to write.', picture)));
  place.scrollIntoView({block: 'nearest'});
}

async function revisionOf(text, signal) {
  if (/^[1-9]\d*$/.test(text)) {
    return text;
  }
  const age = /^\d{4}-\d\d-\d\d[ T]\d\d:/.test(text) ? Date.now() - Date.parse(text.replace(' ', 'T')) : NaN;
  if (!(age >= 0)) {
    throw new Error('Enter a revision, or a past time such as 2026-12-26 14:05.');
  }
  const revision = await inspect('Revision', {age_millis: age}, signal);
  if (revision < 0) {
    throw new Error('No member remembers the revision of that time. Enter a revision.');
  }
  return revision;
}

/** `restore` and `revert` receive the first and the last revision of the row that the user chooses. */
async function recent(ranges, restore, revert, signal) {
  if (ranges.length === 0) {
    return [quiet(`${user()} may not read any key with this prefix.`)];
  }
  const parts = [];
  for (const range of ranges) {
    parts.push(await inspect('History', {range: inspected(range), limit: BURSTS}, signal));
  }
  const section = (title) => {
    const bursts = parts.flatMap((part) => part[title.toLowerCase()]).sort((one, other) => other.last_revision - one.last_revision);
    return [el('h2', {}, title), bursts.length === 0 ? quiet('The history has none with this prefix.')
      : table(['Began', 'Revisions', 'Count', 'For example', ''], bursts.map(({first_revision: first, last_revision: last, ...burst}) => [
        timeOf(burst.first_age_millis), first === last ? String(first) : `${first} to ${last}`, number(burst.changes), keyLink(fromBase64(burst.key)),
        title === 'Deletions'
          ? button('Restore these', () => restore(first, last), {class: 'small'})
          : button('Revert these', () => revert(first, last), {class: 'small'}),
      ]))];
  };
  return [...section('Deletions'), ...section('Puts'),
    quiet(`The history begins at revision ${parts[0].oldest_revision}. For earlier states, cairnutl undo reads a backup or the archive.`)];
}

/** @param tense selects the heading from `OUTCOMES` */
function outcomes(title, steps, {folderOf}, tense, footer, picture) {
  return el('section', {class: 'panel'},
      el('h2', {}, title),
      picture,
      Object.entries(OUTCOMES).map(([outcome, headings]) => {
        const keys = steps.filter((step) => step.outcome === outcome);
        return keys.length === 0 ? null : el('details', {open: outcome !== 'kept'},
            el('summary', {}, `${headings.at(tense)}: ${number(keys.length)}`),
            paged(keys, KEYS_SHOWN, ({key, at, reason}) => el('div', {}, keyLink(fromBase64(key)), at ? ` at ${at}` : null, reason ? ` ${reason}` : null)),
            keys.length > KEYS_SHOWN ? byFolder(keys, folderOf) : null);
      }),
      el('div', {class: 'line version'}, footer));
}

function byFolder(steps, folderOf) {
  const counts = new Map();
  steps.map(({key}) => folderOf(key)).sort().forEach((folder) => counts.set(folder, (counts.get(folder) ?? 0) + 1));
  return el('div', {}, quiet('All of them by folder:'), paged([...counts], FOLDERS_SHOWN, ([folder, count]) => el('div', {}, `${number(count)} ${folder}`)));
}

/** The first `count` items, and a button for more. */
function paged(items, count, render) {
  const more = button(`Show more (${number(items.length - count)})`, () => more.replaceWith(paged(items.slice(count), ROWS_ADDED, render)), {class: 'small'});
  return el('div', {}, items.slice(0, count).map(render), items.length > count ? more : null);
}
