// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.WrongPlugins;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Refusal;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The kit passes a correct interceptor, and reports the rule that a faulty one breaks. */
final class InterceptorKitTest extends WrongPlugins {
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
  void waitingOnTheEventLoopBreaksI1() {
    assertThat(
            broken(
                new Interceptor() {
                  @Override
                  public CompletionStage<?> checkAsync(Request request, Executor workers) {
                    return Interceptor.super.checkAsync(request, Runnable::run);
                  }

                  @Override
                  public void check(Request request) throws InterruptedException {
                    var _ = new CountDownLatch(1).await(2, TimeUnit.MILLISECONDS);
                    InterceptorKitTest.check(request);
                  }
                }))
        .containsExactly("I1");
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

  private static List<String> broken(Interceptor interceptor) {
    InterceptorFixture fixture =
        () ->
            new InterceptorFixture.Subject(
                interceptor,
                Requester.of("ann"),
                PutRequest.of(Bytes.utf8("a"), Bytes.utf8("good")),
                List.of(PutRequest.of(Bytes.utf8("b"), Bytes.utf8("bad"))));
    return new InterceptorKit()
        .examine("test", fixture, _ -> {}).resultsWith(Outcome.FAILED).stream()
            .map(result -> result.rule().id())
            .toList();
  }
}
