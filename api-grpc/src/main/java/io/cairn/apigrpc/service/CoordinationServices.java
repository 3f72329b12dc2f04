// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.wire.CoordinationMessages;
import io.cairn.internal.coordination.CoordinationException;
import io.cairn.internal.coordination.Elections;
import io.cairn.internal.coordination.Elections.Leader;
import io.cairn.internal.coordination.LeaderChanges;
import io.cairn.internal.coordination.Locks;
import io.cairn.spi.store.StoreException;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The methods of etcd's Lock and Election services.
 *
 * <p>etcd uses the code {@code UNKNOWN} for all failures of these services, so clients distinguish
 * the failures by their messages. Errors that occur before the service is called keep their codes.
 */
final class CoordinationServices {
  private CoordinationServices() {}

  static ServerServiceDefinition lock(Locks locks, CallEnvironment environment) {
    return new ServiceBuilder("v3lockpb.Lock", environment)
        .waiting(
            "Lock",
            CoordinationMessages::lock,
            (caller, request) -> unknown(locks.lock(caller, request.name(), request.lease())),
            CoordinationMessages::locked)
        .unary(
            "Unlock",
            CoordinationMessages::unlock,
            (caller, key) -> unknown(locks.unlock(caller, key)),
            CoordinationMessages::header)
        .build();
  }

  static ServerServiceDefinition election(Elections elections, CallEnvironment environment) {
    return new ServiceBuilder("v3electionpb.Election", environment)
        .waiting(
            "Campaign",
            CoordinationMessages::campaign,
            (caller, request) ->
                unknown(
                    elections.campaign(caller, request.name(), request.lease(), request.value())),
            CoordinationMessages::won)
        .unary(
            "Proclaim",
            CoordinationMessages::proclaim,
            (caller, request) ->
                unknown(elections.proclaim(caller, request.term(), request.value())),
            CoordinationMessages::header)
        .unary(
            "Leader",
            CoordinationMessages::leader,
            (caller, name) -> unknown(elections.leader(caller, name)),
            CoordinationMessages::leader)
        .unary(
            "Resign",
            CoordinationMessages::resign,
            (caller, request) -> unknown(elections.resign(caller, request.term())),
            CoordinationMessages::header)
        .observed(
            "Observe",
            CoordinationMessages::leader,
            (caller, name) ->
                CompletableFuture.completedFuture(source(elections.observe(caller, name))))
        .build();
  }

  private static ServerStreamingCall.Source<Leader> source(LeaderChanges changes) {
    return new ServerStreamingCall.Source<>(
        () -> unknown(changes.next()), _ -> false, CoordinationMessages::leader, changes::close);
  }

  private static <T> CompletionStage<T> unknown(CompletionStage<T> result) {
    return result.exceptionallyCompose(failure -> {
      Throwable cause = CallEnvironment.causeOf(failure);
      return CompletableFuture.failedFuture(
          cause instanceof StoreException refusal
                  && !StatusMapping.concernsEveryCall(refusal.reason())
              ? new CoordinationException(StatusMapping.textOf(refusal.reason()))
              : failure);
    });
  }
}
