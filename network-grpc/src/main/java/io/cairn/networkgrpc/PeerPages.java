// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.PeerHttpEndpoints;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;

/**
 * <b>Deprecated:</b> let an extension implement {@link PeerHttpEndpoints} instead. A binding of
 * this type takes effect in a component that injects {@link GrpcPeerNetwork} without {@link
 * GrpcPeerNetworkModule}.
 */
@ThreadSafe
public interface PeerPages extends PeerHttpEndpoints {
  /** Starts to describe {@code store}. */
  void open(StoreService store);
}
