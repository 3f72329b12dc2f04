// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rule that a list of operations must not put a key twice, nor put a key that it
 * deletes. As in etcd, the rule has three exceptions. First, both branches of a nested transaction
 * may put the same key, because only one of them runs. Second, a put in a nested transaction is not
 * compared with deletes in later nested transactions of the same list. Third, an open-ended range
 * delete is treated as covering no keys, because its range end is taken literally.
 */
final class TxnOverlaps {
  // The keys written by put operations. When two of these sets are merged, the smaller is added to
  // the larger. Otherwise the keys of a large, deeply nested transaction would be copied at every
  // nesting level.
  private TreeSet<Bytes> puts = new TreeSet<>();
  // The deleted key ranges, which are disjoint. Each entry maps a start key (inclusive) to an end
  // key (exclusive).
  private TreeMap<Bytes, Bytes> deletes = new TreeMap<>();

  private TxnOverlaps() {}

  static boolean putsTwice(List<Operation> operations) {
    boolean trivial =
        operations.isEmpty()
            || (operations.size() == 1 && !(operations.getFirst() instanceof TxnRequest));
    return !trivial && new TxnOverlaps().collides(operations);
  }

  private boolean collides(List<Operation> operations) {
    for (Operation operation : operations) {
      if (operation instanceof DeleteRequest delete) {
        addDelete(delete.range());
      }
    }
    for (Operation operation : operations) {
      if (operation instanceof TxnRequest txn && collides(txn)) {
        return true;
      }
    }
    for (Operation operation : operations) {
      if (operation instanceof PutRequest put && collides(put.key())) {
        return true;
      }
    }
    return false;
  }

  private boolean collides(TxnRequest txn) {
    TxnOverlaps success = new TxnOverlaps();
    TxnOverlaps failure = new TxnOverlaps();
    if (success.collides(txn.success()) || failure.collides(txn.failure())) {
      return true;
    }
    // Both branches may put the same key.
    var _ = success.addPuts(failure);
    if (deletesAny(success) || addPuts(success)) {
      return true;
    }
    addDeletes(success);
    addDeletes(failure);
    return false;
  }

  /** Records a put of {@code key}. Returns true if the key has already been put or deleted. */
  private boolean collides(Bytes key) {
    return !puts.add(key) || deletes(key);
  }

  private boolean deletes(Bytes key) {
    Map.@Nullable Entry<Bytes, Bytes> near = deletes.floorEntry(key);
    return near != null && key.compareTo(near.getValue()) < 0;
  }

  /** Whether {@code other} puts any key that lies in this object's deleted ranges. */
  private boolean deletesAny(TxnOverlaps other) {
    TreeSet<Bytes> keys = other.puts;
    if (keys.size() < deletes.size()) {
      return keys.stream().anyMatch(this::deletes);
    }
    for (Map.Entry<Bytes, Bytes> interval : deletes.entrySet()) {
      Bytes next = keys.ceiling(interval.getKey());
      if (next != null && next.compareTo(interval.getValue()) < 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Adds the puts of {@code other}, and returns true if any of those keys was already put. This
   * object may take ownership of the key set in {@code other}.
   */
  private boolean addPuts(TxnOverlaps other) {
    TreeSet<Bytes> fewer = other.puts;
    if (fewer.size() > puts.size()) {
      fewer = puts;
      puts = other.puts;
    }
    boolean any = false;
    for (Bytes key : fewer) {
      any |= !puts.add(key);
    }
    return any;
  }

  /**
   * Adds the deleted ranges of {@code other}. This object may take ownership of the map in {@code
   * other}.
   */
  private void addDeletes(TxnOverlaps other) {
    TreeMap<Bytes, Bytes> fewer = other.deletes;
    if (fewer.size() > deletes.size()) {
      fewer = deletes;
      deletes = other.deletes;
    }
    fewer.forEach(this::addDelete);
  }

  private void addDelete(KeyRange range) {
    if (range.isSingle()) {
      addDelete(range.key(), range.key().successor());
    } else if (range.key().compareTo(range.end()) < 0) {
      addDelete(range.key(), range.end());
    }
  }

  /** Adds an interval, and merges it with overlapping or adjacent intervals. */
  private void addDelete(Bytes from, Bytes to) {
    Bytes start = from;
    Bytes end = to;
    Map.@Nullable Entry<Bytes, Bytes> near = deletes.floorEntry(end);
    while (near != null && near.getValue().compareTo(start) >= 0) {
      start = near.getKey().compareTo(start) < 0 ? near.getKey() : start;
      end = near.getValue().compareTo(end) > 0 ? near.getValue() : end;
      deletes.remove(near.getKey());
      near = deletes.floorEntry(end);
    }
    deletes.put(start, end);
  }
}
