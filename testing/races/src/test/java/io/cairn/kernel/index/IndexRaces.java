// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.store.Bytes;
import java.util.stream.LongStream;

final class IndexRaces {
  private static final Bytes KEY = Bytes.utf8("key");

  @RaceTest
  void pagesOfAnOpenViewAreNotReused(Threads threads) {
    try (KeyIndex index = new KeyIndex()) {
      write(index, 1);

      together(
          () -> LongStream.rangeClosed(2, 5).forEach(revision -> write(index, revision)),
          () -> {
            try (IndexView view = index.view()) {
              Threads.awaitIdle();
              assertThat(view.get(KEY, Long.MAX_VALUE))
                  .extracting(KeyRecord::modRevision)
                  .isEqualTo(view.root().revision());
            }
          });
    }
  }

  private static void write(KeyIndex index, long revision) {
    var _ = index.writer().put(KEY, revision, 0);
    var _ = index.writer().publish(revision);
  }
}
