// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.etcd.jetcd.Client;
import java.net.URI;

/**
 * Creates jetcd clients. Only this class depends on jetcd, and it is loaded only if jetcd is
 * present.
 */
final class JetcdClients {
  private JetcdClients() {}

  /** Creates a client that connects to all members. The client is closed before the store. */
  static Object connect(TestStore store) {
    Client client = Client.builder().endpoints(store.endpoints().toArray(new URI[0])).build();
    store.closeFirst(client);
    return client;
  }
}
