// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.kernel.state.Tables;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A decorated backend that tells a wrong option of a decorator from damage (D7).
 *
 * <p>The check rows are numbers that every store has. A table of its own would be missing in older
 * data, and older releases would take it for damage (S12).
 */
record CheckedDecorators(String name, StorageBackend backend, List<StorageDecorator> decorators)
    implements StorageBackend {
  private static final List<Bytes> ROWS =
      List.of(Tables.FORMAT, Tables.APPLIED_INDEX, Tables.APPLIED_TERM);

  /** The numbers are far smaller than what a wrong key makes of them. */
  private static final int NUMBER_BITS_MAX = 44;

  @Override
  public PluginDescriptor descriptor() {
    return backend.descriptor();
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    List<StorageEngine> wrapped = new ArrayList<>();
    StorageBackend stack = new Observed(backend, wrapped::add);
    for (StorageDecorator each : decorators) {
      stack = StorageDecorator.decorate(stack, each);
    }
    StorageEngine engine = stack.open(options);
    try {
      if (options.tables().contains(Tables.META)) {
        check(engine, wrapped);
      }
      return engine;
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  private void check(StorageEngine engine, List<StorageEngine> wrapped) {
    List<Bytes> values = new ArrayList<>();
    StorageException.Damaged failure = null;
    for (Bytes row : ROWS) {
      try (StorageView view = engine.view()) {
        view.get(Tables.META, List.of(row), (_, value) -> values.add(value));
      } catch (StorageException.Damaged e) {
        failure = e;
      }
    }
    // One good row proves the options. Recovery then reports a bad one as damage.
    if ((values.isEmpty() && failure == null)
        || values.stream().anyMatch(CheckedDecorators::isNumber)) {
      return;
    }
    for (StorageEngine below : wrapped) {
      try (StorageView view = below.view()) {
        view.get(Tables.META, ROWS, (_, _) -> {}); // Throws if the backend itself finds damage.
      }
    }
    throw new StorageException.Failed(
        ("the decorators of '%s' cannot read what was stored; give them the options with which"
                + " it was written, such as the key. If those are right, the data is damaged:"
                + " replace the member")
            .formatted(name),
        failure);
  }

  private static boolean isNumber(Bytes value) {
    return value.length() == Long.BYTES && value.asByteBuffer().getLong() >>> NUMBER_BITS_MAX == 0;
  }

  private record Observed(StorageBackend backend, Consumer<StorageEngine> opened)
      implements StorageBackend {
    @Override
    public PluginDescriptor descriptor() {
      return backend.descriptor();
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      StorageEngine engine = backend.open(options);
      opened.accept(engine);
      return engine;
    }
  }
}
