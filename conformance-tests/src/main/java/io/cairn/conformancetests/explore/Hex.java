// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.store.Bytes;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The notation for bytes that {@link Steps} describes. */
final class Hex {
  private static final int RUN_MIN = 5;
  private static final int SHOWN_BYTES = 16;

  private Hex() {}

  static Bytes parse(String text) {
    StringBuilder digits = new StringBuilder();
    for (String word : text.split(" ", -1)) {
      String[] run = word.split("\\*", 2);
      digits.repeat(run[0], run.length == 1 ? 1 : Integer.parseInt(run[1]));
    }
    return Bytes.of(HexFormat.of().parseHex(digits));
  }

  static String quote(Bytes bytes) {
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < bytes.length(); ) {
      int run = 1;
      while (at + run < bytes.length() && bytes.byteAt(at + run) == bytes.byteAt(at)) {
        run++;
      }
      String digits = HexFormat.of().toHexDigits(bytes.byteAt(at));
      text.append(run < RUN_MIN ? digits.repeat(run) : " " + digits + "*" + run + " ");
      at += run;
    }
    return "\"" + text.toString().strip().replace("  ", " ") + "\"";
  }

  /** Describes a value of any length in a few words. */
  static String describe(@Nullable Bytes value) {
    if (value == null) {
      return "nothing";
    }
    return value.length() <= SHOWN_BYTES
        ? quote(value)
        : "%s... (%d bytes, hash %08x)"
            .formatted(quote(value.slice(0, SHOWN_BYTES)), value.length(), value.hashCode());
  }
}
