// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import io.cairn.kernel.backup.DatabaseBytes;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.operations.ToolException;
import io.cairn.restore.Backup;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A backup file on a local disk, opened for reading. */
public final class BackupFile implements DatabaseBytes, AutoCloseable {
  private final FileChannel channel;
  private LongConsumer reads = _ -> {};

  public BackupFile(FileChannel channel) {
    this.channel = channel;
  }

  /** Computes a result from a backup. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(Backup backup) throws IOException;
  }

  /** Verifies the checksum of a backup, and then reads it. */
  public static <T> T read(String name, Reader<T> reader) throws ToolException {
    try (BackupFile file = open(name)) {
      DatabaseReader database = DatabaseReader.open(file);
      database.checkDigest();
      return reader.read(Backup.open(database));
    } catch (IOException e) {
      throw new ToolException("cannot read '" + name + "': " + e.getMessage(), e);
    }
  }

  public static BackupFile open(String file) throws ToolException {
    Path path = Path.of(file);
    if (Files.isDirectory(path)) {
      throw new ToolException("open " + file + ": is a directory; specify a backup file");
    }
    try {
      if (Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
        throw new ToolException(
            "open " + file + ": is a pipe or device; save the backup to a file first");
      }
      Optional<Wrapping> wrapping = Wrapping.of(path);
      if (wrapping.isPresent()) {
        throw new ToolException("open " + file + ": " + wrapping.get().advice());
      }
      return new BackupFile(FileChannel.open(path, StandardOpenOption.READ));
    } catch (NoSuchFileException e) {
      throw new ToolException("open " + file + ": no such file or directory", e);
    } catch (AccessDeniedException e) {
      throw new ToolException("open " + file + ": permission denied", e);
    } catch (IOException e) {
      throw new ToolException("open " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Replaces the progress listener. After each read, the listener receives the size of that read.
   */
  public void onRead(LongConsumer listener) {
    reads = listener;
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void read(long at, ByteBuffer target) throws IOException {
    for (long next = at; target.hasRemaining(); ) {
      int count = channel.read(target, next);
      if (count < 0) {
        throw new EOFException("the file was truncated while it was being read");
      }
      next += count;
      reads.accept(count);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
