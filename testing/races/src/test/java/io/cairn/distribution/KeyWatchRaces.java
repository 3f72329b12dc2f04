// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.join;
import static io.cairn.races.Threads.together;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.junit.Members;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.StoreService;
import java.io.IOException;
import java.util.concurrent.Semaphore;

final class KeyWatchRaces {
  @RaceTest(schedules = 6)
  void listenerHearsChangesUntilItsWatchIsClosed(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    StoreService store = members.leader();
    PutRequest put = PutRequest.of(Bytes.utf8("key"), Bytes.EMPTY);
    Semaphore heard = new Semaphore(0);
    KeyWatch watch = new KeyWatch(store.watch(), KeyRange.ALL, _ -> heard.release());

    together(
        () -> join(store.kv().put(LOCAL, put)),
        () -> join(store.kv().put(LOCAL, put)),
        () -> {
          heard.acquire();
          watch.close();
          var _ = heard.drainPermits();
        });
    awaitIdle();

    assertThat(heard.availablePermits()).isZero();
    members.stop();
  }
}
