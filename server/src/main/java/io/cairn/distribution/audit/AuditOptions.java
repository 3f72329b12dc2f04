// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.audit;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the audit log.
 *
 * @param file the file
 * @param bytesMax the size at which the file is rotated
 * @param filesMax how many rotated files are kept; 0 for all
 * @param writes the prefixes of keys whose writes are recorded
 * @param reads the prefixes of keys whose reads are recorded
 */
public record AuditOptions(
    Path file, long bytesMax, int filesMax, List<Bytes> writes, List<Bytes> reads) {
  /** Copies the lists. */
  public AuditOptions {
    writes = List.copyOf(writes);
    reads = List.copyOf(reads);
  }

  /** Whether any key in {@code range} begins with one of {@code prefixes}. */
  static boolean concerns(List<Bytes> prefixes, KeyRange range) {
    for (Bytes prefix : prefixes) {
      if (range.isSingle()
          ? range.key().startsWith(prefix)
          : KeyRange.prefix(prefix).overlaps(range)) {
        return true;
      }
    }
    return false;
  }
}
