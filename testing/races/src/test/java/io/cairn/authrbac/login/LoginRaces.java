// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static io.cairn.races.Threads.join;
import static io.cairn.races.Threads.together;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.LazyLane;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * {@link FairQueue} feeds every lane that checks passwords or tokens, or reads an issuer's keys.
 */
final class LoginRaces {
  @RaceTest
  void everyWaiterGetsTheResultOfItsOwnVersion(Threads threads) {
    FairQueue<Integer> queue = new FairQueue<>(new LazyLane(threads, "tokens"), threads, 1 << 20);
    IntConsumer verify =
        version ->
            assertThat(
                    join(
                        queue.submit(
                            LOCAL, new FairQueue.Job<>("token", version, "", 1, () -> version))))
                .isEqualTo(version);

    together(() -> verify.accept(1), () -> verify.accept(1), () -> verify.accept(2));

    assertThat(queue.bytes()).isZero();
  }

  @RaceTest
  void fullQueueRespondsToEveryWaiter(Threads threads) {
    FairQueue<String> queue = new FairQueue<>(new LazyLane(threads, "passwords"), threads, 1);
    Consumer<String> check =
        user -> {
          var result = queue.submit(LOCAL, new FairQueue.Job<>(user, user, 1, () -> user));
          Object response =
              join(
                  result.handle((value, failure) ->
                      failure instanceof StoreException refusal ? refusal.reason() : value));
          assertThat(response).isIn(user, new Reason.TooManyRequests());
        };

    together(() -> check.accept("a"), () -> check.accept("a"), () -> check.accept("b"));

    assertThat(queue.bytes()).isZero();
  }
}
