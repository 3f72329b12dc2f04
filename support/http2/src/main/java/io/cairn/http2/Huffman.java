// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Decodes the Huffman code of header strings (RFC 7541, 5.2 and appendix B).
 *
 * <p>The code is canonical: codes are assigned in ascending order, first by length and then by
 * symbol. So the code lengths define the whole code. To decode a symbol, the decoder finds the
 * shortest length whose entry in {@link #LIMITS} is greater than the next 32 bits of input. The
 * codes of letters and digits have at most eight bits, so a table gives their length without a
 * search.
 */
final class Huffman {
  private static final int BITS_MIN = 5;
  private static final int BITS_MAX = 30;
  private static final int END_OF_STRING = 256;

  /** The length of each symbol's code. */
  private static final byte[] BITS = {
    13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28,
    28, 28, 28, 28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5,
    6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7,
    7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5,
    6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23,
    23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20,
    22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22,
    22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26,
    27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25,
    25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26, 30
  };

  /** The symbols, in the order of their codes. */
  private static final int[] SYMBOLS = new int[BITS.length];

  /**
   * {@code LIMITS[n]} is the exclusive upper bound of the n-bit codes. It is left-aligned in 32
   * bits.
   */
  private static final long[] LIMITS = new long[BITS_MAX + 1];

  /** An n-bit code stands for the symbol {@code SYMBOLS[code + OFFSETS[n]]}. */
  private static final int[] OFFSETS = new int[BITS_MAX + 1];

  /**
   * A lookup table, indexed by the next 8 bits of input. It gives the minimum length of the code
   * that starts there.
   */
  private static final byte[] SHORTEST = new byte[256];

  static {
    int count = 0;
    long code = 0;
    for (int bits = BITS_MIN; bits <= BITS_MAX; bits++) {
      code <<= 1;
      OFFSETS[bits] = (int) (count - code);
      for (int symbol = 0; symbol < BITS.length; symbol++) {
        if (BITS[symbol] == bits) {
          SYMBOLS[count++] = symbol;
          code++;
        }
      }
      LIMITS[bits] = code << (Integer.SIZE - bits);
    }
    for (int first = 0; first < SHORTEST.length; first++) {
      SHORTEST[first] = (byte) codeLength((long) first << 24, BITS_MIN);
    }
  }

  private Huffman() {}

  static String decode(byte[] bytes, int from, int to) throws ProtocolViolation {
    byte[] text = new byte[(to - from) * Byte.SIZE / BITS_MIN];
    int length = 0;
    int at = from;
    long unread = 0; // The bits are left-aligned.
    int unreadBits = 0;
    while (true) {
      while (unreadBits < Integer.SIZE && at < to) {
        unreadBits += Byte.SIZE;
        unread |= (bytes[at++] & 0xffL) << (Long.SIZE - unreadBits);
      }
      if (unreadBits < Byte.SIZE && (unread | -1L >>> unreadBits) == -1) {
        return new String(text, 0, length, ISO_8859_1); // The last byte is padded with one-bits.
      }
      long next = unread >>> Integer.SIZE;
      int bits = codeLength(next, SHORTEST[(int) (next >>> 24)]);
      int symbol = SYMBOLS[OFFSETS[bits] + (int) (next >>> (Integer.SIZE - bits))];
      if (bits > unreadBits || symbol == END_OF_STRING) {
        throw new ProtocolViolation(ErrorCode.COMPRESSION_ERROR, "an invalid Huffman code");
      }
      text[length++] = (byte) symbol;
      unread <<= bits;
      unreadBits -= bits;
    }
  }

  /**
   * Returns the length of the Huffman code that {@code next} starts with. {@code next} holds 32
   * bits of input.
   */
  private static int codeLength(long next, int bitsMin) {
    int bits = bitsMin;
    while (next >= LIMITS[bits]) {
      bits++;
    }
    return bits;
  }
}
