// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import io.cairn.kernel.cluster.FeatureGate;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Proposes {@link Command.InitialUsers} until the store has users. Every starting member does so
 * without coordination: the first command in the log wins, and the others are refused.
 */
@ThreadSafe
final class UserBootstrap {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int ATTEMPTS_PER_WARNING = 50;

  private final ServiceContext context;
  private final FeatureGate features;
  private final LoginAuthenticator logins;
  private final Supplier<List<AuthRequest>> changes;

  // Only the background lane uses this.
  private int failures;

  UserBootstrap(
      ServiceContext context,
      FeatureGate features,
      LoginAuthenticator logins,
      Supplier<List<AuthRequest>> changes) {
    this.context = context;
    this.features = features;
    this.logins = logins;
    this.changes = changes;
  }

  CompletableFuture<Void> run() {
    return context.tasks().retry(RETRY_NANOS, this::attempt, this::goesOn);
  }

  private CompletableFuture<Void> attempt() {
    AccessView access = context.callers().view();
    if (access.enabled()) {
      return CompletableFuture.completedFuture(null);
    }
    if (Command.InitialUsers.appliesTo(access)) {
      return propose();
    }
    // The view may show a part of another member's command. The barrier waits until that command
    // has been completed or undone.
    return context
        .barrier()
        .pass()
        .thenCompose(_ ->
            Command.InitialUsers.appliesTo(context.callers().view())
                ? propose()
                : CompletableFuture.allOf());
  }

  private CompletableFuture<Void> propose() {
    return features
        .require(FeatureLevel.ACCESS_CONTROL)
        .thenCompose(_ -> hashed(changes.get()))
        .thenCompose(hashed ->
            context
                .proposer()
                .propose(new Command.InitialUsers(hashed))
                .thenRun(() -> hashed.forEach(new AuthLog(context.log())::changed)));
  }

  /** Whether the proposal failed because of the cluster's state, and not because of its content. */
  private boolean isTransient(Throwable failure) {
    return failure instanceof StoreException refusal
        && switch (refusal.reason()) {
          case Reason.TimedOut _,
              Reason.DeadlineExceeded _,
              Reason.ProposalDropped _,
              Reason.TooManyRequests _,
              Reason.AuthNotKnownToAll _ ->
              true;
          default -> !Command.InitialUsers.appliesTo(context.callers().view());
        };
  }

  private boolean goesOn(Throwable failure) {
    if (++failures % ATTEMPTS_PER_WARNING == 0) {
      context
          .log()
          .warn(
              "clients are not served until the initial users exist",
              EventLog.field("reason", failure.toString()));
    }
    return isTransient(failure);
  }

  /** Hashes one password at a time, because the authenticator's queue is bounded. */
  private CompletableFuture<List<AuthRequest>> hashed(List<AuthRequest> requests) {
    List<AuthRequest> hashed = new ArrayList<>();
    CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
    for (AuthRequest change : requests) {
      chain = chain.thenCompose(_ -> hashed(change)).thenAccept(hashed::add);
    }
    return chain.thenApply(_ -> hashed);
  }

  private CompletionStage<AuthRequest> hashed(AuthRequest change) {
    return change instanceof AuthRequest.UserAdd user && !user.noPassword()
        ? logins
            .hash(Caller.LOCAL, user.password())
            .thenApply(hash -> new AuthRequest.UserAdd(user.name(), hash, false))
        : CompletableFuture.completedFuture(change);
  }
}
