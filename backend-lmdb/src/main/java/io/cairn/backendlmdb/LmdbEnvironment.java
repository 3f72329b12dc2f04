// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;
import org.lmdbjava.TxnFlagSet;
import org.lmdbjava.TxnFlags;

/**
 * An open data file with its tables.
 *
 * <p>LMDB maps its file into memory, and the file cannot outgrow the map. The map therefore has its
 * final size from the beginning. As a result, no reader ever waits for the map to be enlarged. A
 * large map costs only address space, and a process has 128 TiB of address space. It costs no
 * memory, and the file is only as large as the data. Where address space is limited ({@code ulimit
 * -v}), the largest possible map is used; the map can become full only in that case.
 */
final class LmdbEnvironment implements AutoCloseable {
  static final String DATA = "data.mdb";

  /** The file with LMDB's table of readers. */
  private static final String READERS = "lock.mdb";

  /** The temporary name of the data file while the file is being created. */
  private static final String CREATING = "creating.mdb";

  static final long MAP_BYTES_WANTED = 1L << 40;

  /** The maximum number of open views. Each view uses a 64-byte slot in LMDB's reader table. */
  static final int READERS_MAX = 1024;

  /**
   * The size of the reader table: one cache line for each reader, and two for locks and counters.
   */
  private static final int READERS_BYTES = (READERS_MAX + 2) * 64;

  private static final long MAP_BYTES_MIN = 64L << 20;
  private static final int META_PAGES = 2;
  private static final int FILE_MODE = 0600;

  private final Path directory;

  /**
   * Locks the directory, so that the file is opened only once. LMDB lets several processes share a
   * file, but it breaks if the same process opens the file twice.
   */
  private final DirectoryLock lock;

  private final Env<MemorySegment> env;
  private final Map<Table, Dbi<MemorySegment>> databases = new LinkedHashMap<>();

  private LmdbEnvironment(Path directory, DirectoryLock lock, Env<MemorySegment> env) {
    this.directory = directory;
    this.lock = lock;
    this.env = env;
  }

  /**
   * Opens the data file in {@code directory}. Creates the file if the directory has never had a
   * data file.
   */
  static LmdbEnvironment open(Path directory, List<Table> tables, long mapBytesWanted) {
    DirectoryLock lock = DirectoryLock.acquire(directory);
    LmdbEnvironment opened = null;
    boolean complete = false;
    try {
      Path data = directory.resolve(DATA);
      boolean created = lock.isCreated();
      // LMDB would take an empty file for a new store.
      if (created && (Files.notExists(data) || Files.size(data) == 0)) {
        throw new StorageException.Damaged(
            "'" + data + "' is missing or empty; restore the directory");
      }
      if (Files.notExists(data)) {
        create(directory, tables.size());
      }
      makeReaders(directory);
      opened =
          new LmdbEnvironment(
              directory, lock, openLargest(directory, tables.size(), mapBytesWanted));
      opened.checkLength(data);
      opened.openTables(tables);
      if (!created) {
        lock.markCreated("LMDB");
      }
      complete = true;
      return opened;
    } catch (IOException e) {
      throw LmdbFailures.of(e, "open the store", directory);
    } catch (LmdbNativeException e) {
      throw LmdbFailures.of(e, "open the store", directory);
    } finally {
      if (!complete) {
        if (opened != null) {
          opened.close();
        } else {
          lock.close();
        }
      }
    }
  }

  /**
   * Creates the file under a temporary name, and renames it when it is complete and durable. A file
   * with the final name is therefore always complete. Such a file is never removed, even if the
   * {@link DirectoryLock} marker is missing.
   */
  private static void create(Path directory, int tables) throws IOException {
    Path creating = directory.resolve(CREATING);
    Files.deleteIfExists(creating);
    // The directory is locked, so LMDB does not need a lock file of its own.
    openLargest(creating, tables, MAP_BYTES_MIN, EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOLOCK)
        .close();
    sync(creating, StandardOpenOption.WRITE);
    Files.move(creating, directory.resolve(DATA), StandardCopyOption.ATOMIC_MOVE);
    // LMDB syncs its file, but not the directory.
    sync(directory, StandardOpenOption.READ);
  }

  /**
   * Preallocates LMDB's reader table. Otherwise LMDB would create a sparse file and write to it
   * through a memory map. On a full disk, such a write kills the process with SIGBUS and no
   * message. Filling the file with zeros is safe: LMDB treats it as a new table, and no other
   * process has it open.
   */
  private static void makeReaders(Path directory) throws IOException {
    Files.write(directory.resolve(READERS), new byte[READERS_BYTES]);
  }

