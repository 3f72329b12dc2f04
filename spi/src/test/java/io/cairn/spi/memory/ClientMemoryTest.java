// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.cairn.spi.environment.EventLog;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ClientMemoryTest {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final int CAPACITY = 64 * MIB;
  private static final int FIXED = 4 * KIB;

  private final List<String> evicted = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final EventLog log =
      new EventLog() {
        @Override
        public boolean writes(Level level) {
          return true;
        }

        @Override
        public void log(Level level, String message, Field... fields) {
          warnings.add(message + " " + List.of(fields));
        }
      };

  // The clock starts so high that the product of bytes and ticks overflows.
  private long nanos = Long.MAX_VALUE / 2;
  private final ClientMemory memory = new ClientMemory(CAPACITY, () -> nanos, log);

  @Test
  void heavyConnectionIsRefusedBeforeLightOnesAre() {
    MemoryCharge heavy = open("heavy").newCharge();
    long granted = 0;
    while (heavy.tryAdd(KIB)) {
      granted += KIB;
    }

    assertThat(granted).isBetween(CAPACITY * 3L / 4, CAPACITY * 7L / 8 + CAPACITY / 16);
    assertThat(open("light").newCharge().tryAdd(MIB)).isTrue();
    assertThat(evicted).isEmpty();
    assertThat(warnings).singleElement().asString().contains("refused", "heavy", "--memory-budget");
  }

  @Test
  void connectionsThatKeepMemoryAreEvictedRatherThanABusyOne() {
    IntStream.range(0, 900).forEach(i -> open("stalled").newCharge().add(60 * KIB));
    pass(2000);

    MemoryAccount busy = open("busy");
    IntStream.range(0, 512).forEach(_ -> assertThat(busy.newCharge().tryAdd(4 * KIB)).isTrue());
    IntStream.range(0, 100).forEach(i -> open("new").newCharge().add(60 * KIB));

    assertThat(evicted).containsOnly("stalled").hasSizeBetween(100, 200);
    assertThat(warnings).singleElement().asString().contains("closed a connection", "stalled");
  }

  /** After a long GC pause, one small request outweighs a new buffer of 60 KiB. */
  @Test
  void smallConnectionWhoseRequestIsSlowOutlivesNewLargeOnes() {
    openIdle(CAPACITY * 3L / 4);
    open("slow").newCharge().add(3 * KIB);
    pass(1000);

    IntStream.range(0, 300).forEach(_ -> open("flood").newCharge().add(60 * KIB));

    assertThat(evicted).containsOnly("flood");
  }

  @Test
  void lowerLimitClosesTheNewestOfTheSmallConnections() {
    var _ = open("established");
    open("writing").newCharge().add(3 * KIB);
    openIdle(CAPACITY / 2);
    pass(1000);

    memory.setCapacity(CAPACITY / 4);

    assertThat(evicted).containsOnly("idle");
    assertThat(evicted.size() * (long) (FIXED + MemoryAccount.SPARE_BYTES))
        .isCloseTo(CAPACITY / 2 - CAPACITY / 4 * 7L / 8, within(32L * KIB));
  }

  @Test
  void smallConnectionsThatFillTheLimitAreEvictedRatherThanABusyOne() {
    while (memory.usedBytes() < CAPACITY * 15L / 16) {
      open("stalled").newCharge().add(7 * KIB);
    }
    pass(2000);
    open("busy").newCharge().add(100 * KIB);

    IntStream.range(0, 400).forEach(_ -> open("stalled").newCharge().add(7 * KIB));

    assertThat(evicted).containsOnly("stalled");
  }

  /**
   * Other threads keep charging memory while one thread evicts. The callback simulates those
   * threads.
   */
  @Test
  void growthDuringAnEvictionIsNotPaidForByLighterConnections() {
    open("busy").newCharge().add(100 * KIB);
    MemoryCharge growing = open("growing").newCharge();
    MemoryAccount first = memory.open("first", FIXED, () -> growing.add(CAPACITY));

    first.newCharge().add(CAPACITY);

    assertThat(first.isEvicted()).isTrue();
    assertThat(evicted).containsExactly("growing");
  }

  @Test
  void smallConnectionIsNotRefusedWhileEvictedOnesHoldTheMemory() {
    open("large").newCharge().add(2L * CAPACITY);
    MemoryCharge small = open("small").newCharge();

    assertThat(small.tryAdd(8 * KIB)).isTrue();
    assertThat(small.tryAdd(16 * KIB)).isFalse();
  }

  @Test
  void connectionThatHasBeenIdleLongestIsEvictedFirst() {
    MemoryCharge request = open("established").newCharge();
    var _ = open("silent");
    pass(1000);
    request.add(500);
    request.close();
    pass(60_000);

    memory.evictIdle(1, 10_000);
    memory.evictIdle(1, 10_000);

    assertThat(evicted).containsExactly("silent", "established");
  }

  @Test
  void oldWatcherDoesNotMakeTheNewRequestsOfItsConnectionHeavy() {
    MemoryAccount client = open("client");
    client.newCharge().add(2 * KIB);
    pass(TimeUnit.DAYS.toMillis(30));
    MemoryCharge requests = client.newCharge();

    requests.add(MIB);

    assertThat(client.isHeavy()).isFalse();
    pass(1000);
    assertThat(client.isHeavy()).isTrue();
    pass(5000);
    assertThat(client.weight(nanos)).isEqualTo(MIB + 2 * KIB);
    requests.close();
    assertThat(client.weight(nanos)).isEqualTo(2 * KIB);
  }

  @Test
  void evictedConnectionCountsUntilItIsClosed() {
    MemoryAccount account = open("large");
    MemoryCharge charge = account.newCharge();

    charge.add(2L * CAPACITY);

    assertThat(evicted).containsExactly("large");
    assertThat(account.isEvicted()).isTrue();
    assertThat(charge.tryAdd(1)).isFalse();
    assertThat(memory.isReclaiming()).isTrue();
    MemoryCharge other = open("other").newCharge();
    assertThat(other.tryAdd(100)).as("a small request fits into the spare bytes").isTrue();
    assertThat(other.tryAdd(64 * KIB)).isFalse();
    account.close();
    assertThat(memory.isReclaiming()).isFalse();
    assertThat(other.tryAdd(64 * KIB)).isTrue();
    assertThat(evicted).containsExactly("large");
  }

  @Test
  void onlyLastingChargesOutliveTheirAccount() {
    MemoryAccount account = open("client");
    MemoryCharge ordinary = account.newCharge();
    MemoryCharge lasting = account.newLastingCharge();
    ordinary.add(MIB);
    lasting.add(5000);

    account.close();

    assertThat(memory.usedBytes()).isEqualTo(5000);
    ordinary.close();
    assertThat(memory.usedBytes()).isEqualTo(5000);
    lasting.close();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void onlyConnectionsThatHaveBeenIdleAreEvictedAsIdle() {
    var _ = open("idle");
    open("watching").newCharge().add(500);
    MemoryCharge request = open("recent").newCharge();
    pass(9000);
    request.add(500);
    request.close();
    var _ = open("new");
    pass(1000);

    memory.evictIdle(10, 10_000);

    assertThat(evicted).containsExactly("idle");
  }

  @Test
  void listenerFollowsTheMemoryInUse() {
    List<Long> reported = new ArrayList<>();
    memory.onChange(reported::add);
    MemoryCharge charge = open("client").newCharge();

    charge.add(MIB);
    charge.add(8 * MIB);
    charge.close();

    assertThat(reported).containsExactly(8L * MIB, 0L);
  }

  @Test
  void concurrentChargesLeaveNothingBehind() {
    ClientMemory shared = new ClientMemory(MIB, () -> 0, log);
    List<MemoryCharge> charges = new ArrayList<>();
    List<MemoryAccount> accounts = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      accounts.add(shared.open("client", FIXED, () -> {}));
      charges.add(accounts.getLast().newCharge());
      charges.add(accounts.getLast().newLastingCharge());
    }

    IntStream.range(0, 4)
        .parallel()
        .forEach(seed -> {
          SplittableRandom random = new SplittableRandom(seed);
          for (int i = 0; i < 50_000; i++) {
            MemoryCharge charge = charges.get(random.nextInt(charges.size()));
            if (random.nextInt(10_000) == 0) {
              accounts.get(random.nextInt(accounts.size())).close();
            } else if (!charge.trySet(random.nextInt(16 * KIB))) {
              charge.add(random.nextInt(-4 * KIB, 4 * KIB));
            }
          }
        });
    accounts.forEach(MemoryAccount::close);
    charges.forEach(MemoryCharge::close);

    assertThat(shared.usedBytes()).isZero();
    assertThat(shared.isReclaiming()).isFalse();
  }

  private MemoryAccount open(String client) {
    return memory.open(client, FIXED, () -> evicted.add(client));
  }

  private void openIdle(long untilBytes) {
    while (memory.usedBytes() < untilBytes) {
      var _ = open("idle");
    }
  }

  private void pass(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
