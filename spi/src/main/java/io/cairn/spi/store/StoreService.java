// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletionStage;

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

  /**
   * Returns false while this member has found that it cannot serve, so that clients should use
   * another. This method must not block.
   */
  boolean isServing();

  /**
   * Serves a request of {@code cairnutl} or the console. A transport passes the request and its
   * response on unchanged; their format is private to Cairn.
   */
  CompletionStage<Bytes> inspect(Caller caller, Bytes request);
}
