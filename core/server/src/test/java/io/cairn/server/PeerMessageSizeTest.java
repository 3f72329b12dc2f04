// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.runtime.RaftSizes;
import io.cairn.networkgrpc.GrpcNetworkPlugin;
import org.junit.jupiter.api.Test;

final class PeerMessageSizeTest {
  /** The bytes that smaller entries and other messages of the same step add to an entry's frame. */
  private static final int OTHER_MESSAGES = 2 << 20;

  /**
   * An entry may exceed this member's request limit, because a peer or an earlier run may have a
   * higher limit. If the leader cannot send an entry, the follower is stuck. If a message is too
   * large, the follower closes the connection.
   */
  @Test
  void anyEntryOfTheLogFitsWhateverThisMemberAcceptsFromClients() {
    assertThat(GrpcNetworkPlugin.MESSAGE_BYTES_MIN)
        .isGreaterThan(RaftSizes.STANDARD.wal().payloadBytesMax() + OTHER_MESSAGES);
  }
}
