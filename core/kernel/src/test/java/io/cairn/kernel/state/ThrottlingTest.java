// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.virtualtime.Scrape;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ThrottlingTest {
  private final VirtualTime time = new VirtualTime();
  private final List<String> logged = new ArrayList<>();
  private final Throttling throttling =
      new Throttling(time, new VirtualLog(event -> logged.add(event.text())));

  @Test
  void rareShortWaitsAreOnlyCounted() {
    for (int i = 0; i < 4; i++) {
      throttling.await(() -> time.passMillis(500));
      time.passMillis(10_000);
    }

    assertThat(Scrape.of(throttling).sum("cairn_storage_throttled_seconds_total")).isEqualTo(2);
    assertThat(logged).isEmpty();
  }

  @Test
  void constantWaitsAreLoggedEveryTenSeconds() {
    for (int i = 0; i < 200; i++) {
      throttling.await(() -> time.passMillis(100));
    }

    assertThat(logged).hasSize(2).allMatch(line -> line.contains("1000ms"));
  }
}
