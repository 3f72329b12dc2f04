// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.prefix;
import static io.cairn.client.Op.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Watches and mirrors of the Java API, on any store. */
abstract class WatchContract {
  final List<String> changes = new CopyOnWriteArrayList<>();

  @Test
  void lastChangeOfEachRevisionIsMarked(CairnClient cairn) {
    long first = cairn.atomically(put("k/a", ""), put("k/b", ""), put("other", "")).revision();
    cairn.put("k/c", "");
    Consumer<Change> listener =
        change -> changes.add(change.key() + (change.endsRevision() ? "." : ""));

    cairn.watch(prefix("k/"), first, listener).sync();
    cairn.mirror(prefix("k/"), listener).close();

    assertThat(changes).containsExactly("k/a", "k/b.", "k/c.", "k/a", "k/b", "k/c.");
  }

  @Test
  void mirrorSeesADeletionAtTheCompactRevision(CairnClient cairn) {
    cairn.put("k/a", "0");

    Mirror mirror =
        cairn.mirror(
            prefix("k/"),
            change -> {
              if (!change.isDeletion()) {
                var physical =
                    new CompactRequest(cairn.atomically(Op.delete("k/a")).revision(), true);
                cairn.store().kv().compact(Caller.LOCAL, physical).toCompletableFuture().join();
              }
            });
    mirror.sync();

    assertThat(mirror.toMap()).isEmpty();
  }

  @Test
  void blockedListenerDelaysNothingElseAndMissesNothing(CairnClient cairn) {
    CompletableFuture<Void> released = new CompletableFuture<>();
    Watch slow =
        cairn.watch(
            prefix("k/"),
            change -> {
              released.join();
              changes.add(change.key());
            });
    List<String> keys = IntStream.range(0, 30).mapToObj(i -> "k/" + i).toList();

    try {
      keys.forEach(key -> cairn.put(key, new byte[500_000]));
      assertThat(cairn.mirror(prefix("k/")).entries()).hasSameSizeAs(keys);
    } finally {
      released.complete(null);
    }
    slow.sync();

    assertThat(changes).isEqualTo(keys);
  }

  @Test
  void revisionAboveTheFragmentSizeArrivesWhole(CairnClient cairn) {
    IntStream.range(0, 20).forEach(i -> cairn.put("k/" + i, new byte[1_000_000]));
    Mirror mirror = cairn.mirror(prefix("k/"));
    Watch watch =
        cairn.watch(prefix("k/"), change -> changes.add(change.endsRevision() ? "." : ""));

    cairn.delete(prefix("k/"));
    mirror.sync();
    watch.sync();

    assertThat(mirror.entries().size()).isZero();
    assertThat(changes).hasSize(20).containsOnlyOnce(".").endsWith(".");
  }

  @Test
  void watchesThatStartInTheFutureDoNotHoldUpAnother(CairnClient cairn) {
    Watch quiet = cairn.watch(prefix("quiet/"), this::record);
    long revision = cairn.put("other", "");
    Mirror next = cairn.mirror(prefix("k/"));
    Watch later = cairn.watch(prefix("k/"), revision + 2, this::record);

    quiet.sync();
    cairn.put("k/a", "0");
    cairn.put("k/a", "1");
    next.sync();
    later.sync();

    assertThat(next.toMap()).isEqualTo(Map.of("k/a", "1"));
    assertThat(changes).containsExactly("k/a 0>1");
  }

  @Test
  void moreListenersMayBlockThanThereAreThreads(CairnClient cairn) {
    Phaser all = new Phaser(300);
    List<Watch> watches =
        Stream.generate(() -> cairn.watch(prefix("k"), _ -> all.arriveAndAwaitAdvance()))
            .limit(300)
            .toList();

    cairn.put("k", "");
    watches.forEach(Watch::sync);

    assertThat(all.getPhase()).isOne();
  }

