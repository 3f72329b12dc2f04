// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WatchRequest;
import org.jspecify.annotations.Nullable;

/**
 * A range that a client watches, and the position up to which its events have been sent.
 *
 * <p>Everything below {@link #next} has been sent. Until it {@link #isLive is live}, the watcher is
 * catching up, and its events below {@code liveFrom} are found by searching the history. From
 * {@link #liveFrom} on, the apply lane queues ("notes") the numbers of the revisions that have
 * events for the watcher. The queue is limited by {@link #NOTED_MAX} and by the client's memory
 * account. If the queue overflows, the numbers are dropped and the watcher catches up again. A
 * watcher of the whole key space needs no queue, because every published revision has events for
 * it.
 *
 * <p>Fields are grouped by the lock or thread that may write them. Other threads read only one
 * field of the stream's thread, {@link #next}, through {@link #firstUnsent}.
 */
final class Watcher {
  /** The maximum number of queued revisions. It matches etcd's limit on queued responses. */
  static final int NOTED_MAX = 128;

  /** The memory used by a watcher and its registry entries, excluding the watched keys. */
  private static final int WATCHER_BYTES = 464;

  /**
   * The minimum capacity of the revision queue. {@link #WATCHER_BYTES} includes the memory for this
   * many revisions.
   */
  private static final int NOTED_MIN = 4;

  static final long[] NOTHING_NOTED = {};

  /**
   * The range and options that determine a watcher's events. Watchers with equal selections get the
   * same events.
   */
  record Selection(KeyRange range, boolean noPut, boolean noDelete, boolean prevKv) {}

  final ClientStream stream;
  final long id;
  final KeyRange range;
  final boolean watchesEverything;
  final boolean progressNotify;
  final boolean prevKv;
  final boolean fragment;
  final long startRevision;
  final Selection selection;

  /** The bytes that were charged to the client's memory account when the watcher was requested. */
  final int chargedBytes;

  /** The watcher's position in its group. The hub's lock guards this field. */
  int groupSlot;

  // The following fields are guarded by the stream's lock.

  /** The apply lane queues events for this watcher starting at this revision. */
  long liveFrom;

  /** Whether the stream's queue holds the watcher. */
  boolean queued;

  /**
   * Whether the catch-up lane is reading events for this watcher. If so, the stream's thread skips
   * the watcher.
   */
  boolean fetching;

  /** The events that the catch-up lane has read. */
  @Nullable WatchBatch fetched;

  /** Whether the watcher was cancelled or its stream has closed. */
  boolean gone;

  private long[] noted = NOTHING_NOTED;
  private int notedFirst;
  private int notedCount;
  // The first revision that was dropped or left out of the queue; 0 if there is none.
  private long forgottenFrom;
  private long newestNoted;

  // The following fields are owned by the stream's thread.

  /** The first revision that has not been sent completely. Initialized by {@link #begin}. */
  long next;

  /**
   * A revision may be sent in several fragments. This field counts the changes of revision {@link
   * #next} that have already been sent.
   */
  int nextSub;

  /**
   * Whether compaction has removed the next revision that the watcher needs. Such a watcher gets no
   * more events, but stays registered until the client cancels it.
   */
  boolean compacted;

  /** The revision from which the client would watch on a new stream; see {@link Resumption}. */
  long resumeFrom;

  /** The watcher's first revision, or the one after the last event that was sent. */
  long unseenFrom;

  /** Whether the watcher was sent events since the last tick of the progress timer. */
  boolean sentSinceTick;

  /**
   * Whether a progress notification is due. It is sent only if no events are waiting for the
   * watcher.
   */
  boolean progressDue;

  Watcher(ClientStream stream, long id, KeyRange range, WatchRequest request) {
    this.stream = stream;
    this.id = id;
    this.range = range;
    this.watchesEverything = range.isOpenEnded() && range.key().compareTo(KeyRange.ZERO) <= 0;
    this.progressNotify = request.progressNotify();
    this.prevKv = request.prevKv();
    this.fragment = request.fragment();
    this.selection = new Selection(range, request.noPut(), request.noDelete(), prevKv);
    this.startRevision = request.startRevision();
    this.chargedBytes = bytesFor(request);
  }

  /** Returns how much memory a watcher for {@code request} needs. */
  static int bytesFor(WatchRequest request) {
    return WATCHER_BYTES + request.key().length() + request.rangeEnd().length();
  }

  /**
   * Copies {@code request}, so that the watcher does not keep the whole message buffer in memory.
   */
  static WatchRequest compact(WatchRequest request) {
    return new WatchRequest(
        request.key().compact(),
        request.rangeEnd().compact(),
        request.startRevision(),
        request.progressNotify(),
        request.noPut(),
        request.noDelete(),
        request.prevKv(),
        request.watchId(),
        request.fragment());
  }

  /** Whether the watcher gets every event unchanged, exactly as the recent log stores it. */
  boolean takesUnfilteredEvents() {
    return watchesEverything && !selection.noPut && !selection.noDelete && !prevKv;
  }

