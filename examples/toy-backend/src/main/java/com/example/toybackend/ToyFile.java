// SPDX-License-Identifier: Apache-2.0
package com.example.toybackend;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Bytes;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * The file that holds all data as of the last barrier. It is a gzip file, so it ends with a
 * checksum. A new file is written, synced, and renamed over the old one, so a complete file always
 * exists (S4).
 */
record ToyFile(Path directory, Path content, DirectoryLock lock) {
  /** Locks the directory for one engine (S9). */
  static ToyFile lock(Path directory) {
    return new ToyFile(directory, directory.resolve("content"), DirectoryLock.acquire(directory));
  }

  NavigableMap<Place, Bytes> read(List<Table> asked) {
    List<String> names = asked.stream().map(Table::name).toList();
    NavigableMap<Place, Bytes> entries = new TreeMap<>();
    try (InputStream file = Files.newInputStream(content);
        InputStream zip = new GZIPInputStream(file, 64 << 10)) {
      // Read the whole file first, because the checksum is at the end.
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(zip.readAllBytes()));
      while (in.available() > 0) {
        String table = in.readUTF();
        if (!names.contains(table)) { // S12
          throw new StorageException.Damaged("'" + content + "' has a table '" + table + "'");
        }
        entries.put(new Place(table, read(in)), read(in));
      }
    } catch (EOFException | ZipException e) { // S8
      throw new StorageException.Damaged(
          "'" + content + "' is damaged: its content differs from what was written", e);
    } catch (NoSuchFileException e) {
      requireNew(e);
    } catch (IOException e) {
      throw new StorageException.Failed("cannot read '" + content + "'", e);
    }
    return entries;
  }

  /** A store that has lost its file must not open empty (S8). */
  private void requireNew(NoSuchFileException missing) {
    try {
      if (lock.isCreated()) {
        throw new StorageException.Damaged("'" + content + "' is missing; restore it", missing);
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot read the lock file in '" + directory + "'", e);
    }
  }

  void write(NavigableMap<Place, Bytes> entries) {
    Path next = directory.resolve("content.next");
    try (FileChannel file = FileChannel.open(next, CREATE, TRUNCATE_EXISTING, WRITE);
        FileChannel names = FileChannel.open(directory, READ);
        GZIPOutputStream zip = new UncompressedGzip(Channels.newOutputStream(file));
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(zip))) {
      for (Map.Entry<Place, Bytes> entry : entries.entrySet()) {
        out.writeUTF(entry.getKey().table());
        write(out, entry.getKey().key());
        write(out, entry.getValue());
      }
      out.flush();
      zip.finish();
      file.force(true);
      Files.move(next, content, ATOMIC_MOVE);
      names.force(true);
      if (!lock.isCreated()) {
        lock.markCreated("a sorted map");
      }
    } catch (IOException e) {
      throw directory.toFile().getUsableSpace() < 4096 // S8
          ? new StorageException.Full("no space left for '" + next + "'", e)
          : new StorageException.Failed("cannot write '" + next + "'", e);
    }
  }

  private static Bytes read(DataInputStream in) throws IOException {
    return Bytes.of(in.readNBytes(in.readInt()));
  }

  /**
   * Uses the gzip format only for its checksum. Compression is off, because it would slow every
   * barrier.
   */
  private static final class UncompressedGzip extends GZIPOutputStream {
    UncompressedGzip(OutputStream file) throws IOException {
      super(file, 64 << 10);
      def.setLevel(Deflater.NO_COMPRESSION);
    }
  }

  private static void write(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.array(), bytes.offset(), bytes.length());
  }
}
