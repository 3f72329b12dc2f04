// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import org.sqlite.JDBC;

/**
 * The data file of an engine. This class defines its format and opens it.
 *
 * <p>The file uses 8 KiB pages. They cost less CPU time per record than the default of 4 KiB.
 * Support for releasing free pages ({@code auto_vacuum=INCREMENTAL}) has no measurable cost.
 */
final class SqliteFile implements AutoCloseable {
  static final String DATA = "data.sqlite";
  static final int PAGE_BYTES = 8192;

  /**
   * The SQLite application ID, which is "Carn" in ASCII. Other tools can identify the file by this
   * ID.
   */
  private static final int APPLICATION_ID = 0x4361726e;

  private static final int BUSY_MILLIS = 5_000;
  private static final long WRITER_CACHE_BYTES_MIN = 2 << 20;
  private static final long READER_CACHE_BYTES_MIN = 256 << 10;
  private static final long READER_CACHE_BYTES_MAX = 8 << 20;
  private static final int READER_SHARE = 16;

  private final Path directory;
  private final long memoryBytesMax;

  /**
   * The lock that keeps other engines out of the directory. SQLite alone would let several engines
   * open the same file.
   */
  private final DirectoryLock lock;

  private SqliteFile(Path directory, long memoryBytesMax, DirectoryLock lock) {
    this.directory = directory;
    this.memoryBytesMax = memoryBytesMax;
    this.lock = lock;
  }

  /** Locks the directory. The file itself is opened by each session. */
  static SqliteFile lock(Path directory, long memoryBytesMax) {
    return new SqliteFile(directory, memoryBytesMax, DirectoryLock.acquire(directory));
  }

  /** Opens the write session, and creates or validates the tables. */
  Session openWriter(List<Table> tables) throws SQLException, IOException {
    boolean created = lock.isCreated();
    if (created && Files.notExists(directory.resolve(DATA))) {
      throw new StorageException.Damaged(
          "'" + directory + "' is missing the file '" + DATA + "'; restore the directory");
    }
    Session session = connect();
    boolean complete = false;
    try {
      if (!created) {
        layOut(session);
      }
      session.run("PRAGMA synchronous=NORMAL");
      session.run("PRAGMA wal_autocheckpoint=0");
      session.run(cachePragma(Math.max(WRITER_CACHE_BYTES_MIN, memoryBytesMax / 2)));
      requireOurs(session);
      makeTables(session, tables);
      // SQLite syncs the directory when it creates its log, but ignores a failure of that sync.
      try (FileChannel names = FileChannel.open(directory)) {
        names.force(true);
      }
      if (!created) {
        lock.markCreated("SQLite");
      }
      complete = true;
      return session;
    } finally {
      if (!complete) {
        session.close();
      }
    }
  }

  /**
   * Sets the file format. The settings become permanent when the first table is created. If the
   * process is interrupted before then, the settings are applied again when the file is next
   * opened.
   */
  private static void layOut(Session session) throws SQLException {
    session.run("PRAGMA page_size=" + PAGE_BYTES);
    session.run("PRAGMA auto_vacuum=INCREMENTAL");
    session.run("PRAGMA journal_mode=WAL");
    session.run("PRAGMA application_id=" + APPLICATION_ID);
  }

  private void requireOurs(Session session) throws SQLException {
    long id = session.numbers("PRAGMA application_id", 1)[0];
    if (id != APPLICATION_ID) {
      throw new StorageException.Damaged(
          ("'%s' was not written by this backend: its application id is %x, not %x; restore"
                  + " the directory")
              .formatted(directory.resolve(DATA), id, APPLICATION_ID));
    }
  }

  private void makeTables(Session session, List<Table> tables) throws SQLException {
    try (Statement statement = session.connection().createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT name FROM sqlite_schema WHERE type = 'table'")) {
      while (rows.next()) {
        String name = rows.getString(1);
        if (tables.stream().noneMatch(table -> table.name().equals(name))) {
          throw new StorageException.Damaged(
              "'" + directory + "' has the table '" + name + "', which this version does not know");
        }
      }
    }
    session.run("BEGIN IMMEDIATE");
    for (Table table : tables) {
      // Without a row id, each record above 2 kB would take an overflow page of its own.
      session.run(
          "CREATE TABLE IF NOT EXISTS "
              + quoted(table)
              + " (k BLOB NOT NULL PRIMARY KEY, v BLOB NOT NULL)"
              + (table.keys() == Table.KeyOrder.ASCENDING ? "" : " WITHOUT ROWID"));
    }
    session.run("COMMIT");
  }

  /** Opens a session for reading. */
  Session openReader() throws SQLException {
    long cacheBytes =
        Math.clamp(memoryBytesMax / READER_SHARE, READER_CACHE_BYTES_MIN, READER_CACHE_BYTES_MAX);
    return connect("PRAGMA query_only=ON", cachePragma(cacheBytes));
  }

  /** Opens the session that runs checkpoints. Its checkpoints are synced to disk. */
  Session openCheckpointer() throws SQLException {
    return connect("PRAGMA synchronous=NORMAL", "PRAGMA wal_autocheckpoint=0");
  }

  private Session connect(String... pragmas) throws SQLException {
    // Use a URI, so that the driver does not interpret special characters in the path.
    String url = JDBC.PREFIX + directory.toAbsolutePath().resolve(DATA).toUri();
    Session session = new Session(JDBC.createConnection(url, new Properties()));
    boolean complete = false;
    try {
      session.run("PRAGMA busy_timeout=" + BUSY_MILLIS);
      session.run("PRAGMA cell_size_check=ON");
      session.run("PRAGMA temp_store=MEMORY");
      // On macOS, a plain sync leaves the data in the drive's cache.
      session.run("PRAGMA fullfsync=ON");
      session.run("PRAGMA checkpoint_fullfsync=ON");
      for (String pragma : pragmas) {
        session.run(pragma);
      }
      complete = true;
      return session;
    } finally {
      if (!complete) {
        session.close();
      }
    }
  }

  private static String cachePragma(long bytes) {
    return "PRAGMA cache_size=-" + (bytes >> 10); // A negative cache size is in KiB.
  }

  /** The size of the pages that are not free. */
  static long usedBytes(Session session) throws SQLException {
    return session
            .numbers(
                "SELECT page_count - freelist_count FROM pragma_page_count, pragma_freelist_count",
                1)[0]
        * PAGE_BYTES;
  }

  /** The size of the file and its log. */
  long bytes() throws IOException {
    return bytes(directory.resolve(DATA)) + bytes(directory.resolve(DATA + "-wal"));
  }

  private static long bytes(Path file) throws IOException {
    return Files.notExists(file) ? 0 : Files.size(file);
  }

  Path directory() {
    return directory;
  }

  /** A table's name quoted for SQL, in case it is a reserved word. */
  static String quoted(Table table) {
    return '"' + table.name() + '"';
  }

  @Override
  public void close() {
    lock.close();
  }
}
