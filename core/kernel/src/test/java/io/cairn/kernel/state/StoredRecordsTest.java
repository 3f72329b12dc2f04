// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoredRecordsTest {
  private static final Bytes FIRST = RevisionKey.encode(2, 0, false);

  /**
   * Returns a member whose first record is in the engine only, because the store is larger than the
   * cache.
   */
  private static KernelWorld worldWithOneRecordInItsEngine() {
    return restarted(1_200_000);
  }

  private static KernelWorld restarted(int fillerBytes) {
    KernelWorld world = new KernelWorld();
    put(world, "key", Bytes.utf8("value"));
    put(world, "filler", Bytes.of(new byte[fillerBytes]));
    world.time.passMillis(200);
    world.crash(world.engine().commits());
    return world;
  }

  private static void put(KernelWorld world, String key, Bytes value) {
    world.done(world.kernel().kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8(key), value)));
  }

  private static List<Bytes> read(KernelWorld world) {
    return world.done(world.kernel().kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL))).kvs();
  }

  @Test
  void storeThatFitsIntoTheCacheIsReadFromMemoryAfterARestart() {
    try (KernelWorld world = restarted(100)) {
      world.engine().commit(List.of(new Mutation.Delete(Tables.REVISIONS, FIRST)));

      var answer = world.kernel().kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL));

      assertThat(answer.toCompletableFuture())
          .as("answered without a read lane")
          .isCompletedWithValueMatching(result -> result.kvs().size() == 2);
    }
  }

  @Test
  void storeLargerThanTheCacheIsReadFromSpareMemoryAfterItsFirstRead() {
    try (KernelWorld world = new KernelWorld()) {
      List<Mutation> removals = new ArrayList<>();
      for (int i = 0; i < 400; i++) {
        put(world, "key" + i, Bytes.of(new byte[20_000 + i]));
        removals.add(new Mutation.Delete(Tables.REVISIONS, RevisionKey.encode(2 + i, 0, false)));
      }
      world.time.passMillis(200);
      world.spareMemory(_ -> 1L << 30);
      world.crash(world.engine().commits());
      List<Bytes> stored = read(world);

      world.engine().commit(removals);

      assertThat(read(world)).hasSize(400).isEqualTo(stored);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void borrowedMemoryDoesNotGrowWithWritesToTheSameKeys(boolean deletes) {
    try (KernelWorld world = new KernelWorld()) {
      AtomicLong borrowedBytes = new AtomicLong();
      world.spareMemory(bytes -> {
        borrowedBytes.set(bytes);
        return 1L << 30;
      });
      world.crash(world.engine().commits());

      for (int round = 0; round < 6; round++) {
        if (deletes) {
          world.done(
              world.kernel().kv().delete(Caller.LOCAL, new DeleteRequest(KeyRange.ALL, false)));
        }
        for (int i = 0; i < 400; i++) {
          put(world, "key" + i, Bytes.of(new byte[20_000]));
        }
        world.time.passMillis(200);
        put(world, "key0", Bytes.EMPTY); // The flushed records leave the recent log.
        for (int i = 0; i < 4; i++) {
          assertThat(read(world)).hasSize(400);
        }
        world.time.passMillis(3000);
      }

      assertThat(borrowedBytes)
          .as("8 MB in partly filled segments")
          .hasValueBetween(4 << 20, 24 << 20);
    }
  }

  @Test
  void missingRecordIsReportedAsDamage() {
    try (KernelWorld world = worldWithOneRecordInItsEngine()) {
      world.engine().commit(List.of(new Mutation.Delete(Tables.REVISIONS, FIRST)));

      assertThatThrownBy(() -> read(world))
          .isInstanceOf(StoreException.class)
          .hasMessageContainingAll("Damaged", "revision 2.0", "missing");
    }
  }

  @Test
  void recordWithAWrongChecksumIsReportedAsDamage() {
    try (KernelWorld world = worldWithOneRecordInItsEngine()) {
      world
          .engine()
          .commit(List.of(new Mutation.Put(Tables.REVISIONS, FIRST, Bytes.utf8("a wrong value"))));

      assertThatThrownBy(() -> read(world))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("Damaged: the value of")
          .hasMessageContaining("has checksum");
    }
  }
}
