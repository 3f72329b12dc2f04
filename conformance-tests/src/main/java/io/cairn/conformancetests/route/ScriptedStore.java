// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The store for one call of a handler. It records its callers, and responds as its script says. */
final class ScriptedStore {
  /** The scripts lead a handler into its different branches. */
  enum Script {
    /** Every call is denied. */
    DENIES,
    /** Every call fails, because there is no leader. */
    FAILS,
    /** Every call but the first is denied. */
    DENIES_LATER,
    /** No key exists, and comparisons succeed. */
    EMPTY,
    /** Every range has a key, and comparisons succeed. */
    FILLED,
    /** Every range has a key, and comparisons fail. */
    CONTENDED
  }

  /** A handler that retries without end is denied after this many calls. */
  private static final int CALLS_MAX = 50;

  private static final List<String> WRITES =
      List.of("compact", "grant", "revoke", "add", "remove", "update", "promote", "moveLeader");
  private static final ResponseHeader HEADER = new ResponseHeader(1, 1, 2, 1);

  private final Script script;
  private final Runnable duringFirstCall;
  private final List<Caller> callers = new ArrayList<>();
  private boolean isChanged;
  private boolean hasInvented;

  /** {@code duringFirstCall} runs while the handler waits for the store. */
  ScriptedStore(Script script, Runnable duringFirstCall) {
    this.duringFirstCall = duringFirstCall;
    this.script = script;
  }

  Script script() {
    return script;
  }

  StoreService service() {
    return proxy(StoreService.class);
  }

  synchronized List<Caller> callers() {
    return List.copyOf(callers);
  }

  /** Whether keys, leases, members or the history have been changed. */
  synchronized boolean isChanged() {
    return isChanged;
  }

  /** Whether a response may contradict what a correct handler knows about its own data. */
  synchronized boolean hasInvented() {
    return hasInvented;
  }

  private <T> T proxy(Class<T> service) {
    return service.cast(
        Proxy.newProxyInstance(
            service.getClassLoader(),
            new Class<?>[] {service},
            (_, method, arguments) -> {
              if (arguments != null) {
                return call(method, Arrays.asList(arguments));
              }
              if (method.getName().equals("isServing")) {
                return true;
              }
              if (method.getName().equals("txnElementsMax")) {
                return KvService.TXN_ELEMENTS_MAX;
              }
              return method.getDeclaringClass() == StoreService.class
                  ? proxy(method.getReturnType())
                  : call(method, List.of());
            }));
  }

  private synchronized Object call(Method method, List<Object> arguments) {
    if (!arguments.isEmpty() && arguments.getFirst() instanceof Caller caller) {
      callers.add(caller);
      if (callers.size() == 1) {
        duringFirstCall.run();
      }
    }
    isChanged |= WRITES.contains(method.getName());
    StoreException denied =
        new StoreException(
            script == Script.FAILS ? new Reason.NoLeader() : new Reason.PermissionDenied());
    if (method.getReturnType() != CompletionStage.class) {
      throw denied;
    }
    int allowed =
        switch (script) {
          case DENIES, FAILS -> 0;
          case DENIES_LATER -> 1;
          case EMPTY, FILLED, CONTENDED -> CALLS_MAX;
        };
    Object result = callers.size() > allowed ? null : respond(method, arguments);
    return result == null
        ? CompletableFuture.failedFuture(denied)
        : CompletableFuture.completedFuture(result);
  }

  private @Nullable Object respond(Method method, List<Object> arguments) {
    return switch (method.getName()) {
      case "range", "rangeOfAnyLength", "put", "delete", "txn" ->
          execute((Operation) arguments.get(1));
      case "compact", "revoke" -> new HeaderResult(HEADER);
      case "grant" -> new LeaseService.Granted(HEADER, 1, 60);
      case "keepAlive" -> new LeaseService.KeptAlive(HEADER, 1, 60);
      case "timeToLive" -> new LeaseService.TimeToLive(HEADER, 1, 60, 60, List.of());
      case "list" ->
          method.getDeclaringClass() == LeaseService.class
              ? new LeaseService.Leases(HEADER, List.of(1L))
              : null;
      default -> null;
    };
  }

  private OperationResult execute(Operation operation) {
    return switch (operation) {
      case RangeRequest range -> {
        boolean isFilled = script == Script.FILLED || script == Script.CONTENDED;
        hasInvented |= isFilled || isChanged;
        var found = new KeyValue(range.range().key(), 2, 2, 1, Bytes.utf8("1"), 0);
        yield new RangeResult(
            HEADER,
            isFilled ? List.of(KeyValueFormat.encode(found)) : List.of(),
            false,
            isFilled ? 1 : 0);
      }
      case PutRequest _ -> {
        isChanged = true;
        yield new PutResult(HEADER, null);
      }
      case DeleteRequest _ -> {
        isChanged = true;
        yield new DeleteResult(HEADER, 0, List.of());
      }
      case TxnRequest txn -> {
        hasInvented |= !txn.compares().isEmpty();
        boolean succeeds = script != Script.CONTENDED || txn.compares().isEmpty();
        yield new TxnResult(
            HEADER,
            succeeds,
            (succeeds ? txn.success() : txn.failure()).stream().map(this::execute).toList());
      }
      case Operation.Missing _ -> throw new StoreException(new Reason.KeyNotFound());
    };
  }
}
