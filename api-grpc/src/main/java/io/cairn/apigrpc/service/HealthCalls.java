// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.wire.HealthMessages;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * gRPC's standard health service. As in etcd, it reports only on the server as a whole, under the
 * empty service name. The status is {@code SERVING} unless the member cannot serve or is draining.
 * A learner refuses health checks, so that health-based load balancers skip it.
 */
final class HealthCalls {

  private static final int POLL_MILLIS = 250;

  private HealthCalls() {}

  static ServerServiceDefinition service(StoreService store, CallEnvironment environment) {
    return new ServiceBuilder("grpc.health.v1.Health", environment)
        .add("Check", MethodType.UNARY, calls(store, false))
        .add("Watch", MethodType.SERVER_STREAMING, calls(store, true))
        .unary(
            "List",
            HealthMessages::list,
            (caller, request) -> statusOfServer(store, caller),
            HealthMessages::statuses)
        .build();
  }

  private static ServiceBuilder.CallFactory calls(StoreService store, boolean watching) {
    return (environment, call, headers) -> {
      HealthCall health = new HealthCall(store, watching, environment, call, headers);
      call.request(2);
      return health;
    };
  }

  /**
   * Completes with the status. Fails instead if this member would refuse every call from {@code
   * caller}.
   */
  private static CompletionStage<ServingStatus> statusOfServer(StoreService store, Caller caller) {
    // Health checks ignore credentials, even invalid credentials.
    Caller anonymous = new Caller(null, null, caller.requireLeader(), false, caller.call());
    // A learner must fail the health check. So make a call that learners refuse; the cheapest one
    // is listing the members.
    return store
        .cluster()
        .list(anonymous, false)
        .thenApply(_ -> servingStatus(store))
        .exceptionallyCompose(failure -> {
          Throwable cause = CallEnvironment.causeOf(failure);
          return cause instanceof StoreException refusal
                  && StatusMapping.concernsEveryCall(refusal.reason())
              ? CompletableFuture.failedFuture(refusal)
              : CompletableFuture.completedFuture(servingStatus(store));
        });
  }

  private static ServingStatus servingStatus(StoreService store) {
    return store.isServing() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  private static final class HealthCall extends EventLoopCall
      implements CallEnvironment.EndlessCall {

    private final StoreService store;
    private final boolean watching;
    private @Nullable String service;
    private @Nullable Future<?> timer;

    private HealthCall(
        StoreService store,
        boolean watching,
        CallEnvironment environment,
        ServerCall<Bytes, Reply> call,
        Metadata headers) {
      super(environment, call, headers);
      this.store = store;
      this.watching = watching;
    }

    @Override
    public void receive(Bytes message) {
      if (service != null) {
        close(StatusMapping.moreThanOneRequest());
        return;
      }
      // The only valid service name is the empty string. Any other name could be long, so store a
      // placeholder instead.
      service = HealthMessages.service(message).isEmpty() ? "" : "unknown";
    }

    @Override
    public void halfClosed() {
      String name = service;
      if (name == null) {
        close(StatusMapping.noRequest());
        return;
      }
      var _ =
          statusOfServer(store, caller)
              .whenComplete((status, refusal) -> loop.execute(() -> respond(name, refusal)));
    }

    private void respond(String name, @Nullable Throwable refusal) {
      if (isClosed()) {
        return;
      }
      if (refusal != null) {
        fail(refusal);
      } else if (watching) {
        if (name.isEmpty()) {
          follow(ServingStatus.SERVICE_UNKNOWN);
        } else {
          var _ = tell(ServingStatus.SERVICE_UNKNOWN);
        }
        environment.opened(this);
      } else if (!name.isEmpty()) {
        close(StatusMapping.unknownHealthService());
      } else if (tell(servingStatus(store))) {
        closeOk();
      }
    }

    /** Reports each change of the status, while the client reads. */
    private void follow(ServingStatus told) {
      if (isClosed()) {
        return;
      }
      ServingStatus status =
          told == ServingStatus.SERVICE_UNKNOWN || call.isReady() ? servingStatus(store) : told;
      if (status == told || tell(status)) {
        timer =
            loop.loop()
                .schedule(() -> run(() -> follow(status)), POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    }

    private boolean tell(ServingStatus status) {
      return send(HealthMessages.response(status));
    }

    @Override
    public void drain() {
      loop.execute(() -> {
        // Shutdown waits for all calls, so close this call even if the client is watching an
        // unknown service.
        if (!isClosed() && (!"".equals(service) || tell(ServingStatus.NOT_SERVING))) {
          closeOk();
        }
      });
    }

    @Override
    public void takeDelivery() {
      throw new IllegalStateException("a health call has no pending request");
    }

    @Override
    public void proceed() {
      // There is nothing to do: the request and the timer cause the responses.
    }

    @Override
    public void release() {
      environment.closed(this);
      if (timer != null) {
        timer.cancel(false);
      }
    }
  }
}
