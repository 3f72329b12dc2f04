// Writes the steps of an undo, and takes them back. Each key gets a revision of its own, which Kubernetes' watches need.
import {call} from './api.js';
import {isDue, isSame} from './plan.js';

/** A browser opens six connections to a member, and the page needs one for its other requests. */
const WRITERS = 5;
const PAUSE_MILLIS = 250;

/** A policy may refuse for ever with the code of a rate limit. */
const STALL_MILLIS_MAX = 120000;

/** gRPC's INVALID_ARGUMENT, PERMISSION_DENIED and FAILED_PRECONDITION. */
const REFUSALS = [3, 7, 9];

/** A lost connection, and gRPC's DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED and UNAVAILABLE. */
const PASSING = [undefined, 4, 8, 14];

/**
 * Gives each step that is due the `revision` of its write, or another outcome. It can be repeated after a failure.
 * @param report receives the number of keys that are left, and the error for which the writes wait
 */
export async function write(steps, report, signal) {
  const due = steps.filter(isDue).reverse();
  let progress = performance.now();
  let failure = null;
  await Promise.all(Array.from({length: WRITERS}, async () => {
    while (due.length > 0 && !failure) {
      const step = due.pop();
      try {
        Object.assign(step, await send(step, signal));
        progress = performance.now();
        report(due.length);
      } catch (error) {
        step.isUncertain = true;
        due.push(step);
        if (signal.aborted || error.full || !PASSING.includes(error.code) || performance.now() - progress > STALL_MILLIS_MAX) {
          failure = error;
        } else {
          report(due.length, error);
          await new Promise((resolve) => {
            setTimeout(resolve, PAUSE_MILLIS);
          });
        }
      }
    }
  }));
  if (failure) {
    throw failure;
  }
}

/** The steps that take back those that have been written, even if the response was lost. */
export async function reversed(steps, signal) {
  for (const step of steps.filter((each) => each.isUncertain && isDue(each))) {
    const {header, kvs} = await call('kv/range', {key: step.key}, {signal, bytesMax: Infinity});
    Object.assign(step, lostWrite(step, kvs?.[0], header));
  }
  return steps.filter(({revision}) => revision).map(({key, former, seen, revision}) => ({
    key,
    former: seen,
    seen: former && {mod_revision: revision, version: nextVersion(seen)},
    since: Number(revision),
    outcome: !seen ? 'remove' : former ? 'revert' : 'restore',
  }));
}

async function send(step, signal) {
  const {key, former, seen} = step;
  try {
    const {header, succeeded, responses} = await call('kv/txn', {
      compare: [{key, target: 'MOD', result: 'EQUAL', mod_revision: seen?.mod_revision ?? '0'}],
      success: [former ? {request_put: {key, value: former.value, lease: former.lease}} : {request_delete_range: {key}}],
      failure: [{request_range: {key}}],
    }, {signal, bytesMax: Infinity});
    const current = responses[0].response_range?.kvs?.[0];
    return succeeded ? {revision: header.revision} : lostWrite(step, current, header) ?? {outcome: isSame(former, current) ? 'done' : 'conflict'};
  } catch (error) {
    if (error.ended) {
      return {outcome: 'ended'};
    }
    if (REFUSALS.includes(error.code) && !error.needsLogin) {
      return {outcome: 'refused', reason: error.message};
    }
    throw error;
  }
}

/** The `revision` of a step, if the `current` key-value shows that a request without a response has written it. */
function lostWrite({former, seen, isUncertain}, current, header) {
  const isWritten = isUncertain && isSame(former, current) && (!current || Number(current.version) === nextVersion(seen));
  return isWritten ? {revision: current?.mod_revision ?? header.revision} : null;
}

function nextVersion(seen) {
  return Number(seen?.version ?? 0) + 1;
}
