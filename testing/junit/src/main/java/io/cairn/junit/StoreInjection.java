// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.client.CairnClient;
import io.cairn.spi.store.StoreService;
import java.net.URI;

/** Chooses the value to inject into a field or parameter, based on its type. */
final class StoreInjection {
  private static final String JETCD_CLIENT = "io.etcd.jetcd.Client";

  private StoreInjection() {}

  /** Whether a store provides a value of that type. */
  static boolean supports(Class<?> type) {
    return type == TestStore.class
        || type == CairnClient.class
        || type == URI.class
        || type == StoreService.class
        || type.getName().equals(JETCD_CLIENT);
  }

  /** The value that {@code store} provides for a field or parameter of {@code type}. */
  static Object of(TestStore store, Class<?> type) {
    if (type == TestStore.class) {
      return store;
    }
    if (type == CairnClient.class) {
      return store.newClient();
    }
    if (type == URI.class) {
      return store.endpoint();
    }
    return type == StoreService.class ? store.service() : JetcdClients.connect(store);
  }
}
