// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import io.cairn.consensusraft.core.TermHistory;
import io.cairn.consensusraft.identity.PeerIncarnations.Seen;
import io.cairn.consensusraft.wal.WalDamagedException;
import io.cairn.consensusraft.wire.TermFormat;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The file {@code PEERS} in the log's directory. It begins with a version and the number of
 * members. Each member then has a record: ID, incarnation, boot counter, acknowledged index, and
 * the boot counter at the time of that acknowledgement (8 bytes each, big endian). The members' run
 * numbers follow, in the same order. A run number is a random number that identifies one run of a
 * member's process. The next part describes this member: its commit index at its last start, a
 * count of its runs, and the boot counter and run number of each run. The {@linkplain TermFormat
 * terms of its log} follow, and then the IDs of the peers in its {@link Abstention}. The file ends
 * with a CRC-32C. Earlier releases neither write nor read the fields between the member records and
 * the checksum. The file is replaced atomically, so a crash leaves either the old or the new
 * content.
 */
public record PeerIncarnationsFile(Disk disk, String directory) {
  private static final String NAME = "PEERS";
  private static final String UNFINISHED = NAME + ".new";
  private static final int VERSION = 1;
  private static final int HEAD_BYTES = 8;
  private static final int RECORD_BYTES = 40;
  private static final int TAIL_BYTES = 8;

  /** The terms have no count, so more IDs would be read as another term. */
  private static final int REFUSERS_MAX = 3;

  /**
   * The content of the file.
   *
   * @param seen the other members, as last seen
   * @param runs the random ID of each run of this member's process, keyed by boot counter
   * @param committed this member's commit index at its last start
   * @param refusers the peers because of which this member abstains
   */
  record Content(
      Map<Long, Seen> seen,
      SortedMap<Long, Long> runs,
      long committed,
      TermHistory terms,
      List<Long> refusers) {}

  /**
   * Whether {@code name} refers to the {@code PEERS} file, or to the temporary file used to rewrite
   * it.
   */
  public static boolean owns(String name) {
    return name.equals(NAME) || name.equals(UNFINISHED);
  }

  /**
   * Whether this member may ever have been connected to another member. Returns true if the file
   * lists a peer. It also returns true if the file is missing: every startup writes the file, so
   * the file must have been lost, and its content is unknown.
   */
  public boolean mayKnowOthers() throws IOException {
    return !disk.exists(path()) || !read().seen().isEmpty();
  }

  public Content read() throws IOException {
    TreeMap<Long, Seen> seen = new TreeMap<>();
    TreeMap<Long, Long> runs = new TreeMap<>();
    if (!disk.exists(path())) {
      return new Content(seen, runs, 0, TermHistory.EMPTY, List.of());
    }
    ByteBuffer in;
    try (DiskFile file = disk.open(path())) {
      in = ByteBuffer.allocate((int) Math.min(file.size(), 1 << 20));
      while (in.hasRemaining() && file.read(in.position(), in) >= 0) {}
    }
    in.flip();
    if (in.remaining() < HEAD_BYTES + TAIL_BYTES || in.getLong(in.limit() - 8) != checksum(in)) {
      throw new WalDamagedException(path(), 0, "its checksum does not match");
    }
    int version = in.getInt();
    if (version != VERSION) {
      throw new IOException(
          "'" + path() + "' has version " + version + "; expected version " + VERSION);
    }
    List<Long> members = new ArrayList<>();
    for (int count = in.getInt(); count > 0; count--) {
      long member = in.getLong();
      members.add(member);
      seen.put(member, new Seen(in.getLong(), in.getLong(), 0, in.getLong(), in.getLong()));
    }
    long committed = 0;
    if (in.remaining() > TAIL_BYTES) {
      members.forEach(member -> seen.computeIfPresent(member, (_, it) -> it.withRun(in.getLong())));
      committed = in.getLong();
      for (int count = in.getInt(); count > 0; count--) {
        runs.put(in.getLong(), in.getLong());
      }
    }
    TermHistory terms = TermFormat.decode(in.limit(in.limit() - TAIL_BYTES));
    List<Long> refusers = new ArrayList<>();
    while (in.remaining() >= Long.BYTES) {
      refusers.add(in.getLong());
    }
    return new Content(seen, runs, committed, terms, List.copyOf(refusers));
  }

  public void write(Content content) throws IOException {
    Map<Long, Seen> records = content.seen();
    List<Long> refusers = content.refusers().stream().limit(REFUSERS_MAX).toList();
    int numbers = 1 + records.size() + 2 * content.runs().size() + refusers.size();
    int runBytes = Integer.BYTES + numbers * Long.BYTES;
    Bytes terms = TermFormat.encode(content.terms());
    ByteBuffer out =
        ByteBuffer.allocate(
            HEAD_BYTES + records.size() * RECORD_BYTES + runBytes + terms.length() + TAIL_BYTES);
    out.putInt(VERSION).putInt(records.size());
    records.forEach((id, seen) ->
        out.putLong(id)
            .putLong(seen.incarnation())
            .putLong(seen.boot())
            .putLong(seen.acknowledged())
            .putLong(seen.acknowledgedBoot()));
    records.values().forEach(seen -> out.putLong(seen.run()));
    out.putLong(content.committed()).putInt(content.runs().size());
    content.runs().forEach((boot, run) -> out.putLong(boot).putLong(run));
    out.put(terms.asByteBuffer());
    refusers.forEach(out::putLong);
    out.putLong(0).flip();
    out.putLong(out.limit() - TAIL_BYTES, checksum(out));
    String fresh = directory + "/" + UNFINISHED;
    disk.remove(fresh);
    try (DiskFile file = disk.create(fresh)) {
      file.write(0, out);
      file.sync();
    }
    disk.rename(fresh, path());
    disk.syncDirectory(directory);
  }

  private String path() {
    return directory + "/" + NAME;
  }

  private static long checksum(ByteBuffer content) {
    CRC32C crc = new CRC32C();
    crc.update(content.duplicate().position(0).limit(content.limit() - TAIL_BYTES));
    return crc.getValue();
  }
}
