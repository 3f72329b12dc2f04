// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.command.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key that differs between the state to go back to and the state that the preview has seen.
 *
 * @param former null if the key was created in between
 * @param seen null if the key was deleted in between
 */
record Difference(Bytes key, @Nullable KeyValue former, @Nullable KeyValue seen) {
  @FunctionalInterface
  interface Visitor {
    void visit(Difference difference) throws ToolException;
  }

  /** Compares two states that are sorted by key. */
  static void forEach(Iterator<KeyValue> formerKeys, Iterator<KeyValue> seenKeys, Visitor visitor)
      throws ToolException {
    KeyValue former = next(formerKeys);
    KeyValue seen = next(seenKeys);
    while (true) {
      if (former != null && (seen == null || former.key().compareTo(seen.key()) < 0)) {
        visitor.visit(new Difference(former.key(), former, null));
        former = next(formerKeys);
      } else if (seen == null) {
        return;
      } else if (former == null || !former.key().equals(seen.key())) {
        visitor.visit(new Difference(seen.key(), null, seen));
        seen = next(seenKeys);
      } else {
        if (!former.value().equals(seen.value()) || former.lease() != seen.lease()) {
          visitor.visit(new Difference(seen.key(), former, seen));
        }
        former = next(formerKeys);
        seen = next(seenKeys);
      }
    }
  }

  /** The difference that an undo of this one has left, with a write at {@code revision}. */
  Difference reversed(long revision) {
    return new Difference(
        key,
        seen,
        former == null ? null : new KeyValue(key, 0, revision, 0, former.value(), former.lease()));
  }

  /** What undoes the difference. */
  Outcome action() {
    return former == null ? Outcome.REMOVE : seen == null ? Outcome.RESTORE : Outcome.REVERT;
  }

  /** The lease that the key needs, or 0. */
  long lease() {
    return former == null ? 0 : former.lease();
  }

  long bytes() {
    return 2L * key.length()
        + (former == null ? 0 : former.value().length())
        + (seen == null ? 0 : seen.value().length());
  }

  /**
   * Whether the key is named after its lease, as those of locks and elections are. Restoring it
   * would take a released lock again, and removing it would give a lock a second holder.
   */
  boolean isLock() {
    long lease = seen == null ? lease() : seen.lease();
    return lease != 0 && key.toUtf8().endsWith("/" + Long.toHexString(lease));
  }

  /** The transaction that undoes the difference if the key is still as the preview has seen it. */
  TxnRequest write() {
    Operation write =
        former == null
            ? new DeleteRequest(KeyRange.single(key), false)
            : new PutRequest(key, former.value(), former.lease(), false, false, false);
    return new TxnRequest(
        List.of(is(Compare.Target.MOD, seen == null ? 0 : seen.modRevision())),
        List.of(write),
        List.of());
  }

  /** The transaction that succeeds if the difference has been undone already. */
  TxnRequest check() {
    return new TxnRequest(hasContent(former), List.of(), List.of());
  }

  private List<Compare> hasContent(@Nullable KeyValue kv) {
    return kv == null
        ? List.of(is(Compare.Target.MOD, 0))
        : List.of(
            is(Compare.Target.LEASE, kv.lease()),
            new Compare(
                Compare.Result.EQUAL,
                Compare.Target.VALUE,
                KeyRange.single(key),
                new Compare.Operand.Value(kv.value())));
  }

  private Compare is(Compare.Target target, long value) {
    return new Compare(
        Compare.Result.EQUAL,
        target,
        KeyRange.single(key),
        new Compare.Operand.Numeric(target, value));
  }

  private static @Nullable KeyValue next(Iterator<KeyValue> keys) {
    return keys.hasNext() ? keys.next() : null;
  }
}
