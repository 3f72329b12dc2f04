// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short read runs on the application's thread, which no stop of the server's lanes ends. */
final class CloseDuringReadTest {
  private static final int READERS = 4;

  @TempDir Path directory;

  @Test
  void closeWaitsForRunningReadsAndRefusesLaterOnes() throws Exception {
    EmbeddedServer server =
        EmbeddedServer.start(
            "--data-dir=" + directory.resolve("data"),
            "--backend=memory",
            "--log-outputs=" + directory.resolve("log"));
    for (int i = 0; i < 20; i++) {
      server.client().put("k" + i, "v");
    }
    StoreService store = server.store();
    CountDownLatch reading = new CountDownLatch(READERS);
    List<FutureTask<Throwable>> readers =
        Stream.generate(() -> new FutureTask<>(() -> readUntilRefused(store, reading)))
            .limit(READERS)
            .toList();
    readers.forEach(Thread.ofPlatform().daemon()::start);
    reading.await();

    server.close();

    for (FutureTask<Throwable> reader : readers) {
      assertThat(reader.get())
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.reason()).isEqualTo(new Reason.Stopped()));
    }
  }

  private static Throwable readUntilRefused(StoreService store, CountDownLatch reading) {
    var all = RangeRequest.of(KeyRange.ALL).withSerializable(true).withKeysOnly(true);
    while (true) {
      var response = store.kv().range(Caller.LOCAL, all).toCompletableFuture();
      reading.countDown();
      if (response.isCompletedExceptionally()) {
        return response.exceptionNow();
      }
    }
  }
}
