// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides where a {@link Link} connects next, and how long it pauses after a failure. */
@OnLane("peer-network")
final class DialSchedule {
  private static final long PAUSE_MILLIS_MIN = 100;
  private static final long PAUSE_MILLIS_MAX = 1000;
  private static final int DOUBLINGS_MAX = 4;
  private static final int URGENT_DOUBLINGS_MAX = 1;

  /**
   * The destination of one attempt.
   *
   * @param round how many times the whole list of URLs has been tried without success
   */
  record Target(PeerUrl url, int round) {
    /**
     * Chooses one of the host's addresses. The first pass over the URLs uses each host's first
     * address, the second pass uses the second address, and so on.
     */
    InetSocketAddress choose(List<InetSocketAddress> addresses) {
      return addresses.get(round % addresses.size());
    }
  }

  private final Rng rng;

  /** The member's URLs in the member list. */
  private List<PeerUrl> listed = List.of();

  /**
   * The URLs that the peer advertised in its handshake. They are tried after the URLs from the
   * member list.
   */
  private List<PeerUrl> advertised = List.of();

  private int next;
  private int failures;

  DialSchedule(Rng rng) {
    this.rng = rng;
  }

  /** Sets the URLs from the member list; returns whether they have changed. */
  boolean list(List<PeerUrl> urls) {
    if (urls.equals(listed)) {
      return false;
    }
    listed = urls;
    rewind();
    return true;
  }

  /** Sets the URLs from the member's handshake. */
  void advertise(List<PeerUrl> urls) {
    advertised = urls;
  }

  /** Makes the next attempt dial the first URL. */
  void rewind() {
    next = 0;
  }

  /** Returns the destination of the next connection attempt, or null if no URL is known. */
  @Nullable Target next() {
    List<PeerUrl> all = Stream.concat(listed.stream(), advertised.stream()).distinct().toList();
    if (all.isEmpty()) {
      return null;
    }
    PeerUrl url = all.get(next % all.size());
    next = (next + 1) % all.size();
    return new Target(url, failures / all.size());
  }

  /** Records that an attempt has succeeded. */
  void succeeded() {
    failures = 0;
  }

  /**
   * Records a failed attempt, and returns the delay before the next attempt in nanoseconds. The
   * delay doubles with each failure. Random jitter shortens it by up to half, so that members do
   * not reconnect at the same time.
   *
   * @param isUrgent whether the member cannot end the pause by connecting to this one
   */
  long failed(boolean isUrgent) {
    int doublings = Math.min(failures, isUrgent ? URGENT_DOUBLINGS_MAX : DOUBLINGS_MAX);
    long millis = Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << doublings);
    failures++;
    return TimeUnit.MILLISECONDS.toNanos(millis / 2 + rng.below((int) millis / 2));
  }
}
