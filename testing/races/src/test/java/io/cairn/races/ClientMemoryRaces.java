// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

final class ClientMemoryRaces {
  private static final int CAPACITY = 1 << 20;

  private final ClientMemory memory = new ClientMemory(CAPACITY, () -> 0, Threads.LOG);

  @RaceTest
  void chargesEvictionsAndClosesLeaveNothing(Threads threads) {
    AtomicInteger evictions = new AtomicInteger();
    MemoryAccount account = memory.open("a", 100, evictions::incrementAndGet);

    together(
        account::close,
        () -> use(account.newCharge(), CAPACITY),
        () -> use(account.newLastingCharge(), CAPACITY));

    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.isReclaiming()).isFalse();
    assertThat(evictions).hasValueLessThan(2);
  }

  @RaceTest
  void excessDuringAnEvictionIsEvictedToo(Threads threads) {
    MemoryAccount first = memory.open("a", 0, () -> {});
    MemoryAccount second = memory.open("b", 0, () -> {});

    together(
        () -> first.newCharge().add(CAPACITY),
        () -> second.newCharge().add(CAPACITY),
        () -> memory.open("c", 0, () -> {}));

    assertThat(List.of(first, second)).allMatch(MemoryAccount::isEvicted);
  }

  @RaceTest
  void listenerHearsTheFinalUseLast(Threads threads) {
    AtomicLong heard = new AtomicLong();
    memory.onChange(heard::set);
    MemoryAccount first = memory.open("a", 0, () -> {});
    MemoryAccount second = memory.open("b", 0, () -> {});

    together(
        () -> use(first.newCharge(), CAPACITY / 4), () -> second.newCharge().add(CAPACITY / 2));

    assertThat(heard).hasValue(CAPACITY / 2);
  }

  private static void use(MemoryCharge charge, long bytes) {
    charge.add(bytes);
    charge.close();
  }
}
