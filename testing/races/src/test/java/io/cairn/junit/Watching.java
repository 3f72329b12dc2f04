// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;

/**
 * A watch of the key. Like a transport, it asks an idle stream for messages only after a wake-up.
 */
final class Watching implements AutoCloseable {
  private final Semaphore wakes = new Semaphore(0);
  private final WatchStream stream;

  Watching(StoreService store, Caller caller, long from) {
    stream = store.watch().open(caller, wakes::release);
    stream.create(
        new WatchRequest(Requests.KEY, Bytes.EMPTY, from, false, false, false, false, 0, false));
  }

  /** Checks that a new watcher gets each of these revisions once, in order. */
  static void assertDelivers(StoreService store, long from, long to) {
    List<Long> seen = new ArrayList<>();
    try (Watching watch = new Watching(store, Caller.LOCAL, from)) {
      while (!seen.contains(to)) {
        if (watch.next() instanceof WatchMessage.Events events) {
          events
              .runs()
              .forEach(run ->
                  EventFormat.forEach(
                      run, (_, kv, _) -> seen.add(KeyValueFormat.decode(kv).modRevision())));
        }
      }
    }
    assertThat(seen).isEqualTo(LongStream.rangeClosed(from, to).boxed().toList());
  }

  WatchStream stream() {
    return stream;
  }

  WatchMessage next() {
    while (true) {
      WatchMessage message = stream.next();
      if (message != null) {
        return message;
      }
      wakes.acquireUninterruptibly();
      var _ = wakes.drainPermits();
    }
  }

  @Override
  public void close() {
    stream.close();
  }
}
