// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Availability.Obstacle;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.virtualtime.VirtualLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AvailabilityReportTest {
  @Test
  void catchingUpAfterACutIsNoSecondWarning() {
    assertThat(levelsOf(Obstacle.ISOLATED, Obstacle.STUCK, Obstacle.LAGGING, Obstacle.NONE))
        .containsExactly(Level.WARN, Level.INFO, Level.INFO, Level.INFO);
  }

  @Test
  void eachOtherObstacleIsOneWarning() {
    assertThat(levelsOf(Obstacle.STUCK, Obstacle.STUCK, Obstacle.ISOLATED))
        .containsExactly(Level.WARN, Level.WARN);
  }

  private static List<Level> levelsOf(Obstacle... course) {
    List<Level> levels = new ArrayList<>();
    VirtualLog log = new VirtualLog(event -> levels.add(event.level()));
    Availability before = Availability.FULL;
    for (Obstacle obstacle : course) {
      Availability next = new Availability(obstacle, false, true);
      AvailabilityReport.log(log, before, next);
      before = next;
    }
    return levels;
  }
}
