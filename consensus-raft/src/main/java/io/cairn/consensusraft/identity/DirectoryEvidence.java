// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The history of a data directory, which a member sends in its handshakes. Peers use the history to
 * detect an outdated copy of the directory. A run is the time from one start of the process to its
 * exit. Encoding: version (1), last index (8), count (1), runs (8 each), big endian; later versions
 * append their fields.
 *
 * @param lastIndex the last index of the member's log when this run of the process began; -1 if
 *     unknown
 * @param runs the random numbers that identify this run and earlier runs, newest first; 0 for a run
 *     whose number the directory lacks
 */
public record DirectoryEvidence(long lastIndex, List<Long> runs) {
  /**
   * The number of recent runs that the history records. The history cannot reveal a rollback to a
   * copy that is older than all of these runs.
   */
  static final int RUNS_MAX = 32;

  /** The empty history, which is used if a member sends none. */
  static final DirectoryEvidence NONE = new DirectoryEvidence(-1, List.of());

  /** A leader of R9 sends its terms only to a member that presents version 2 or later. */
  private static final int VERSION = 2;

  private static final int FIXED_BYTES = 10;

  public Bytes encode() {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + runs.size() * Long.BYTES);
    out.put((byte) VERSION).putLong(lastIndex).put((byte) runs.size());
    runs.forEach(out::putLong);
    return Bytes.of(out.array());
  }

  /** Decodes a directory's history; malformed bytes are treated as no history. */
  public static DirectoryEvidence decode(Bytes bytes) {
    ByteBuffer in = bytes.asByteBuffer();
    if (in.remaining() < FIXED_BYTES || in.get() < 1) {
      return NONE;
    }
    long lastIndex = in.getLong();
    int count = Byte.toUnsignedInt(in.get());
    if (count * Long.BYTES > in.remaining()) {
      return NONE;
    }
    List<Long> runs = new ArrayList<>();
    for (int i = 0; i < Math.min(count, RUNS_MAX); i++) {
      runs.add(in.getLong());
    }
    return new DirectoryEvidence(lastIndex, List.copyOf(runs));
  }

  /** The random number that identifies the current run of the process; 0 if unknown. */
  public long run() {
    return run(0);
  }

  /**
   * Returns the random number that identifies a run of the process, or 0 if the number is unknown.
   * {@code startsAgo} is 0 for the current run, 1 for the previous run, and so on.
   */
  public long run(long startsAgo) {
    return startsAgo < runs.size() ? runs.get((int) startsAgo) : 0;
  }
}
