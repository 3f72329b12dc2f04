// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.deflate.DeflateDecorator;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.spi.decorator.ValueCodec;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only damaged bytes count as damage, which makes a member rebuild its engine (D4). */
final class ValueCodecTest {
  private static final Table TABLE = new Table("any", Table.KeyOrder.ANY);
  private static final Bytes KEY = Bytes.utf8("k");

  private final StorageEngine inner =
      new MemoryBackend()
          .open(new StorageOptions(Path.of(""), List.of(TABLE), 1 << 20, Path.of("")));

  @Test
  void truncatedValueIsDamage() {
    Bytes stored = new DeflateDecorator().encode(TABLE, KEY, Bytes.utf8("a".repeat(10_000)));
    assertThat(stored.length()).isLessThan(200);
    inner.commit(List.of(new Mutation.Put(TABLE, KEY, stored.slice(0, stored.length() - 1))));

    try (StorageEngine engine = ValueCodec.wrap(inner, new DeflateDecorator())) {
      assertThatThrownBy(() -> read(engine))
          .isInstanceOf(StorageException.Damaged.class)
          .hasMessageContaining("'any'");
    }
  }

  @Test
  void bugInACodecIsAFailure() {
    List<Mutation> batch = List.of(new Mutation.Put(TABLE, KEY, KEY));
    inner.commit(batch);

    try (StorageEngine engine = ValueCodec.wrap(inner, new OutOfBounds())) {
      assertThatThrownBy(() -> read(engine)).isInstanceOf(StorageException.Failed.class);
      assertThatThrownBy(() -> engine.commit(batch)).isInstanceOf(StorageException.Failed.class);
      assertThatThrownBy(engine::barrier).isInstanceOf(StorageException.Refused.class);
    }
  }

  private static void read(StorageEngine engine) {
    try (StorageView view = engine.view()) {
      view.get(TABLE, List.of(KEY), (_, _) -> {});
    }
  }

  private static final class OutOfBounds implements ValueCodec {
    @Override
    public Bytes encode(Table table, Bytes key, Bytes value) {
      return value.slice(0, 2);
    }

    @Override
    public Bytes decode(Table table, Bytes key, Bytes stored) {
      return stored.slice(0, 2);
    }
  }
}
