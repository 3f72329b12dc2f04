// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.authrbac.login.FairQueue.Job;
import io.cairn.internal.LazyLane;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class FairQueueTest {
  private static final int BYTES_MAX = 100_000;

  /** The address and the user name of each attempt of a flood. */
  record Flood(String name, IntFunction<String> address, IntFunction<String> user) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** The valid client is ann, at 10.0.0.1:1. */
  static final List<Flood> FLOODS =
      List.of(
          new Flood("another host, ann's name", i -> "10.0.0.2:" + i, _ -> "ann"),
          new Flood("another host, new names", i -> "10.0.0.2:" + i, i -> "user" + i),
          new Flood(
              "same host, few connections, ann's name",
              i -> "10.0.0.1:" + (2 + i % 50),
              _ -> "ann"),
          new Flood(
              "same host, few connections, new names",
              i -> "10.0.0.1:" + (2 + i % 50),
              i -> "user" + i),
          new Flood(
              "same host, new connections, one name", i -> "10.0.0.1:" + (2 + i), _ -> "root"));

  private final Surroundings surroundings = new Surroundings();
  private final FairQueue<String> queue =
      new FairQueue<>(new LazyLane(surroundings, "test"), surroundings, BYTES_MAX);
  private int failures;

  @BeforeEach
  void holdTheLane() {
    surroundings.holds = true;
  }

  private String fail() {
    failures++;
    throw new StoreException(new Reason.AuthenticationFailed());
  }

  private static Caller from(String address) {
    return Surroundings.caller(address, () -> false);
  }

  @ParameterizedTest
  @FieldSource("FLOODS")
  void validClientIsServedAheadOfAFloodThatFillsTheQueue(Flood flood) {
    List<CompletableFuture<String>> attempts = new ArrayList<>();
    CompletableFuture<String> valid = new CompletableFuture<>();
    for (int i = 0; i < 2100; i++) {
      if (i == 2000) {
        valid = queue.submit(from("10.0.0.1:1"), new Job<>("right", "ann", 0, () -> "token"));
      }
      attempts.add(
          queue.submit(
              from(flood.address.apply(i)),
              new Job<>("wrong" + i, flood.user.apply(i), 0, this::fail)));
      if (i < 2000 && i % 100 == 0) {
        surroundings.held.remove().run();
      }
      assertThat(queue.bytes()).isLessThanOrEqualTo(BYTES_MAX);
    }

    surroundings.held.remove().run();
    surroundings.held.remove().run();

    assertThat(valid).isCompletedWithValue("token");
    assertThat(attempts.stream().filter(CompletableFuture::isDone).map(FairQueueTest::reasonOf))
        .contains(new Reason.TooManyRequests());
    surroundings.runHeld();
    assertThat(attempts).allMatch(CompletableFuture::isDone);
    assertThat(queue.bytes()).isZero();
  }

  @Test
  void clientWithManyFailuresIsNotStarved() {
    for (int i = 0; i < 10; i++) {
      var _ = queue.submit(from("10.0.0.1:1"), new Job<>("typo" + i, "ann", 0, this::fail));
    }
    surroundings.runHeld();
    CompletableFuture<String> valid =
        queue.submit(from("10.0.0.1:1"), new Job<>("right", "ann", 0, () -> "token"));

    for (int i = 0; i < 2; i++) {
      var _ = queue.submit(from("10.0.1." + i + ":1"), new Job<>("other" + i, "", 0, () -> ""));
      surroundings.held.remove().run();
    }

    assertThat(valid).isCompletedWithValue("token");
  }

  @Test
  void longIdIsChargedOnceForAllThatShareIt() {
    String token = "t".repeat(10_000);
    List<CompletableFuture<String>> requests = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      requests.add(queue.submit(from("10.0.0.1:1"), new Job<>(token, "", 0, () -> "ann")));
    }

    surroundings.held.remove().run();

    assertThat(requests).allMatch(request -> request.resultNow().equals("ann"));
  }

  @Test
  void endedCallsLeaveTheQueueAndCostNoWork() {
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<String> abandoned =
        queue.submit(
            Surroundings.caller("10.0.0.1:1", ended::get), new Job<>("a", "", 50_000, this::fail));

    ended.set(true);
    surroundings.nanos += 1_000_000_000L;
    var _ = queue.submit(from("10.0.0.1:2"), new Job<>("b", "", 0, () -> ""));

    assertThat(reasonOf(abandoned)).isEqualTo(new Reason.RequestCanceled());
    assertThat(queue.bytes()).isLessThan(1000);
    surroundings.runHeld();
    assertThat(failures).isZero();
  }

  private static Reason reasonOf(CompletableFuture<?> result) {
    return ((StoreException) result.exceptionNow()).reason();
  }

  @Test
  void jobDoesNotShareTheResultOfAnotherVersion() {
    var before = queue.submit(from("10.0.0.1:1"), new Job<>("token", 1, "", 0, this::fail));
    var after = queue.submit(from("10.0.0.1:1"), new Job<>("token", 2, "", 0, () -> "ann"));

    while (!surroundings.held.isEmpty()) {
      surroundings.held.remove().run();
    }

    assertThat(before).isCompletedExceptionally();
    assertThat(after).isCompletedWithValue("ann");
    assertThat(queue.bytes()).isZero();
  }
}
