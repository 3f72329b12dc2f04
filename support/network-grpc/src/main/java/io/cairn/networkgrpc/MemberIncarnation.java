// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.store.Bytes;

/**
 * Identifies one run of a member's process by its data directory, its restart count and the
 * directory's history. The history distinguishes the process from one that runs on a copy of the
 * directory.
 */
record MemberIncarnation(long incarnation, long boot, Bytes evidence) {
  static MemberIncarnation of(Handshake handshake) {
    return new MemberIncarnation(handshake.incarnation(), handshake.boot(), handshake.evidence());
  }
}
