// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.StorageException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs checkpoints concurrently with commits and views. A checkpoint copies SQLite's log into the
 * data file.
 *
 * <p>SQLite reuses the log from its beginning only after a checkpoint has reached the end of the
 * log and no view needs the log. The next commit then restarts the log. Under constant commits, a
 * concurrent checkpoint may never reach the end. So when the log has become long, the writer runs a
 * checkpoint itself, without concurrent commits; most of the log is in the file by then. It waits
 * for the open views, and longer each time if views end but overlap. The log therefore keeps
 * growing only beside a view that lasts for seconds.
 */
final class Checkpoints implements AutoCloseable {
  /**
   * The background thread starts a checkpoint when this many bytes of the log have not been
   * checkpointed.
   */
  private static final long EAGER_BYTES = 8 << 20;

  /** The length of the log at which the writer runs a checkpoint itself. */
  private static final long LOG_BYTES_MAX = 48 << 20;

  /**
   * If an open view blocks a checkpoint, the writer retries after the log has grown by this many
   * bytes.
   */
  private static final long BETWEEN_ATTEMPTS_BYTES = 16 << 20;

  /** How long the writer's checkpoint at first waits for open views to be closed. */
  private static final int VIEW_MILLIS_MAX = 100;

  /**
   * That wait is divided among this many checkpoints. Each looks only once at which reader slots
   * are old, and then waits until those are free. A busy reader retakes its slot for every new
   * view, so only the next checkpoint sees that the slot is up to date.
   */
  private static final int ROUNDS = 5;

  /** Overlapping views get up to 3.2 seconds, because two generations of them must end. */
  private static final int ROUNDS_MAX = 32 * ROUNDS;

  private static final String COPYING = "copy the log into the file";

  private final Session session;
  private final Path directory;
  private final Semaphore wanted = new Semaphore(0);

  /**
   * The lock that is held during a checkpoint. A thread that also needs the engine's write lock
   * must take the write lock first.
   */
  private final ReentrantLock running = new ReentrantLock();

  /**
   * The length of the log at which the writer runs its next checkpoint. Only the writer uses this
   * field.
   */
  private long nextAttemptBytes = LOG_BYTES_MAX;

  /** The pages that were copied before the writer's last checkpoint. Only the writer uses this. */
  private long copiedPages;

  /** The wait for views that end. Only the writer uses this. */
  private int patientRounds = ROUNDS;

  /**
   * The failure that ends all writing. The thread whose checkpoint failed sets this field, and the
   * writer rethrows the failure.
   */
  private volatile @Nullable StorageException failure;

  /** {@link #close} sets this flag. A checkpoint tests the flag while holding {@link #running}. */
  private volatile boolean closed;

  Checkpoints(Session session, Path directory) throws SQLException {
    this.session = session;
    this.directory = directory;
    session.run("PRAGMA busy_timeout=" + VIEW_MILLIS_MAX / ROUNDS);
    Thread.ofPlatform().daemon().name("sqlite-checkpoint").start(this::work);
  }

  /** If a checkpoint has failed, rethrows its exception. */
  void requireWorking() {
    StorageException failed = failure;
    if (failed != null) {
      throw failed;
    }
  }

  /**
   * Called by the writer after each commit, while no other commit runs. This method asks SQLite for
   * the log's size instead of estimating it from the commit, because deleting even a short record
   * can add a whole page to the log.
   */
  void committed(Session writer) throws SQLException {
    // The three columns are a blocked flag, the number of pages in the log, and the number of those
    // pages already copied to the data file.
    long[] log = writer.numbers("PRAGMA wal_checkpoint(NOOP)", 3);
    long bytes = log[1] * SqliteFile.PAGE_BYTES;
    if (bytes <= LOG_BYTES_MAX) {
      nextAttemptBytes = LOG_BYTES_MAX; // SQLite may have restarted the log.
      copiedPages = 0;
    }
    if (bytes > nextAttemptBytes) {
      restart(log[2]);
      nextAttemptBytes = bytes + BETWEEN_ATTEMPTS_BYTES;
    } else if ((log[1] - log[2]) * SqliteFile.PAGE_BYTES > EAGER_BYTES) {
      begin();
    }
  }

  private void restart(long copied) throws SQLException {
    if (copied == copiedPages) {
      // The oldest view is still the same, as during a backup. A longer wait would gain nothing.
      run("RESTART", ROUNDS);
    } else {
      boolean isDone = run("RESTART", patientRounds);
      patientRounds =
          Math.clamp(isDone ? patientRounds / 2 : patientRounds * 2L, ROUNDS, ROUNDS_MAX);
    }
    copiedPages = copied;
  }

  /** Asks the background thread to run a checkpoint. */
  void begin() {
    if (wanted.availablePermits() == 0) {
      wanted.release();
    }
  }

  /**
   * Empties the log and truncates the log file, unless a view needs the log. The caller must
   * prevent concurrent commits.
   */
  void truncate() throws SQLException {
    run("TRUNCATE", ROUNDS);
  }

  /** Copies SQLite's log into the data file without blocking commits. */
  void checkpoint() throws SQLException {
    run("PASSIVE", 1);
  }

  /** Returns false if views have blocked every round. */
  private boolean run(String mode, int rounds) throws SQLException {
    running.lock();
    try {
      for (int round = 0; round < rounds && !closed; round++) {
        boolean blocked = session.numbers("PRAGMA wal_checkpoint(" + mode + ")", 1)[0] != 0;
        if (!blocked) {
          return true;
        }
      }
      return false;
    } catch (SQLException e) {
      // A failed sync may have dropped pages of the log, and a later barrier would not write them
      // again.
      if (SqliteFailures.of(COPYING, directory, e) instanceof StorageException.Failed failed) {
        failure = failed;
      }
      throw e;
    } finally {
      running.unlock();
    }
  }

  private void work() {
    try {
      while (!closed) {
        wanted.acquire();
        run("PASSIVE", 1);
      }
    } catch (SQLException e) {
      failure = SqliteFailures.of(COPYING, directory, e);
    } catch (InterruptedException e) {
      // Nothing interrupts this thread. If it did stop, the writer would notice the growing log and
      // run checkpoints itself.
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Stops checkpointing, and waits for any running checkpoint to finish. Pages that have not been
   * checkpointed stay in the log.
   */
  @Override
  public void close() throws SQLException {
    closed = true;
    wanted.release();
    running.lock();
    try {
      session.close();
    } finally {
      running.unlock();
    }
  }
}
