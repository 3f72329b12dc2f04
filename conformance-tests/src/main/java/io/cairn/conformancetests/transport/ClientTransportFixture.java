// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A transport for a protocol other than etcd's gRPC API, with a client that speaks that protocol.
 */
public interface ClientTransportFixture extends TransportFixture {
  /**
   * One connection. Keys and values consist of ASCII letters and digits. A call blocks until its
   * response arrives, and throws if the response is an error or the connection ends. The kit makes
   * one call at a time, but may close the client from another thread.
   */
  interface Client extends Closeable {
    /** Sets a key. The call must result in exactly one put request to the store. */
    void put(String key, String value) throws IOException;

    /** Reads a key. The call must result in exactly one range request to the store. */
    Optional<String> get(String key) throws IOException;

    /**
     * Makes the later calls of this connection as a user.
     *
     * @return false if the protocol has no passwords, which is the default
     */
    default boolean logIn(String user, String password) throws IOException {
      return false;
    }
  }

  /** Connects to an address that the transport serves. */
  Client connect(InetSocketAddress address) throws IOException;
}
