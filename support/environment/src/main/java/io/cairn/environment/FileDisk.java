// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory of the local file system. Directories and files are created with access for the owner
 * only.
 */
@ThreadSafe
public final class FileDisk implements Disk {
  private static final FileAttribute<?> DIRECTORY_MODE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final FileAttribute<?> FILE_MODE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path root;
  private final boolean syncs;

  /** Creates a disk in the directory {@code root}, which need not exist yet. */
  public FileDisk(Path root) {
    this(root, true);
  }

  private FileDisk(Path root, boolean syncs) {
    this.root = root;
    this.syncs = syncs;
  }

  /**
   * Creates a disk that never syncs, for tests that do not need durability. A power failure loses
   * writes, so this disk violates rule X5 of the SPI.
   */
  public static FileDisk withoutSync(Path root) {
    return new FileDisk(root, false);
  }

  /** Resolves {@code path} against the disk's root directory. */
  public Path resolve(String path) {
    return root.resolve(path);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return new ChannelFile(
        FileChannel.open(resolve(path), StandardOpenOption.READ, StandardOpenOption.WRITE), syncs);
  }

  @Override
  public DiskFile create(String path) throws IOException {
    Path file = Files.createFile(resolve(path), FILE_MODE);
    return new ChannelFile(
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE), syncs);
  }

  @Override
  public boolean exists(String path) throws IOException {
    return findAttributes(resolve(path)).isPresent();
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void remove(String path) throws IOException {
    Files.deleteIfExists(resolve(path));
  }

  @Override
  public void createDirectories(String path) throws IOException {
    Files.createDirectories(resolve(path), DIRECTORY_MODE);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    Path path = resolve(directory);
    if (!isDirectory(path)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public void syncDirectory(String directory) throws IOException {
    if (!syncs) {
      return;
    }
    try (FileChannel channel = FileChannel.open(resolve(directory), StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public void cacheInSmallPages(String path) throws IOException {
    if (syncs && PageCache.isAccessible()) {
      PageCache.reloadInSmallPages(resolve(path));
    }
  }

  @Override
  public long freeBytes() throws IOException {
    // File reports an error as no space. A FileStore would need the directory's line in
    // /proc/mounts, which a chroot or a hardened unit lacks.
    if (!isDirectory(root)) {
      throw new NoSuchFileException(root.toString());
    }
    return root.toAbsolutePath().toFile().getUsableSpace();
  }

  private record ChannelFile(FileChannel channel, boolean syncs) implements DiskFile {
    /**
     * The maximum size of one read or write with a heap buffer. The JDK copies the data through a
     * native buffer of the same size, and caches that buffer per thread. Without this limit, a
     * thread that reads a whole log segment would keep a 16 MB buffer.
     */
    private static final int HEAP_PIECE_BYTES = 256 << 10;

    @Override
    public int read(long at, ByteBuffer target) throws IOException {
      int total = 0;
      while (target.hasRemaining()) {
        int count = channel.read(nextPiece(target), at + total);
        if (count < 0) {
          return total == 0 ? -1 : total;
        }
        target.position(target.position() + count);
        total += count;
      }
      return total;
    }

    @Override
    public void write(long at, ByteBuffer source) throws IOException {
      long next = at;
      while (source.hasRemaining()) {
        int count = channel.write(nextPiece(source), next);
        source.position(source.position() + count);
        next += count;
      }
    }

    private static ByteBuffer nextPiece(ByteBuffer buffer) {
      int bytesMax = buffer.isDirect() ? Integer.MAX_VALUE : HEAP_PIECE_BYTES;
      return buffer.slice(buffer.position(), Math.min(buffer.remaining(), bytesMax));
    }

    @Override
    public void truncate(long size) throws IOException {
      if (size < channel.size()) {
        channel.truncate(size);
      } else if (size > channel.size()) {
        write(size - 1, ByteBuffer.allocate(1));
      }
    }

    @Override
    public void sync() throws IOException {
      // Use fdatasync, which skips metadata that is not needed to read the data. A change in file
      // size is still synced.
      if (syncs) {
        channel.force(false);
      }
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  static boolean isDirectory(Path path) throws IOException {
    return findAttributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  /** Unlike {@link Files#exists}, this does not take an I/O error for a missing file. */
  private static Optional<BasicFileAttributes> findAttributes(Path path) throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (FileSystemException e) {
      // "Not a directory" has no class of its own.
      Path parent = path.getParent();
      if (parent == null || isDirectory(parent)) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
