// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.virtualtime.VirtualObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If a store hangs or throws, the only effect on the caller is an {@link IOException}. */
final class TimedStoreTest {
  private final VirtualObjectStore slow = new VirtualObjectStore();
  private final CompletableFuture<Void> entered = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  @BeforeEach
  void hang() {
    slow.inject((_, _) -> {
      entered.complete(null);
      released.join();
    });
  }

  @AfterEach
  void release() {
    released.complete(null);
  }

  @Test
  void hangingCallsTimeOutAndAreBounded() {
    try (TimedStore store = new TimedStore(slow, Duration.ofMillis(1))) {
      for (int i = 0; i < 4; i++) {
        assertThatThrownBy(() -> store.get("a/1")).hasMessageContaining("has not responded within");
      }

      assertThatThrownBy(() -> store.get("a/1")).hasMessageContaining("earlier requests");
    }
  }

  @Test
  void closingEndsACallInFlight() {
    TimedStore store = new TimedStore(slow, Duration.ofDays(1));
    var _ = entered.thenRun(store::close);

    assertThatThrownBy(() -> store.delete("a/1")).hasMessage("the object store has been closed");
  }

  @Test
  void uncheckedExceptionBecomesAFailure() {
    slow.inject((_, _) -> {
      throw new IllegalStateException("a defect");
    });

    try (TimedStore store = new TimedStore(slow, Duration.ofDays(1))) {
      assertThatThrownBy(() -> store.get("a/1"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("a defect");
    }
  }

  @Test
  void abandonedCallIsInterrupted() {
    slow.inject((_, _) -> {
      entered.complete(null);
      while (!Thread.currentThread().isInterrupted()) {
        LockSupport.park();
      }
      released.complete(null);
    });
    try (TimedStore store = new TimedStore(slow, Duration.ofDays(1))) {
      var _ = entered.thenRun(Thread.currentThread()::interrupt);

      assertThatThrownBy(() -> store.get("a/1")).isInstanceOf(IOException.class);

      assertThat(Thread.interrupted()).isTrue();
      assertThat(released).succeedsWithin(Duration.ofMinutes(1));
    }
  }
}
