// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.network;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A peer network that a server starts and stops. One thread calls these methods, in the order of
 * their declaration.
 */
@ThreadSafe
public interface MemberNetwork extends PeerNetwork {
  /**
   * Binds the peer addresses. {@link #ask} works from now on.
   *
   * @return the addresses bound, with port 0 replaced by the assigned port
   * @throws IOException if an address or a file cannot be used. The message names the address or
   *     file, and no address stays bound
   */
  List<InetSocketAddress> bindSecured(List<ListenAddress> addresses) throws IOException;

  /**
   * Requires the certificates of other members to be valid for {@code name} instead of the host in
   * their URLs. The server calls this if the hosts come from a source that could be forged.
   */
  void expectCertificatesFor(String name);

  /**
   * Sets the response to {@link #ask} requests that arrive before {@link #start} is called. These
   * early requests fail if no response has been set.
   */
  void describeUntilStart(Bytes description);

  /**
   * Starts accepting connections from other members and connecting to them. The arguments identify
   * this member.
   */
  void start(long clusterId, long memberId, long incarnation, long boot);

  /**
   * Closes all connections and releases the addresses. This method may be called even if the
   * network was never started.
   */
  void stop();
}
