// SPDX-License-Identifier: Apache-2.0
package io.cairn.interceptorratelimit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.interceptor.InterceptorConformance;
import io.cairn.conformancetests.interceptor.InterceptorFixture;
import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RateLimiterTest extends InterceptorConformance {
  private static final Requester ANN = Requester.of("ann");
  private static final PutRequest PUT = PutRequest.of(Bytes.utf8("a"), Bytes.EMPTY);

  private final VirtualTime time = new VirtualTime();
  private final List<Object> warnedAbout = new ArrayList<>();

  @Override
  protected InterceptorFixture fixture() {
    return () ->
        new InterceptorFixture.Subject(
            limiter(Map.of("rate-limit", "1000000")), ANN, PUT, List.of());
  }

  @Test
  void limitsAreOffByDefault() {
    assertThat(create(Map.of())).isEmpty();
  }

  @Test
  void floodIsPacedAndItsExcessIsRefusedLate() {
    AsyncInterceptor limiter = limiter(Map.of("rate-limit", "10", "rate-limit-burst", "3"));

    List<CompletableFuture<?>> flood =
        Stream.<CompletableFuture<?>>generate(() -> send(limiter, ANN, PUT)).limit(100).toList();

    assertThat(flood).filteredOn(Future::isDone).hasSize(3);
    assertThat(send(limiter, Requester.of("bob"), PUT)).isCompleted();
    time.passMillis(450);
    assertThat(flood).filteredOn(Future::isDone).hasSize(7);
    time.passMillis(450);
    assertThat(flood).filteredOn(CompletableFuture::isCompletedExceptionally).hasSizeBetween(1, 86);
    time.passMillis(100);
    assertThat(flood).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(87);
    assertThat(warnedAbout).containsExactly("ann");
    time.passMillis(100);
    assertThat(send(limiter, ANN, PUT)).as("refusals leave no debt").isCompleted();
  }

  @Test
  void idleTimeSavesNoMoreThanTheBurst() {
    AsyncInterceptor limiter = limiter(Map.of("rate-limit", "10", "rate-limit-wait", "0s"));
    assertThat(allowed(limiter, ANN)).isEqualTo(10);

    time.passMillis(60_000);

    assertThat(allowed(limiter, ANN)).isEqualTo(10);
  }

  @Test
  void transactionLargerThanTheBurstPassesAndLeavesADebt() {
    AsyncInterceptor limiter = limiter(Map.of("rate-limit", "10", "rate-limit-wait", "0s"));

    assertThat(
            send(limiter, ANN, new TxnRequest(List.of(), Collections.nCopies(30, PUT), List.of())))
        .isCompleted();

    time.passMillis(2_500);
    assertThat(allowed(limiter, ANN)).isEqualTo(5);
  }

  @Test
  void clientIsItsUserOrCertificateOrHost() {
    AsyncInterceptor limiter =
        limiter(Map.of("rate-limit", "1", "rate-limit-overrides", "ann=2, app=3, root=0, ::1=4"));

    assertThat(allowed(limiter, client("", "", "[0:0:0:0:0:0:0:1]:1"))).isEqualTo(4);

    assertThat(allowed(limiter, client("ann", "app", "127.0.0.1:1"))).isEqualTo(2);
    assertThat(allowed(limiter, client("", "app", "127.0.0.1:1"))).isEqualTo(3);
    assertThat(allowed(limiter, client("", "", "127.0.0.1:1"))).isEqualTo(1);
    assertThat(allowed(limiter, client("", "", "127.0.0.1:2"))).isZero();
    assertThat(allowed(limiter, Requester.of("root"))).isEqualTo(100);
    assertThat(allowed(limiter, new Requester("", List.of(), true, "", "", true))).isEqualTo(100);
  }

  @Test
  void addressWithAPortOrPrefixLengthIsReported() {
    assertThat(create(Map.of("rate-limit-overrides", "127.0.0.0/8=1, 127.0.0.1=1, 127.0.0.1:80=1")))
        .isPresent();

    assertThat(warnedAbout).containsExactly("127.0.0.0/8", "127.0.0.1:80");
  }

  @Test
  void entriesWithoutACommaBetweenThemAreReported() {
    assertThat(create(Map.of("rate-limit-overrides", "a=1 b=2, c=1;d=2, CN=my app=3"))).isPresent();

    assertThat(warnedAbout).containsExactly("a=1 b", "c=1;d");
  }

  @Test
  void spellingOfTheTransportsWins() {
    AsyncInterceptor limiter =
        limiter(Map.of("rate-limit-overrides", "::1=1, [0:0:0:0:0:0:0:1]=2, [::1]=3"));

    assertThat(allowed(limiter, client("", "", "[0:0:0:0:0:0:0:1]:1"))).isEqualTo(2);
  }

  @Test
  void fullTableForgetsIdleClientsButNotAFloodingOne() {
    AsyncInterceptor limiter = limiter(Map.of("rate-limit", "1", "rate-limit-wait", "0s"));
    assertThat(allowed(limiter, ANN)).isEqualTo(1);

    for (int i = 0; i < RateLimiter.CLIENTS_MAX; i++) {
      assertThat(send(limiter, Requester.of("user" + i), PUT)).isCompleted();
      assertThat(send(limiter, ANN, PUT)).isCompletedExceptionally();
    }

    assertThat(allowed(limiter, Requester.of("user0"))).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "rate-limit, 1000000001",
    "rate-limit-burst, 99999999999",
    "rate-limit-wait, 2m",
    "rate-limit-overrides, ann",
    "rate-limit-overrides, ann=-1",
    "rate-limit-overrides, 'a=1,a=2'"
  })
  void invalidOptionIsNamed(String option, String value) {
    assertThatThrownBy(() -> create(Map.of(option, value)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("--" + option + " ");
  }

  private static Requester client(String user, String certificate, String address) {
    return new Requester(user, List.of(), false, certificate, address, false);
  }

  /** Sends 100 requests, and counts those that are allowed at once. */
  private static long allowed(AsyncInterceptor limiter, Requester sender) {
    return IntStream.range(0, 100)
        .filter(_ -> send(limiter, sender, PUT).state() == Future.State.SUCCESS)
        .count();
  }

  private static CompletableFuture<?> send(
      AsyncInterceptor limiter, Requester sender, Operation operation) {
    return limiter.checkAsync(Request.of(sender, operation), Runnable::run).toCompletableFuture();
  }

  private AsyncInterceptor limiter(Map<String, String> options) {
    return create(options).orElseThrow();
  }

  private Optional<AsyncInterceptor> create(Map<String, String> options) {
    EventLog log = new VirtualLog(event -> warnedAbout.add(event.fields().getFirst().value()));
    var plugin = new RateLimitPlugin();
    return plugin.create(PluginContext.of(FixedSettings.of(plugin, options), time, log));
  }
}
