// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.command.Responses;
import io.cairn.cli.command.ToolException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Undoes differences in batches, or only counts them for a preview. Each key has a nested
 * transaction with its own guard, so one conflict does not hold up a batch.
 */
@OnLane("caller")
final class Undo {
  /** Both limits are below the defaults of a member. A batch that is refused is halved. */
  private static final int BATCH_KEYS = 100;

  private static final int BATCH_BYTES = 512 << 10;

  /** The keys with one outcome: their number, and the first of them. */
  static final class Tally {
    long count;
    final List<Bytes> keys = new ArrayList<>();
  }

  private final StoreService store;
  private final Set<Outcome> actions;
  private final boolean writes;
  private final long listedMax;
  private final LongConsumer whenWritten;
  private final Map<Outcome, Tally> tallies = new EnumMap<>(Outcome.class);
  private final List<Difference> batch = new ArrayList<>();
  private final Revisions revisions = new Revisions();
  private final NavigableMap<Long, Long> otherRevisions = new TreeMap<>();
  private long batchBytes;

  private @Nullable String firstRefusal;

  Undo(
      StoreService store,
      Set<Outcome> actions,
      boolean writes,
      long listedMax,
      LongConsumer whenWritten) {
    this.store = store;
    this.actions = actions;
    this.writes = writes;
    this.listedMax = listedMax;
    this.whenWritten = whenWritten;
  }

  /**
   * Undoes the differences. No guard can tell that an absent key {@code wasDeletedLater} once more.
   */
  void run(Iterable<KeyValue> former, Iterable<KeyValue> seen, Predicate<Bytes> wasDeletedLater)
      throws ToolException {
    Difference.forEach(
        former.iterator(),
        seen.iterator(),
        difference -> {
          if (!actions.contains(difference.action())) {
            count(
                difference,
                difference.action() == Outcome.REMOVE ? Outcome.KEPT_NEW : Outcome.KEPT_CHANGED);
          } else if (difference.action() == Outcome.RESTORE
              && wasDeletedLater.test(difference.key())) {
            count(difference, Outcome.CONFLICT);
          } else {
            add(difference);
          }
        });
    flush();
  }

  /** Takes back what {@link #run} has {@code written}, given the last change of each key. */
  void reverse(
      Iterable<KeyValue> former, Iterable<KeyValue> seen, SavedKeys changes, Revisions written)
      throws ToolException {
    Difference.forEach(
        former.iterator(),
        seen.iterator(),
        difference -> {
          long revision = changes.find(difference.key()).map(KeyValue::modRevision).orElse(0L);
          if (written.contains(revision)) {
            add(difference.reversed(revision));
          } else if (revision != 0 && actions.contains(difference.action())) {
            count(difference, Outcome.FOREIGN);
            otherRevisions.merge(revision, 1L, Long::sum);
            if (otherRevisions.size() > listedMax) {
              otherRevisions.pollLastEntry();
            }
          }
        });
    flush();
  }

  /** The first revisions of the keys that {@link #reverse} has skipped, with the number of keys. */
  Map<Long, Long> otherRevisions() {
    return otherRevisions;
  }

  Revisions revisions() {
    return revisions;
  }

  Map<Outcome, Tally> tallies() {
    return tallies;
  }

  Optional<String> firstRefusal() {
    return Optional.ofNullable(firstRefusal);
  }

  private void add(Difference difference) throws ToolException {
    if (batch.size() == BATCH_KEYS || batchBytes + difference.bytes() > BATCH_BYTES) {
      flush();
    }
    batch.add(difference);
    batchBytes += difference.bytes();
  }

  private void flush() throws ToolException {
    Set<Long> ended = endedLeases();
    List<Difference> due = new ArrayList<>();
    for (Difference each : batch) {
      if (ended.contains(each.lease())) {
        count(each, Outcome.LEASE_ENDED);
      } else if (each.isLock()) {
        count(each, Outcome.LOCK);
      } else if (writes) {
        due.add(each);
      } else {
        count(each, each.action());
      }
    }
    batch.clear();
    batchBytes = 0;
    if (!due.isEmpty()) {
      write(due);
    }
  }

  private Set<Long> endedLeases() throws ToolException {
    Map<Long, CompletionStage<LeaseService.TimeToLive>> asked = new LinkedHashMap<>();
    batch.stream()
        .map(Difference::lease)
        .filter(lease -> lease != 0)
        .distinct()
        .forEach(lease -> asked.put(lease, store.lease().timeToLive(Caller.LOCAL, lease, false)));
    Set<Long> ended = new HashSet<>();
    for (var each : asked.entrySet()) {
      if (Responses.await(each.getValue()).ttlSeconds() < 0) {
        ended.add(each.getKey());
      }
    }
    return ended;
  }

  private void write(List<Difference> keys) throws ToolException {
    TxnResult written;
    try {
      written = send(keys, Difference::write);
    } catch (ToolException failure) {
      refused(keys, failure);
      return;
    }
    List<Difference> unwritten = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (succeeded(written, i, keys)) {
        count(keys.get(i), keys.get(i).action());

      } else {
        unwritten.add(keys.get(i));
      }
    }
    if (unwritten.size() < keys.size()) {
      revisions.add(written.header().revision());
      whenWritten.accept(written.header().revision());
    }
    if (!unwritten.isEmpty()) {
      TxnResult checked = send(unwritten, Difference::check);
      for (int i = 0; i < unwritten.size(); i++) {
        count(
            unwritten.get(i),
            succeeded(checked, i, unwritten) ? Outcome.ALREADY_DONE : Outcome.CONFLICT);
      }
    }
  }

  /** Narrows a refusal down to its keys, or stops the run if other keys would fare no better. */
  private void refused(List<Difference> keys, ToolException failure) throws ToolException {
    boolean concernsKeys =
        switch (failure.refusal()) {
          case Reason.TooManyOperations _,
              Reason.RequestTooLarge _,
              Reason.LeaseNotFound _,
              Reason.PermissionDenied _ ->
              true;
          case Reason.Refused(Refusal code, String _) ->
              code == Refusal.INVALID_ARGUMENT
                  || code == Refusal.FAILED_PRECONDITION
                  || code == Refusal.PERMISSION_DENIED;
          case null, default -> false;
        };
    if (!concernsKeys) {
      throw failure;
    }
    if (keys.size() > 1) {
      write(keys.subList(0, keys.size() / 2));
      write(keys.subList(keys.size() / 2, keys.size()));
    } else if (failure.refusal() instanceof Reason.LeaseNotFound) {
      count(keys.getFirst(), Outcome.LEASE_ENDED);
    } else {
      count(keys.getFirst(), Outcome.REFUSED);
      firstRefusal = firstRefusal == null ? failure.getMessage() : firstRefusal;
    }
  }

  private TxnResult send(List<Difference> keys, Function<Difference, TxnRequest> request)
      throws ToolException {
    return Responses.await(
        store
            .kv()
            .txn(
                Caller.LOCAL,
                keys.size() == 1
                    ? request.apply(keys.getFirst())
                    : new TxnRequest(
                        List.of(), keys.stream().<Operation>map(request).toList(), List.of())));
  }

  private static boolean succeeded(TxnResult result, int i, List<Difference> keys) {
    return (keys.size() == 1 ? result : (TxnResult) result.results().get(i)).succeeded();
  }

  private void count(Difference difference, Outcome outcome) {
    Tally tally = tallies.computeIfAbsent(outcome, _ -> new Tally());
    if (tally.count++ < listedMax) {
      tally.keys.add(difference.key().compact());
    }
  }
}
