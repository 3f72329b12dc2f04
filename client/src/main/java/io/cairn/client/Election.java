// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/**
 * An election among the clients of a store, compatible with {@code etcdctl elect}. Candidates
 * become leader in order of arrival, and each publishes a value, such as its address.
 */
@ThreadSafe
public final class Election {
  private final Session session;
  private final String name;
  private final Keys candidates;

  Election(Session session, String name) {
    this.session = session;
    this.name = name;
    this.candidates = Keys.prefix(Contender.prefixOf(name));
  }

  /**
   * Waits until this candidate becomes the leader. The leadership has the {@linkplain
   * CairnClient#DEFAULT_TTL default TTL}.
   */
  public Leadership campaign(String value) {
    return campaign(value, CairnClient.DEFAULT_TTL);
  }

  /**
   * Waits until this candidate becomes the leader. The wait continues through outages of the store.
   *
   * @param ttl how long it takes for the leadership to expire if this process dies
   */
  public Leadership campaign(String value, Duration ttl) {
    return campaign(value, ttl, () -> {});
  }

  /** Campaigns, and calls {@code onQueued} whenever the candidate has taken a place. */
  public Leadership campaign(String value, Duration ttl, Runnable onQueued) {
    var candidate = Contender.of(session, "campaign in the election", name, Utf8.encode(value));
    return new Leadership(session, candidate.withTtl(ttl).whenQueued(onQueued).acquire());
  }

  /** Reads the value of the current leader, if there is one. */
  public Optional<String> leader() {
    return oldest(new Listing(session, Query.of(candidates))).map(Entry::value);
  }

  /**
   * Reports the leader's value to {@code listener}. The first call happens before this method
   * returns, and further calls follow when the leader or its value changes. The value is empty
   * while there is no leader. Changes in quick succession may be reported as one.
   */
  public Watch observe(Consumer<Optional<String>> listener) {
    // Holds the revision of the value that was reported last, or 0 if there was no leader.
    AtomicLong reported = new AtomicLong(-1);
    return new Mirror(
            session,
            candidates,
            (changes, entries) -> {
              Optional<Entry> leader = oldest(entries);
              long revision = leader.map(Entry::modRevision).orElse(0L);
              if (reported.getAndSet(revision) != revision) {
                listener.accept(leader.map(Entry::value));
              }
            })
        .watch();
  }

  private static Optional<Entry> oldest(Iterable<Entry> candidates) {
    return StreamSupport.stream(candidates.spliterator(), false)
        .min(Comparator.comparingLong(Entry::createRevision));
  }
}
