// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.WrongPlugins;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Refusal;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The kit passes a correct interceptor, and reports the rule that a faulty one breaks. */
final class InterceptorKitTest extends WrongPlugins {
  private static final KeyRange KEPT = KeyRange.prefix(Bytes.utf8("/kept/"));
  private static final DeleteRequest DELETION =
      new DeleteRequest(KeyRange.single(Bytes.utf8("/kept/1")), false);

  @Override
  protected Catalogue catalogue() {
    return InterceptorRules.CATALOGUE;
  }

  @Test
  void correctInterceptorPasses() {
    assertThat(broken(InterceptorKitTest::check)).isEmpty();
  }

  @Test
  void exceptionForAnEmptyValueBreaksI1() {
    assertThat(
            broken(request -> {
              request.puts().forEach(put -> put.value().byteAt(0));
              check(request);
            }))
        .containsExactly("I1");
  }

  @Test
  void exceedingTheOwnTimeoutBreaksI1() {
    assertThat(
            broken(
                new Interceptor() {
                  @Override
                  public Duration timeout() {
                    return Duration.ofNanos(1);
                  }

                  @Override
                  public void check(Request request) {
                    InterceptorKitTest.check(request);
                  }
                }))
        .contains("I1");
  }

  @Test
  void waitingForEachTenthCallOrForEachNewSenderBreaksI1() {
    AtomicInteger calls = new AtomicInteger();
    Set<Requester> known = ConcurrentHashMap.newKeySet();

    assertThat(broken(waitingIf(_ -> calls.incrementAndGet() % 10 == 0))).containsExactly("I1");
    assertThat(broken(waitingIf(request -> known.add(request.requester())))).containsExactly("I1");
  }

  private static Interceptor waitingIf(Predicate<Request> waits) {
    return new Interceptor() {
      @Override
      public CompletionStage<?> checkAsync(Request request, Executor workers) {
        return Interceptor.super.checkAsync(request, Runnable::run);
      }

      @Override
      public void check(Request request) throws InterruptedException {
        var _ = new CountDownLatch(waits.test(request) ? 1 : 0).await(2, TimeUnit.MILLISECONDS);
        InterceptorKitTest.check(request);
      }
    };
  }

  @Test
  void wrongMetricBreaksP9() {
    assertThat(broken(counting((sink, calls) -> sink.counter("a_total", "").add(calls.sum()))))
        .isEmpty();
    assertThat(
            List.<BiConsumer<MetricSink, LongAdder>>of(
                (sink, calls) -> sink.counter("keep-invoices_total", "").add(calls.sum()),
                (sink, calls) -> sink.counter("a_total", "").add(calls.sumThenReset()),
                (sink, calls) -> sink.gauge("a_" + calls.sum(), "").add(1),
                (sink, calls) -> sink.gauge("a_mean", "").add(1 / calls.sum())))
        .allSatisfy(metrics -> assertThat(broken(counting(metrics))).containsExactly("P9"));
  }

  private static Report counting(BiConsumer<MetricSink, LongAdder> metrics) {
    record Counting(LongAdder calls, BiConsumer<MetricSink, LongAdder> metrics)
        implements Interceptor, MetricSource {
      @Override
      public void check(Request request) {
        calls.increment();
      }

      @Override
      public void collect(MetricSink sink) {
        metrics.accept(sink, calls);
      }
    }
    InterceptorFixture fixture =
        () ->
            new InterceptorFixture.Subject(
                new Counting(new LongAdder(), metrics), Requester.of("ann"), DELETION, List.of());
    return new InterceptorKit().examine("test", fixture);
  }

  @Test
  void ignoringTransactionsBreaksI2() {
    assertThat(
            broken(request -> {
              if (request.kind() == Request.Kind.PUT) {
                check(request);
              }
            }))
        .containsExactly("I2");
  }

  @Test
  void checkingEachKeyOnceBreaksI2() {
    assertThat(
            broken(request -> {
              Set<Bytes> seen = new HashSet<>();
              for (PutRequest put : request.puts()) {
                if (seen.add(put.key())) {
                  check(Request.of(request.requester(), put));
                }
              }
            }))
        .containsExactly("I2");
  }

  @Test
  void lookingAtTheFirstKeyOfADeletionBreaksI2() {
    Report report =
        examine(
            request ->
                refuseIf(
                    leasesAKeptKey(request)
                        || request.deletes().stream().map(KeyRange::key).anyMatch(KEPT::contains)),
            DELETION);

    assertThat(broken(report)).containsExactly("I2");
  }

