// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.kernel.index.HistoryTrimmer;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.operations.ScratchFile;
import io.cairn.operations.restore.BackupFile;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A copy of some keys that is safe from compactions and needs almost no heap. The records are in a
 * nameless file. A key index sorts them, and holds the position of each in place of a revision.
 */
@OnLane("caller")
public final class SavedKeys implements Iterable<KeyValue>, AutoCloseable {
  private final FileChannel file;
  private final KeyIndex index = KeyIndex.frugal();
  private final HistoryTrimmer trimmer = new HistoryTrimmer(index);
  private long end = 1;

  SavedKeys(Path directory) throws IOException {
    file = ScratchFile.open(directory);
  }

  /** Adds a key, or replaces it. */
  public void put(KeyValue kv) {
    trimmer.trim(end, end);
    ByteBuffer record = KeyValueFormat.encode(kv).asByteBuffer();
    var _ = index.writer().put(kv.key(), end, 0, record.remaining(), 0);
    try {
      while (record.hasRemaining()) {
        end += file.write(record, end);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Follows a record of a history. */
  public void apply(KeyValue record) {
    if (record.version() == 0) {
      remove(record.key());
    } else {
      put(record);
    }
  }

  void remove(Bytes key) {
    var _ = index.writer().tombstone(key, end++, 0);
  }

  Optional<KeyValue> find(Bytes key) {
    IndexCursor row = index.writer().scan(KeyRange.single(key), IndexReader.LATEST);
    return row.next() ? Optional.of(read(row)) : Optional.empty();
  }

  /** Iterates in key order. */
  @Override
  public Iterator<KeyValue> iterator() {
    return stream().iterator();
  }

  Stream<KeyValue> stream() {
    IndexCursor rows = index.writer().scan(KeyRange.ALL, IndexReader.LATEST);
    return Stream.iterate(rows, IndexCursor::next, UnaryOperator.identity()).map(this::read);
  }

  private KeyValue read(IndexCursor row) {
    byte[] record = new byte[row.valueLength()];
    try {
      new BackupFile(file).read(row.modRevision(), ByteBuffer.wrap(record));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return KeyValueFormat.decode(Bytes.of(record));
  }

  @Override
  public void close() throws IOException {
    index.close();
    file.close();
  }
}
