// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.Hold;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks a history by searching for any order of its operations that explains all responses ({@link
 * OrderSearch}). This check uses only the history, so it can also find bugs in {@link
 * OrderedCheck}.
 *
 * <p>The keys are divided into components, which are searched separately. If an operation uses two
 * keys, they belong to the same component. Components with leases are skipped, because a lease
 * expiry is not a client call and so does not appear in the history.
 */
@OnLane("owner")
public final class SearchCheck {
  /** The result of the search for one component, which is an independent group of keys. */
  public enum Verdict {
    /** A valid order exists. */
    OK,
    /** No valid order exists. */
    VIOLATION,
    /** The search reached its step limit. */
    UNDECIDED,
    /**
     * The component was skipped because it uses leases, which cannot be checked from the history
     * alone.
     */
    LEFT_OUT
  }

  /**
   * A group of keys that is searched independently, and its verdict.
   *
   * @param keys its keys
   * @param operations how many operations touch it
   */
  public record Component(Set<Bytes> keys, int operations, Verdict verdict) {}

  /** An operation that takes part in the search, and its keys. */
  record Judged(Operation operation, Footprint footprint) {}

  private SearchCheck() {}

  /**
   * Checks every component of a history.
   *
   * @param stepsMax the number of steps after which the search gives up and reports a component as
   *     undecided
   */
  public static List<Component> run(List<Operation> history, long stepsMax) {
    return run(history, stepsMax, false);
  }

  /**
   * If {@code hasLocks}, the keys of a lock have changed, which the history does not show either.
   */
  static List<Component> run(List<Operation> history, long stepsMax, boolean hasLocks) {
    List<Judged> judged =
        history.stream()
            .filter(SearchCheck::isJudged)
            .map(operation -> new Judged(operation, Footprint.of(operation.call())))
            .filter(one -> !one.footprint().touched().isEmpty())
            .toList();
    SearchPruning searchPruning =
        new SearchPruning(history, judged.stream().map(Judged::operation).toList());
    Partition partition = new Partition(judged.stream().map(Judged::footprint).toList());
    Map<Integer, List<Judged>> components = new TreeMap<>();
    for (Judged one : judged) {
      int of = partition.of(one.footprint().touched().getFirst().key());
      components.computeIfAbsent(of, _ -> new ArrayList<>()).add(one);
    }
    List<Component> result = new ArrayList<>();
    components.forEach((of, own) -> {
      Verdict verdict =
          own.stream()
                  .anyMatch(
                      one -> hasLease(one.operation().call()) || (hasLocks && touchesLock(one)))
              ? Verdict.LEFT_OUT
              : OrderSearch.of(own, searchPruning).run(stepsMax);
      result.add(new Component(partition.keys(of), own.size(), verdict));
    });
    return result;
  }

  /**
   * Whether an operation takes part in the search. Refused calls are excluded because they have no
   * effect. Serializable reads and reads of old revisions are excluded because they need no
   * position in the order.
   */
  private static boolean isJudged(Operation operation) {
    boolean past = operation.call() instanceof Call.Range(var range) && range.revision() > 0;
    boolean unknownRead = operation.call().isRead() && !operation.isOk();
    return !(operation.outcome() instanceof Outcome.No)
        && !unknownRead
        && !past
        && !operation.call().isSerializable();
  }

  private static boolean touchesLock(Judged one) {
    return one.footprint().touched().stream().anyMatch(range -> range.contains(Hold.NAME));
  }

  private static boolean hasLease(Call call) {
    return switch (call) {
      case Call.Put(PutRequest put) -> put.lease() != 0;
      case Call.Txn(TxnRequest txn) -> hasLease(txn);
      case Call.Range _,
          Call.Delete _,
          Call.Compact _,
          Call.Grant _,
          Call.Revoke _,
          Call.KeepAlive _ ->
          false;
    };
  }

  private static boolean hasLease(TxnRequest txn) {
    List<io.cairn.spi.store.Operation> operations = new ArrayList<>(txn.success());
    operations.addAll(txn.failure());
    return operations.stream()
        .anyMatch(operation ->
            (operation instanceof PutRequest put && put.lease() != 0)
                || (operation instanceof TxnRequest nested && hasLease(nested)));
  }
}
