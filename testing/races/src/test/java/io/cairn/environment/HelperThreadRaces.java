// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.zip.GZIPInputStream;

final class HelperThreadRaces {
  @RaceTest
  void listingVisitsNothingAfterItsStoreHasEndedIt(Threads threads) throws IOException {
    VirtualObjectStore objects = new VirtualObjectStore();
    objects.put("a", Bytes.EMPTY);
    objects.put("b", Bytes.EMPTY);
    TimedStore store = new TimedStore(objects, Duration.ofSeconds(1));
    List<String> seen = new ArrayList<>();

    together(
        store::close,
        () -> {
          try {
            store.list("", "", seen::add);
            assertThat(seen).containsExactly("a", "b");
          } catch (IOException e) {
            assertThat(e.getCause())
                .isInstanceOfAny(CancellationException.class, RejectedExecutionException.class);
          }
          seen.add("returned");
        });
    awaitIdle();

    assertThat(seen).endsWith("returned");
  }

  @RaceTest(schedules = 30)
  void noLineIsLostWhileOldFilesAreCompressed(Threads threads) throws IOException {
    Path directory = threads.directory();

    try (var log =
        RotatingFile.open(
            directory.resolve("log"), new RotatingFile.Policy(1, 0, 0, false, true))) {
      together(() -> log.write(1), () -> log.write(2), () -> log.write(3));
    }
    awaitIdle();

    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Files.copy(directory.resolve("log"), all);
    try (DirectoryStream<Path> backups = Files.newDirectoryStream(directory, "log-*")) {
      for (Path backup : backups) {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(backup))) {
          in.transferTo(all);
        }
      }
    }
    assertThat(all.toByteArray()).containsExactlyInAnyOrder(1, 2, 3);
  }
}
