// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts what passes between a client and its store, and can make a write arrive late. */
final class Wire {
  private static final List<Class<?>> PARTS =
      List.of(KvService.class, LeaseService.class, WatchService.class, WatchStream.class);

  final AtomicLong requests = new AtomicLong();
  final AtomicLong watches = new AtomicLong();
  final AtomicLong events = new AtomicLong();
  final AtomicLong entries = new AtomicLong();

  private final AtomicBoolean holdsNext = new AtomicBoolean();
  private final Queue<Callable<?>> held = new ConcurrentLinkedQueue<>();

  CairnClient connect(StoreService store) {
    return CairnClient.of((StoreService) wrap(StoreService.class, store));
  }

  /** Makes the next put or transaction time out, and keeps it for {@link #deliver}. */
  void holdNextWrite() {
    holdsNext.set(true);
  }

  /** Executes the writes that were held. Nothing waits for them, so they may fail. */
  void deliver() throws Exception {
    holdsNext.set(false);
    for (Callable<?> write; (write = held.poll()) != null; ) {
      ((CompletionStage<?>) write.call()).handle((_, _) -> true).toCompletableFuture().join();
    }
  }

  private Object wrap(Class<?> type, Object target) {
    InvocationHandler handler = (_, method, arguments) -> pass(target, method, arguments);
    return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler);
  }

  private @Nullable Object pass(Object target, Method method, Object[] arguments) throws Throwable {
    String name = method.getName();
    if ((name.equals("txn") || name.equals("put")) && holdsNext.getAndSet(false)) {
      held.add(() -> method.invoke(target, arguments));
      return CompletableFuture.failedStage(
          new StoreException(new Reason.TimedOut(Reason.TimedOut.Cause.NONE)));
    }
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
    if (name.equals("create")) {
      watches.incrementAndGet();
    } else if (result instanceof WatchMessage.Events) {
      events.incrementAndGet();
    } else if (result instanceof CompletionStage<?> response) {
      requests.incrementAndGet();
      return response.whenComplete((value, _) ->
          entries.addAndGet(value instanceof RangeResult range ? range.kvs().size() : 0));
    }
    return result != null && PARTS.contains(method.getReturnType())
        ? wrap(method.getReturnType(), result)
        : result;
  }
}
