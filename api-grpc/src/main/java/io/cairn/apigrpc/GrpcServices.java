// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.BridgedCall;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.LoopQueue;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.service.EtcdServices;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tracing.RequestTracer;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthGrpc;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Provides etcd's services to an application's own gRPC server. Any grpc-java transport works.
 *
 * {@snippet :
 * GrpcServices etcd = new GrpcServices(embedded.store());
 * Server server = InProcessServerBuilder.forName("etcd").addServices(etcd.definitions()).build();
 * }
 *
 * <p>Callers log in with tokens; client certificates on the application's server do not identify
 * users. The application's server limits connections, calls and the size of requests. Watchers,
 * decoded requests and unsent responses may take an eighth of the heap.
 *
 * <p><b>Threads.</b> Calls run on two threads that this object owns, so the server may use any
 * executor.
 */
@ThreadSafe
public final class GrpcServices implements AutoCloseable {
  /** The memory overhead of one call, excluding its messages. */
  private static final int CALL_BYTES = 1024;

  private final CallEnvironment environment;
  private final ClientMemory memory;
  private final EventExecutorGroup threads;
  private final List<LoopQueue> loops = new ArrayList<>();
  private final List<ServerServiceDefinition> definitions;

  // Maps each open call to its event loop queue. This field and {@code isClosed} are guarded by
  // {@code this}.
  private final Map<BridgedCall, LoopQueue> calls = new HashMap<>();
  private boolean isClosed;

  /** Serves {@code store}. Errors are reported to the {@link System.Logger} of this class. */
  public GrpcServices(StoreService store) {
    this(store, new SystemLog(), Runtime.getRuntime().maxMemory() / 8);
  }

  GrpcServices(StoreService store, EventLog log, long clientBytes) {
    GrpcSettings settings = GrpcSettings.of(2, Runtime.getRuntime().maxMemory());
    this.memory = new ClientMemory(clientBytes, System::nanoTime, log);
    this.environment = settings.environment(log, Integer.MAX_VALUE, false, RequestTracer.OFF);
    this.threads =
        new DefaultEventExecutorGroup(
            settings.eventLoops(), new DefaultThreadFactory("grpc-services", true));
    for (EventExecutor thread : threads) {
      LoopQueue loop = new LoopQueue(thread);
      loop.execute(loop::bind);
      loops.add(loop);
    }
    List<ServerServiceDefinition> services = EtcdServices.of(store, environment);
    GatewayServices methods = new GatewayServices(store, services, List.of(), environment);
    this.definitions =
        services.stream()
            .filter(each -> !each.getServiceDescriptor().getName().equals(HealthGrpc.SERVICE_NAME))
            .filter(each -> !each.getServiceDescriptor().getName().equals(EtcdServices.INSPECTION))
            .map(each -> bridge(each, methods))
            .toList();
  }

  /**
   * Returns the KV, Watch, Lease, Cluster, Maintenance, Auth, Lock and Election services. The
   * health service is left to the application.
   */
  public List<ServerServiceDefinition> definitions() {
    return definitions;
  }

  /**
   * Ends all calls with {@code UNAVAILABLE}, refuses new calls, and stops the threads. Call this
   * method before waiting for the server to terminate, because watches never end by themselves.
   */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      calls.forEach((call, loop) -> loop.execute(() -> call.abort(new Reason.Stopped())));
      calls.clear();
    }
    threads.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private ServerServiceDefinition bridge(ServerServiceDefinition service, GatewayServices methods) {
    var bridged = ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    for (ServerMethodDefinition<?, ?> each : service.getMethods()) {
      String name = each.getMethodDescriptor().getFullMethodName();
      var method = Objects.requireNonNull(methods.methodWithWholeResponse(name));
      bridged.addMethod(
          method.getMethodDescriptor(),
          (call, headers) -> start(method.getServerCallHandler(), call, headers));
    }
    return bridged.build();
  }

  /**
   * Starts a call. Memory is accounted per call rather than per connection, because grpc-java does
   * not reveal which connection a call belongs to.
   */
  private synchronized ServerCall.Listener<Bytes> start(
      ServerCallHandler<Bytes, Reply> handler, ServerCall<Bytes, Reply> call, Metadata headers) {
    if (isClosed) {
      call.close(StatusMapping.of(new Reason.Stopped()), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    LoopQueue loop = loops.get(ThreadLocalRandom.current().nextInt(loops.size()));
    CompletableFuture<Boolean> evicted = new CompletableFuture<>();
    MemoryAccount account =
        memory.open(
            RequestMetadata.remoteAddress(call.getAttributes()),
            CALL_BYTES,
            () -> evicted.complete(true));
    BridgedCall bridged =
        new BridgedCall(call, account) {
          @Override
          public void onEnd() {
            account.close();
            forget(this);
          }
        };
    calls.put(bridged, loop);
    ServerCall.Listener<Bytes> listener = bridged.start(handler, headers, environment, loop);
    var _ = evicted.thenRunAsync(() -> bridged.abort(new Reason.ClientMemoryExhausted()), loop);
    return listener;
  }

  private synchronized void forget(BridgedCall call) {
    calls.remove(call);
  }

  private static final class SystemLog implements EventLog {
    private final System.Logger logger = System.getLogger(GrpcServices.class.getName());

    @Override
    public boolean writes(Level level) {
      return level.compareTo(Level.WARN) >= 0;
    }

    @Override
    public void log(Level level, String message, Field... fields) {
      if (writes(level)) {
        StringBuilder line = new StringBuilder(message);
        for (Field field : fields) {
          line.append(' ').append(field.name()).append('=').append(field.value());
        }
        logger.log(
            level == Level.WARN ? System.Logger.Level.WARNING : System.Logger.Level.ERROR,
            line.toString());
      }
    }
  }
}
