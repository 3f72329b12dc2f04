// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ScaleTest {
  private static final Scale SMALL = new Scale(4, 256, 100);
  private static final List<Number> USUAL = List.of(1000, 2, 1 << 20, 16L, 3000L);

  private static List<Number> constants() {
    return List.of(
        Scale.count(1000),
        Scale.count(2),
        Scale.bytes(1 << 20),
        Scale.bytes(16L),
        Scale.nanos(3000));
  }

  @Test
  void constantsAreReducedOnlyDuringTheCall() {
    assertThat(constants()).isEqualTo(USUAL);
    assertThat(SMALL.call(ScaleTest::constants)).containsExactly(4, 2, 4096, 1L, 30L);
    assertThat(constants()).isEqualTo(USUAL);
  }

  @Test
  void otherThreadsAreNotAffected() {
    List<Number> elsewhere =
        SMALL.call(() ->
            CompletableFuture.supplyAsync(ScaleTest::constants, task -> new Thread(task).start())
                .join());

    assertThat(elsewhere).isEqualTo(USUAL);
  }

  @Test
  void divisorOfSizesMustBeAPowerOfTwo() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Scale(4, 100, 1));
  }
}