  /** Whether the event under the cursor is to be sent. */
  boolean wants(EventCursor event) {
    return !(event.isDeletion() ? selection.noDelete : selection.noPut)
        && (watchesEverything || range.contains(event.key()));
  }

  // The following methods are called under the stream's lock.

  /** Whether the watcher has caught up to the revisions that the apply lane queues for it. */
  boolean isLive() {
    return next >= liveFrom;
  }

  /**
   * Records that {@code revision} has an event for the watcher. This method is called once for each
   * matching change in the revision. The revision is already published, so the stream may send the
   * whole revision between two of these calls.
   *
   * @return whether the watcher has something new to send
   */
  boolean note(long revision) {
    if (revision < liveFrom || forgottenFrom != 0) {
      return false;
    }
    if (newestNoted == revision) {
      return false;
    }
    newestNoted = revision;
    if (notedCount == Scale.count(NOTED_MAX) || (notedCount == noted.length && !tryGrow())) {
      forgottenFrom = notedAt(0);
      clearNoted();
      return true;
    }
    noted[(notedFirst + notedCount++) & (noted.length - 1)] = revision;
    return true;
  }

  /**
   * Records that every revision from {@code from} to {@code to} may have events for the watcher.
   *
   * @return whether the watcher has something new to send
   */
  boolean miss(long from, long to) {
    long first = Math.max(from, liveFrom);
    if (first > to || forgottenFrom != 0) {
      return false;
    }
    forgottenFrom = notedCount > 0 ? notedAt(0) : first;
    clearNoted();
    return true;
  }

  /** The number of queued revisions. */
  int notedCount() {
    return notedCount;
  }

  /** Whether queued revisions were dropped, so that the watcher has to catch up. */
  boolean hasForgotten() {
    return forgottenFrom != 0;
  }

  /** Initializes the watcher's position. {@code revision} is the store's current revision. */
  void begin(long revision) {
    next = startRevision == 0 ? revision + 1 : startRevision;
    liveFrom = Math.max(revision + 1, startRevision);
    unseenFrom = next;
    resumeFrom = startRevision == 0 ? revision : startRevision;
  }

  /**
   * Drops the queued revisions, and makes the watcher search the history up to {@code revision}
   * instead. Called on the stream's thread.
   */
  void catchUpTo(long revision) {
    if (isLive()) {
      // The watcher was not catching up, so it has no unsent events before the first revision that
      // was queued. Start the search there. If that revision has been partly sent, sending resumes
      // where it stopped.
      long from = forgottenFrom != 0 ? forgottenFrom : notedCount > 0 ? notedAt(0) : next;
      next = Math.max(next, from);
    }
    forgottenFrom = 0;
    clearNoted();
    liveFrom = Math.max(liveFrom, revision + 1);
  }

  /** The queued revisions up to {@code limit}, in a new array. */
  long[] copyNoted(long limit) {
    int count = notedCount;
    while (count > 0 && notedAt(count - 1) > limit) {
      count--;
    }
    long[] copy = new long[count];
    for (int i = 0; i < count; i++) {
      copy[i] = notedAt(i);
    }
    return copy;
  }

  /** Drops the queued revisions below {@code revision}. */
  void dropNotedBelow(long revision) {
    while (notedCount > 0 && notedAt(0) < revision) {
      notedFirst = (notedFirst + 1) & (noted.length - 1);
      notedCount--;
    }
    if (notedCount == 0) {
      clearNoted();
    }
  }

  /**
   * Whether a published revision at or below {@code revision} has yet to be sent to the watcher.
   */
  boolean isBehind(long revision) {
    if (watchesEverything || !isLive()) {
      return next <= revision;
    }
    return forgottenFrom != 0 || (notedCount > 0 && notedAt(0) <= revision);
  }

  /**
   * The first revision that may have unsent events. The stream's thread advances {@link #next}
   * without the lock, so another thread may see an earlier revision.
   */
  long firstUnsent() {
    if (watchesEverything || !isLive()) {
      return next;
    }
    return forgottenFrom != 0 ? forgottenFrom : notedCount > 0 ? notedAt(0) : Long.MAX_VALUE;
  }

  private long notedAt(int i) {
    return noted[(notedFirst + i) & (noted.length - 1)];
  }

  /** Clears the queued revisions, and releases their array if it is large. */
  void clearNoted() {
    notedFirst = 0;
    notedCount = 0;
    if (noted.length > NOTED_MIN) {
      stream.charge().add((long) (NOTED_MIN - noted.length) * Long.BYTES);
      noted = NOTHING_NOTED;
    }
  }

  private boolean tryGrow() {
    if (noted.length >= NOTED_MIN && !stream.charge().tryAdd((long) noted.length * Long.BYTES)) {
      return false;
    }
    long[] larger = new long[Math.max(NOTED_MIN, 2 * noted.length)];
    for (int i = 0; i < notedCount; i++) {
      larger[i] = notedAt(i);
    }
    noted = larger;
    notedFirst = 0;
    return true;
  }
}