  @Test
  void watchReportsPreviousValuesFromAPastRevision(CairnClient cairn) {
    cairn.put("k/a", "0");
    long revision = cairn.put("k/a", "1");

    Watch watch = cairn.watch(prefix("k/"), revision, this::record);
    cairn.delete("k/a");
    cairn.put("other", "");
    watch.sync();

    assertThat(changes).containsExactly("k/a 0>1", "k/a 1>-");
  }

  @Test
  void mirrorOpenedByTheListenerOfAClosedWatchReportsExistingKeys(CairnClient cairn) {
    cairn.put("k/a", "0");
    CompletableFuture<Watch> trigger = new CompletableFuture<>();
    trigger.complete(
        cairn.watch(
            prefix("trigger"),
            _ -> {
              trigger.join().close();
              cairn.mirror(prefix("k/"), this::record).close();
            }));

    cairn.put("trigger", "");
    trigger.join().ended().join();

    assertThat(changes).containsExactly("k/a ->0");
  }

  @Test
  void watchFailsIfItsChangesAreCompacted(CairnClient cairn) {
    long first = cairn.put("k/a", "0");
    cairn.compact(cairn.put("k/a", "1"));

    Watch watch = cairn.watch(prefix("k/"), first, this::record);

    assertThatThrownBy(watch.ended()::join).hasMessageContaining("has been compacted");
    assertThat(changes).isEmpty();
  }

  @Test
  void listenerMayCloseItsOwnClient(CairnClient cairn, CairnClient writer) {
    Watch watch =
        cairn.watch(
            prefix("k/"),
            change -> {
              record(change);
              cairn.close();
            });

    writer.atomically(put("k/a", "1"), put("k/b", "1"));
    watch.ended().join();

    assertThat(changes).containsExactly("k/a ->1");
  }

  @Test
  void mirrorSeesWritesBetweenItsListingAndItsWatch(CairnClient cairn) {
    cairn.put("k/a", "0");

    Mirror mirror =
        cairn.mirror(
            prefix("k/"),
            change -> {
              record(change);
              if (changes.size() == 1) {
                cairn.put("k/b", "1");
              }
            });
    mirror.sync();

    assertThat(changes).containsExactly("k/a ->0", "k/b ->1");
    assertThat(mirror.toMap()).isEqualTo(Map.of("k/a", "0", "k/b", "1"));
  }

  @Test
  void mirrorReportsTheDifferencesAfterACompaction(CairnClient cairn) {
    cairn.atomically(put("k/changed", "0"), put("k/deleted", "0"), put("k/kept", "0"));

    Mirror mirror =
        cairn.mirror(
            prefix("k/"),
            change -> {
              record(change);
              if (changes.size() == 3) {
                cairn.delete("k/deleted");
                cairn.put("k/changed", "1");
                cairn.compact(cairn.put("k/changed", "2"));
              }
            });
    mirror.sync();
    cairn.put("k/new", "3");
    mirror.sync();

    assertThat(changes.subList(3, changes.size()))
        .containsExactly("k/changed 0>2", "k/deleted 0>-", "k/new ->3");
    assertThat(mirror.entries()).containsExactlyElementsOf(cairn.list(prefix("k/")));
  }

  @Test
  void failedMirrorDoesNotServeStaleData(CairnClient cairn) {
    Mirror mirror = cairn.mirror(prefix("k/"), change -> Integer.parseInt(change.key()));

    cairn.put("k/a", "0");

    assertThatThrownBy(mirror.ended()::join).hasCauseInstanceOf(NumberFormatException.class);
    assertThatThrownBy(mirror::toMap).hasMessageContainingAll("mirror", "'k/'", "failed");
  }

  void record(Change change) {
    changes.add(change.key() + " " + text(change.previous()) + ">" + text(change.entry()));
  }

  private static String text(Optional<Entry> entry) {
    return entry.map(Entry::value).orElse("-");
  }
}
