// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.decorator;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** An engine whose values pass through a {@link ValueCodec}. */
@ThreadSafe
final class EncodedEngine implements StorageEngine {
  private final StorageEngine engine;
  private final ValueCodec codec;

  // The committing thread sets this flag, and any thread reads it. The wrapped engine never sees a
  // batch that cannot be encoded, so this class must refuse further work itself (S7).
  private volatile boolean hasFailed;

  EncodedEngine(StorageEngine engine, ValueCodec codec) {
    this.engine = engine;
    this.codec = codec;
  }

  @Override
  public StorageView view() {
    return new DecodedView(usable().view(), codec);
  }

  @Override
  public synchronized void commit(List<Mutation> batch) {
    usable().commit(encode(batch));
  }

  @Override
  public void barrier() {
    usable().barrier();
  }

  @Override
  public StorageSize size() {
    return usable().size();
  }

  @Override
  public void reclaim() {
    usable().reclaim();
  }

  @Override
  public void stopReclaiming() {
    engine.stopReclaiming();
  }

  /** Takes the lock to wait for a commit that is still encoding its batch (S11). */
  @Override
  public synchronized void close() {
    engine.close();
  }

  private StorageEngine usable() {
    if (hasFailed) {
      throw new StorageException.Refused("an earlier commit could not be encoded");
    }
    return engine;
  }

  private List<Mutation> encode(List<Mutation> batch) {
    try {
      List<Mutation> encoded = new ArrayList<>(batch.size());
      for (Mutation mutation : batch) {
        encoded.add(
            mutation instanceof Mutation.Put(Table table, Bytes key, Bytes value)
                ? new Mutation.Put(table, key, codec.encode(table, key, value))
                : mutation);
      }
      return encoded;
    } catch (RuntimeException e) {
      hasFailed = true;
      throw failure(codec.getClass().getName() + " cannot encode a commit: " + e, e);
    } catch (Error e) {
      hasFailed = true;
      throw e;
    }
  }

  private static Bytes decode(ValueCodec codec, Table table, Bytes key, Bytes stored) {
    try {
      return codec.decode(table, key, stored);
    } catch (IOException | RuntimeException e) {
      String message =
          "%s cannot decode a value of the table '%s': %s"
              .formatted(codec.getClass().getName(), table.name(), e);
      // A bug in the codec is not damage, and rebuilding the engine would not mend it.
      throw e instanceof IOException
          ? new StorageException.Damaged(message, e)
          : failure(message, e);
    }
  }

  private static StorageException failure(String message, Exception cause) {
    return cause instanceof StorageException own
        ? own
        : new StorageException.Failed(message, cause);
  }

  private record DecodedView(StorageView view, ValueCodec codec) implements StorageView {
    @Override
    public void get(Table table, List<Bytes> keys, StorageView.Found found) {
      view.get(
          table,
          keys,
          (position, stored) ->
              found.value(position, decode(codec, table, keys.get(position), stored)));
    }

    @Override
    public Cursor scan(Table table, Bytes from, Bytes to) {
      return new DecodedCursor(view.scan(table, from, to), table, codec);
    }

    @Override
    public Cursor scanReverse(Table table, Bytes from, Bytes to) {
      return new DecodedCursor(view.scanReverse(table, from, to), table, codec);
    }

    @Override
    public void close() {
      view.close();
    }
  }

  private record DecodedCursor(Cursor cursor, Table table, ValueCodec codec) implements Cursor {
    @Override
    public boolean next() {
      return cursor.next();
    }

    @Override
    public Bytes key() {
      return cursor.key();
    }

    @Override
    public Bytes value() {
      return decode(codec, table, cursor.key(), cursor.value());
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
