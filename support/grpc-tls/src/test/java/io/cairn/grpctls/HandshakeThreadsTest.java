// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class HandshakeThreadsTest {
  @Test
  void queuedStepIsWithdrawnWhenItsConnectionCloses() throws Exception {
    var threads = new HandshakeThreads("test", 1);
    var busy = new CompletableFuture<Void>();
    threads.execute(new EmbeddedChannel(), busy::join);
    var abandoned = new EmbeddedChannel();
    var hasRun = new AtomicBoolean();
    threads.execute(abandoned, () -> hasRun.set(true));
    var last = new CompletableFuture<Void>();
    threads.execute(new EmbeddedChannel(), () -> last.complete(null));

    var _ = abandoned.close();
    busy.complete(null);

    last.get();
    assertThat(hasRun).isFalse();
  }
}
