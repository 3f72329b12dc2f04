// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The first byte selects a request type and the rest is the message. The hand-written decoder and
 * protobuf-java must return the same request, or both must refuse the message.
 */
final class RequestFuzzTarget {
  private RequestFuzzTarget() {}

  static List<byte[]> seeds() {
    RandomRequests requests = new RandomRequests(new SplittableRandom(1));
    List<byte[]> seeds = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      int type = i % RequestFuzzTest.ROWS.size();
      byte[] message = requests.wellFormed(RequestFuzzTest.ROWS.get(type).message());
      seeds.add(ByteBuffer.allocate(1 + message.length).put((byte) type).put(message).array());
    }
    return seeds;
  }

  static void check(byte[] input) {
    if (input.length > 0) {
      var row = RequestFuzzTest.ROWS.get(Math.floorMod(input[0], RequestFuzzTest.ROWS.size()));
      var _ = RequestFuzzTest.agree(row, Arrays.copyOfRange(input, 1, input.length));
    }
  }
}
