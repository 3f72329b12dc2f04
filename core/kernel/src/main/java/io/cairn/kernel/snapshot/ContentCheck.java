// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.zip.CRC32C;

/**
 * Counts records, and computes a CRC-32C of their keys and contents. Records must be added in key
 * order.
 */
@OnLane("owner")
final class ContentCheck {
  private final CRC32C crc = new CRC32C();
  private long count;

  void add(Bytes key, Bytes record) {
    crc.update(key.array(), key.offset(), key.length());
    crc.update(record.array(), record.offset(), record.length());
    count++;
  }

  long count() {
    return count;
  }

  int hash() {
    return (int) crc.getValue();
  }
}
