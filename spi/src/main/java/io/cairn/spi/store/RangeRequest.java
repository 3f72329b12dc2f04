// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * Reads the key-values of a range.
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
    return new RangeRequest(
        range, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, true, 0, 0, 0, 0);
  }

  /** Whether any filter on revisions is set. */
  public boolean isFiltered() {
    return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
  }
}
