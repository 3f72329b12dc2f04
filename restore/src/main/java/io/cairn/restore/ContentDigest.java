// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** Computes a digest of an engine's rows, table by table and in key order. */
@OnLane("caller")
final class ContentDigest {
  private final MessageDigest sha = DatabaseReader.sha256();
  private final ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);

  /** Marks the start of {@code table} in the digest. The table's rows are added next. */
  void begin(Table table) {
    sha.update(table.name().getBytes(StandardCharsets.US_ASCII));
    sha.update((byte) 0);
  }

  void add(Bytes key, Bytes value) {
    sha.update(lengths.clear().putInt(key.length()).putInt(value.length()).flip());
    sha.update(key.array(), key.offset(), key.length());
    sha.update(value.array(), value.offset(), value.length());
  }

  Bytes result() {
    return Bytes.of(sha.digest());
  }
}
