// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchMessage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A store that hands every call of any service to the test, which then responds to it. */
final class ManualStore {
  /**
   * A call that waits for its response.
   *
   * @param resultType what the response must be
   * @param isClosed completes when the transport closes the call's stream
   */
  record Call(
      String method,
      Caller caller,
      Leaves arguments,
      Type resultType,
      CompletableFuture<Object> response,
      CompletableFuture<Boolean> isClosed) {
    void refuse() {
      response.completeExceptionally(new StoreException(new Reason.PermissionDenied()));
    }
  }

  private final AtomicReference<CompletableFuture<Call>> next =
      new AtomicReference<>(new CompletableFuture<>());

  StoreService service() {
    return proxy(StoreService.class, this::serve);
  }

  /** Returns the next call. The store refuses a call that no test expects. */
  CompletableFuture<Call> expect() {
    return next.updateAndGet(_ -> new CompletableFuture<>());
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns the future to the transport.
  private @Nullable Object serve(Method method, List<Object> arguments) {
    return switch (method.getName()) {
      case "isServing" -> true;
      case "txnElementsMax" -> KvService.TXN_ELEMENTS_MAX;
      case "authorizeLargeRequest" -> CompletableFuture.completedFuture(true);
      case "inspect", "usage" -> refused();
      case "rangeOfAnyLength" ->
          service().kv().range((Caller) arguments.getFirst(), (RangeRequest) arguments.getLast());
      default ->
          arguments.isEmpty()
              ? proxy(method.getReturnType(), this::serve)
              : serveRequest(method, arguments);
    };
  }

  /** These calls are Cairn's own, and no rule covers them. */
  private static CompletionStage<?> refused() {
    return CompletableFuture.failedStage(new StoreException(new Reason.NotBuiltIn("inspection")));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns the future to the transport.
  private Object serveRequest(Method method, List<Object> arguments) {
    Caller caller = (Caller) arguments.getFirst();
    CompletableFuture<Boolean> isClosed = new CompletableFuture<>();
    if (method.getReturnType() == CompletionStage.class) {
      return hand(method, caller, arguments.subList(1, arguments.size()), isClosed);
    }
    Queue<CompletableFuture<Object>> ready = new ConcurrentLinkedQueue<>();
    return proxy(
        method.getReturnType(),
        (ofStream, values) ->
            switch (ofStream.getName()) {
              case "close" -> isClosed.complete(true);
              case "readAgain" -> refused();
              case "next" -> messageOf(ready.poll());
              default -> {
                CompletableFuture<Object> response = hand(ofStream, caller, values, isClosed);
                if (arguments.getLast() instanceof Runnable wake) {
                  var _ =
                      response.whenComplete((_, _) -> {
                        ready.add(response);
                        wake.run();
                      });
                }
                yield response;
              }
            });
  }

  private CompletableFuture<Object> hand(
      Method method, Caller caller, List<Object> arguments, CompletableFuture<Boolean> isClosed) {
    String name = method.getDeclaringClass().getSimpleName() + "." + method.getName();
    Type result =
        method.getGenericReturnType() instanceof ParameterizedType stage
            ? stage.getActualTypeArguments()[0]
            : WatchMessage.class;
    if (!arguments.isEmpty() && arguments.getFirst() instanceof AuthRequest request) {
      name = request.getClass().getSimpleName();
      result = resultOf(request);
    }
    Call call =
        new Call(name, caller, Leaves.of(arguments), result, new CompletableFuture<>(), isClosed);
    if (!Objects.requireNonNull(next.get()).complete(call)) {
      call.refuse();
    }
    return call.response;
  }

  private static Type resultOf(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Status _ -> AuthResult.Status.class;
      case AuthRequest.Authenticate _ -> AuthResult.Token.class;
      case AuthRequest.UserGet _, AuthRequest.UserList _, AuthRequest.RoleList _ ->
          AuthResult.Names.class;
      case AuthRequest.RoleGet _ -> AuthResult.Permissions.class;
      default -> AuthResult.Done.class;
    };
  }

  private static @Nullable Object messageOf(@Nullable CompletableFuture<Object> response) {
    if (response != null && response.isCompletedExceptionally()) {
      throw (StoreException) response.exceptionNow();
    }
    return response == null ? null : response.resultNow();
  }

  private static <T> T proxy(
      Class<T> type, BiFunction<Method, List<Object>, @Nullable Object> handler) {
    return Reflection.newProxy(
        type,
        new AbstractInvocationHandler() {
          @Override
          protected @Nullable Object handleInvocation(
              Object self, Method method, @Nullable Object[] arguments) throws Throwable {
            return method.isDefault()
                ? InvocationHandler.invokeDefault(self, method, arguments)
                : handler.apply(method, List.of(arguments));
          }
        });
  }
}
