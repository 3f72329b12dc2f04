// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Field;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;

/**
 * The dependencies that all peers of a started network share.
 *
 * @param rng the source of jitter; used only on the loop
 */
record PeerEnvironment(
    PeerIdentity self,
    PeerNetworkOptions options,
    NetworkLoop loop,
    Dialer dialer,
    NameLookup names,
    PeerProbes probes,
    Callbacks callbacks,
    ClusterKey key,
    Scheduler scheduler,
    TimeSource time,
    Rng rng,
    EventLog log) {

  /** Creates the handshake that this member sends to the member {@code remote}. */
  Handshake handshakeFor(long remote) {
    return Handshake.of(self, remote, options.advertisedUrls(), callbacks.evidence.get());
  }

  /**
   * Returns the log fields that identify the local and remote members, followed by {@code more}.
   * The field names are the same as in etcd.
   */
  Field[] between(long remote, Field... more) {
    Field[] fields = new Field[2 + more.length];
    fields[0] = field("local-member-id", Long.toHexString(self.memberId()));
    fields[1] = field("remote-peer-id", Long.toHexString(remote));
    System.arraycopy(more, 0, fields, 2, more.length);
    return fields;
  }
}
