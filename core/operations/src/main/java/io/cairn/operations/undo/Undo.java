// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Undoes differences, or only counts them for a preview. Each key has a transaction and a revision
 * of its own: Kubernetes resumes a watch after the revision of its last event, and would miss the
 * other keys of that revision.
 */
@OnLane("caller")
public final class Undo {
  private static final int BATCH_BYTES = 4 << 20;

  private final ClusterHistory cluster;
  private final boolean writes;
  private final Pacer pacer;
  private final Tallies tallies;
  private final @Nullable RunRecord record;
  private final Revisions revisions = new Revisions();
  private final List<Difference> batch = new ArrayList<>();

  /** The keys of the batch that an earlier request may have written. */
  private final Set<Bytes> uncertain = new HashSet<>();

  // The thread of the undo counts, and any thread reads the progress.
  private final AtomicLong written = new AtomicLong();

  private long batchBytes;
  private @Nullable String firstRefusal;

  /** Only writes with a {@code record} can be continued or reversed. */
  public Undo(
      ClusterHistory cluster,
      boolean writes,
      Pacer pacer,
      Tallies tallies,
      @Nullable RunRecord record) {
    this.cluster = cluster;
    this.writes = writes;
    this.pacer = pacer;
    this.tallies = tallies;
    this.record = record;
  }

  public void run(Planner.Plan plan) throws ToolException {
    plan.steps().forEach(this::add);
    flush();
  }

  /**
   * The usual remedy for a full store would destroy the keys that are to return.
   *
   * @param nextStep how to go on with the backup
   * @return the advice, or nothing if the failure has another cause
   */
  public static Optional<String> adviceIfFull(ToolException failure, String nextStep) {
    return failure.refusal() instanceof Reason.NoSpace
            || failure.refusal() instanceof Reason.IndexFull
        ? Optional.of(
            "the undo is incomplete, because the store is full. A compaction would discard the"
                + " former keys, so first run 'cairnutl snapshot save FILE' with one member in"
                + " --endpoints. When that has succeeded, free space, disarm any alarm, and "
                + nextStep)
        : Optional.empty();
  }

  public Revisions revisions() {
    return revisions;
  }

  /** The number of keys that have been written. Any thread may ask. */
  public long writtenCount() {
    return written.get();
  }

  public Optional<String> firstRefusal() {
    return Optional.ofNullable(firstRefusal);
  }

  private void add(Difference difference) throws ToolException {
    if (batch.size() >= pacer.window() || batchBytes + difference.bytes() > BATCH_BYTES) {
      flush();
    }
    RunRecord.Write earlier =
        record == null ? null : record.findEarlier(difference.key()).orElse(null);
    if (earlier != null) {
      if (earlier.revision() != RunRecord.UNKNOWN) {
        // A client has deleted the restored key, and a compaction has hidden that.
        tallies.count(difference.key(), Outcome.CONFLICT);
        return;
      }
      uncertain.add(difference.key());
    }
    if (difference.former() != null) {
      tallies.writes(difference.key(), difference.former().value());
    }
    batch.add(difference);
    batchBytes += difference.bytes();
  }

  private void flush() throws ToolException {
    if (writes) {
      batch.forEach(each -> note(each, RunRecord.UNKNOWN));
      if (record != null) {
        record.save();
      }
      pacer.send(
          batch, each -> cluster.store().kv().txn(cluster.caller(), each.write()), this::receive);
    } else {
      Set<Long> ended = endedLeases();
      batch.forEach(each ->
          tallies.count(
              each.key(), ended.contains(each.lease()) ? Outcome.LEASE_ENDED : each.action()));
    }
    batch.clear();
    uncertain.clear();
    batchBytes = 0;
  }

  private Set<Long> endedLeases() throws ToolException {
    Set<Long> ended = new HashSet<>();
    pacer.send(
        batch.stream().map(Difference::lease).filter(lease -> lease != 0).distinct().toList(),
        lease -> cluster.store().lease().timeToLive(cluster.caller(), lease, false),
        (lease, response) -> {
          if (Responses.await(response).ttlSeconds() < 0) {
            ended.add(lease);
          }
        });
    return ended;
  }

  private void receive(Difference difference, CompletionStage<TxnResult> response)
      throws ToolException {
    TxnResult result;
    try {
      result = Responses.await(response);
    } catch (ToolException failure) {
      failed(difference, failure);
      return;
    }
    if (result.succeeded()) {
      written(difference, result.header().revision());
      return;
    }
    List<Bytes> found = ((RangeResult) result.results().getFirst()).kvs();
    KeyValue current = found.isEmpty() ? null : KeyValueFormat.decode(found.getFirst());
    if (!difference.isUndone(current)) {
      skipped(difference, Outcome.CONFLICT);
    } else if (current != null
        && uncertain.contains(difference.key())
        && current.version() == difference.nextVersion()) {
      written(difference, current.modRevision());
    } else {
      skipped(difference, Outcome.ALREADY_DONE);
    }
  }

  /** Skips the key, or throws if other keys would fare no better. */
  private void failed(Difference difference, ToolException failure) throws ToolException {
    switch (failure.refusal()) {
      case Reason.LeaseNotFound _ -> skipped(difference, Outcome.LEASE_ENDED);
      case Reason.RequestTooLarge _, Reason.PermissionDenied _ -> refused(difference, failure);
      case Reason.Refused(Refusal code, String _)
          when code == Refusal.INVALID_ARGUMENT
              || code == Refusal.FAILED_PRECONDITION
              || code == Refusal.PERMISSION_DENIED ->
          refused(difference, failure);
      case Reason.TimedOut _,
          Reason.LeaderChanged _,
          Reason.ResponsesExhausted _,
          Reason.ClientMemoryExhausted _ -> {
        uncertain.add(difference.key());
        throw failure;
      }
      case null, default -> throw failure;
    }
  }

  private void refused(Difference difference, ToolException failure) {
    skipped(difference, Outcome.REFUSED);
    firstRefusal = firstRefusal == null ? failure.getMessage() : firstRefusal;
  }

  private void written(Difference difference, long revision) {
    tallies.count(difference.key(), difference.action());
    revisions.add(revision);
    written.incrementAndGet();
    note(difference, revision);
  }

  private void skipped(Difference difference, Outcome outcome) {
    tallies.count(difference.key(), outcome);
    if (!uncertain.contains(difference.key())) {
      note(difference, RunRecord.UNWRITTEN);
    }
  }

  private void note(Difference difference, long revision) {
    if (record != null) {
      record.add(RunRecord.Write.of(difference, revision));
    }
  }
}
