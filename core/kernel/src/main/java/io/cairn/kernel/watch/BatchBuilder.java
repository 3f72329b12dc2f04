// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.kernel.records.EventRuns;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the events of one response, revision by revision.
 *
 * <p>A response normally holds whole revisions. It is limited to {@link #REVISIONS_MAX} revisions
 * and {@link #BYTES_MAX} bytes. A revision that exceeds this size by itself gets a response of its
 * own. If the watcher allows fragments, that revision is split as in etcd: each fragment contains
 * at least one event, and more events are added while the fragment's encoded size stays below the
 * threshold. A revision larger than {@link #WHOLE_BYTES_MAX} is split even if the watcher does not
 * allow fragments. Otherwise the previous values of a bulk deletion could exhaust the heap.
 */
@OnLane("owner")
final class BatchBuilder {
  static final int REVISIONS_MAX = 1000;
  static final int BYTES_MAX = 1 << 20;

  /**
   * A revision larger than this is split across responses, even if the watcher does not allow
   * fragments.
   */
  static final int WHOLE_BYTES_MAX = 16 << 20;

  /** The result of adding a revision. */
  enum Step {
    /** The revision was added; another may follow. */
    MORE,
    /** The response is complete. */
    ENOUGH,
    /**
     * The revision cannot be added on this thread, because a record is not in memory or too many
     * records would have to be read.
     */
    BLOCKED
  }

  private final PreviousRecords previous;
  private final SharedEvents shared;
  private final MemberStatus memberStatus;
  private final boolean mayBlock;
  private final int recordsMax;
  private final int revisionsMax = Scale.count(REVISIONS_MAX);
  private final int bytesMax = Scale.bytes(BYTES_MAX);
  private final int fragmentBytes;

  private @Nullable Watcher watcher;
  private EventRuns runs = new EventRuns();
  private long next;
  private int nextSub;
  private long revision;
  private int revisions;
  private int looked;
  private boolean fragment;

  /**
   * Creates a builder.
   *
   * @param mayBlock whether previous key-values may be fetched from the engine
   * @param recordsMax how many records may be visited for one response; a builder that may block
   *     exceeds this limit if necessary to finish the current revision
   */
  BatchBuilder(
      PreviousRecords previous,
      SharedEvents shared,
      MemberStatus memberStatus,
      boolean mayBlock,
      int recordsMax,
      int fragmentBytes) {
    this.previous = previous;
    this.shared = shared;
    this.memberStatus = memberStatus;
    this.mayBlock = mayBlock;
    this.recordsMax = recordsMax;
    this.fragmentBytes = fragmentBytes;
  }

  /**
   * Begins a response for {@code target}, starting at change {@code fromSub} of revision {@code
   * from}.
   */
  void begin(Watcher target, long from, int fromSub) {
    watcher = target;
    runs = new EventRuns();
    next = from;
    nextSub = fromSub;
    revision = 0;
    revisions = 0;
    looked = 0;
    fragment = false;
  }

  /**
   * Adds the events of the cursor's revision. If the result is {@link Step#MORE}, the cursor is on
   * the next revision afterwards.
   */
  Step add(EventCursor cursor) {
    Watcher target = Objects.requireNonNull(watcher);
    long main = cursor.main();
    boolean goesOn = main == next && nextSub > 0;
    int firstSub = goesOn ? nextSub : 0;
    // The response header counts towards the fragment threshold, and the header's size depends on
    // this revision.
    long overhead =
        target.fragment ? EventBytes.responseSize(memberStatus.header(main), target.id) : 0;
    long cutBytes = target.fragment ? fragmentBytes : WHOLE_BYTES_MAX;
    EventRuns.Mark before = runs.mark();
    boolean any = false;
    do {
      if (++looked > recordsMax && !mayBlock) {
        runs.rewind(before);
        return revisions > 0 ? Step.ENOUGH : Step.BLOCKED;
      }
      if (cursor.sub() < firstSub || !target.wants(cursor)) {
        continue;
      }
      Bytes event = event(target, cursor);
      if (event == null) {
        runs.rewind(before);
        return revisions > 0 ? Step.ENOUGH : Step.BLOCKED;
      }
      long size = runs.bytes() + event.length();
      boolean cut = overhead + size >= cutBytes;
      if (revisions > 0 && (cut || size > bytesMax)) {
        runs.rewind(before);
        return Step.ENOUGH;
      }
      if (cut && any) {
        next = main;
        nextSub = cursor.sub();
        revision = main;
        fragment = true;
        return Step.ENOUGH;
      }
      runs.add(event);
      any = true;
    } while (advanceWithin(cursor, main));
    next = main + 1;
    nextSub = 0;
    if (any) {
      revisions++;
      revision = main;
    }
    boolean full =
        goesOn || revisions >= revisionsMax || runs.bytes() >= bytesMax || looked >= recordsMax;
    return full ? Step.ENOUGH : Step.MORE;
  }

  private static boolean advanceWithin(EventCursor cursor, long main) {
    cursor.advance();
    return cursor.isOn() && cursor.main() == main;
  }

  /**
   * Returns the cursor's current event, encoded as {@code target} requested. Call this only on a
   * builder that may block.
   */
  Bytes eventFor(Watcher target, EventCursor cursor) {
    return Objects.requireNonNull(event(target, cursor));
  }

  private @Nullable Bytes event(Watcher target, EventCursor cursor) {
    if (!target.prevKv || cursor.isCreation()) {
      return cursor.event();
    }
    Bytes keyValue = cursor.keyValue();
    boolean shares = keyValue.length() >= SharedEvents.KEY_VALUE_BYTES_MIN;
    Bytes encoded = shares ? shared.find(cursor) : null;
    if (encoded != null) {
      return encoded;
    }
    Bytes before = previous.before(cursor.key(), cursor.main(), mayBlock);
    if (before == null) {
      return null;
    }
    if (before.isEmpty()) {
      return cursor.event();
    }
    Bytes event = EventBytes.event(cursor.isDeletion(), keyValue, before);
    if (shares) {
      shared.add(cursor, event);
    }
    return event;
  }

  /**
   * Returns the maximum size of a response to {@code target}. This limit is for callers that add
   * whole revisions at once instead of single events.
   */
  long bytesMax(Watcher target) {
    return target.fragment
        ? Math.min(bytesMax, fragmentBytes - EventBytes.RESPONSE_SIZE_MAX)
        : bytesMax;
  }

  /** Returns the collected events; nothing may be added afterwards. */
  WatchBatch finish() {
    return new WatchBatch(runs.finish(), revision, next, nextSub, fragment, 0);
  }

  /**
   * Returns the collected events. The caller must already have searched all revisions below {@code
   * end}.
   */
  WatchBatch finishAt(long end) {
    return new WatchBatch(runs.finish(), revision, Math.max(next, end), nextSub, fragment, 0);
  }
}
