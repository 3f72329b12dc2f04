// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.consensus.SeedableLogPlugin.Seen;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;

/**
 * The file {@code member/SEEN}, which records how far the member has followed the journal. A
 * storage engine may lose its newest entries in a crash. If the database loses them too, only this
 * file shows that clients have seen them.
 *
 * <p>The file holds an index, a revision and their CRC-32C. It is overwritten before entries are
 * applied, so the index survives any crash of the process. It is synced on another lane, so clients
 * do not wait for the disk, and a power cut can lose the last second.
 */
@OnLane("apply")
public final class SeenFile {
  private static final String PATH = EpochFile.DIRECTORY + "/SEEN";
  private static final int NUMBER_BYTES = 2 * Long.BYTES;
  private static final int BYTES = NUMBER_BYTES + Integer.BYTES;
  private static final long SYNC_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final JournalConsensus.Environment environment;
  private final Lane syncLane;
  private final DiskFile written;

  /** A second handle, because only one thread at a time may write or sync through a handle. */
  private final DiskFile synced;

  // Set by the apply lane after a write, and cleared by the syncing lane before a sync.
  private final AtomicBoolean isDirty = new AtomicBoolean();

  private Seen recorded;

  SeenFile(JournalConsensus.Environment environment, Lane syncLane) throws IOException {
    this.environment = environment;
    this.syncLane = syncLane;
    Optional<Seen> found = read(environment.disk());
    recorded = found.orElse(new Seen(0, 0));
    written = open(environment.disk());
    synced = environment.disk().open(PATH);
    if (found.isEmpty() && written.size() > 0) {
      environment
          .log()
          .warn(
              "the record of this member's progress is damaged; if the database has lost commits"
                  + " while the member was down, the member may not notice",
              field("path", PATH));
    }
  }

  /** Reads how far a stopped member has come. The result is empty if that is unknown. */
  @OnLane("caller")
  public static Optional<Seen> find(Disk disk) throws IOException {
    long lost;
    try {
      lost = EpochFile.read(disk).seen();
    } catch (EpochFile.Damaged _) {
      return Optional.empty();
    }
    return read(disk).map(seen -> new Seen(Math.max(seen.index(), lost), seen.revision()));
  }

  /** Makes a stopped member forget its journal, and everything after {@code seed}. */
  @OnLane("caller")
  public static void reset(Disk disk, Seen seed) throws IOException {
    new EpochFile(0, 0).write(disk);
    try (DiskFile file = open(disk)) {
      file.write(0, encode(seed));
      file.sync();
    }
  }

  long index() {
    return recorded.index();
  }

  /** Raises the recorded numbers. A replay of older entries does not lower them. */
  void raise(long index, long revision) {
    if (index <= recorded.index() && revision <= recorded.revision()) {
      return;
    }
    recorded = new Seen(Math.max(index, recorded.index()), Math.max(revision, recorded.revision()));
    try {
      written.write(0, encode(recorded));
    } catch (IOException e) {
      throw fail(e);
    }
    if (!isDirty.getAndSet(true)) {
      var _ = environment.scheduler().after(SYNC_DELAY_NANOS, syncLane, this::sync);
    }
  }

  /** Syncs and closes the file, and then runs {@code next}. Nothing may be recorded afterwards. */
  void close(Runnable next) {
    syncLane.execute(() -> {
      try (written;
          synced) {
        sync();
      } catch (IOException e) {
        throw fail(e);
      }
      next.run();
    });
  }

  private void sync() {
    try {
      if (isDirty.getAndSet(false)) {
        synced.sync();
      }
    } catch (IOException e) {
      throw fail(e);
    }
  }

  private Error fail(IOException cause) {
    return environment
        .exit()
        .fail("cannot write '" + PATH + "' in the data directory; check the disk", cause);
  }

  private static DiskFile open(Disk disk) throws IOException {
    if (!disk.exists(PATH)) {
      disk.createDirectories(EpochFile.DIRECTORY);
      disk.create(PATH).close();
      disk.syncDirectory(EpochFile.DIRECTORY);
    }
    return disk.open(PATH);
  }

  private static Optional<Seen> read(Disk disk) throws IOException {
    if (!disk.exists(PATH)) {
      return Optional.empty();
    }
    ByteBuffer content = ByteBuffer.allocate(BYTES);
    try (DiskFile file = disk.open(PATH)) {
      var _ = file.read(0, content);
    }
    Seen seen = new Seen(content.getLong(0), content.getLong(Long.BYTES));
    return content.flip().equals(encode(seen)) ? Optional.of(seen) : Optional.empty();
  }

  private static ByteBuffer encode(Seen seen) {
    ByteBuffer content = ByteBuffer.allocate(BYTES).putLong(seen.index()).putLong(seen.revision());
    CRC32C crc = new CRC32C();
    crc.update(content.array(), 0, NUMBER_BYTES);
    return content.putInt((int) crc.getValue()).flip();
  }
}
