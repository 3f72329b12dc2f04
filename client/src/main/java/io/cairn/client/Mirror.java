// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.ChangeFeed.Batch;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * An in-memory copy of a set of keys, which is kept up to date until the mirror is closed.
 *
 * <p>The copy always equals the store at some revision, so a transaction is never partly visible.
 * The copy lags behind the store. The lag is unbounded while the client reaches no member that has
 * a leader; see {@link #sync}. If changes are compacted before they arrive, or the store has gone
 * back to an earlier revision, the mirror lists the keys again and reports the differences to its
 * listener.
 *
 * <p>A mirror fails if its listener throws. Reads then throw {@link IllegalStateException} instead
 * of returning stale data.
 */
@ThreadSafe
public final class Mirror implements AutoCloseable {
  private static final int LISTINGS_MAX = 10;

  private final Session session;
  private final Keys keys;
  private final BiConsumer<List<Change>, Iterable<Entry>> listener;

  /**
   * Guarded by its own monitor. Only the thread that delivers changes writes the map, so that
   * thread reads it without the lock.
   */
  private final NavigableMap<Bytes, Entry> entries = new TreeMap<>();

  private final Watch watch;

  /**
   * Creates a mirror that calls {@code listener} for the initial listing and for each later batch.
   * Each call receives the changes and all current entries.
   */
  Mirror(Session session, Keys keys, BiConsumer<List<Change>, Iterable<Entry>> listener) {
    this.session = session;
    this.keys = keys;
    this.listener = listener;
    Batch initial = differences();
    apply(initial);
    this.watch =
        Watch.start(
            session,
            session.watches(),
            keys,
            initial.revision() + 1,
            new Watch.Subscriber() {
              @Override
              public void accept(Batch batch) {
                apply(batch);
              }

              @Override
              public Batch recover(CairnException gap) {
                session.log().warn(gap.getMessage() + "; the mirror lists the keys again");
                return differences();
              }

              @Override
              public OptionalLong keyCount() {
                return OptionalLong.of(entries.size());
              }
            });
  }

  /** Looks up a key in the copy. */
  public Optional<Entry> get(String key) {
    Bytes wanted = Utf8.encode(key);
    return read(() -> Optional.ofNullable(entries.get(wanted)));
  }

  /** Returns a snapshot of all entries, in key order. */
  public List<Entry> entries() {
    return read(() -> List.copyOf(entries.values()));
  }

  /** Returns a snapshot of all keys and values as text, in key order. */
  public SequencedMap<String, String> toMap() {
    return Listing.toMap(entries());
  }

  /**
   * Waits until the copy contains all changes that were committed before this call; see {@link
   * Watch#sync}.
   */
  public void sync() {
    watch.sync();
  }

  /**
   * Returns a future that completes when the mirror stops receiving updates. The future completes
   * exceptionally if the mirror has failed.
   */
  public CompletableFuture<Void> ended() {
    return watch.ended();
  }

  /** Stops updating the mirror. Its last contents remain readable. */
  @Override
  public void close() {
    watch.close();
  }

  Watch watch() {
    return watch;
  }

  private <T> T read(Supplier<T> reader) {
    Throwable failure = watch.failure();
    if (failure != null) {
      throw new IllegalStateException("the mirror of " + keys + " has failed", failure);
    }
    synchronized (entries) {
      return reader.get();
    }
  }

  private void apply(Batch batch) {
    synchronized (entries) {
      for (Change change : batch.changes()) {
        change
            .entry()
            .ifPresentOrElse(
                entry -> entries.put(entry.rawKey(), entry), () -> entries.remove(change.rawKey()));
      }
    }
    listener.accept(batch.changes(), entries.values());
  }

  /**
   * Compares the local copy with the store, and returns the changes needed to bring the copy up to
   * date.
   */
  private Batch differences() {
    for (int attempt = 1; ; attempt++) {
      try {
        return differences(new Listing(session, Query.of(keys)));
      } catch (CairnException e) {
        if (!(e.reason() instanceof Reason.Compacted)) {
          throw e;
        }
        if (attempt == LISTINGS_MAX) {
          throw CairnException.timedOut(
              "mirror " + keys, "each listing was compacted before its end; keep more history");
        }
      }
    }
  }

  private Batch differences(Listing current) {
    NavigableMap<Bytes, Entry> missing = new TreeMap<>(entries);
    List<Change> changes = new ArrayList<>();
    for (Entry entry : current) {
      Entry known = missing.remove(entry.rawKey());
      if (!entry.equals(known)) {
        changes.add(Change.put(entry, known));
      }
    }
    missing.forEach((key, known) -> changes.add(Change.deletion(key, current.revision(), known)));
    if (!changes.isEmpty()) {
      changes.add(changes.removeLast().endingRevision());
    }
    return new Batch(changes, current.revision());
  }
}
