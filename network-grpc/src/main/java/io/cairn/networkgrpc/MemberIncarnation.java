// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.store.Bytes;

/**
 * Identifies one run of a member's process. The identity consists of the data directory, the
 * restart count and the directory's history. If another process runs on a copy of the directory,
 * the two processes can be distinguished by their histories.
 */
record MemberIncarnation(long incarnation, long boot, Bytes evidence) {
  static MemberIncarnation of(Handshake handshake) {
    return new MemberIncarnation(handshake.incarnation(), handshake.boot(), handshake.evidence());
  }
}
