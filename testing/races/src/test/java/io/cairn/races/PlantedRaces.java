// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Without instrumentation the other tests could pass and prove nothing. These would fail. */
final class PlantedRaces {
  private volatile int value;

  @Test
  void lostUpdateOfAVolatileFieldIsFoundInTheSameScheduleEachTime() {
    Consumer<Threads> scenario =
        _ -> {
          value = 0;
          together(this::increment, this::increment);
          assertThat(value).as("increments").isEqualTo(2);
        };

    Throwable first = catchThrowable(() -> ScheduleSearch.run(1000, scenario));

    assertThat(first).cause().hasMessageContaining("increments");
    assertThatThrownBy(() -> ScheduleSearch.run(1000, scenario)).hasMessage(first.getMessage());
  }

  @Test
  void lostWakeUpOfALaneIsFound() {
    Consumer<Threads> scenario =
        threads -> {
          AtomicBoolean hasWork = new AtomicBoolean();
          AtomicBoolean waits = new AtomicBoolean();
          Semaphore wake = new Semaphore(0);
          threads
              .lane("planted")
              .execute(() -> {
                if (!hasWork.get()) {
                  waits.set(true); // The bug: the lane does not look for work again.
                  wake.acquireUninterruptibly();
                }
              });
          hasWork.set(true);
          if (waits.get()) {
            wake.release();
          }
        };

    assertThatThrownBy(() -> ScheduleSearch.run(1000, scenario))
        .hasStackTraceContaining("DeadlockException");
  }

  private void increment() {
    int read = value;
    value = read + 1;
  }
}
