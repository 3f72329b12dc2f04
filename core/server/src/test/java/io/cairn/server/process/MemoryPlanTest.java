// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SystemMemory;
import org.junit.jupiter.api.Test;

final class MemoryPlanTest {
  private static final long MIB = 1 << 20;

  @Test
  void quarterOfTheMemoryIsSpareWhileAnotherStaysAvailable() {
    assertThat(MemoryPlan.spareBytes(new SystemMemory(4000, 3500), 0)).isEqualTo(1000);
    assertThat(MemoryPlan.spareBytes(new SystemMemory(4000, 1100), 600)).isEqualTo(700);
    assertThat(MemoryPlan.spareBytes(new SystemMemory(4000, 800), 600)).isEqualTo(400);
    assertThat(MemoryPlan.spareBytes(new SystemMemory(4000, 100), 600)).isZero();
    assertThat(MemoryPlan.spareBytes(new SystemMemory(0, 0), 600)).isZero();
  }

  @Test
  void inALargerHeapNoMoreIsUsedThanTheBudgetGives() {
    MemoryPlan plan = MemoryPlan.of(8192 * MIB, 384 * MIB);

    assertThat(plan).isEqualTo(MemoryPlan.of(192 * MIB, 384 * MIB));
  }

  @Test
  void onlyAConfiguredBudgetEnlargesTheCacheAndTheEngine() {
    assertThat(MemoryPlan.of(1024 * MIB, 0).kernel().cacheBytes()).isEqualTo(8 * MIB);
    MemoryPlan plan = MemoryPlan.of(1024 * MIB, 2048 * MIB);

    assertThat(plan.kernel().cacheBytes()).isEqualTo(512 * MIB);
    assertThat(plan.engineBytes()).isEqualTo(256 * MIB);
  }

  @Test
  void withoutBudgetOnlyTheLimitsGrowWithTheHeap() {
    MemoryPlan small = MemoryPlan.of(192 * MIB, 0);
    MemoryPlan large = MemoryPlan.of(1920 * MIB, 0);

    assertThat(large.clientBytes()).isEqualTo(10 * small.clientBytes());
    assertThat(large.waitingBytes()).isEqualTo(10 * small.waitingBytes());
    assertThat(large.kernel().leaseBytes()).isEqualTo(10 * small.kernel().leaseBytes());
    assertThat(large.kernel().cacheBytes()).isEqualTo(small.kernel().cacheBytes());
    assertThat(large.kernel().recentBytes()).isEqualTo(small.kernel().recentBytes());
    assertThat(large.engineBytes()).isEqualTo(small.engineBytes());
  }

  @Test
  void threadsFollowTheProcessorsAsFarAsTheHeapAllows() {
    assertThat(MemoryPlan.parallelism(1, 2048 * MIB)).isEqualTo(2);
    assertThat(MemoryPlan.parallelism(16, 2048 * MIB)).isEqualTo(8);
    assertThat(MemoryPlan.parallelism(128, 2048 * MIB)).isEqualTo(16);
    assertThat(MemoryPlan.parallelism(128, 192 * MIB)).isEqualTo(3);
  }

  @Test
  void heapThatTheBudgetHasNotSetIsNoticed() {
    assertThat(MemoryPlan.isHeapSmallFor(192 * MIB, 2048 * MIB)).isTrue();
    assertThat(MemoryPlan.isHeapSmallFor(1000 * MIB, 2048 * MIB)).isFalse();
    assertThat(MemoryPlan.isHeapSmallFor(192 * MIB, 0)).isFalse();
  }

  /** Otherwise a burst of puts could fill the heap and terminate the process. */
  @Test
  void waitingPutsTakeLessThanAQuarterOfTheHeap() {
    for (long heap : new long[] {128 * MIB, 192 * MIB, 8192 * MIB}) {
      MemoryPlan plan = MemoryPlan.of(heap, 2 * heap);
      for (int bytes : new int[] {100, 1000, 4000, 60_000}) {
        long puts = Math.min(plan.waitingProposals(), plan.waitingBytes() / bytes);

        assertThat(puts * (2 * bytes + 1536)).isLessThan(heap / 4);
      }
    }
  }

  @Test
  void dataOnTheHeapIsRefusedBeforeTheHeapIsFull() {
    MemoryPlan plan = MemoryPlan.withDataOnHeap(8192 * MIB, 384 * MIB);

    assertThat(plan.quotaBytes(0)).isEqualTo(64 * MIB);
    assertThat(plan.quotaBytes(-1)).isEqualTo(64 * MIB);
    assertThat(plan.quotaBytes(10 * MIB)).isEqualTo(10 * MIB);
    assertThat(MemoryPlan.of(192 * MIB, 384 * MIB).quotaBytes(-1)).isEqualTo(Long.MAX_VALUE);
  }
}
