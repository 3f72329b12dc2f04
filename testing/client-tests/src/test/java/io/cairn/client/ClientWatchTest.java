// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.junit.CairnStore;
import io.cairn.junit.TestStore;
import org.junit.jupiter.api.Test;

/** Watches and mirrors on a store in this JVM, whose time and faults the tests control. */
@CairnStore
final class ClientWatchTest extends WatchContract {
  @Test
  void watchResumesWithoutGapsOrRepeats(TestStore store, CairnClient cairn) {
    cairn.put("k/a", "0");
    Watch watch = cairn.watch(prefix("k/"), this::record);

    store.cutWatches();
    cairn.put("k/a", "1");
    store.restart();
    cairn.put("k/a", "2");
    watch.sync();

    assertThat(changes).containsExactly("k/a 0>1", "k/a 1>2");
  }
}
