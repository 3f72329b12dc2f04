// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.StoreHistory.Version;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A watch and a mirror of one prefix, whose deliveries are compared with the store's history. */
final class CheckedWatch {
  private record Delivery(Version version, Optional<Version> previous, boolean endsRevision) {}

  private final StoreHistory history;
  private final String prefix;
  private final long first;
  private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
  private final SortedMap<String, Version> reported = new TreeMap<>();
  private final Queue<List<Version>> mirrored = new ConcurrentLinkedQueue<>();
  private final Watch watch;
  private final Mirror mirror;
  private volatile CompletableFuture<?> pause = CompletableFuture.completedFuture(true);
  private long synced;

  CheckedWatch(CairnClient cairn, StoreHistory history, String prefix, long first) {
    this.history = history;
    this.prefix = prefix;
    this.first = first;
    this.watch =
        cairn.watch(
            Keys.prefix(prefix),
            first,
            change -> {
              pause.join();
              deliveries.add(
                  new Delivery(
                      Version.of(change),
                      change.previous().map(Version::of),
                      change.endsRevision()));
            });
    this.mirror =
        cairn.mirror(
            Keys.prefix(prefix),
            change -> {
              pause.join();
              reported.compute(
                  change.key(), (_, _) -> change.isDeletion() ? null : Version.of(change));
              if (change.endsRevision()) {
                mirrored.add(List.copyOf(reported.values()));
              }
            });
  }

  void pause(long millis) {
    pause = Relay.after(millis);
  }

  /** Waits for both, and returns the check of what they had then. */
  Runnable sync() {
    long before = history.revision();
    mirror.sync();
    List<Version> copy = mirror.entries().stream().map(Version::of).toList();
    long after = history.revision();
    try {
      watch.sync();
      synced = Math.max(synced, before);
    } catch (IllegalStateException ended) {
      assertThat(ended).cause().extracting("reason").isInstanceOf(Reason.Compacted.class);
      assertThat(history.compactRevision()).isGreaterThan(Math.max(first, synced + 1));
    }
    long promised = synced;
    int count = deliveries.size();
    return () -> {
      assertThat(copy)
          .as("the mirror of '%s' after revision %d", prefix, before)
          .isIn(history.states(prefix, before, after));
      assertThat(count)
          .as("the changes of '%s' up to revision %d", prefix, promised)
          .isGreaterThanOrEqualTo(history.changes(prefix, first, promised).size());
    };
  }

  void close() {
    watch.close();
    mirror.close();
  }

  void check(long lastRevision) {
    assertThat(new HashSet<>(history.states(prefix, 1, lastRevision)).containsAll(mirrored))
        .as("the mirror of '%s' had only states of the store", prefix)
        .isTrue();
    long next = first;
    List<Version> group = new ArrayList<>();
    for (Delivery delivery : deliveries) {
      Version version = delivery.version();
      group.add(version);
      if (delivery.previous().isPresent() || version.revision() > history.compactRevision()) {
        assertThat(delivery.previous())
            .isEqualTo(
                history.state(version.key(), version.revision() - 1).stream()
                    .filter(each -> each.key().equals(version.key()))
                    .findAny());
      }
      if (delivery.endsRevision()) {
        assertThat(group)
            .as("the watch of '%s' from revision %d", prefix, next)
            .allMatch(each -> each.revision() == version.revision())
            .containsExactlyInAnyOrderElementsOf(history.changes(prefix, next, version.revision()));
        next = version.revision() + 1;
        group.clear();
      }
    }
  }
}
