// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class LoadRunTest {
  /** The stack size of a server's threads. */
  private static final int STACK_BYTES = 512 << 10;

  /** Startup sorts the keys of the store, and must succeed for any set of keys. */
  @Test
  void keysThatArePrefixesOfEachOtherNeedNoDeepStack() throws Exception {
    int keys = 2_600;
    byte[] longest = new byte[9 * keys];
    Arrays.fill(longest, (byte) 'a');
    LoadRun run = new LoadRun();
    for (int i = keys; i > 0; i--) {
      run.add(new KeyValue(Bytes.of(longest, 0, 9 * i), 1, 1, 1, Bytes.EMPTY, 0), 1, 1, keys - i);
    }

    FutureTask<Void> sorting = new FutureTask<>(run::sort, null);
    new Thread(null, sorting, "sorting", STACK_BYTES).start();
    sorting.get();

    for (int i = 0; i < keys; i++) {
      assertThat(run.order[i]).isEqualTo(keys - 1 - i);
    }
  }
}
