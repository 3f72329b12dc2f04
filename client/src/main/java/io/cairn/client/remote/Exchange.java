// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request through all its attempts.
 *
 * <p>An attempt waits for a link and a token, and then makes one call. A failed attempt is repeated
 * until the deadline if it was certainly not executed, or if a second execution is harmless. A
 * stream is not repeated after its first response, because only its reader knows where to resume.
 */
@OnLane("cairn-client-io")
abstract sealed class Exchange
    permits UnaryExchange, StreamExchange, RenewalStream, SharedWatchStream {
  /** A token can be outdated on arrival, but one that is rejected this often is wrong. */
  private static final int REJECTED_TOKENS_MAX = 4;

  /** A write to a member that has fallen silent and was left waits this long for its outcome. */
  private static final long SILENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2500);

  private enum State {
    WAITING,
    CALLING,
    BACKING_OFF,
    STREAMING,
    ENDED
  }

  final Connection connection;
  final Rpc rpc;
  private final long startNanos = System.nanoTime();
  private final long timeoutNanos;
  private final Loop.Timer timer;

  private State state = State.WAITING;
  private Link.@Nullable Call call;
  private String token = "";
  private int failures;
  private int rejectedTokens;

  Exchange(Connection connection, Rpc rpc, long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
    this.connection = connection;
    this.rpc = rpc;
    this.timer = connection.loop().newTimer();
  }

  /** Starts the call of one attempt, which must report its end to {@link #closed}. */
  abstract Link.Call send(Link link, Metadata headers);

  /**
   * Whether a call that has ended without an error has delivered all that was expected. The reader
   * of a stream knows its last response, so a stream never has.
   */
  boolean isComplete() {
    return false;
  }

  /** Whether the caller has lost interest. */
  boolean isCancelled() {
    return false;
  }

  /** Gives up a repeatable call to a member that the router has left. */
  void leave(Failure failure) {
    failed(failure);
  }

  /** Reports the outcome, once. The argument is null after a success. */
  abstract void ended(@Nullable Failure failure);

  /** Any thread may call this. */
  final void start() {
    if (!connection.loop().offer(this::startNow)) {
      ended(Failure.CLOSED);
    }
  }

  final void startNow() {
    if (connection.add(this)) {
      attempt();
    } else {
      end(Failure.CLOSED);
    }
  }

  final Link.@Nullable Call call() {
    return call;
  }

  final long remainingNanos() {
    return timeoutNanos - (System.nanoTime() - startNanos);
  }

  /** Whether a response has been due for this long. */
  boolean hasWaited(long nanos) {
    return state == State.CALLING && System.nanoTime() - startNanos > nanos;
  }

  final boolean isStreaming() {
    return state == State.STREAMING;
  }

  /** From here on, the deadline does not apply, and no further attempt follows. */
  final void beginStreaming() {
    state = State.STREAMING;
    timer.cancel();
  }

  /** Enforces the deadline on a call that has none of its own. */
  final void limitWait(Link link) {
    timer.set(
        remainingNanos(),
        () -> failed(Failure.indefinite(link.endpoint() + " " + Diagnosis.SILENT)));
  }

  final boolean hasRenewedToken() {
    return rejectedTokens > 0;
  }

  /** Continues if the request waits, or moves it if the router has left its member. */
  final void resume() {
    Link link = connection.router().link();
    if (state == State.WAITING) {
      attempt();
    } else if (call != null && link != null && call.link() != link) {
      Link left = call.link();
      Failure failure = Failure.indefinite(left.endpoint() + " has stopped serving");
      if (rpc.isRepeatable()) {
        leave(failure);
      } else if (this instanceof UnaryExchange) {
        timer.set(
            SILENCE_NANOS_MAX - call.silentNanos(),
            () -> {
              if (left.isProbed()) {
                failed(failure);
              }
            });
      }
    }
  }

  final void failIfWaiting(Failure failure) {
    if (state == State.WAITING) {
      failed(failure);
    }
  }

  final void closed(Link.Call closed, Status status) {
    call = null;
    if (status.isOk() && isComplete()) {
      end(null);
      return;
    }
    if (Reasons.find(status) instanceof Reason.NotSupportedForLearner refusal
        && (connection.router().knowsOnlyLearners() || rpc.equals(RemoteStore.GREETING))) {
      end(
          new Failure(
              Failure.Kind.FINAL,
              refusal,
              closed.link().endpoint()
                  + " is a learner, which serves only reads; add a voter to the endpoints"));
      return;
    }
    if (Reasons.find(status) instanceof Reason.NotBuiltIn absent
        && rpc.equals(RemoteStore.INSPECT)) {
      end(
          new Failure(
              Failure.Kind.FINAL, absent, closed.link().endpoint() + " cannot be inspected"));
      return;
    }
    Failure failure = closed.failure(status);
    if (failure.blamesMember()) {
      connection.router().suspect(closed.link());
    }
    failed(failure);
  }

  final boolean needsNewToken(Failure failure) {
    return usesToken() && connection.login().mayCure(failure, token);
  }

  /** Discards the token of this attempt if a new one may overcome the failure. */
  final boolean discardsToken(Failure failure) {
    boolean needsToken = needsNewToken(failure);
    if (needsToken) {
      connection.login().discard(token);
    }
    return needsToken;
  }

  /** Ends the current attempt, and decides whether another one follows. */
  final void failed(Failure failure) {
    cancelCall();
    boolean needsToken = state != State.WAITING && discardsToken(failure);
    if (state == State.STREAMING) {
      end(needsToken ? Failure.unavailable("the stream's token has expired") : failure);
    } else if (needsToken ? mayLogInAgain(failure) : mayRepeat(failure)) {
      state = State.BACKING_OFF;
      timer.set(
          Math.min(Backoff.OUTAGE.nanos(failures++), remainingNanos()),
          () -> {
            if (remainingNanos() > 0) {
              attempt();
            } else {
              end(needsToken ? Failure.unavailable(failure.message()) : failure);
            }
          });
    } else {
      end(failure);
    }
  }

  final void end(@Nullable Failure failure) {
    if (state != State.ENDED) {
      state = State.ENDED;
      timer.cancel();
      cancelCall();
      connection.remove(this);
      ended(failure);
    }
  }

  private void attempt() {
    if (isCancelled()) {
      end(Failure.CANCELLED);
      return;
    }
    Link link = connection.router().link();
    String valid = usesToken() ? connection.login().token() : "";
    if (link == null || valid == null) {
      state = State.WAITING;
      timer.set(remainingNanos(), this::giveUpWaiting);
      if (link != null) {
        connection.login().renew();
      }
      return;
    }
    state = State.CALLING;
    timer.cancel();
    token = valid;
    call = send(link, Link.headers(valid));
  }

  private void giveUpWaiting() {
    Router router = connection.router();
    end(
        Failure.unavailable(
            router.link() == null ? router.problem() : "the login did not finish in time"));
  }

  private boolean mayRepeat(Failure failure) {
    return switch (failure.kind()) {
      case FINAL -> false;
      // A certificate or a password is checked against the users too, which may just have changed.
      case STALE_TOKEN -> failure.reason() instanceof Reason.AuthRevisionOld;
      case BUSY, UNAVAILABLE -> true;
      case OVERLOADED, INDEFINITE -> rpc.isRepeatable();
    };
  }

  private boolean mayLogInAgain(Failure failure) {
    return mayRepeat(failure) || ++rejectedTokens < REJECTED_TOKENS_MAX;
  }

  private boolean usesToken() {
    return !rpc.equals(RemoteAuth.AUTHENTICATE);
  }

  private void cancelCall() {
    if (call != null) {
      call.cancel();
      call = null;
    }
  }
}
