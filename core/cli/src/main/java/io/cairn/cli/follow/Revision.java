// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One revision of the source.
 *
 * @param changes its events in order; a deletion has version 0
 */
record Revision(long number, List<KeyValue> changes) {
  private static final int NAMED_KEYS_MAX = 5;

  static boolean isPut(KeyValue change) {
    return change.version() > 0;
  }

  static Operation operation(KeyValue change) {
    return isPut(change)
        ? new PutRequest(change.key(), change.value(), change.lease(), false, false, false)
        : new DeleteRequest(KeyRange.single(change.key()), false);
  }

  /** Names this revision and its first keys. */
  String describe() {
    String keys =
        changes.stream()
            .limit(NAMED_KEYS_MAX)
            .map(change -> "'" + change.key() + "'")
            .collect(Collectors.joining(", "));
    int more = changes.size() - NAMED_KEYS_MAX;
    return "revision %d, which changes %s%s"
        .formatted(number, keys, more > 0 ? " and " + more + " more keys" : "");
  }

  List<Operation> operations() {
    return changes.stream().map(Revision::operation).toList();
  }

  Stream<KeyValue> puts() {
    return changes.stream().filter(Revision::isPut);
  }

  boolean onlyCreates() {
    return changes.stream().allMatch(change -> change.version() == 1);
  }

  long valueBytes() {
    return changes.stream().mapToLong(change -> change.value().length()).sum();
  }

  long bytes() {
    return changes.stream()
        .mapToLong(change -> change.key().length() + (long) change.value().length())
        .sum();
  }

  /**
   * The change that shows best whether the revision has been applied. Only a put leaves its
   * revision behind.
   */
  KeyValue witness() {
    return puts().findFirst().orElse(changes.getFirst());
  }

  /** Holds right after this revision. */
  Compare applied() {
    KeyValue witness = witness();
    return modRevision(witness, Compare.Result.EQUAL, isPut(witness) ? number : 0);
  }

  /**
   * Holds right before this revision but not after it, so that a delayed duplicate has no effect.
   * If the revision {@link #onlyCreates}, it holds again once the first key is deleted; see {@link
   * LateWrites}.
   */
  List<Compare> notApplied() {
    return changes.stream()
        .filter(change -> change.version() != 1)
        .findFirst()
        .map(existing ->
            List.of(
                modRevision(existing, Compare.Result.GREATER, 0),
                modRevision(existing, Compare.Result.LESS, number)))
        .orElseGet(() -> List.of(modRevision(changes.getFirst(), Compare.Result.EQUAL, 0)));
  }

  private static Compare modRevision(KeyValue change, Compare.Result result, long revision) {
    return new Compare(
        result,
        Compare.Target.MOD,
        KeyRange.single(change.key()),
        new Compare.Operand.Numeric(Compare.Target.MOD, revision));
  }
}
