// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One client of the tool. Like the real one, it moves to another member after a failure. */
final class SimulatedClient {
  private static final int MESSAGE_BYTES_MAX = 2 << 20;

  private final World world;
  private final Cluster cluster;
  private final List<Server> servers;
  private final Duration timeout;
  private final BooleanSupplier isKilled;
  private Server current;

  SimulatedClient(
      World world,
      Cluster cluster,
      List<Server> servers,
      Duration timeout,
      BooleanSupplier isKilled) {
    this.world = world;
    this.cluster = cluster;
    this.servers = servers;
    this.timeout = timeout;
    this.isKilled = isKilled;
    current = world.pick(servers);
  }

  StoreService store() {
    WatchService watches = (_, wake) -> new Watch(server(), wake);
    return proxy(
        StoreService.class,
        (_, facet, _) ->
            facet.getReturnType() == WatchService.class
                ? watches
                : proxy(
                    facet.getReturnType(),
                    (_, method, arguments) ->
                        send(
                            method.getName(),
                            store -> receive(invoke(facet, store), method, arguments))));
  }

  /** Without the transport's limit, the tool would send hundreds of megabytes to find it. */
  private static CompletionStage<Object> receive(
      Object service, Method method, Object[] arguments) {
    if (method.getName().equals("range")
        && arguments[1] instanceof RangeRequest read
        && read.range().end().length() > MESSAGE_BYTES_MAX) {
      return StoreFutures.refused(new Reason.RequestTooLarge());
    }
    return ((CompletionStage<?>) invoke(method, service, arguments)).thenApply(Object.class::cast);
  }

  private Server server() {
    if (!current.isServing()) {
      current = servers.stream().filter(Server::isServing).findFirst().orElse(current);
    }
    return current;
  }

  private CompletableFuture<Object> send(
      String method, Function<StoreService, CompletionStage<Object>> request) {
    Server server = server();
    var response = new CompletableFuture<Object>();
    Runnable giveUp =
        () -> {
          if (response.completeExceptionally(lost())) {
            current = world.pick(servers);
          }
        };
    if (isKilled.getAsBoolean()
        || (method.equals("alarm") && world.delaysAlarm.getAsBoolean())
        || (world.isStormy && world.oneIn(method.equals("txn") ? 40 : 400))) {
      if (!isKilled.getAsBoolean()) {
        world.reached.count("late " + method);
        cluster.carryLate(() -> {
          var _ = server.call(request);
        });
      }
      world.after(world.upTo(1_000), giveUp);
      return response;
    }
    world.after(timeout, giveUp);
    cluster.carry(() -> {
      if (server.runs()) {
        server.life().whenOver(giveUp);
      }
      var outcome = server.call(request);
      var _ =
          outcome.whenComplete(
              (_, _) -> cluster.carry(() -> StoreFutures.relay(outcome, response)));
    });
    return response;
  }

  private static StoreException lost() {
    return new StoreException(new Reason.TimedOut(Reason.TimedOut.Cause.CONNECTION_LOST));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private static Object invoke(Method method, Object receiver, Object... arguments) {
    try {
      return method.invoke(receiver, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(method + " has thrown " + e.getCause(), e);
    }
  }

  /**
   * A stream with one watcher. It fails when its member exits, or the client leaves that member.
   */
  private final class Watch implements WatchStream {
    private final Server server;
    private final Runnable wake;
    private final Deque<WatchMessage> arrived = new ArrayDeque<>();
    private @Nullable WatchStream remote;
    private boolean isOver;

    Watch(Server server, Runnable wake) {
      this.server = server;
      this.wake = wake;
    }

    @Override
    public void create(WatchRequest request) {
      atMember(() -> {
        server.life().whenOver(this::close);
        remote = server.kernel().watch().open(LOCAL, () -> atMember(this::forward));
        remote.create(request);
        forward();
      });
    }

    @Override
    public @Nullable WatchMessage next() {
      if (isOver || !server.equals(current)) {
        throw lost();
      }
      return arrived.poll();
    }

    @Override
    public void close() {
      isOver = true;
      wake.run();
    }

    @Override
    public void cancel(long watchId) {
      throw new AssertionError("the tool closes the whole stream");
    }

    @Override
    public void requestProgress() {
      throw new AssertionError("the tool requests no progress");
    }

    private void forward() {
      WatchStream stream = Objects.requireNonNull(remote);
      for (WatchMessage message = stream.next(); message != null; message = stream.next()) {
        arrived.add(message);
      }
      wake.run();
    }

    private void atMember(Runnable task) {
      cluster.carry(() -> {
        if (isOver || !server.isServing()) {
          close();
        } else {
          server.life().enter(task);
        }
      });
    }

    @Override
    public CompletionStage<List<Bytes>> readAgain() {
      return CompletableFuture.failedStage(new StoreException(new Reason.Stopped()));
    }
  }
}
