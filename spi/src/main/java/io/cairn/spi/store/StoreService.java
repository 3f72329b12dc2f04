// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;

/** A store, divided into the services of etcd's v3 API (V6-V10). */
@ThreadSafe
public interface StoreService {
  /** Keys and values. */
  KvService kv();

  /** Watches. */
  WatchService watch();

  /** Leases. */
  LeaseService lease();

  /** The membership of the cluster. */
  ClusterService cluster();

  /** Maintenance of a member and its cluster. */
  MaintenanceService maintenance();

  /** Users, roles and permissions. */
  AuthService auth();
}
