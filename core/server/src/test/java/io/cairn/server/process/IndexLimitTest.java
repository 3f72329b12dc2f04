// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.virtualtime.VirtualLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IndexLimitTest {
  @ParameterizedTest(name = "{0} MiB of memory, a budget of {1}, option {2}: {3}, warning: {4}")
  @CsvSource({
    "8192, 512, 0, 3200, false",
    "512, 384, 0, 53, false",
    "4096, 4096, 0, 320, true",
    "200, 256, 0, 20, true",
    "1048576, 384, 0, 21845, false",
    "0, 384, 0, 21845, false",
    "8192, 384, 5, 5, false",
    "512, 384, 1024, 1024, true",
  })
  void limitFollowsFromTheMemoryThatTheBudgetLeaves(
      long system, long budget, long option, long expected, boolean warns) {
    IndexLimit limit = new IndexLimit(system << 20, budget << 20);
    List<String> lines = new ArrayList<>();

    limit.warnIfShort(option << 20, new VirtualLog(event -> lines.add(event.message())));

    assertThat(limit.bytes(option << 20) >> 20).isEqualTo(expected);
    assertThat(lines).hasSize(warns ? 1 : 0);
  }

  @ParameterizedTest(name = "{0} MiB of memory, a heap of up to {1}: {2}")
  @CsvSource({"512, 192, 53", "4096, 514, 1546", "16384, 2048, 6666", "16384, 4096, 3413"})
  void defaultCeilingOfTheHeapDoesNotLowerTheLimit(long system, long heap, long expected) {
    assertThat(IndexLimit.ofHeap(system << 20, heap << 20).bytes(0) >> 20).isEqualTo(expected);
  }
}
