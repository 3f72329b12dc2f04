// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code member/EPOCH}, which ties the member's state to one history of the journal.
 *
 * <p>When the member sees a new epoch, it records the epoch durably before applying any further
 * entries. The epoch and the applied index therefore identify the member's state after any crash
 * (J5).
 *
 * @param epoch the newest epoch that the member has seen, 0 for none
 * @param seen a log index that the member has seen but the journal has lost, or 0. The index is
 *     recorded so that the loss is still detected after a restart
 */
record EpochFile(long epoch, long seen) {
  static final String DIRECTORY = "member";
  static final String PATH = DIRECTORY + "/EPOCH";
  private static final String NEXT = PATH + ".next";
  private static final Pattern FORMAT =
      Pattern.compile("epoch ([0-9a-f]{1,16})\nseen (\\d{1,18})\n");
  private static final int BYTES_MAX = 64;

  /** The file can be read, but its content is malformed. */
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1L;

    private Damaged() {
      super("the file '" + PATH + "' is damaged");
    }
  }

  static EpochFile read(Disk disk) throws IOException {
    if (!disk.exists(PATH)) {
      return new EpochFile(0, 0);
    }
    ByteBuffer content = ByteBuffer.allocate(BYTES_MAX);
    try (DiskFile file = disk.open(PATH)) {
      var _ = file.read(0, content);
    }
    Matcher found = FORMAT.matcher(Bytes.of(content.array(), 0, content.position()).toUtf8());
    if (!found.matches()) {
      throw new Damaged();
    }
    // Sync the directory, because an earlier process may have been killed between renaming the file
    // and syncing.
    disk.syncDirectory(DIRECTORY);
    return new EpochFile(
        Long.parseUnsignedLong(found.group(1), 16), Long.parseLong(found.group(2)));
  }

  void write(Disk disk) throws IOException {
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory("");
    disk.remove(NEXT);
    try (DiskFile file = disk.create(NEXT)) {
      String text = "epoch " + Long.toHexString(epoch) + "\nseen " + seen + "\n";
      file.write(0, Bytes.utf8(text).asByteBuffer());
      file.sync();
    }
    disk.rename(NEXT, PATH);
    disk.syncDirectory(DIRECTORY);
  }
}
