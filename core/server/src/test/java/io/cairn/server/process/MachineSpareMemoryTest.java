// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class MachineSpareMemoryTest {
  @Test
  void arrayCountsForAsLongAsItIsRetained() {
    var spare = new MachineSpareMemory(8 * 2000);
    List<byte[]> retained = new ArrayList<>();
    retained.add(Objects.requireNonNull(spare.tryAllocate(1500)));

    System.gc();
    assertThat(spare.tryAllocate(501)).isNull();
    assertThat(retained.removeFirst().length).isEqualTo(1500);

    System.gc();
    assertThat(spare.tryAllocate(2000)).hasSize(2000);
  }
}
