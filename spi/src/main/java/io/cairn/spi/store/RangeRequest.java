// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * Reads the key-values of a range. Start with {@link #of}, and refine it with the {@code with}
 * methods.
 *
 * @param range the keys
 * @param limit the largest number of key-values; no limit if not positive
 * @param revision the revision to read at; the latest if not positive
 * @param order the direction of sorting
 * @param target the field to sort by
 * @param serializable whether a local, possibly stale read is sufficient
 * @param keysOnly whether to omit values
 * @param countOnly whether to return only the count
 * @param minModRevision least modification revision, 0 for any
 * @param maxModRevision greatest modification revision, 0 for any
 * @param minCreateRevision least create revision, 0 for any
 * @param maxCreateRevision greatest create revision, 0 for any
 */
public record RangeRequest(
    KeyRange range,
    long limit,
    long revision,
    SortOrder order,
    SortTarget target,
    boolean serializable,
    boolean keysOnly,
    boolean countOnly,
    long minModRevision,
    long maxModRevision,
    long minCreateRevision,
    long maxCreateRevision)
    implements Operation {

  /** The direction of sorting. */
  public enum SortOrder {
    /** Unsorted. */
    NONE,
    /** Smallest first. */
    ASCEND,
    /** Greatest first. */
    DESCEND,
    /** An unknown enum value (V10). */
    UNKNOWN
  }

  /** The field that a range is sorted by. */
  public enum SortTarget {
    /** The key. */
    KEY,
    /** The version. */
    VERSION,
    /** The create revision. */
    CREATE,
    /** The modification revision. */
    MOD,
    /** The value. */
    VALUE,
    /** An unknown enum value (V10). */
    UNKNOWN
  }

  /** Creates a request that reads all of {@code range} at the latest revision. */
  public static RangeRequest of(KeyRange range) {
    return new RangeRequest(
        range, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, false, 0, 0, 0, 0);
  }

  /** Creates a request that counts the keys of {@code range} at the latest revision. */
  public static RangeRequest countOf(KeyRange range) {
    return of(range).withCountOnly(true);
  }

  /** Returns a copy that reads other keys. */
  public RangeRequest withRange(KeyRange range) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that reads at most {@code limit} key-values; all if it is not positive. */
  public RangeRequest withLimit(long limit) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that reads at {@code revision}; at the latest if it is not positive. */
  public RangeRequest withRevision(long revision) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that sorts by {@code target}. */
  public RangeRequest withOrder(SortOrder order, SortTarget target) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that does or does not accept a stale result. */
  public RangeRequest withSerializable(boolean serializable) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that does or does not omit values. */
  public RangeRequest withKeysOnly(boolean keysOnly) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that does or does not return only the count. */
  public RangeRequest withCountOnly(boolean countOnly) {
    return copy(range, limit, revision, order, target, serializable, keysOnly, countOnly);
  }

  /** Returns a copy that filters by modification revision. Zero means no bound. */
  public RangeRequest withModRevisions(long min, long max) {
    return filtered(min, max, minCreateRevision, maxCreateRevision);
  }

  /** Returns a copy that filters by create revision. Zero means no bound. */
  public RangeRequest withCreateRevisions(long min, long max) {
    return filtered(minModRevision, maxModRevision, min, max);
  }

  /** Whether any filter on revisions is set. */
  public boolean isFiltered() {
    return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
  }

  private RangeRequest copy(
      KeyRange range,
      long limit,
      long revision,
      SortOrder order,
      SortTarget target,
      boolean serializable,
      boolean keysOnly,
      boolean countOnly) {
    return new RangeRequest(
        range,
        limit,
        revision,
        order,
        target,
        serializable,
        keysOnly,
        countOnly,
        minModRevision,
        maxModRevision,
        minCreateRevision,
        maxCreateRevision);
  }

  private RangeRequest filtered(long minMod, long maxMod, long minCreate, long maxCreate) {
    return new RangeRequest(
        range,
        limit,
        revision,
        order,
        target,
        serializable,
        keysOnly,
        countOnly,
        minMod,
        maxMod,
        minCreate,
        maxCreate);
  }
}
