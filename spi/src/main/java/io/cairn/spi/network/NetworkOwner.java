// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.network;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;
import java.util.function.Consumer;

/**
 * <b>Deprecated:</b> implement {@link NetworkPlugin} instead. A server offers this service if its
 * Dagger component binds a {@link PeerNetwork} and has no such plugin. The bound object may be a
 * wrapper, so the network inside it announces itself here.
 */
@ThreadSafe
public interface NetworkOwner {
  /** Makes the server start and stop {@code network}, and pass its store to {@code whenOpen}. */
  void adopt(MemberNetwork network, Consumer<StoreService> whenOpen);
}
