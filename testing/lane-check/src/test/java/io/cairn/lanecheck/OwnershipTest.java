// SPDX-License-Identifier: Apache-2.0
package io.cairn.lanecheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.OnLane;
import io.cairn.virtualtime.VirtualTime;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

final class OwnershipTest {
  @ParameterizedTest
  @CsvSource({"wrongLane, Counter.add", "callback, Counter.lambda", "afterActing, Counter.add"})
  void plantedCallFromAnotherLaneFailsItsTest(String planted, String method) {
    var listener = new SummaryGeneratingListener();

    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectMethod(Planted.class, planted))
                .build(),
            listener);

    assertThat(listener.getSummary().getFailures())
        .singleElement()
        .satisfies(failure ->
            assertThat(failure.getException())
                .hasMessageContainingAll(method, "'apply'", "'flush'"));
  }

  @Test
  void ownerStandInAndTestMayEnter() {
    Counter counter = new Counter();

    run("apply", counter::add);
    run("flush", () -> counter.addActing(false));
    counter.add();

    assertThat(counter.count).isEqualTo(3);
  }

  private static void run(String lane, Runnable task) {
    VirtualTime time = new VirtualTime();
    time.lane(lane).execute(task);
    time.run();
  }

  @OnLane("apply")
  private static final class Counter {
    int count;

    void add() {
      count++;
    }

    void addAfter(CompletableFuture<?> step) {
      var _ = step.thenRun(() -> count++);
    }

    @ActsAs("apply")
    void addActing(boolean fails) {
      if (fails) {
        throw new IllegalStateException();
      }
      add();
    }
  }

  /** These tests assert nothing, so only the check can fail them. */
  @SuppressWarnings("JUnitNestedClass")
  static final class Planted {
    private final Counter counter = new Counter();

    @Test
    void wrongLane() {
      run("flush", counter::add);
    }

    @Test
    void callback() {
      CompletableFuture<Void> step = new CompletableFuture<>();
      run("apply", () -> counter.addAfter(step));
      run("flush", () -> step.complete(null));
    }

    @Test
    void afterActing() {
      run(
          "flush",
          () -> {
            counter.addActing(false);
            try {
              counter.addActing(true);
            } catch (IllegalStateException _) {
              counter.add();
            }
          });
    }
  }
}
