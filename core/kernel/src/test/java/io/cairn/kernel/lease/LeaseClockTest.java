// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.spi.environment.TimeSource;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseClockTest implements TimeSource {
  private final LeaseClock clock = new LeaseClock(this);
  private final FutureTask<Boolean> isRevoked =
      new FutureTask<>(() -> clock.revokeIfDue(1, 1) != null);
  private volatile long seconds;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaseIsEitherRenewedOrRevoked(boolean isExtendedFirst) throws Exception {
    clock.promote(1, List.of(new Lease(1, 5, 0, 1)), 0);
    seconds = 4;

    if (isExtendedFirst) {
      clock.extend(1);
    }
    boolean isRenewed = clock.renew(1) instanceof LeaseClock.Renewal.Renewed;

    assertThat(isRenewed).isNotEqualTo(isRevoked.get());
  }

  /** Holds up the thread that reads the fourth second, while the deadline passes. */
  @Override
  public long nanos() {
    long read = seconds;
    if (read == 4) {
      seconds = 6;
      Thread expiry = Thread.ofPlatform().start(isRevoked);
      while (expiry.isAlive() && expiry.getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
    }
    return read * 1_000_000_000;
  }

  @Override
  public long wallMillis() {
    return 0;
  }
}
