// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/**
 * Writes each revision of the source to the target as one transaction.
 *
 * <p>A window of transactions is in flight at once, and servers may reorder them. Each transaction
 * is therefore guarded by the effect of its predecessor. One that arrives early fails, as do all
 * after it, and they are sent again in a smaller window.
 */
final class Replay implements AutoCloseable {
  private static final int WINDOW_MIN = 2;
  private static final int WINDOW_MAX = 256;

  /** A window must fit into the client's write buffer of 1 MiB to be sent in order. */
  private static final long WINDOW_BYTES_MAX = 768 << 10;

  /** HTTP/2 interleaves the frames of a larger request with its successors, if they are queued. */
  private static final long ONE_FRAME_BYTES_MAX = 15 << 10;

  /** A larger request waits for flow control, so its successors would overtake it. */
  private static final long PIPELINED_BYTES_MAX = 60 << 10;

  private final Host host;
  private final Side source;
  private final Side target;
  private final LateWrites writes;
  private final LeaseCopy leases;
  private final Position position;
  private final EventLog log;
  private final RevisionFeed feed;
  private final Fragments fragments;

  /** The revisions that follow the position. */
  private final Deque<Revision> pending = new ArrayDeque<>();

  private int windowMax = WINDOW_MIN;

  /** Whether the target may be ahead of the position, because the outcome of a write is unknown. */
  private boolean isUncertain = true;

  private long checkedNanos;
  private long oldestRevision;

  Replay(
      Host host,
      Side source,
      Side target,
      LateWrites writes,
      LeaseCopy leases,
      Position position,
      EventLog log) {
    this.host = host;
    this.source = source;
    this.target = target;
    this.writes = writes;
    this.leases = leases;
    this.position = position;
    this.log = log;
    fragments = new Fragments(source);
    feed = new RevisionFeed(host, source, position.revision());
  }

  void step() throws ToolException, InterruptedException {
    try {
      fill();
    } catch (StepFailure failure) {
      fragments.interrupted();
      // The source may have been stopped after another process has switched.
      var _ = writes.checkClaim();
      throw failure;
    }
    if (isUncertain || host.nanos() - checkedNanos > Claim.CHECK_INTERVAL.toNanos()) {
      resynchronize();
    }
    if (!isUncertain && !pending.isEmpty()) {
      isUncertain = true;
      if (writes.wouldRevive(pending.getFirst())) {
        writes.voidOwn();
        return;
      }
      List<Revision> window = window();
      try {
        leases.withLeasesOf(window, () -> write(window));
      } catch (StepFailure failure) {
        if (failure.reason() instanceof Reason.Compacted) {
          return; // The next step finds the oldest revision again.
        }
        windowMax = WINDOW_MIN; // An overloaded target would time out on the same window again.
        throw failure;
      }
    }
  }

  @Override
  public void close() {
    feed.close();
  }

  private void fill() throws ToolException, InterruptedException {
    long bytes = pending.stream().mapToLong(Revision::bytes).sum();
    while (pending.size() < windowMax && bytes < WINDOW_BYTES_MAX) {
      feed.useFragments(fragments.areWantedAfter(feed.last()));
      Revision next = feed.poll(pending.isEmpty() ? Claim.CHECK_INTERVAL : Duration.ZERO);
      if (next == null) {
        if (pending.isEmpty()) {
          fragments.idleAt(feed.last());
        }
        return;
      }
      fragments.received(next);
      pending.add(next);
      bytes += next.bytes();
    }
  }

  /**
   * Skips the revisions that the target already has. One change of each is read back; a hash would
   * burden a source that may be in trouble.
   */
  private void resynchronize() throws ToolException, InterruptedException {
    isUncertain = true;
    long actual = target.revision();
    checkedNanos = host.nanos();
    oldestRevision = writes.checkClaim();
    if (actual < position.revision()) {
      throw Divergence.of(
          "the target has gone back from revision %d to %d".formatted(position.revision(), actual));
    }
    if (actual > position.revision() && actual > source.revision()) {
      throw Divergence.foreignWrite(actual);
    }
    // A revision that the target has compacted cannot be read back, and is left to the hashes.
    while (!pending.isEmpty()
        && pending.getFirst().number() < actual
        && target.isCompacted(pending.getFirst().number())) {
      position.advance(pending.removeFirst().number());
    }
    List<Revision> written =
        pending.stream().takeWhile(revision -> revision.number() <= actual).toList();
    for (Optional<KeyValue> found :
        target.each(
            written, revision -> target.find(revision.witness().key(), revision.number()))) {
      Revision revision = pending.removeFirst();
      if (!found.equals(Optional.of(revision.witness()).filter(Revision::isPut))) {
        throw Divergence.foreignWrite(revision.number());
      }
      position.advance(revision.number());
    }
    isUncertain = position.revision() < actual;
  }

