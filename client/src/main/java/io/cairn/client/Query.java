// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;

/**
 * Says which entries {@link CairnClient#list(Query)} returns, and in which order. Immutable.
 *
 * <pre>{@code
 * cairn.list(Query.of(prefix("orders/")).byCreation().descending().limit(10).keysOnly());
 * }</pre>
 *
 * <p>Only ascending key order is read in pages. For any other order, the store examines all keys
 * and sends one response, so give a limit. The keys of one revision are then in no certain order.
 */
public final class Query {
  private final Keys keys;
  private final SortTarget target;
  private final boolean isDescending;
  private final long limit;
  private final boolean isKeysOnly;
  private final long revision;

  private Query(
      Keys keys,
      SortTarget target,
      boolean isDescending,
      long limit,
      boolean isKeysOnly,
      long revision) {
    this.keys = keys;
    this.target = target;
    this.isDescending = isDescending;
    this.limit = limit;
    this.isKeysOnly = isKeysOnly;
    this.revision = revision;
  }

  /** Selects all of {@code keys} with their values, in key order, at the current revision. */
  public static Query of(Keys keys) {
    return new Query(keys, SortTarget.KEY, false, Long.MAX_VALUE, false, 0);
  }

  /** Orders by {@link Entry#createRevision}. */
  public Query byCreation() {
    return new Query(keys, SortTarget.CREATE, isDescending, limit, isKeysOnly, revision);
  }

  /** Orders by {@link Entry#modRevision}. */
  public Query byModification() {
    return new Query(keys, SortTarget.MOD, isDescending, limit, isKeysOnly, revision);
  }

  /** Puts the last key or the newest entry first. */
  public Query descending() {
    return new Query(keys, target, true, limit, isKeysOnly, revision);
  }

  /** Returns only the first {@code count} entries of the order. */
  public Query limit(long count) {
    if (count <= 0) {
      throw new IllegalArgumentException("a limit must be positive, but is " + count);
    }
    return new Query(keys, target, isDescending, count, isKeysOnly, revision);
  }

  /** Omits the values, so that each entry has an empty one. The store may omit the leases too. */
  public Query keysOnly() {
    return new Query(keys, target, isDescending, limit, true, revision);
  }

  /** Reads the keys as they were at {@code revision}, which must not have been compacted. */
  public Query at(long revision) {
    return new Query(
        keys, target, isDescending, limit, isKeysOnly, CairnClient.requirePositive(revision));
  }

  Keys keys() {
    return keys;
  }

  long entriesMax() {
    return limit;
  }

  /** The revision to read at, or 0 for the current one. */
  long revision() {
    return revision;
  }

  boolean isPaged() {
    return target == SortTarget.KEY && !isDescending;
  }

  RangeRequest request(KeyRange range, long count) {
    SortOrder sorted = isDescending ? SortOrder.DESCEND : SortOrder.ASCEND;
    return RangeRequest.of(range)
        .withLimit(count == Long.MAX_VALUE ? 0 : count)
        .withRevision(revision)
        .withOrder(isPaged() ? SortOrder.NONE : sorted, target)
        .withKeysOnly(isKeysOnly);
  }
}
