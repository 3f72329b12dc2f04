// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import org.junit.jupiter.api.Test;

final class OutgoingTransferTest {
  private final OutgoingTransfer transfer = new OutgoingTransfer(2, 1, 1, Bytes.EMPTY, 0);

  private int partsUntilFull(int bytes) {
    Bytes part = Bytes.of(new byte[bytes]);
    int parts = 0;
    while (!transfer.isFull()) {
      transfer.sent(part, 0);
      parts++;
    }
    return parts;
  }

  @Test
  void usualPartsAreBoundedByNumber() {
    assertThat(partsUntilFull(128 << 10)).isEqualTo(SnapshotSender.UNACKNOWLEDGED_MAX);
  }

  /** Sixteen such parts would take much of the heap, and overflow the network's queue. */
  @Test
  void partsWithLargeValuesAreBoundedByBytes() {
    int atOnce = partsUntilFull(5 << 20);

    transfer.taken(atOnce, 0);
    int afterwards = partsUntilFull(5 << 20);

    assertThat(atOnce).isEqualTo(2);
    assertThat(afterwards).isEqualTo(2);
  }
}
