// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import io.cairn.consensusraft.core.TermHistory;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of a {@link TermHistory}. Each term has its number, its first index and the index of
 * its first command (8 bytes each), and that command's checksum (4), big endian.
 */
public final class TermFormat {
  private static final int TERM_BYTES = 3 * Long.BYTES + Integer.BYTES;

  private TermFormat() {}

  public static Bytes encode(TermHistory history) {
    ByteBuffer out = ByteBuffer.allocate(history.terms().size() * TERM_BYTES);
    for (TermHistory.Term term : history.terms()) {
      out.putLong(term.number()).putLong(term.firstIndex());
      out.putLong(term.commandIndex()).putInt(term.checksum());
    }
    return Bytes.of(out.array());
  }

  /** Decodes the terms that remain in {@code in}. */
  public static TermHistory decode(ByteBuffer in) {
    List<TermHistory.Term> terms = new ArrayList<>();
    while (in.remaining() >= TERM_BYTES) {
      terms.add(new TermHistory.Term(in.getLong(), in.getLong(), in.getLong(), in.getInt()));
    }
    return new TermHistory(terms);
  }
}
