// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the rules of {@link io.cairn.spi.interceptor}. The tests of an interceptor extend this
 * class and override only {@link #fixture}.
 */
public abstract class InterceptorConformance {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(InterceptorRules.CATALOGUE);

  private static final int THREADS = 4;

  /** The server's timeout is for a warm process, whereas a test also loads the plugin's classes. */
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private InterceptorFixture.Subject subject;

  /** Called by the test class of an interceptor. */
  protected InterceptorConformance() {}

  /** Returns the fixture that creates the interceptors to test. */
  protected abstract InterceptorFixture fixture();

  @BeforeEach
  final void openSubject() {
    subject = fixture().open();
  }

  @AfterEach
  final void stopSubject() {
    threads.shutdownNow();
    subject.interceptor().stop();
  }

  @Test
  @TestsRule(InterceptorRules.I1)
  final void examplesAreDecidedAsTheFixtureSays() throws InterruptedException {
    assertExamples();
  }

  private void assertExamples() throws InterruptedException {
    assertThat(allows(subject.allowed())).as("whether %s is allowed", subject.allowed()).isTrue();
    for (Operation forbidden : subject.forbidden()) {
      assertRefused(forbidden);
    }
  }

  @Test
  @TestsRule(InterceptorRules.I1)
  final void everyKindAndSenderGetsADecision() throws InterruptedException {
    for (Requester sender :
        List.of(
            subject.requester(),
            new Requester("", List.of(), true, "", "", true),
            new Requester("", List.of(), true, "a=b, c", "[0:0:0:0:0:0:0:1]:1", false))) {
      for (Request request :
          List.of(
              Request.of(sender, subject.allowed()),
              Request.of(sender, RangeRequest.of(KeyRange.ALL)),
              Request.of(sender, new DeleteRequest(KeyRange.single(Bytes.EMPTY), true)),
              Request.of(sender, txn()),
              Request.ofWatch(sender, KeyRange.ALL),
              Request.ofLeaseGrant(sender, Long.MAX_VALUE),
              Request.of(sender, Request.Kind.COMPACT),
              Request.of(sender, Request.Kind.LEASE_REVOKE),
              Request.of(sender, Request.Kind.LEASE_QUERY),
              Request.of(sender, Request.Kind.ROUTE))) {
        var _ = allows(request);
      }
    }
  }

  @Test
  @TestsRule(InterceptorRules.I1)
  final void malformedKeysAndValuesGetADecision() throws InterruptedException {
    for (PutRequest put : examples().puts()) {
      for (Bytes odd :
          List.of(
              Bytes.EMPTY,
              Bytes.of(new byte[] {-1, 0, -64}),
              Bytes.utf8("[".repeat(100_000)),
              put.key().slice(0, put.key().length() / 2),
              put.value().slice(0, put.value().length() / 2))) {
        var _ = allows(PutRequest.of(put.key(), odd));
        var _ = allows(PutRequest.of(odd, put.value()));
      }
    }
  }

  @Test
  @TestsRule(InterceptorRules.I2)
  final void forbiddenOperationsCannotHideInTransactions() throws InterruptedException {
    Operation allowed = subject.allowed();
    for (Operation forbidden : subject.forbidden()) {
      assertRefused(txn(forbidden));
      assertRefused(txn(allowed, forbidden, allowed));
      assertRefused(new TxnRequest(List.of(), List.of(allowed), List.of(txn(txn(forbidden)))));
    }
  }

  @Test
  @TestsRule(InterceptorRules.I3)
  final void keysAndValuesStayUnchanged() throws InterruptedException {
    for (PutRequest put : examples().puts()) {
      PutRequest copy =
          PutRequest.of(Bytes.of(put.key().toByteArray()), Bytes.of(put.value().toByteArray()));

      var _ = allows(copy);

      assertThat(copy).isEqualTo(PutRequest.of(put.key(), put.value()));
    }
  }

  @Test
  @TestsRule(InterceptorRules.I4)
  final void concurrentChecksDoNotDisturbEachOther()
      throws InterruptedException, ExecutionException {
    Callable<Boolean> checks =
        () -> {
          for (int i = 0; i < 100; i++) {
            assertExamples();
          }
          return true;
        };

    for (Future<Boolean> thread : threads.invokeAll(Collections.nCopies(THREADS, checks))) {
      thread.get();
    }
  }

  private Request examples() {
    return Request.of(
        subject.requester(),
        new TxnRequest(List.of(), List.of(subject.allowed()), subject.forbidden()));
  }

  private static TxnRequest txn(Operation... operations) {
    return new TxnRequest(List.of(), List.of(operations), List.of());
  }

  private void assertRefused(Operation operation) throws InterruptedException {
    assertThat(allows(operation)).as("whether %s is allowed", operation).isFalse();
  }

  private boolean allows(Operation operation) throws InterruptedException {
    return allows(Request.of(subject.requester(), operation));
  }

  /** Returns the interceptor's decision, and fails the test if there is none. */
  private boolean allows(Request request) throws InterruptedException {
    AsyncInterceptor interceptor = subject.interceptor();
    try {
      interceptor
          .checkAsync(request, threads)
          .toCompletableFuture()
          .get(interceptor.timeout().plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
      if (cause instanceof StoreException refusal && refusal.reason() instanceof Reason.Refused) {
        return false;
      }
      throw new AssertionError("expected a decision on " + request + ", but got " + cause, e);
    }
  }
}
