// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.operations.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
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
        if (!haveSameContent(former, seen)) {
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

  /** The revision that the key must still have, or 0 if it must be absent. */
  long guard() {
    return seen == null ? 0 : seen.modRevision();
  }

  /** The version that undoing the difference gives the key, or 0 if that deletes it. */
  long nextVersion() {
    return former == null ? 0 : seen == null ? 1 : seen.version() + 1;
  }

  /** Whether the key needs no write, given its {@code current} record. */
  boolean isUndone(@Nullable KeyValue current) {
    return former == null ? current == null : current != null && haveSameContent(former, current);
  }

  /** The transaction that undoes the difference, or reads the key if its guard fails. */
  TxnRequest write() {
    Operation write =
        former == null
            ? new DeleteRequest(KeyRange.single(key), false)
            : new PutRequest(key, former.value(), former.lease(), false, false, false);
    var unchanged =
        new Compare(
            Compare.Result.EQUAL,
            Compare.Target.MOD,
            KeyRange.single(key),
            new Compare.Operand.Numeric(Compare.Target.MOD, guard()));
    return new TxnRequest(
        List.of(unchanged), List.of(write), List.of(RangeRequest.of(KeyRange.single(key))));
  }

  private static boolean haveSameContent(KeyValue one, KeyValue other) {
    return one.value().equals(other.value()) && one.lease() == other.lease();
  }

  private static @Nullable KeyValue next(Iterator<KeyValue> keys) {
    return keys.hasNext() ? keys.next() : null;
  }
}
