// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.junit.Members;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

final class SessionRaces {
  @RaceTest(schedules = 6)
  void closeEndsARequestThatBeginsMeanwhile(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);

    for (int i = 0; i < 20; i++) {
      Session session = new Session(members.leader());
      together(
          session::close,
          () ->
              assertThatThrownBy(
                      () -> session.write(() -> "wait", _ -> new CompletableFuture<String>()))
                  .isInstanceOf(CairnException.class));
    }
    members.stop();
  }
}
