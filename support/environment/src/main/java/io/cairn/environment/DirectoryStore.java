// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.internal.Scale;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An object store in a directory, with one file for each object.
 *
 * <p>The directory itself must exist. It is usually a mount point. If this class created the
 * directory, an unmounted volume would go unnoticed. If a volume is mounted or unmounted while the
 * store is open, one call fails, so that the caller checks what it knows of the objects. An object
 * is written to a hidden file, synced and renamed. Files are readable by their owner only.
 */
@ThreadSafe
public final class DirectoryStore implements ObjectStore {
  /** A listing holds at most this many file names from each directory in memory. */
  private static final int PAGE_NAMES = 20_000;

  /**
   * The maximum size of one read or write. For each call, the JDK needs a native buffer as large as
   * the data, and caches that buffer afterwards. This limit keeps the buffer small.
   */
  private static final int TRANSFER_BYTES = 256 << 10;

  private static final String TEMPORARY = ".upload-";

  @FunctionalInterface
  private interface Names {
    void add(String name) throws IOException;
  }

  private final Path root;

  /** The device and inode that the root had at the last call of any thread. */
  private final AtomicReference<@Nullable Object> rootKey = new AtomicReference<>();

  /** Creates a store in {@code root}. It does not touch the directory yet. */
  public DirectoryStore(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    Path file = root.resolve(name);
    Path directory = Objects.requireNonNull(file.getParent());
    try {
      requireRoot();
      createDurably(directory);
      Path temporary = Files.createTempFile(directory, TEMPORARY, "");
      try {
        write(temporary, content);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        var _ = Files.deleteIfExists(temporary);
      }
      sync(directory);
    } catch (IOException e) {
      throw failure("write", file, e);
    }
  }

  @Override
  public Optional<Bytes> get(String name) throws IOException {
    Path file = root.resolve(name);
    try (FileChannel channel = FileChannel.open(file)) {
      if (channel.size() > OBJECT_BYTES_MAX) {
        throw new IOException("the file exceeds the maximum size of an archive object");
      }
      ByteBuffer content = ByteBuffer.allocate((int) channel.size());
      int read = 0;
      while (read >= 0 && content.position() < content.capacity()) {
        read =
            channel.read(
                content.limit(Math.min(content.capacity(), content.position() + TRANSFER_BYTES)));
      }
      return Optional.of(Bytes.of(content.array(), 0, content.position()));
    } catch (NoSuchFileException e) {
      requireRoot();
      return Optional.empty();
    } catch (IOException e) {
      throw failure("read", file, e);
    }
  }

  @Override
  public void list(String prefix, String after, Predicate<String> visitor) throws IOException {
    requireRoot();
    try {
      var _ = visit(prefix, after, visitor);
    } catch (IOException e) {
      throw failure("list", root.resolve(prefix), e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Path file = root.resolve(name);
    requireRoot();
    try {
      var _ = Files.deleteIfExists(file);
    } catch (IOException e) {
      throw failure("delete", file, e);
    }
    Path directory = Objects.requireNonNull(file.getParent());
    if (!directory.equals(root)) {
      // Try to delete the directory. This succeeds only if it is empty, and a failure is harmless.
      var _ = directory.toFile().delete();
    }
  }

  @Override
  public void close() {}

  /**
   * Visits the files below {@code directory}. Most listings end within their first page. Each page
   * takes a pass over the directory, so the rest of a long listing is sorted in temporary files
   * where that is possible. Returns false once the visitor has returned false.
   */
  private boolean visit(String directory, String after, Predicate<String> visitor)
      throws IOException {
    String done = "";
    while (true) {
      NavigableSet<String> page = page(directory, after, done);
      for (String name : page) {
        if (!visitEntry(name, after, visitor)) {
          return false;
        }
      }
      if (page.size() < Scale.count(PAGE_NAMES)) {
        return true;
      }
      done = page.last();
      Path scratch = Path.of(System.getProperty("java.io.tmpdir"));
      if (Files.isWritable(scratch)) {
        page.clear();
        try (SortedNames rest = new SortedNames(scratch, Scale.count(PAGE_NAMES))) {
          scan(directory, after, done, _ -> true, rest::add);
          String name = rest.poll();
          while (name != null && visitEntry(name, after, visitor)) {
            name = rest.poll();
          }
          return name == null;
        }
      }
    }
  }

  private boolean visitEntry(String name, String after, Predicate<String> visitor)
      throws IOException {
    return name.endsWith("/") ? visit(name, after, visitor) : visitor.test(name);
  }

  /** Returns the first page of the entries that {@link #scan} finds. */
  private NavigableSet<String> page(String directory, String after, String done)
      throws IOException {
    int size = Scale.count(PAGE_NAMES);
    NavigableSet<String> page = new TreeSet<>();
    scan(
        directory,
        after,
        done,
        name -> page.size() < size || name.compareTo(page.last()) <= 0,
        name -> {
          page.add(name);
          if (page.size() > size) {
            page.removeLast();
          }
        });
    return page;
  }

  /**
   * Finds the {@code wanted} entries of {@code directory} after the entry {@code done}, in any
   * order. A file is included only if its name sorts after {@code after}. A subdirectory is
   * included only if it could contain such a file.
   */
  private void scan(
      String directory, String after, String done, Predicate<String> wanted, Names found)
      throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root.resolve(directory))) {
      for (Path entry : entries) {
        String file = entry.getFileName().toString();
        String name = directory + file;
        // Looking up an entry's file type is costly, so first try to rule the entry out by name.
        // The test must also be right for a directory. A directory "a" sorts as "a/", and all its
        // files sort before "a0", because '0' comes right after '/'.
        boolean passed = (name + "0").compareTo(after) <= 0 || (name + "/").compareTo(done) <= 0;
        if (passed || !wanted.test(name) || file.startsWith(".") || file.equals("lost+found")) {
          continue;
        }
        if (FileDisk.isDirectory(entry)) {
          found.add(name + "/");
        } else if (name.compareTo(after) > 0 && name.compareTo(done) > 0) {
          found.add(name);
        }
      }
    } catch (NoSuchFileException e) {
      // A missing directory counts as empty, because a directory exists only while it has objects.
      if (!root.resolve(directory).toString().equals(e.getFile())) {
        throw e;
      }
    } catch (DirectoryIteratorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void requireRoot() throws IOException {
    if (!Files.isDirectory(root)) {
      throw new IOException(
          "the archive directory '" + root + "' does not exist; create it, or mount its volume");
    }
    Object key = Files.readAttributes(root, BasicFileAttributes.class).fileKey();
    Object former = rootKey.getAndSet(key);
    if (former != null && !former.equals(key)) {
      throw new IOException(
          "the archive directory '" + root + "' was replaced, mounted or unmounted");
    }
  }

  /** Syncs the parents of an existing directory too, because its creator may have failed to. */
  private void createDurably(Path directory) throws IOException {
    if (!directory.equals(root)) {
      Path parent = Objects.requireNonNull(directory.getParent());
      createDurably(parent);
      Files.createDirectories(directory);
      sync(parent);
    }
  }

  private static void write(Path file, Bytes content) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (int at = 0; at < content.length(); ) {
        at +=
            channel.write(
                content.slice(at, Math.min(content.length(), at + TRANSFER_BYTES)).asByteBuffer());
      }
      channel.force(true);
    }
  }

  private static void sync(Path directory) throws IOException {
    new FileDisk(directory).syncDirectory("");
  }

  private static IOException failure(String action, Path path, IOException cause) {
    return new IOException(
        "cannot " + action + " '" + path + "': " + FileFailure.describe(cause), cause);
  }
}
