// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * Adds a watcher. Start with {@link #of}, and refine it with the {@code with} methods.
 *
 * @param key the first key as the client sent it, possibly empty
 * @param rangeEnd the range end as the client sent it
 * @param startRevision the first revision to report, 0 for the next one
 * @param progressNotify whether to send progress notifications while there are no events
 * @param noPut whether to omit puts
 * @param noDelete whether to omit deletions
 * @param prevKv whether events carry the previous key-value
 * @param watchId the requested id, 0 for any
 * @param fragment whether a large response may be split into fragments
 */
public record WatchRequest(
    Bytes key,
    Bytes rangeEnd,
    long startRevision,
    boolean progressNotify,
    boolean noPut,
    boolean noDelete,
    boolean prevKv,
    long watchId,
    boolean fragment) {

  /**
   * Creates a request for all changes of {@code keys} from {@code startRevision} on; 0 means the
   * next revision.
   */
  public static WatchRequest of(KeyRange keys, long startRevision) {
    return new WatchRequest(
        keys.key(), keys.end(), startRevision, false, false, false, false, 0, false);
  }

  /** Returns a copy that does or does not ask for progress notifications. */
  public WatchRequest withProgressNotify(boolean progressNotify) {
    return new WatchRequest(
        key, rangeEnd, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment);
  }

  /** Returns a copy that omits puts, deletions, both or neither. */
  public WatchRequest withFilters(boolean noPut, boolean noDelete) {
    return new WatchRequest(
        key, rangeEnd, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment);
  }

  /** Returns a copy that does or does not ask for previous key-values. */
  public WatchRequest withPrevKv(boolean prevKv) {
    return new WatchRequest(
        key, rangeEnd, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment);
  }

  /** Returns a copy that asks for this id; for any if it is 0. */
  public WatchRequest withWatchId(long watchId) {
    return new WatchRequest(
        key, rangeEnd, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment);
  }

  /** Returns a copy that does or does not allow fragments. */
  public WatchRequest withFragment(boolean fragment) {
    return new WatchRequest(
        key, rangeEnd, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment);
  }
}
