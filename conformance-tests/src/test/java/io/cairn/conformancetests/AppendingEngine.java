// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An engine that appends each commit to a log, and resumes behind the last intact record. Records
 * have no checksum, so the whole log must fit into one sector.
 */
final class AppendingEngine implements ForwardingEngine {
  /** How the engine differs from the plain and correct one. */
  enum Variant {
    NONE,
    KEEPS_THE_TAIL,
    MAPS,
    MAPS_WITHOUT_SYNC
  }

  private static final int SECTOR_BYTES = 512;

  private final StorageEngine memory;
  private final List<Table> tables;
  private final FileChannel log;
  private final Variant variant;
  private int end;

  AppendingEngine(StorageOptions options, Variant variant) {
    this.variant = variant;
    memory = new ModelEngine(options, null);
    tables = options.tables();
    Path file = options.directory().resolve("log");
    try (FileChannel names = FileChannel.open(options.directory())) {
      log = FileChannel.open(file, CREATE, READ, WRITE);
      names.force(true);
      ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file));
      while (all.hasRemaining() && all.get(end) != 0) {
        memory.commit(decode(all));
        end = all.position();
      }
      if (variant != Variant.KEEPS_THE_TAIL) {
        log.truncate(end).force(true);
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot open '" + file + "'", e);
    }
  }

  @Override
  public StorageEngine delegate() {
    return memory;
  }

  @Override
  public void commit(List<Mutation> batch) {
    memory.commit(batch);
    ByteBuffer record = ByteBuffer.allocate(SECTOR_BYTES).put((byte) batch.size());
    for (Mutation mutation : batch) {
      List<Bytes> fields =
          switch (mutation) {
            case Mutation.Put put -> List.of(put.key(), put.value());
            case Mutation.Delete delete -> List.of(delete.key(), delete.key().successor());
            case Mutation.DeleteRange range -> List.of(range.from(), range.to());
          };
      record.put((byte) tables.indexOf(mutation.table()));
      record.put((byte) (mutation instanceof Mutation.Put ? 1 : 0));
      fields.forEach(field -> record.put((byte) field.length()).put(field.asByteBuffer()));
    }
    onDisk(() -> end += append(record.flip()));
  }

  private int append(ByteBuffer record) throws IOException {
    if (variant != Variant.MAPS && variant != Variant.MAPS_WITHOUT_SYNC) {
      return log.write(record, end);
    }
    try (Arena arena = Arena.ofConfined()) {
      log.map(FileChannel.MapMode.READ_WRITE, end, record.limit(), arena)
          .asByteBuffer()
          .put(record);
      return record.limit();
    }
  }

  @Override
  public void barrier() {
    if (variant != Variant.MAPS_WITHOUT_SYNC) {
      onDisk(() -> log.force(true));
    }
  }

  @Override
  public void close() {
    memory.close();
    onDisk(log);
  }

  private List<Mutation> decode(ByteBuffer record) {
    List<Mutation> batch = new ArrayList<>();
    for (int count = record.get(); count > 0; count--) {
      Table table = tables.get(record.get());
      batch.add(
          record.get() == 1
              ? new Mutation.Put(table, field(record), field(record))
              : new Mutation.DeleteRange(table, field(record), field(record)));
    }
    return batch;
  }

  private static Bytes field(ByteBuffer record) {
    byte[] field = new byte[record.get()];
    record.get(field);
    return Bytes.of(field);
  }

  private static void onDisk(Closeable work) {
    try {
      work.close();
    } catch (IOException e) {
      throw new StorageException.Failed("cannot write the log", e);
    }
  }
}
