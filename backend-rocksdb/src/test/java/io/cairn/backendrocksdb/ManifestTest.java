// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManifestTest {
  private static final Table TABLE = new Table("records", KeyOrder.ASCENDING);

  @TempDir Path directory;
  @TempDir Path natives;

  @Test
  void flippedBitInALengthOrATypeIsDamageAndCostsNoDataFile() throws IOException {
    write(3);
    Path manifest = files("MANIFEST").getFirst();
    byte[] intact = Files.readAllBytes(manifest);
    List<Path> data = files(".sst");

    for (int record : records(intact).reversed()) {
      for (int bit = 0; bit < 24; bit++) {
        byte[] damaged = intact.clone();
        damaged[record + 4 + bit / 8] ^= (byte) (1 << bit % 8);
        Files.write(manifest, damaged);

        assertThatThrownBy(() -> open().close(), "bit %d of the record at %d", bit, record)
            .isInstanceOf(StorageException.Damaged.class)
            .hasMessageContaining(manifest.getFileName().toString());
      }
    }
    assertThat(files(".sst")).hasSize(3).isEqualTo(data);
  }

  @Test
  void tornEndIsNoDamageButZerosBeforeARecordAre() throws IOException {
    write(50);
    Path manifest = files("MANIFEST").getFirst();
    byte[] intact = Files.readAllBytes(manifest);
    assertThat(intact).as("more than one block").hasSizeGreaterThan(33 << 10);

    for (int end = 32 << 10, i = -300; i < 300; i++) {
      Files.write(manifest, Arrays.copyOf(intact, end + i));
      assertThatCode(() -> Manifest.verify(directory)).doesNotThrowAnyException();
    }
    int record = records(intact).get(20);
    Arrays.fill(intact, record, 32 << 10, (byte) 0);
    Files.write(manifest, intact);
    assertThatThrownBy(() -> Manifest.verify(directory)).hasMessageContaining("restore a backup");
  }

  /** Returns where the records of the first block begin. */
  private static List<Integer> records(byte[] manifest) {
    List<Integer> starts = new ArrayList<>();
    for (int at = 0; at + 7 <= Math.min(manifest.length, 32 << 10); ) {
      starts.add(at);
      at += 7 + (manifest[at + 4] & 0xff) + 256 * (manifest[at + 5] & 0xff);
    }
    return starts;
  }

  /** The manifest names the first and the last key of each file, so long keys fill it. */
  private void write(int barriers) {
    try (StorageEngine engine = open()) {
      for (int i = 0; i < barriers; i++) {
        engine.commit(
            List.of(new Mutation.Put(TABLE, Bytes.utf8("%0255d".formatted(i)), Bytes.EMPTY)));
        engine.barrier();
      }
    }
  }

  private StorageEngine open() {
    return new RocksDbBackend()
        .open(new StorageOptions(directory, List.of(TABLE), 4 << 20, natives));
  }

  private List<Path> files(String partOfName) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.getFileName().toString().contains(partOfName))
          .sorted()
          .toList();
    }
  }
}
