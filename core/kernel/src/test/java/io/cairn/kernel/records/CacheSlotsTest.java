// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class CacheSlotsTest {
  private static final int SLOTS = 512;

  @AutoClose private final CacheSlots slots = new CacheSlots(SLOTS);

  /** Otherwise a search could loop forever in a table that has free slots. */
  @Test
  void probingVisitsEverySlot() {
    IntStream visited = IntStream.iterate(77, slots::next).limit(SLOTS);

    assertThat(visited)
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, SLOTS).boxed().toList());
  }

  @Test
  void eightConsecutiveRevisionsFillOneLine() {
    int[] homes = IntStream.range(800, 808).map(this::home).sorted().toArray();

    assertThat(homes[0] % 8).isZero();
    assertThat(homes).containsExactly(IntStream.range(homes[0], homes[0] + 8).toArray());
  }

  @Test
  void everyEighthRevisionUsesAllWordsOfTheLines() {
    IntStream words = IntStream.range(0, 100).map(i -> home(8 * i) % 8).distinct();

    assertThat(words).hasSize(8);
  }

  @Test
  void clearingEmptiesATable() {
    try (CacheSlots large = new CacheSlots(1 << 19)) {
      IntStream.range(0, 100_000).forEach(main -> large.add(CacheSlots.hash(main, 0), 1, 0));

      large.clear();

      assertThat(IntStream.range(0, large.count()).filter(i -> large.get(i) != 0)).isEmpty();
    }
  }

  private int home(int main) {
    return slots.home(CacheSlots.hash(main, 0));
  }
}
