// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** One file that holds an engine's whole content and a checksum, plus a separate lock file. */
final class ModelFile implements AutoCloseable {
  private final Path directory;
  private final @Nullable DirectoryLock lock;
  private final @Nullable Flaw flaw;

  private ModelFile(Path directory, @Nullable DirectoryLock lock, @Nullable Flaw flaw) {
    this.directory = directory;
    this.lock = lock;
    this.flaw = flaw;
  }

  static ModelFile open(Path directory, @Nullable Flaw flaw) {
    boolean lenient =
        flaw == Flaw.S9_OPENS_TWICE
            || flaw == Flaw.S13_KEEPS_DATA_UNDECLARED
            || (flaw == Flaw.S9_OPENS_TWICE_THROUGH_A_LINK && Files.isSymbolicLink(directory));
    return new ModelFile(directory, lenient ? null : DirectoryLock.acquire(directory), flaw);
  }

  Map<Table, NavigableMap<Bytes, Bytes>> read(List<Table> tables) {
    return read(tables, true);
  }

  /** Marks the directory, which only the engines with a flaw in that do. */
  void mark() {
    try {
      if (lock != null && !lock.isCreated()) {
        if (flaw == Flaw.S8_FILES_WITHOUT_THE_MARK_ARE_DISCARDED) {
          Files.deleteIfExists(directory.resolve("state"));
        }
        lock.markCreated("a model");
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot mark '" + directory + "'", e);
    }
  }

  Map<Table, NavigableMap<Bytes, Bytes>> read(List<Table> tables, boolean verifies) {
    Path file = directory.resolve(name());
    Map<Table, NavigableMap<Bytes, Bytes>> state = new LinkedHashMap<>();
    if (flaw == Flaw.S4_A_FAILED_STAT_IS_AN_EMPTY_STORE
        ? !Files.exists(file)
        : Files.notExists(file)) {
      return state;
    }
    boolean lenient = flaw == Flaw.S13_KEEPS_DATA_UNDECLARED;
    try {
      byte[] bytes = Files.readAllBytes(file);
      int length = bytes.length - Long.BYTES;
      if (length < 0
          || (verifies && ByteBuffer.wrap(bytes).getLong(length) != checksum(bytes, length))) {
        if (flaw == Flaw.S6_A_DAMAGED_LENGTH_ENDS_THE_FILE
            && verifies
            && hasNegativeLength(tables)) {
          return state;
        }
        if (lenient || flaw == Flaw.S8_DAMAGE_IS_AN_EMPTY_STORE) {
          return state;
        }
        throw new StorageException.Damaged("'" + file + "' does not have its checksum");
      }
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
      for (int table = in.readInt(); table > 0; table--) {
        String name = in.readUTF();
        NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
        for (int entry = in.readInt(); entry > 0; entry--) {
          entries.put(readBytes(in), readBytes(in));
        }
        tables.stream()
            .filter(candidate -> candidate.name().equals(name))
            .findAny()
            .ifPresentOrElse(
                known -> state.put(known, entries),
                () -> {
                  if (!lenient && flaw != Flaw.S12_TABLES_NOT_ASKED_FOR_ARE_DROPPED) {
                    throw new StorageException.Damaged(
                        "'" + file + "' has the table [" + name + "], which is not asked for");
                  }
                });
      }
      return state;
    } catch (IOException e) {
      throw new StorageException.Failed("cannot read '" + file + "'", e);
    }
  }

  private boolean hasNegativeLength(List<Table> tables) {
    try {
      var _ = read(tables, false);
      return false;
    } catch (IllegalArgumentException | StorageException e) {
      return e instanceof IllegalArgumentException;
    }
  }

  void write(Map<Table, NavigableMap<Bytes, Bytes>> present) {
    write(present, true);
  }

  void write(Map<Table, NavigableMap<Bytes, Bytes>> present, boolean syncs) {
    Map<Table, NavigableMap<Bytes, Bytes>> state =
        flaw == Flaw.S4_DELETIONS_DO_NOT_SURVIVE ? withWhatWasThere(present) : present;
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(bytes);
      out.writeInt(state.size());
      for (Map.Entry<Table, NavigableMap<Bytes, Bytes>> table : state.entrySet()) {
        out.writeUTF(table.getKey().name());
        out.writeInt(table.getValue().size());
        for (Map.Entry<Bytes, Bytes> entry : table.getValue().entrySet()) {
          writeBytes(out, entry.getKey());
          writeBytes(out, entry.getValue());
        }
      }
      out.writeLong(checksum(bytes.toByteArray(), bytes.size()));
      Path fresh = directory.resolve("fresh");
      try (FileChannel channel =
          FileChannel.open(
              fresh,
              StandardOpenOption.CREATE,
              flaw == Flaw.S4_A_LEFTOVER_FILE_IS_NOT_TRUNCATED
                  ? StandardOpenOption.WRITE
                  : StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes.toByteArray());
        do {
          channel.write(buffer);
        } while (buffer.hasRemaining() && flaw != Flaw.S4_A_SHORT_WRITE_IS_IGNORED);
        if (syncs) {
          sync(channel);
        }
      }
      Files.move(fresh, directory.resolve(name()), StandardCopyOption.ATOMIC_MOVE);
      if (flaw != Flaw.S4_THE_DIRECTORY_IS_NOT_SYNCED) {
        try (FileChannel names = FileChannel.open(directory)) {
          names.force(true);
        }
      }
    } catch (IOException e) {
      throw directory.toFile().getUsableSpace() == 0
              && flaw != Flaw.S8_A_FULL_DISK_IS_A_FAILED_MEDIUM
          ? new StorageException.Full("no space in '" + directory + "'", e)
          : new StorageException.Failed("cannot write to '" + directory + "'", e);
    }
  }

  private String name() {
    return flaw == Flaw.S14_THE_FORMAT_HAS_CHANGED ? "tables" : "state";
  }

  private void sync(FileChannel channel) throws IOException {
    try {
      channel.force(true);
    } catch (IOException e) {
      if (flaw != Flaw.S4_A_FAILED_SYNC_IS_REPEATED) {
        throw e;
      }
      channel.force(true);
    }
  }

  private Map<Table, NavigableMap<Bytes, Bytes>> withWhatWasThere(
      Map<Table, NavigableMap<Bytes, Bytes>> present) {
    Map<Table, NavigableMap<Bytes, Bytes>> all = new LinkedHashMap<>(present);
    read(List.copyOf(present.keySet()))
        .forEach((table, before) -> {
          NavigableMap<Bytes, Bytes> merged = new TreeMap<>(before);
          merged.putAll(present.getOrDefault(table, new TreeMap<>()));
          all.put(table, merged);
        });
    return all;
  }

  @Override
  public void close() {
    if (lock != null) {
      lock.close();
    }
  }

  private static long checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    return Bytes.of(in.readNBytes(in.readInt()));
  }

  private static void writeBytes(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.array(), bytes.offset(), bytes.length());
  }
}