  @Test
  void ignoringLeasesBreaksI2UnlessTheKeyCannotGetOne() {
    Predicate<Request> deletes = request -> request.deletes().stream().anyMatch(KEPT::overlaps);

    assertThat(broken(examine(request -> refuseIf(deletes.test(request)), DELETION)))
        .containsExactly("I2");
    assertThat(
            examine(request -> refuseIf(deletes.test(request) || leasesAKeptKey(request)), DELETION)
                .verdict())
        .startsWith("CONFORMANT")
        .doesNotContain("caveat");
  }

  @Test
  void joiningARefusalPassesAndAKeyThatCanExpireIsACaveat() {
    Report report =
        examine(
            request -> refuseIf(request.deletesIn(KEPT).toCompletableFuture().join()), DELETION);

    assertThat(report.verdict()).startsWith("CONFORMANT").contains("caveat", "expires");
  }

  @ParameterizedTest
  @EnumSource(names = {"WATCH", "PUT", "DELETE", "ROUTE"})
  void ignoringAKindOfRequestThatReadsBreaksI2(Request.Kind ignored) {
    Report report =
        examine(
            request ->
                refuseIf(
                    request.kind() != ignored && request.reads().stream().anyMatch(KEPT::overlaps)),
            RangeRequest.of(DELETION.range()));

    assertThat(broken(report)).isEqualTo(ignored == Request.Kind.ROUTE ? List.of() : List.of("I2"));
  }

  @Test
  void ignoringPutsWithALeaseBreaksI2() {
    Report report =
        examine(
            request -> {
              if (request.puts().stream().allMatch(put -> put.lease() == 0)) {
                check(request);
              }
            },
            PutRequest.of(Bytes.utf8("b"), Bytes.utf8("bad")));

    assertThat(broken(report)).containsExactly("I2");
    assertThat(report.toText()).contains("b with lease 7");
  }

  @Test
  void checkingOnlyTheFirstPutBreaksI2() {
    Report report =
        examine(
            request ->
                request.puts().stream()
                    .limit(1)
                    .forEach(put -> check(Request.of(request.requester(), put))),
            PutRequest.of(Bytes.utf8("b"), Bytes.utf8("bad")));

    assertThat(broken(report)).containsExactly("I2");
    assertThat(report.toText()).contains("forbidden PutRequest[key=b, value=bad");
  }

  @Test
  void policyMayDemandALease() {
    Report report =
        examine(
            request ->
                refuseIf(
                    request.puts().stream()
                        .anyMatch(put -> KEPT.contains(put.key()) && put.lease() == 0)),
            PutRequest.of(DELETION.range().key(), Bytes.EMPTY));

    assertThat(broken(report)).isEmpty();
  }

  @Test
  void overwritingAKeyBreaksI3() {
    assertThat(
            broken(request -> {
              request.puts().forEach(put -> Arrays.fill(put.key().array(), (byte) 1));
              check(request);
            }))
        .containsExactly("I3");
  }

  @Test
  void sharedStateBreaksI4() {
    Semaphore buffer = new Semaphore(1);
    CountDownLatch collided = new CountDownLatch(1);
    assertThat(
            broken(request -> {
              if (!buffer.tryAcquire()) {
                collided.countDown();
                throw new IllegalStateException("the buffer is in use");
              }
              var _ = collided.await(5, TimeUnit.MILLISECONDS);
              buffer.release();
              check(request);
            }))
        .containsExactly("I4");
  }

  private static void check(Request request) {
    if (request.puts().stream().anyMatch(put -> put.value().toUtf8().equals("bad"))) {
      throw Refusal.INVALID_ARGUMENT.because("bad");
    }
  }

  private static boolean leasesAKeptKey(Request request) {
    return request.puts().stream().anyMatch(put -> put.lease() != 0 && KEPT.contains(put.key()));
  }

  private static void refuseIf(boolean isForbidden) {
    if (isForbidden) {
      throw Refusal.PERMISSION_DENIED.because("forbidden");
    }
  }

  private static List<String> broken(Interceptor interceptor) {
    // Each test gets new bytes, because a faulty interceptor may overwrite them.
    return broken(examine(interceptor, () -> PutRequest.of(Bytes.utf8("b"), Bytes.utf8("bad"))));
  }

  private static List<String> broken(Report report) {
    return report.resultsWith(Outcome.FAILED).stream().map(result -> result.rule().id()).toList();
  }

  private static Report examine(Interceptor interceptor, Operation forbidden) {
    return examine(interceptor, () -> forbidden);
  }

  private static Report examine(Interceptor interceptor, Supplier<Operation> forbidden) {
    InterceptorFixture fixture =
        () ->
            new InterceptorFixture.Subject(
                interceptor,
                Requester.of("ann"),
                PutRequest.of(Bytes.utf8("a"), Bytes.utf8("good")),
                List.of(forbidden.get()));
    return new InterceptorKit().examine("test", fixture);
  }
}
