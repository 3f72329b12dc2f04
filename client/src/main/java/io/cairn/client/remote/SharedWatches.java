// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts any number of watchers on a few streams, because a proxy allows only about a hundred. Each
 * stream that {@link #open} returns takes one watcher.
 *
 * <p>New watchers join the newest stream. Another is opened when that stream's token has expired,
 * or its requests approach a proxy's limit. Running watchers stay where they are, because a move
 * can meet a compaction.
 */
@OnLane("cairn-client-io")
public final class SharedWatches implements WatchService {
  private static final int STREAMS_MAX = 16;
  private static final long UNREAD_BYTES_MAX = 32 << 20;

  /** nginx ends a call whose requests exceed 1 MiB together. The rest is left for cancellations. */
  private static final long REQUEST_BYTES_MAX = 512 << 10;

  private final Connection connection;
  private final List<SharedWatchStream> streams = new ArrayList<>();

  // The loop adds, and readers subtract.
  private final AtomicLong unreadBytes = new AtomicLong();

  // The loop writes this before it confirms a watcher, and threads that wait for a watch read it.
  private volatile boolean reportsProgress = true;

  private boolean wantsFragments;
  private int silences;

  SharedWatches(Connection connection) {
    this.connection = connection;
  }

  @Override
  public WatchStream open(Caller caller, Runnable wake) {
    return new Subscription(this, connection.loop(), wake);
  }

  /**
   * Whether progress can be requested. It cannot from an old etcd, or through etcd's proxy. Any
   * thread may ask.
   */
  public boolean reportsProgress() {
    return reportsProgress;
  }

  /**
   * Whether a long response is arriving, behind which watchers have to wait. This blocks briefly.
   */
  public boolean isDownloading() {
    return connection
        .loop()
        .ask(() -> streams.stream().anyMatch(SharedWatchStream::isDownloading), false);
  }

  void add(Subscription subscription, WatchRequest request) {
    SharedWatchStream newest = streams.isEmpty() ? null : streams.getLast();
    if (newest != null
        && !newest.hasExpiredToken()
        && (newest.requestBytes() < REQUEST_BYTES_MAX || streams.size() == STREAMS_MAX)) {
      newest.add(subscription, request);
      return;
    }
    if (streams.size() == STREAMS_MAX) {
      Collections.min(streams, Comparator.comparingInt(SharedWatchStream::size)).dissolve();
    }
    SharedWatchStream next = new SharedWatchStream(connection, this, wantsFragments, silences);
    streams.add(next);
    next.add(subscription, request);
    next.startNow();
  }

  void remove(SharedWatchStream stream) {
    streams.remove(stream);
  }

  void learnProgress(boolean isReported) {
    reportsProgress = isReported;
  }

  /**
   * Notes a response that was too large for the heap. Fragments are the last resort, because they
   * cost etcd quadratic time.
   */
  void wantFragments() {
    wantsFragments = true;
  }

  /**
   * Notes a stream that was given up. The next one gets longer, because etcd is silent while it
   * builds a large response.
   */
  void noteSilence() {
    silences++;
  }

  /** Notes a stream that has caught up. */
  void noteRecovery() {
    silences = 0;
  }

  void countUnread(long bytes) {
    unreadBytes.addAndGet(bytes);
  }

  boolean isFull() {
    return unreadBytes.get() > UNREAD_BYTES_MAX;
  }
}
