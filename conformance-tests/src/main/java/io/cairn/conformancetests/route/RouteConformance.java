// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RouteContext;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the rules of {@link io.cairn.spi.route}. The tests of a plugin extend this class and
 * override only {@link #fixture}.
 */
public abstract class RouteConformance {
  @RegisterExtension static final RuleExplainer EXPLAINER = new RuleExplainer(RouteRules.CATALOGUE);

  private static final Caller CLIENT = new Caller("token", null, false, false, Caller.Call.ENDLESS);
  private static final Requester ROOT = new Requester("root", List.of("root"), true, "", "", false);
  private static final List<String> ODD =
      List.of("", "-1", "9".repeat(30), "../..", "\r\n", "\0\u00e9", "%\"\\(", "[".repeat(4000));

  private final List<Object> callers = new CopyOnWriteArrayList<>();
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
  @TestsRule(RouteRules.R2)
  final void malformedRequestsGetAResponseOrARefusal() {
    for (Route route : subject.routes().list()) {
      RouteRequest valid = exampleFor(route);
      String subpath = valid.subpath();
      for (String odd : ODD) {
        call(
            route, new RouteRequest(subpath, valid.parameters(), valid.headers(), Bytes.utf8(odd)));
        if (route.name().endsWith("/")) {
          call(route, new RouteRequest(odd, valid.parameters(), valid.headers(), valid.body()));
        }
      }
      for (var parameters : variantsOf(valid.parameters())) {
        call(route, new RouteRequest(subpath, parameters, valid.headers(), valid.body()));
      }
      for (var headers : variantsOf(valid.headers())) {
        call(route, new RouteRequest(subpath, valid.parameters(), headers, valid.body()));
      }
    }
  }

  @Test
  @TestsRule(RouteRules.R3)
  final void storeIsCalledAsTheClient() {
    for (Route route : subject.routes().list()) {
      call(route, exampleFor(route));

      assertThat(callers).as("the callers that %s used", route.name()).allMatch(CLIENT::equals);
    }
  }

  private RouteRequest exampleFor(Route route) {
    return Objects.requireNonNull(
        subject.examples().get(route.name()), "the fixture has no example for " + route.name());
  }

  /** Returns copies of {@code fields} in which one field is missing or has an odd value. */
  private static List<Map<String, List<String>>> variantsOf(Map<String, List<String>> fields) {
    List<Map<String, List<String>>> variants = new ArrayList<>();
    for (String name : fields.keySet()) {
      variants.add(new TreeMap<>(fields));
      variants.getLast().remove(name);
      for (String odd : ODD) {
        variants.add(new TreeMap<>(fields));
        variants.getLast().put(name, List.of(odd));
      }
    }
    return variants;
  }

  private void call(Route route, RouteRequest request) {
    var context = new RouteContext(ROOT, CLIENT, refusing(StoreService.class));
    Throwable thrown =
        catchThrowable(() -> assertThat(respond(route, request, context)).isNotNull());
    Throwable cause =
        thrown instanceof CompletionException || thrown instanceof ExecutionException
            ? thrown.getCause()
            : thrown;
    if (thrown != null && !(cause instanceof StoreException)) {
      throw new AssertionError(
          "%s failed on %s with %s".formatted(route.name(), request, cause), thrown);
    }
  }

  private static Object respond(Route route, RouteRequest request, RouteContext context)
      throws Exception {
    return switch (route) {
      case Route.Http http -> http.handler().handle(request, context);
      case Route.Grpc grpc -> grpc.handler().handle(request.body(), context);
    };
  }

  /** Returns the store, or one of its services. It records each caller and denies permission. */
  private <T> T refusing(Class<T> service) {
    return service.cast(
        Proxy.newProxyInstance(
            service.getClassLoader(),
            new Class<?>[] {service},
            (_, method, arguments) -> {
              if (method.getDeclaringClass() == StoreService.class) {
                return refusing(method.getReturnType());
              }
              if (arguments != null) {
                callers.add(arguments[0]);
              }
              StoreException denied = new StoreException(new Reason.PermissionDenied());
              if (method.getReturnType() == CompletionStage.class) {
                return CompletableFuture.failedFuture(denied);
              }
              throw denied;
            }));
  }
}
