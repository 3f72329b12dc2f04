// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.spi.environment.EventLog.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartedPartsTest {
  private final StartedParts parts =
      new StartedParts(
          new SystemTime(), new JsonEventLog(List.of(), Level.INFO, JsonEventLog.Form.JSON));

  /**
   * This case occurs when a thread is interrupted while waiting for a quorum and then cleans up.
   */
  @Test
  void interruptedThreadStopsPartsLikeAnyOther() {
    List<Boolean> interrupted = new ArrayList<>();
    parts.add("first", () -> interrupted.add(Thread.currentThread().isInterrupted()));
    parts.add("second", () -> interrupted.add(Thread.currentThread().isInterrupted()));

    Thread.currentThread().interrupt();
    var _ = parts.stop();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(interrupted).containsExactly(false, false);
  }
}