  private List<Revision> window() {
    List<Revision> window = new ArrayList<>();
    Set<Bytes> put = new HashSet<>();
    for (Revision revision : pending) {
      if (LargeRevision.isLarge(revision) || writes.wouldRevive(revision)) {
        return window.isEmpty() ? List.of(revision) : window;
      }
      window.add(revision);
      // A key that this window puts may also be absent before the put, so its absence cannot guard
      // a successor.
      KeyValue witness = revision.witness();
      if (window.size() == windowMax
          || revision.bytes() > PIPELINED_BYTES_MAX
          || (!Revision.isPut(witness) && put.contains(witness.key()))) {
        break;
      }
      revision.puts().forEach(change -> put.add(change.key()));
    }
    return window;
  }

  private void write(List<Revision> window) throws ToolException, InterruptedException {
    List<CompletionStage<TxnResult>> requests = new ArrayList<>();
    window.forEach(position::sending);
    Revision first = window.getFirst();
    if (LargeRevision.isLarge(first)) {
      var large = new LargeRevision(first, target);
      Optional<Long> lease = large.findRevokedLease();
      if (lease.isPresent()) {
        leases.revoke(List.of(lease.get()));
        return; // The next step reads the outcome.
      }
      requests.add(writes.send(first, first.notApplied(), large.operations(), oldestRevision));
    } else {
      for (int i = 0; i < window.size(); i++) {
        if (i > 0 && window.get(i - 1).bytes() > ONE_FRAME_BYTES_MAX) {
          target.roundTrip();
        }
        List<Compare> guards = new ArrayList<>(window.get(i).notApplied());
        if (i > 0) {
          guards.add(window.get(i - 1).applied());
        }
        requests.add(
            writes.send(window.get(i), guards, window.get(i).operations(), oldestRevision));
      }
    }
    try {
      confirm(target.awaitAll(requests));
    } catch (StepFailure failure) {
      for (int i = 0; i < requests.size(); i++) {
        CompletableFuture<TxnResult> request = requests.get(i).toCompletableFuture();
        if (request.state() == Future.State.FAILED
            && request.exceptionNow() instanceof StoreException refusal
            && StepFailure.needsOperator(refusal.reason())) {
          throw refused(window.get(i), refusal);
        }
      }
      throw failure;
    }
  }

  /** The write is repeated all the same, because the target's leases expire without the command. */
  private StepFailure refused(Revision revision, StoreException refusal) {
    StepFailure failure =
        new StepFailure(
            "the target refuses %s: %s".formatted(revision.describe(), refusal.getMessage()),
            refusal.reason());
    if (position.stall(revision.number(), failure.getMessage())) {
      log.error("the replay has stopped", field("cause", failure.getMessage()));
    }
    return failure;
  }

  private void confirm(List<TxnResult> results) throws ToolException, InterruptedException {
    List<TxnResult> succeeded = results.stream().takeWhile(TxnResult::succeeded).toList();
    for (TxnResult result : succeeded) {
      long expected = pending.removeFirst().number();
      if (result.header().revision() != expected) {
        throw Divergence.foreignWrite(expected);
      }
      position.advance(expected);
    }
    if (succeeded.isEmpty() && target.revision() == position.revision()) {
      throw Divergence.unequal("keys", position.revision());
    }
    // A success after a failure means that a request of an earlier attempt has filled the gap.
    isUncertain =
        succeeded.isEmpty()
            || results.stream().skip(succeeded.size()).anyMatch(TxnResult::succeeded);
    windowMax =
        Math.clamp(
            2L * (succeeded.size() == results.size() ? windowMax : succeeded.size()),
            WINDOW_MIN,
            WINDOW_MAX);
  }
}
