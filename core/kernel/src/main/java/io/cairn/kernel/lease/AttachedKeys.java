// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.store.Bytes;
import java.util.function.Predicate;

/**
 * Finds the keys that are attached to a lease at one point in time. The keys are visited one by
 * one, because they may not all fit into the heap.
 */
@FunctionalInterface
public interface AttachedKeys {
  /**
   * Whether {@code test} holds for every key of the lease. Keys are tested in byte order until the
   * first failure.
   */
  boolean allMatch(long lease, Predicate<Bytes> test);

  /**
   * Returns an instance that looks up keys in the newest published state. Any thread may use it.
   */
  static AttachedKeys published(StatePublisher statePublisher) {
    return (lease, test) -> {
      try (StateView view = StateView.pin(statePublisher)) {
        return view.keys().allLeasedMatch(lease, test);
      }
    };
  }
}
