// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.ForwardingMap;
import com.google.common.util.concurrent.Uninterruptibles;
import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RouteContext;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the rules of {@link io.cairn.spi.route}. The tests of a plugin extend this class and
 * override only {@link #fixture}.
 */
public abstract class RouteConformance {
  @RegisterExtension static final RuleExplainer EXPLAINER = new RuleExplainer(RouteRules.CATALOGUE);

  private static final AtomicLong TOKENS = new AtomicLong();
  private static final List<Requester> SENDERS =
      List.of(
          new Requester("root", List.of("root"), true, "", "", false),
          new Requester("", List.of(), true, "", "", false),
          Requester.of("ann"));
  private static final List<String> ODD =
      List.of(
          "",
          "0",
          "-1",
          "2147483648",
          "9".repeat(30),
          "../..",
          "\r\n",
          "\0\u00e9",
          "%\"\\(",
          "[".repeat(4000));

  private RouteFixture.Subject subject;

  /** Called by the test class of a plugin. */
  protected RouteConformance() {}

  /** Returns the fixture that creates the routes to test. */
  protected abstract RouteFixture fixture();

  @BeforeEach
  final void openSubject() {
    subject = fixture().open();
  }

  @AfterEach
  final void stopSubject() {
    subject.routes().stop();
  }

  @Test
  @TestsRule(RouteRules.R1)
  final void namesAreUnique() {
    assertThat(subject.routes().list())
        .extracting(Route::name)
        .isNotEmpty()
        .doesNotHaveDuplicates();
  }

  @Test
  @TestsRule(MetricProbe.P9)
  final void metricsAreValid(TestReporter reporter) throws Exception {
    MetricProbe.examine(subject.routes(), reporter, () -> forEachCall(_ -> {}));
  }

  @Test
  @TestsRule(RouteRules.R2)
  final void malformedRequestsGetAResponseOrARefusal() {
    forEachCall(call -> {
      if (call.failure != null && !call.store.hasInvented()) {
        throw new AssertionError(call.what + " failed with " + call.failure, call.failure);
      }
    });
  }

  @Test
  @TestsRule(RouteRules.R3)
  final void storeIsCalledAsTheClient() {
    forEachCall(Call::requireOwnCaller);
  }

  @Test
  @TestsRule(RouteRules.R3)
  final void overlappingRequestsKeepTheirOwnCallers() throws Exception {
    for (Route route : subject.routes().list()) {
      RouteRequest request = exampleFor(route);
      FutureTask<Call> second =
          new FutureTask<>(() ->
              call(
                  route,
                  request,
                  SENDERS.getFirst(),
                  new ScriptedStore(ScriptedStore.Script.FILLED, () -> {})));
      // The wait is bounded, because a handler may serve one request at a time.
      Runnable overlap =
          () ->
              Uninterruptibles.joinUninterruptibly(
                  Thread.ofPlatform().daemon().start(second), Duration.ofSeconds(3));

      Call first =
          call(
              route,
              request,
              SENDERS.getFirst(),
              new ScriptedStore(ScriptedStore.Script.FILLED, overlap));

      first.requireOwnCaller();
      if (!first.store.callers().isEmpty()) {
        second.get(1, TimeUnit.MINUTES).requireOwnCaller();
      }
    }
  }

  /** The outcome of one request. A refusal is not a failure. */
  private record Call(
      String what, Caller client, ScriptedStore store, @Nullable Throwable failure) {
    void requireOwnCaller() {
      assertThat(store.callers())
          .as("the callers of %s, which must be its own client", what)
          .allMatch(client::equals);
      assertThat(what.startsWith("GET ") && store.isChanged())
          .as("whether %s writes", what)
          .isFalse();
    }
  }

  private void forEachCall(Consumer<Call> check) {
    for (Route route : subject.routes().list()) {
      for (RouteRequest request : requestsFor(route)) {
        for (ScriptedStore.Script script : ScriptedStore.Script.values()) {
          SENDERS.forEach(sender ->
              check.accept(call(route, request, sender, new ScriptedStore(script, () -> {}))));
        }
      }
    }
  }

  private List<RouteRequest> requestsFor(Route route) {
    RouteRequest valid = exampleFor(route);
    String subpath = valid.subpath();
    List<RouteRequest> all = new ArrayList<>(List.of(valid));
    all.add(new RouteRequest("", Map.of(), Map.of(), Bytes.EMPTY));
    for (Bytes body :
        List.of(Bytes.of(new byte[] {-1, -64}), valid.body().slice(0, valid.body().length() / 2))) {
      all.add(new RouteRequest(subpath, valid.parameters(), valid.headers(), body));
    }
    for (String odd : ODD) {
      all.add(new RouteRequest(subpath, valid.parameters(), valid.headers(), Bytes.utf8(odd)));
      if (route.name().endsWith("/")) {
        all.add(new RouteRequest(odd, valid.parameters(), valid.headers(), valid.body()));
      }
    }
    Fields knownParameters = new Fields(valid.parameters());
    Fields knownHeaders = new Fields(valid.headers());
    for (ScriptedStore.Script script : ScriptedStore.Script.values()) {
      RouteRequest observed =
          new RouteRequest(subpath, knownParameters, knownHeaders, valid.body());
      var _ = call(route, observed, SENDERS.getFirst(), new ScriptedStore(script, () -> {}));
    }
    for (var parameters : variantsOf(knownParameters)) {
      all.add(new RouteRequest(subpath, parameters, valid.headers(), valid.body()));
    }
    for (var headers : variantsOf(knownHeaders)) {
      all.add(new RouteRequest(subpath, valid.parameters(), headers, valid.body()));
    }
    return all;
  }

  private RouteRequest exampleFor(Route route) {
    return Objects.requireNonNull(
        subject.examples().get(route.name()), "the fixture has no example for " + route.name());
  }

  /**
   * Returns copies of {@code fields} in which one field is missing, is repeated or has an odd
   * value.
   */
  private static List<Map<String, List<String>>> variantsOf(Fields fields) {
    List<Map<String, List<String>>> variants = new ArrayList<>();
    for (String name : fields.names) {
      variants.add(new TreeMap<>(fields));
      variants.getLast().remove(name);
      variants.add(new TreeMap<>(fields));
      variants
          .getLast()
          .computeIfPresent(
              name,
              (_, values) ->
                  Collections.nCopies(2, values).stream().flatMap(List::stream).toList());
      for (String odd : ODD) {
        variants.add(new TreeMap<>(fields));
        variants.getLast().put(name, List.of(odd));
      }
    }
    return variants;
  }

  private static Call call(
      Route route, RouteRequest request, Requester sender, ScriptedStore store) {
    var client =
        new Caller("token" + TOKENS.incrementAndGet(), null, false, false, Caller.Call.ENDLESS);
    var context = new RouteContext(sender, client, store.service());
    Throwable thrown =
        catchThrowable(() -> assertThat(respond(route, request, context)).isNotNull());
    Throwable cause =
        thrown instanceof CompletionException || thrown instanceof ExecutionException
            ? thrown.getCause()
            : thrown;
    return new Call(
        "%s on %s by '%s' (store: %s)"
            .formatted(route.name(), request, sender.user(), store.script()),
        client,
        store,
        cause instanceof StoreException ? null : thrown);
  }

  private static Object respond(Route route, RouteRequest request, RouteContext context)
      throws Exception {
    return switch (route) {
      case Route.Http http -> http.handler().handle(request, context);
      case Route.Grpc grpc -> grpc.handler().handle(request.body(), context);
    };
  }

  /** Notes each name that a handler looks up, because an example may lack the optional ones. */
  private static final class Fields extends ForwardingMap<String, List<String>> {
    private final Map<String, List<String>> given;
    private final Set<String> names;

    Fields(Map<String, List<String>> given) {
      this.given = given;
      this.names = new ConcurrentSkipListSet<>(given.keySet());
    }

    @Override
    protected Map<String, List<String>> delegate() {
      return given;
    }

    @Override
    public @Nullable List<String> get(@Nullable Object name) {
      names.add(String.valueOf(name));
      return super.get(name);
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
      return get(name) != null;
    }
  }
}
