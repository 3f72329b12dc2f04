// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WatchRequest;
import org.junit.jupiter.api.Test;

final class WatcherTest {
  private static final Bytes FROM = Bytes.utf8("a");
  private static final Bytes TO = Bytes.utf8("b");

  private final Watcher watcher =
      new Watcher(
          (ClientStream) new WatchWorld(1 << 20).client().stream,
          0,
          new KeyRange(FROM, TO),
          WatchRequest.of(new KeyRange(FROM, TO), 0));

  @Test
  void revisionIsNotedOnceForSeveralMatchingChanges() {
    watcher.begin(1);

    assertThat(watcher.note(2)).isTrue();
    assertThat(watcher.note(2)).isFalse();
    assertThat(watcher.copyNoted(Long.MAX_VALUE)).containsExactly(2);
  }

  /**
   * The revision is already published, so the stream's thread can send it before its second change
   * is noted.
   */
  @Test
  void revisionSentBetweenTwoOfItsChangesIsNotNotedAgain() {
    watcher.begin(1);

    assertThat(watcher.note(2)).isTrue();
    watcher.dropNotedBelow(3);
    assertThat(watcher.note(2)).isFalse();
    assertThat(watcher.copyNoted(Long.MAX_VALUE)).isEmpty();
    assertThat(watcher.note(3)).isTrue();
  }
}
