// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Reason;
import org.junit.jupiter.api.Test;

final class AlarmLimitTest {
  @Test
  void alarmsBeyondTheLimitAreRefusedUntilOneIsDisarmed() {
    try (KernelWorld world = new KernelWorld()) {
      MaintenanceService service = world.kernel().maintenance();
      for (int member = 1; member <= MaintenanceFacade.ALARMS_MAX; member++) {
        world.done(service.alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, alarm(member)));
      }

      assertThat(world.refused(service.alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, alarm(-1))))
          .isEqualTo(new Reason.TooManyAlarms());
      world.done(service.alarm(Caller.LOCAL, Alarm.Action.DEACTIVATE, alarm(1)));
      assertThat(world.done(service.alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, alarm(-1))).alarms())
          .containsExactly(alarm(-1));
    }
  }

  private static Alarm alarm(long member) {
    return new Alarm(member, Alarm.Kind.NOSPACE);
  }
}
