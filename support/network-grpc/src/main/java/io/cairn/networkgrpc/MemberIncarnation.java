// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.store.Bytes;

/**
 * A run of a member's process: its directory, the restart count, and the evidence that it presents,
 * which distinguishes it from a process that runs on a copy of the directory.
 */
record MemberIncarnation(long incarnation, long boot, Bytes evidence) {
  static MemberIncarnation of(Handshake handshake) {
    return new MemberIncarnation(handshake.incarnation(), handshake.boot(), handshake.evidence());
  }
}