  private static void sync(Path path, StandardOpenOption access) throws IOException {
    try (FileChannel file = FileChannel.open(path, access)) {
      file.force(true);
    }
  }

  /**
   * Opens the environment at {@code path}. The path names the data file if {@code flags} includes
   * NOSUBDIR, and a directory otherwise.
   */
  private static Env<MemorySegment> openLargest(
      Path path, int tables, long mapBytesWanted, EnvFlags... flags) {
    List<EnvFlags> all = new ArrayList<>(List.of(flags));
    // NOTLS: transactions belong to views, not to threads. NORDAHEAD: once the file is larger than
    // memory, read-ahead would fill the page cache with unused pages.
    all.addAll(List.of(EnvFlags.MDB_NOTLS, EnvFlags.MDB_NORDAHEAD));
    for (long mapBytes = mapBytesWanted; ; mapBytes /= 2) {
      try {
        return Env.builder(SegmentProxy.INSTANCE)
            .mapSize(mapBytes)
            .maxDbs(tables)
            .maxReaders(READERS_MAX)
            .filePermissions(FILE_MODE)
            .flags(all.toArray(EnvFlags[]::new))
            .open(path);
      } catch (LmdbNativeException e) {
        if (e.resultCode() != LmdbFailures.NO_MEMORY || mapBytes / 2 < MAP_BYTES_MIN) {
          throw e;
        }
      }
    }
  }

  /**
   * Throws if the file is too short to hold all pages in use, because reading past its end would
   * crash the process. A short file is valid if only free pages are missing. That happens when a
   * page is allocated and freed within one commit, because LMDB never writes such a page.
   */
  private void checkLength(Path data) throws IOException {
    int pageBytes = pageBytes();
    long needed = allocatedPages() * pageBytes;
    long there = Files.size(data);
    if (there >= needed) {
      return;
    }
    if (!FreePages.include(data, pageBytes, there / pageBytes, needed / pageBytes)) {
      throw new StorageException.Damaged(
          "'%s' has %d bytes instead of %d; unless the member repairs itself, replace it, or restore a backup if it is the only one"
              .formatted(data, there, needed));
    }
  }

  private long allocatedPages() {
    return env.info().lastPageNumber + 1;
  }

  private void openTables(List<Table> tables) {
    for (String name : env.dbiNames(UTF_8)) {
      if (tables.stream().noneMatch(table -> table.name().equals(name))) {
        throw new StorageException.Damaged(
            "'" + directory + "' has the table '" + name + "', which this version does not know");
      }
    }
    try (Txn<MemorySegment> txn = env.txnWrite()) {
      for (Table table : tables) {
        databases.put(
            table,
            env.dbiBuilder()
                .name(table.name())
                .nativeComparator()
                .flags(DbiFlags.MDB_CREATE)
                .txn(txn)
                .open());
      }
      txn.commit();
    }
  }

  /**
   * Returns the allocated and used sizes of the file. The pages that store the free list itself
   * count as unused.
   */
  StorageSize size() {
    try (Txn<MemorySegment> txn = env.txnRead()) {
      Stat catalogue = env.stat();
      long pages = META_PAGES + pages(catalogue);
      for (Dbi<MemorySegment> database : databases.values()) {
        pages += pages(database.stat(txn));
      }
      long allocated = allocatedPages();
      return new StorageSize(
          allocated * catalogue.pageSize, Math.min(allocated, pages) * catalogue.pageSize);
    } catch (LmdbNativeException e) {
      throw LmdbFailures.of(e, "determine the size", directory);
    }
  }

  int pageBytes() {
    return env.stat().pageSize;
  }

  static long pages(Stat database) {
    return database.branchPages + database.leafPages + database.overflowPages;
  }

  /** Begins a transaction. */
  Txn<MemorySegment> begin(TxnFlags... flags) {
    try {
      return env.txn(null, TxnFlagSet.of(flags));
    } catch (LmdbNativeException e) {
      throw LmdbFailures.of(e, "begin a transaction", directory);
    }
  }

  Path directory() {
    return directory;
  }

  /** Maps each table to its LMDB database handle. */
  Map<Table, Dbi<MemorySegment>> databases() {
    return databases;
  }

  /** Returns the size of the memory map, which limits how far the file can grow in this process. */
  long mapBytes() {
    return env.info().mapSize;
  }

  /** Closes the environment and releases the directory lock. No transaction may be open. */
  @Override
  public void close() {
    env.close();
    lock.close();
  }
}
