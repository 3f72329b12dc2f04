// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static io.cairn.internal.PackingGuard.GROWTH_BYTES;
import static io.cairn.internal.PackingGuard.RESERVE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.internal.PackingGuard;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
final class PackingGuardTest {
  private static final Table TABLE = new Table("records", Table.KeyOrder.ASCENDING);
  private static final int ROWS = 48_000;
  private static final Bytes VALUE = Bytes.of(new byte[900]);

  static final List<StorageBackend> BACKENDS = List.of(new LmdbBackend(), new SqliteBackend());

  @TempDir Path directory;
  @TempDir Path natives;

  static Stream<Arguments> backendsAndStops() {
    return BACKENDS.stream()
        .flatMap(backend -> Stream.of(Arguments.of(backend, false), Arguments.of(backend, true)));
  }

  @Test
  void stepNeedsTheReserve() {
    PackingGuard guard = new PackingGuard(directory, System::nanoTime);

    assertThat(guard.admitsStep(0, RESERVE_BYTES)).isTrue();
    assertThatThrownBy(() -> guard.admitsStep(0, RESERVE_BYTES - 1))
        .isInstanceOf(StorageException.Full.class)
        .hasMessageContainingAll(directory.toString(), "31 MiB");
  }

  @ParameterizedTest
  @FieldSource("BACKENDS")
  @Tag("soak")
  void oldViewStopsPackingBeforeTheFilesGrowMuch(StorageBackend backend) {
    try (StorageEngine engine = thinned(backend)) {
      long sparse = engine.size().inUseBytes();
      long before = engine.size().allocatedBytes();

      try (StorageView _ = engine.view()) {
        assertThatThrownBy(engine::reclaim)
            .isInstanceOf(StorageException.Full.class)
            .hasMessageContaining("backup");
        assertThat(engine.size().allocatedBytes()).isLessThan(before + GROWTH_BYTES * 3 / 2);
      }
      engine.commit(List.of(new Mutation.Put(TABLE, key(ROWS), VALUE)));
      engine.reclaim();

      assertThat(engine.size().inUseBytes()).isLessThan(sparse * 4 / 5);
    }
  }

  @ParameterizedTest
  @MethodSource("backendsAndStops")
  void packingWaitsUntilTheViewIsClosedOrTheMemberStops(StorageBackend backend, boolean stops)
      throws Exception {
    try (StorageEngine engine = thinned(backend)) {
      long sparse = engine.size().inUseBytes();
      FutureTask<Void> reclaim = new FutureTask<>(engine::reclaim, null);

      try (StorageView _ = engine.view()) {
        Thread packer = Thread.ofPlatform().start(reclaim);
        while (packer.getState() != Thread.State.TIMED_WAITING) {
          assertThat(reclaim).isNotDone();
        }
        if (stops) {
          engine.stopReclaiming();
          reclaim.get();
        }
      }
      reclaim.get();

      assertThat(engine.size().inUseBytes() < sparse * 4 / 5).as("packed").isEqualTo(!stops);
    }
  }

  /** Returns an engine whose pages are three quarters full, and that has few free pages. */
  private StorageEngine thinned(StorageBackend backend) {
    StorageOptions options = new StorageOptions(directory, List.of(TABLE), 16 << 20, natives);
    StorageEngine engine = backend.open(options);
    engine.commit(
        IntStream.range(0, ROWS)
            .<Mutation>mapToObj(i -> new Mutation.Put(TABLE, key(i), VALUE))
            .toList());
    for (int first = 0; first < ROWS; first += 1000) {
      engine.commit(
          IntStream.range(first, first + 1000)
              .filter(i -> i % 4 == 0)
              .<Mutation>mapToObj(i -> new Mutation.Delete(TABLE, key(i)))
              .toList());
    }
    engine.barrier();
    engine.close();
    return backend.open(options);
  }

  private static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(10_000_000 + number));
  }
}
