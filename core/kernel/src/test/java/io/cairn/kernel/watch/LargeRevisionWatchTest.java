// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests watchers of very large revisions, which are partly evicted from memory before they are
 * published.
 */
final class LargeRevisionWatchTest {
  private static final int KEYS = 30;
  private static final int VALUE_BYTES = 200_000;

  @Test
  void everyWatcherSeesEveryEventOnce() {
    try (KernelWorld world =
        new KernelWorld(
            KernelWorld.options(new KernelOptions.Flush(10_000, 1 << 20, 100, 4_000, 1 << 20)))) {
      List<Operation> kept = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        Bytes key = Bytes.utf8("key" + (10 + i));
        put(world, key, VALUE_BYTES);
        kept.add(new PutRequest(key, Bytes.EMPTY, 0, false, true, false));
      }
      WatchStream stream = world.kernel().watch().open(Caller.LOCAL, () -> {});
      List<WatchRequest> requests =
          List.of(
              WatchClient.everything(0),
              WatchClient.everything(0).withPrevKv(true),
              WatchClient.watching("key", "kez", 0).withFragment(true),
              WatchClient.watching("key20", "", 0));
      requests.forEach(stream::create);
      take(world, stream);

      world.consensus().hold(true);
      put(world, Bytes.utf8("before"), 1);
      var _ = world.kernel().kv().txn(Caller.LOCAL, new TxnRequest(List.of(), kept, List.of()));
      var _ = world.kernel().kv().delete(Caller.LOCAL, new DeleteRequest(KeyRange.ALL, false));
      put(world, Bytes.utf8("key20"), 1);
      world.consensus().hold(false);

      long first = 2 + KEYS;
      StringBuilder all = new StringBuilder(" before=1 bytes@" + first);
      StringBuilder keys = new StringBuilder();
      for (int i = 0; i < KEYS; i++) {
        keys.append(" key%d=%d bytes@%d".formatted(10 + i, VALUE_BYTES, first + 1));
      }
      all.append(keys).append(" -before@").append(first + 2);
      for (int i = 0; i < KEYS; i++) {
        keys.append(" -key%d@%d".formatted(10 + i, first + 2));
        all.append(" -key%d@%d".formatted(10 + i, first + 2));
      }
      String last = " key20=1 bytes@" + (first + 3);
      Map<Long, String> received = take(world, stream);
      assertThat(received.get(0L)).isEqualTo(all + last);
      assertThat(String.valueOf(received.get(1L)).replaceAll("\\([0-9]+ bytes\\)", ""))
          .isEqualTo(all + last);
      assertThat(received.get(2L)).isEqualTo(keys + last);
      assertThat(received.get(3L))
          .isEqualTo(
              " key20=%d bytes@%d -key20@%d".formatted(VALUE_BYTES, first + 1, first + 2) + last);
      stream.close();
    }
  }

  @Test
  void largeChangeDoesNotWakeTheWatchersOfOtherKeys() {
    try (KernelWorld world = filledWorld()) {
      AtomicInteger wakes = new AtomicInteger();
      WatchStream stream = world.kernel().watch().open(Caller.LOCAL, wakes::incrementAndGet);
      stream.create(WatchClient.watching("other", "", 0));
      stream.create(WatchClient.watching("a", "b", 0));
      take(world, stream);
      wakes.set(0);

      var _ = rewriteAndCompact(world, true);
      world.time.run();

      assertThat(wakes).hasValue(0);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false, key39=", "false, false, canceled", "true, true, canceled"})
  void compactionWaitsOnlyWhileTheWatcherReadsAndNoClientWaits(
      boolean reads, boolean physical, String outcome) {
    try (KernelWorld world = filledWorld()) {
      WatchStream stream = world.kernel().watch().open(Caller.LOCAL, () -> {});
      stream.create(WatchClient.watching("key", "kez", 0).withFragment(true));
      take(world, stream);

      CompletableFuture<?> compacted = rewriteAndCompact(world, physical);
      long pauseMillis = RetainedHistory.STALL_NANOS / 2_000_000;
      List<WatchMessage> messages = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        world.time.passMillis(pauseMillis);
        WatchMessage message = reads ? stream.next() : null;
        if (message != null) {
          messages.add(message);
        }
      }

      assertThat(compacted).isCompleted();
      boolean wasCanceled = !messages.stream().allMatch(WatchMessage.Events.class::isInstance);
      assertThat(wasCanceled ? "canceled" : take(world, stream).get(0L)).contains(outcome);
    }
  }

  private static KernelWorld filledWorld() {
    KernelWorld world =
        new KernelWorld(
            KernelWorld.options(new KernelOptions.Flush(10_000, 1 << 20, 100, 4_000, 1 << 20)));
    for (int i = 0; i < KEYS; i++) {
      put(world, Bytes.utf8("key" + (10 + i)), 3 * VALUE_BYTES);
    }
    return world;
  }

  /** Applies a large revision, a small one and a compaction of both in one batch. */
  private static CompletableFuture<?> rewriteAndCompact(KernelWorld world, boolean physical) {
    List<Operation> puts = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      puts.add(new PutRequest(Bytes.utf8("key" + (10 + i)), Bytes.EMPTY, 0, false, true, false));
    }
    world.consensus().hold(true);
    var _ = world.kernel().kv().txn(Caller.LOCAL, new TxnRequest(List.of(), puts, List.of()));
    put(world, Bytes.utf8("last"), 1);
    var freed = world.kernel().kv().compact(Caller.LOCAL, new CompactRequest(KEYS + 3, physical));
    world.consensus().hold(false);
    return freed.toCompletableFuture();
  }

  private static void put(KernelWorld world, Bytes key, int valueBytes) {
    var _ =
        world.kernel().kv().put(Caller.LOCAL, PutRequest.of(key, Bytes.of(new byte[valueBytes])));
  }

  /** Returns each watcher's events as one line, regardless of message boundaries. */
  private static Map<Long, String> take(KernelWorld world, WatchStream stream) {
    Map<Long, String> events = new TreeMap<>();
    for (int dry = 0; dry < 3; ) {
      WatchMessage message = stream.next();
      if (message == null) {
        dry++;
        world.time.run();
      } else {
        dry = 0;
        String text =
            WatchClient.text(message)
                .replaceFirst("^[0-9]+ #[0-9]+ (created|events|fragment)", "")
                .replace("=\0@", "=1 bytes@")
                .replace("(\0)", "");
        events.merge(message.watchId(), text, String::concat);
      }
    }
    return events;
  }
}
