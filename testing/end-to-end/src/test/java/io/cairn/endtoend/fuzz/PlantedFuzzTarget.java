// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.fuzz;

import java.nio.ByteBuffer;
import java.util.List;

/** A parser that trusts a length field. Only a guided fuzzer gets past its magic number. */
final class PlantedFuzzTarget {
  private PlantedFuzzTarget() {}

  static List<byte[]> seeds() {
    return List.of(new byte[9]);
  }

  static void check(byte[] input) {
    ByteBuffer in = ByteBuffer.wrap(input);
    if (input.length > Long.BYTES && in.getLong() == 0x436169726e212121L) {
      ByteBuffer.allocate(1 + (Math.abs(in.get()) << 20)).put(input[0]);
    }
  }
}
