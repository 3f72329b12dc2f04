// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.junit.CairnStore;
import io.cairn.junit.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Reads, writes and transactions on a store in this JVM, whose time and faults the tests control.
 */
@CairnStore
final class ClientKeysTest extends KeysContract {
  @Test
  void invalidArgumentsAreRejectedBeforeAnyRequest(TestStore store, CairnClient cairn) {
    List<Runnable> calls =
        List.of(
            () -> cairn.put("", "v"),
            () -> cairn.put("half \ud83e", "v"),
            () -> cairn.delete(Keys.between("a", "")),
            () -> cairn.delete(Keys.between("", "\0")),
            () -> cairn.list(Keys.all(), 0),
            () -> cairn.lease(Duration.ZERO),
            () -> cairn.lock(""));
    List<String> before = store.seen();

    calls.forEach(
        call -> assertThatThrownBy(call::run).isInstanceOf(IllegalArgumentException.class));

    assertThat(store.seen()).isEqualTo(before);
  }

  @Test
  void storeRestartsWhileClientsRead(TestStore store, CairnClient cairn) {
    cairn.atomically(IntStream.range(0, 100).mapToObj(i -> Op.put("k" + i, "")).toArray(Op[]::new));
    AtomicLong reads = new AtomicLong();
    Thread reader =
        Thread.ofPlatform()
            .start(() -> {
              while (!Thread.currentThread().isInterrupted()) {
                try {
                  reads.addAndGet(cairn.list(Query.of(Keys.all()).descending()).size());
                } catch (CairnException e) {
                  // The member is stopped. The wait below fails if that lasts.
                }
              }
            });

    try {
      for (int i = 0; i < 10; i++) {
        long before = reads.get();
        Await.within("a read succeeds", () -> reads.get() > before);
        store.restart();
      }
    } finally {
      reader.interrupt();
    }
  }

  @Test
  void writeInFlightAtCloseHasAnUnknownOutcome(TestStore store, CairnClient cairn) {
    store.slowDisk(Duration.ofMinutes(10));
    CompletableFuture<Long> write = cairn.async().put("k", "v");
    Await.until(() -> store.seen().toString().contains("put k"));

    cairn.close();

    assertThatThrownBy(write::join)
        .cause()
        .hasMessageContainingAll("put 'k'", "closed")
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.isOutcomeUnknown()).isTrue());
    assertThatThrownBy(() -> cairn.get("k")).hasMessageContainingAll("read 'k'", "closed");
  }
}
