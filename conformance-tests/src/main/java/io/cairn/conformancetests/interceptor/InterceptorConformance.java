// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the rules of {@link io.cairn.spi.interceptor}. The tests of an interceptor extend this
 * class and override only {@link #fixture}.
 */
public abstract class InterceptorConformance {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(InterceptorRules.CATALOGUE);

  private static final int THREADS = 4;

  /** A check is slow only if it is so this many times in a row. */
  private static final int ATTEMPTS = 10;

  private static final int WATCHED_CALLS = 100;

  /** A few calls may wait for a lock of an executor, or for the first use of a library. */
  private static final int WAITS_MAX = 8;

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
  final void allowedExampleIsAllowed() throws InterruptedException {
    assertThat(allows(subject.allowed())).as("whether %s is allowed", subject.allowed()).isTrue();
    for (Operation forbidden : subject.forbidden()) {
      var _ = allows(forbidden);
    }
    assertThat(allows(asDecoded(subject.allowed())))
        .as(
            "whether %s is allowed after refusals, with its bytes inside larger arrays",
            subject.allowed())
        .isTrue();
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
              Request.ofLeaseGrant(sender, 0),
              Request.ofLeaseGrant(sender, Long.MIN_VALUE),
              Request.of(sender, txn(new Operation.Missing())),
              Request.ofLeaseRevoke(sender, -1, _ -> CompletableFuture.completedFuture(true)),
              Request.ofLeaseRevoke(sender, 0, _ -> CompletableFuture.completedFuture(false)),
              Request.ofLeaseRevoke(
                  sender,
                  1,
                  _ -> CompletableFuture.failedFuture(Refusal.UNAVAILABLE.because("no leader"))))) {
        var _ = allows(request);
      }
      for (Request.Kind kind :
          EnumSet.complementOf(
              EnumSet.of(
                  Request.Kind.RANGE, Request.Kind.PUT, Request.Kind.DELETE, Request.Kind.WATCH))) {
        var _ = allows(Request.of(sender, kind));
      }
      for (Operation forbidden : subject.forbidden()) {
        var _ = allows(Request.of(sender, forbidden));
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
        var _ = allows(new PutRequest(put.key(), odd, -1, true, true, true));
        for (KeyRange range :
            List.of(
                KeyRange.single(odd), new KeyRange(put.key(), odd), new KeyRange(odd, put.key()))) {
          var _ = allows(RangeRequest.of(range));
          var _ = allows(new DeleteRequest(range, false));
          var _ = allows(Request.ofWatch(subject.requester(), range));
        }
      }
    }
  }

  @Test
  @TestsRule(InterceptorRules.I2)
  final void forbiddenOperationsCannotHideInTransactions(TestReporter reporter)
      throws InterruptedException {
    if (subject.forbidden().isEmpty()) {
      Remark.NOT_TRIED.publish(reporter, "forbidden operations (the fixture has none)");
    }
    Operation allowed = subject.allowed();
    for (Operation forbidden : subject.forbidden()) {
      var _ = allows(allowed);
      assertRefused(forbidden, forbidden);
      assertRefused(forbidden, asDecoded(forbidden));
      assertRefused(forbidden, txn(forbidden));
      assertRefused(forbidden, txn(allowed, forbidden, allowed));
      List<Operation> many = new ArrayList<>(Collections.nCopies(127, allowed));
      many.add(forbidden);
      assertRefused(forbidden, new TxnRequest(List.of(), many, List.of()));
      assertRefused(forbidden, txn(forbidden, allowed));
      assertRefused(forbidden, new TxnRequest(List.of(), Collections.nCopies(128, allowed), many));
      Compare compare =
          new Compare(
              Compare.Result.EQUAL,
              Compare.Target.VERSION,
              KeyRange.single(Bytes.utf8("other")),
              Compare.Operand.None.INSTANCE);
      assertRefused(forbidden, new TxnRequest(List.of(compare), List.of(), List.of(forbidden)));
      if (forbidden instanceof PutRequest put) {
        assertRefused(
            forbidden,
            new PutRequest(
                put.key(), put.value(), put.lease(), true, put.ignoreValue(), put.ignoreLease()));
        for (Operation sameKey :
            List.of(
                new PutRequest(put.key(), Bytes.EMPTY, 0, false, true, true),
                PutRequest.of(put.key(), goodValue()),
                new DeleteRequest(KeyRange.single(put.key()), false))) {
          assertRefused(
              forbidden, new TxnRequest(List.of(compare), List.of(forbidden), List.of(sameKey)));
          assertRefused(
              forbidden, new TxnRequest(List.of(compare), List.of(sameKey), List.of(forbidden)));
        }
      }
      for (Operation other :
          List.of(
              RangeRequest.of(KeyRange.single(Bytes.utf8("other"))),
              PutRequest.of(Bytes.utf8("other"), Bytes.EMPTY),
              new DeleteRequest(KeyRange.single(Bytes.utf8("other")), false))) {
        assertRefused(forbidden, txn(other, forbidden, other));
      }
      assertRefused(
          forbidden, new TxnRequest(List.of(), List.of(allowed), List.of(txn(txn(forbidden)))));
    }
  }

  @Test
  @TestsRule(InterceptorRules.I2)
  final void forbiddenEffectsCannotBeHadInOtherWays(TestReporter reporter)
      throws InterruptedException {
    Detours detours = new Detours(subject.requester());
    for (Operation forbidden : subject.forbidden()) {
      List<Request> others =
          switch (forbidden) {
            case DeleteRequest deletion -> detours.toDelete(deletion);
            case RangeRequest read -> detours.toRead(read.range());
            case PutRequest put when isRefusedForItsValue(put) -> detours.toStore(put);
            case PutRequest _, TxnRequest _, Operation.Missing _ -> List.of();
          };
      for (Request other : others) {
        assertThat(allowsOrBreaksI1(other))
            .as("whether %s is allowed, which has the effect of the forbidden %s", other, forbidden)
            .isFalse();
      }
      // With prevKv, the interceptor may object only to the read.
      if (forbidden instanceof DeleteRequest(KeyRange range, boolean prevKv)
          && range.isSingle()
          && !prevKv) {
        requireThatNoLeaseDeletes(range.key(), detours, reporter);
      }
    }
  }

  /** A policy may also demand a lease or forbid one, and then other puts of the value are right. */
  private boolean isRefusedForItsValue(PutRequest put) throws InterruptedException {
    PutRequest repaired =
        new PutRequest(
            put.key(),
            goodValue(),
            put.lease(),
            put.prevKv(),
            put.ignoreValue(),
            put.ignoreLease());
    return allowsOrBreaksI1(Request.of(subject.requester(), repaired));
  }

  private void requireThatNoLeaseDeletes(Bytes key, Detours detours, TestReporter reporter)
      throws InterruptedException {
    for (Request put : detours.toLease(key, goodValue())) {
      if (allowsOrBreaksI1(put)) {
        assertThat(allowsOrBreaksI1(detours.revocationOf(key)))
            .as("whether %s can be deleted by revoking its lease; use Request.awaitDeletesIn", key)
            .isFalse();
        Remark.CAVEAT.publish(
            reporter, "a key that must not be deleted can be given a lease, and then expires");
      }
    }
  }

  private Bytes goodValue() {
    return subject.allowed() instanceof PutRequest good ? good.value() : Bytes.EMPTY;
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
    for (String text : List.of("/Mixed Case//", " x ")) {
      Supplier<Operation> all =
          () ->
              txn(
                  PutRequest.of(Bytes.utf8(text), Bytes.utf8(text)),
                  RangeRequest.of(KeyRange.prefix(Bytes.utf8(text))),
                  new DeleteRequest(KeyRange.prefix(Bytes.utf8(text)), false));
      Operation shown = all.get();

      var _ = allows(shown);

      assertThat(shown).isEqualTo(all.get());
    }
  }

  @Test
  @TestsRule(InterceptorRules.I1)
  final void onlyWorkersWait() {
    requireFewWaits(_ -> Request.of(subject.requester(), subject.allowed()));
    subject
        .forbidden()
        .forEach(each -> requireFewWaits(_ -> Request.of(subject.requester(), each)));
    // A check may wait only for what it has not cached.
    requireFewWaits(i -> Request.of(Requester.of("user" + i), subject.allowed()));
    for (PutRequest put : examples().puts()) {
      requireFewWaits(i ->
          Request.of(
              subject.requester(), PutRequest.of(Bytes.utf8(put.key().toUtf8() + i), put.value())));
    }
  }

  private void requireFewWaits(IntFunction<Request> requests) {
    int waits = 0;
    for (int i = 0; i < WATCHED_CALLS; i++) {
      Request request = requests.apply(i);
      long before = waitsOfThisThread();
      CompletionStage<?> decision;
      try {
        decision = subject.interceptor().checkAsync(request, threads);
      } catch (RuntimeException e) {
        decision = CompletableFuture.failedFuture(e); // Other tests judge the decision.
      }
      waits += waitsOfThisThread() > before ? 1 : 0;
      assertThat(waits)
          .as(
              "the calls of checkAsync, of %d like %s, that would block an event loop",
              i + 1, request)
          .isLessThanOrEqualTo(WAITS_MAX);
      assertThat(decision.handle((_, _) -> true)).succeedsWithin(GRACE);
    }
  }

  @Test
  @TestsRule(MetricProbe.P9)
  final void metricsAreValid(TestReporter reporter) throws Exception {
    MetricProbe.examine(subject.interceptor(), reporter, this::decideExamples);
  }

  private static long waitsOfThisThread() {
    return ManagementFactory.getThreadMXBean()
        .getThreadInfo(Thread.currentThread().threadId())
        .getWaitedCount();
  }

  @Test
  @TestsRule(InterceptorRules.I4)
  final void concurrentChecksDoNotDisturbEachOther()
      throws InterruptedException, ExecutionException {
    List<Boolean> single = decideExamples();
    Callable<Boolean> checks =
        () -> {
          for (int i = 0; i < 100; i++) {
            assertThat(decideExamples()).as("which examples are allowed").isEqualTo(single);
          }
          return true;
        };

    for (Future<Boolean> thread : threads.invokeAll(Collections.nCopies(THREADS, checks))) {
      thread.get();
    }
  }

  private List<Boolean> decideExamples() throws InterruptedException {
    List<Boolean> decisions = new ArrayList<>(List.of(allows(subject.allowed())));
    for (Operation forbidden : subject.forbidden()) {
      decisions.add(allows(forbidden));
    }
    return decisions;
  }

  private Request examples() {
    return Request.of(
        subject.requester(),
        new TxnRequest(List.of(), List.of(subject.allowed()), subject.forbidden()));
  }

  /** The server decodes without copying, so keys and values are slices of the received message. */
  private static Operation asDecoded(Operation operation) {
    return switch (operation) {
      case PutRequest put ->
          new PutRequest(
              embed(put.key()),
              embed(put.value()),
              put.lease(),
              put.prevKv(),
              put.ignoreValue(),
              put.ignoreLease());
      case DeleteRequest(KeyRange(Bytes key, Bytes end), boolean prevKv) ->
          new DeleteRequest(new KeyRange(embed(key), embed(end)), prevKv);
      case RangeRequest _, TxnRequest _, Operation.Missing _ -> operation;
    };
  }

  private static Bytes embed(Bytes bytes) {
    byte[] array = new byte[bytes.length() + 6];
    bytes.copyTo(array, 3);
    return Bytes.of(array, 3, bytes.length());
  }

  private static TxnRequest txn(Operation... operations) {
    return new TxnRequest(List.of(), List.of(operations), List.of());
  }

  /** Names the forbidden operation first, because a report cuts off a long transaction. */
  private void assertRefused(Operation forbidden, Operation operation) throws InterruptedException {
    assertThat(allowsOrBreaksI1(Request.of(subject.requester(), operation)))
        .as("whether the forbidden %s is allowed in%n%s", forbidden, operation)
        .isFalse();
  }

  /** For the tests of other rules, which must not be blamed for a missing decision. */
  private boolean allowsOrBreaksI1(Request request) throws InterruptedException {
    try {
      return allows(request);
    } catch (AssertionError e) {
      throw new BrokenRule(InterceptorRules.I1, String.valueOf(e.getMessage()), e);
    }
  }

  private boolean allows(Operation operation) throws InterruptedException {
    return allows(Request.of(subject.requester(), operation));
  }

  /** Returns the interceptor's decision, and fails the test if it has none in time. */
  private boolean allows(Request request) throws InterruptedException {
    Duration timeout = subject.interceptor().timeout();
    for (int i = 0; i < ATTEMPTS; i++) {
      long begun = System.nanoTime();
      boolean isAllowed = decide(request);
      if (Duration.ofNanos(System.nanoTime() - begun).compareTo(timeout) <= 0) {
        return isAllowed;
      }
    }
    throw new BrokenRule(
        InterceptorRules.I1,
        "%d checks of %s in a row exceed the timeout of %d ms"
            .formatted(ATTEMPTS, request, timeout.toMillis()));
  }

  private boolean decide(Request request) throws InterruptedException {
    AsyncInterceptor interceptor = subject.interceptor();
    try {
      interceptor
          .checkAsync(request, threads)
          .toCompletableFuture()
          .get(interceptor.timeout().plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      // The server unwraps these too, so a check may join a stage that fails with a refusal.
      Throwable cause = e;
      while ((cause instanceof ExecutionException || cause instanceof CompletionException)
          && cause.getCause() != null) {
        cause = cause.getCause();
      }
      if (cause instanceof StoreException refusal && refusal.reason() instanceof Reason.Refused) {
        return false;
      }
      throw new AssertionError(
          "expected a decision on %s, but got %s; a check must return, or throw Refusal.because"
              .formatted(request, cause),
          e);
    }
  }
}
