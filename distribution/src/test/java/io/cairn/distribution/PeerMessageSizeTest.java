// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.runtime.RaftSizes;
import io.cairn.networkgrpc.GrpcNetworkPlugin;
import org.junit.jupiter.api.Test;

final class PeerMessageSizeTest {
  /** What smaller entries and other messages of the same step add to the frame of an entry. */
  private static final int OTHER_MESSAGES = 2 << 20;

  /**
   * Another member may accept larger requests, or this one did. A follower never gets past an entry
   * that the leader does not send, and closes the connection to a leader that sends it too much.
   */
  @Test
  void anyEntryOfTheLogFitsWhateverThisMemberAcceptsFromClients() {
    assertThat(GrpcNetworkPlugin.MESSAGE_BYTES_MIN)
        .isGreaterThan(RaftSizes.STANDARD.wal().payloadBytesMax() + OTHER_MESSAGES);
  }
}
