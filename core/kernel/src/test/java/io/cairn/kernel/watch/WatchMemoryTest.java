// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.WatchMessage;
import io.cairn.virtualtime.VirtualLog;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Watchers are charged to their connection, and an idle stream keeps no events. */
final class WatchMemoryTest {
  private static final int CAPACITY = 1 << 20;
  private static final int IDLE_BYTES_MAX = 3 * MemoryAccount.SPARE_BYTES;

  private record ChargedCall(MemoryAccount memory) implements Caller.Endless {}

  private final WatchWorld world = new WatchWorld(1 << 20);
  private final ClientMemory memory = new ClientMemory(CAPACITY, () -> 0, VirtualLog.SILENT);
  private final MemoryAccount account = memory.open("client", 0, () -> {});
  private final WatchClient client =
      new WatchClient(world, new Caller(null, null, false, false, new ChargedCall(account)));

  @Test
  void watcherWithoutRoomIsRefusedUntilOthersAreCancelled() {
    String key = "k".repeat(100_000);
    IntStream.range(0, 10).forEach(_ -> client.stream.create(watching(key, "", 0)));

    assertThat(client.takeAll()).endsWith("1 #8 created", "1 #-1 refused ClientMemoryExhausted[]");
    client.stream.cancel(0);
    client.stream.create(watching(key, "", 0));
    assertThat(client.takeAll()).containsExactly("1 #0 canceled", "1 #9 created");
    assertThat(account.isEvicted()).isFalse();
  }

  @Test
  void refusedAndCancelledWatchersReleaseTheirMemory() {
    String key = "k".repeat(10_000);
    for (int i = 0; i < 20; i++) {
      client.stream.create(watching(key, "", 0).withWatchId(7));
      client.stream.create(watching(key, "", 0).withWatchId(7));
      client.stream.create(watching(key, "a", 0));
      client.stream.create(watching(key, "", -1));
      IntStream.range(0, 10).forEach(_ -> world.putNow(key, "v"));
      client.stream.cancel(7);

      assertThat(memory.usedBytes()).as("a queued watcher counts").isGreaterThan(key.length());
      assertThat(client.takeAll()).hasSize(5).noneMatch(line -> line.contains("Exhausted"));
      assertThat(memory.usedBytes()).isLessThan(IDLE_BYTES_MAX);
    }
  }

  @Test
  void unreadWatchersStayWithinTheLimitAndMissNothing() {
    IntStream.range(0, 1_500).forEach(_ -> client.stream.create(watching("k", "", 0)));
    assertThat(client.takeAll()).hasSize(1_500).allMatch(line -> line.endsWith("created"));

    IntStream.range(0, 100).forEach(i -> world.putNow("k", "v"));

    assertThat(memory.usedBytes()).isLessThanOrEqualTo(CAPACITY);
    List<String> messages = client.takeAll();
    assertThat(messages.stream().mapToInt(line -> line.split("k=v@", -1).length - 1).sum())
        .isEqualTo(1_500 * 100);
    client.stream.close();
    assertThat(memory.usedBytes()).isLessThan(IDLE_BYTES_MAX);
  }

  @Test
  void idleStreamDoesNotKeepItsLastEvents() {
    client.stream.create(watching("k", "", 0));
    var _ = client.takeAll();
    world.putNow("k", "v");
    WeakReference<List<Bytes>> events = eventsOf(Objects.requireNonNull(client.take()));
    var _ = client.takeAll();

    System.gc();

    assertThat(events.get()).as("slices of the store's large arrays").isNull();
    client.stream.close();
  }

  private static WeakReference<List<Bytes>> eventsOf(WatchMessage message) {
    return new WeakReference<>(((WatchMessage.Events) message).runs());
  }
}
