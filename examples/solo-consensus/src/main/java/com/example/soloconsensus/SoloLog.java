// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.store.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A log in one file. A record consists of a length, a checksum and an entry. Recovery stops at the
 * first invalid record, and assumes that it is a torn write.
 */
final class SoloLog implements Closeable {
  private static final String PATH = "solo.log";
  private static final int FRAME_BYTES = 2 * Integer.BYTES;
  private static final int HEADER_BYTES = 2 * Long.BYTES + 1;
  private static final byte COMMAND = -1;

  /**
   * A log entry, which holds a command or a configuration change. For a change, {@code payload}
   * holds the change's context bytes.
   */
  record Entry(long index, long term, Bytes payload, @Nullable ConfigurationChange change) {}

  private final DiskFile file;
  private long end;
  private long lastIndex;
  private long lastTerm;

  SoloLog(Disk disk) throws IOException {
    file = disk.exists(PATH) ? disk.open(PATH) : disk.create(PATH);
    disk.syncDirectory("");
  }

  /** Reads the file, and returns the entries after {@code appliedIndex}. */
  List<Entry> recover(long appliedIndex) throws IOException {
    List<Entry> unapplied = new ArrayList<>();
    for (Entry entry = read(); entry != null; entry = read()) {
      if (entry.index() > appliedIndex) {
        // Write the entry again. After a failed sync, a read may return cached data that never
        // reached the disk.
        unapplied.add(append(entry.term(), entry.payload(), entry.change()));
      } else {
        advance(entry);
      }
    }
    if (lastIndex < appliedIndex) {
      throw new IOException(
          "'%s' is damaged at offset %d; restore the member from a backup".formatted(PATH, end));
    }
    file.truncate(end);
    file.sync();
    return unapplied;
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return lastTerm;
  }

  /** Writes an entry, which is durable after the next {@link #sync}. */
  Entry append(long term, Bytes payload, @Nullable ConfigurationChange change) throws IOException {
    ByteBuffer body =
        ByteBuffer.allocate(HEADER_BYTES + payload.length())
            .putLong(term)
            .put(change == null ? COMMAND : code(change.kind()))
            .putLong(change == null ? 0 : change.member())
            .put(payload.asByteBuffer());
    ByteBuffer record = ByteBuffer.allocate(FRAME_BYTES + body.capacity());
    record.putInt(body.capacity()).putInt(checksum(body.array())).put(body.flip());
    file.write(end, record.flip());
    Entry entry = new Entry(lastIndex + 1, term, payload, change);
    advance(entry);
    return entry;
  }

  void sync() throws IOException {
    file.sync();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private void advance(Entry entry) {
    end += FRAME_BYTES + HEADER_BYTES + entry.payload().length();
    lastIndex = entry.index();
    lastTerm = entry.term();
  }

  private @Nullable Entry read() throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES);
    int length = file.read(end, frame) < FRAME_BYTES ? 0 : frame.getInt(0);
    if (length < HEADER_BYTES || length > file.size() - end - FRAME_BYTES) {
      return null;
    }
    ByteBuffer body = ByteBuffer.allocate(length);
    file.read(end + FRAME_BYTES, body);
    if (checksum(body.array()) != frame.getInt(Integer.BYTES)) {
      return null;
    }
    long term = body.flip().getLong();
    byte code = body.get();
    long member = body.getLong();
    byte[] content = new byte[body.remaining()];
    body.get(content);
    Bytes payload = Bytes.of(content);
    ConfigurationChange change =
        code == COMMAND ? null : new ConfigurationChange(kind(code), member, payload);
    return new Entry(lastIndex + 1, term, payload, change);
  }

  /**
   * Encodes the kind of a change. With a single member there are only two kinds: adding the member
   * and updating it.
   */
  private static byte code(ConfigurationChange.Kind kind) {
    return (byte) (kind == ConfigurationChange.Kind.ADD_VOTER ? 0 : 1);
  }

  private static ConfigurationChange.Kind kind(byte code) {
    return code == 0 ? ConfigurationChange.Kind.ADD_VOTER : ConfigurationChange.Kind.UPDATE;
  }

  private static int checksum(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    return (int) crc.getValue();
  }
}
