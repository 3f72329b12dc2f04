// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.operations.inspection.Load;
import io.cairn.spi.store.Bytes;

/** A request that has ended, with its client and its cost. */
record Served(Summary request, String user, String address, Load.Cost cost) {
  /**
   * One number for all three measures: a request, a kibibyte and a millisecond weigh about the
   * same.
   */
  long weight() {
    return 1 + (cost.bytes() >> 10) + (cost.nanos() >> 20);
  }

  Bytes prefix() {
    return request.key().slice(0, request.prefixLength());
  }

  Load.Row row(String rowUser, String rowAddress, Bytes key) {
    return new Load.Row(request.kind().label, rowUser, rowAddress, key, cost);
  }
}
