// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.kernel.Kernel;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A client that has one call in flight at a time and never retries. It may leave a write at any
 * moment. The history still records the member's verdict.
 */
@OnLane("simulation")
public final class LoadClient {
  private static final long MILLI = 1_000_000;

  /** The client's timeout, which is longer than the request timeout of any member. */
  private static final long TIMEOUT_NANOS = 12_000 * MILLI;

  /** A client logs in again before one of this many calls, so that tokens are often new. */
  private static final int CALLS_PER_LOGIN = 16;

  private static final int WRITES_PER_DEPARTURE = 6;

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final Recorder recorder;
  private final Credentials credentials;
  private final RandomCalls calls;
  private final Mix mix;
  private final Rng rng;
  private final int number;
  private boolean stopped;
  private long pending;
  private boolean mayBeInFlight;

  // The timers that detect a call's timeout and a lost connection. Both are cancelled when the call
  // completes.
  private EventQueue.@Nullable Event timeout;
  private EventQueue.@Nullable Event connection;

  /** Creates a client without starting it. */
  public LoadClient(
      SimulatedCluster cluster,
      Recorder recorder,
      Mix mix,
      Rng rng,
      int number,
      Credentials credentials) {
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.recorder = recorder;
    this.mix = mix;
    this.rng = rng;
    this.number = number;
    this.credentials = credentials;
    this.calls =
        new RandomCalls(rng.split("calls"), mix, number, cluster.knobs().longestValueBytes());
  }

  /** Starts making calls. */
  public void start() {
    think();
  }

  /** Stops the client from making new calls. */
  public void stop() {
    stopped = true;
  }

  /** Whether a call is in flight. */
  public boolean isWaiting() {
    return pending != 0;
  }

  /** Whether a member that cannot serve should send this client away. */
  public boolean triesOtherMembers() {
    return number % 2 == 1;
  }

  /**
   * Whether the pending call is a write that its member may have passed on, or waits for one. The
   * renewal of an expired lease waits for its revocation, as in etcd.
   */
  public boolean mayBeInFlight() {
    return mayBeInFlight;
  }

  /** The call in flight, if there is one. */
  public Optional<Operation> findPending() {
    return isWaiting() ? Optional.of(recorder.operation(pending)) : Optional.empty();
  }

  private void think() {
    if (!stopped) {
      long micros = 100L + rng.below(2 * mix.thinkMicros());
      queue.after(micros * 1000, "client thinks", this::callSomething);
    }
  }

  private void callSomething() {
    if (stopped) {
      return;
    }
    List<SimulatedMember> up = new ArrayList<>();
    for (SimulatedMember member : cluster.members().values()) {
      if (member.isUp()) {
        up.add(member);
      }
    }
    if (up.isEmpty()) {
      queue.after(20 * MILLI, "client waits", this::callSomething);
      return;
    }
    SimulatedMember member = up.get(rng.below(up.size()));
    if (credentials.usesToken() && rng.below(credentials.lackToken() ? 2 : CALLS_PER_LOGIN) == 0) {
      credentials.logIn(cluster, member);
      think();
    } else {
      call(member, calls.next(recorder.newestRevision()));
    }
  }

  /** Makes the given call instead of a random one. */
  public void call(SimulatedMember member, Call call) {
    long operation = recorder.called(number, member.id(), call, queue.now());
    pending = operation;
    MemberLife life = member.life();
    queue.fold(operation);
    timeout =
        queue.after(
            TIMEOUT_NANOS,
            "client gives up",
            () -> finish(operation, new Outcome.Unknown("gave up")));
    queue.after(
        100_000 + rng.below(300_000),
        "call",
        () -> {
          if (life.isAlive() && member.isUp() && member.life() == life) {
            member.call(operation, () -> begin(member, call, operation, life));
          } else {
            finish(operation, new Outcome.Unknown("connection refused"));
          }
          if (!life.isAlive()) {
            finish(operation, new Outcome.Unknown("connection reset"));
          }
        });
    watchConnection(operation, life);
  }

  /**
   * Periodically checks that the member's process is alive. If the process has died, the call ends
   * with an unknown outcome.
   */
  private void watchConnection(long operation, MemberLife life) {
    connection =
        queue.after(
            200 * MILLI,
            "client connection",
            () -> {
              if (life.isAlive()) {
                watchConnection(operation, life);
              } else {
                finish(operation, new Outcome.Unknown("connection lost"));
              }
            });
  }

  /** Leaves at once, or within a second, each order of magnitude being as likely. */
  private void leave(MemberLife life, long operation, ClientState client) {
    Runnable notice = rng.below(2) == 0 ? client::abandon : client::end;
    Runnable leave =
        () -> {
          if (pending == operation) {
            cluster.reached().count("writes abandoned");
            cluster.invariants().abandon(operation);
            notice.run();
          }
        };
    int magnitude = rng.below(21);
    if (magnitude == 0) {
      leave.run();
    } else {
      queue.after(1000L << magnitude, "client leaves", () -> life.enter(leave));
    }
  }

  private void begin(SimulatedMember member, Call call, long operation, MemberLife life) {
    AnswerRoom room = rng.below(2) == 0 ? AnswerRoom.UNBOUNDED : new ScarceMemory();
    ClientState client = new ClientState();
    boolean isWrite = !call.isRead() && !(call instanceof Call.KeepAlive);
    if (isWrite && !credentials.isProcess() && rng.below(WRITES_PER_DEPARTURE) == 0) {
      leave(life, operation, client);
    }
    Caller caller =
        credentials.caller(
            false, triesOtherMembers(), task -> member.call(operation, task), room, client);
    mayBeInFlight =
        member.kernel().isServing()
            && (call instanceof Call.KeepAlive(long lease)
                ? recorder.hasLapsed(lease, queue.now())
                : !(call instanceof Call.Range));
    long calledAt = cluster.kernelDecisions().now();
    CompletionStage<?> result = send(member, caller, call);
    result.whenComplete((response, failure) -> {
      if (response != null) {
        cluster.kernelDecisions().answers(member, call, calledAt, response);
      }
      if (failure != null) {
        cluster.invariants().abandon(operation);
      }
      Outcome outcome = outcome(response, failure);
      // The response is in flight, and is lost if the member dies meanwhile.
      queue.after(
          100_000 + rng.below(300_000),
          "answer",
          () -> {
            if (life.isAlive()) {
              finish(operation, outcome);
            }
          });
    });
  }

  private CompletionStage<?> send(SimulatedMember member, Caller caller, Call call) {
    Kernel kernel = member.kernel();
    return switch (call) {
      case Call.Range(var range) -> RangeCall.send(cluster, member, rng, caller, range);
      case Call.Put(var put) -> kernel.kv().put(caller, put);
      case Call.Delete(var delete) -> kernel.kv().delete(caller, delete);
      case Call.Txn(var txn) -> kernel.kv().txn(caller, txn);
      case Call.Compact(var compact) -> kernel.kv().compact(caller, compact);
      case Call.Grant(long id, long ttl) -> kernel.lease().grant(caller, id, ttl);
      case Call.Revoke(long id) -> kernel.lease().revoke(caller, id);
      case Call.KeepAlive(long id) -> kernel.lease().keepAlive(caller, id);
    };
  }

  private Outcome outcome(@Nullable Object response, @Nullable Throwable failure) {
    if (response != null) {
      return new Outcome.Ok(response);
    }
    Throwable cause = failure instanceof CompletionException e ? e.getCause() : failure;
    if (cause instanceof StoreException refusal) {
      return switch (refusal.reason()) {
        // Clients repeat or supersede a write after these errors, so it must have had no effect
        // (G5).
        case Reason.DeadlineExceeded _, Reason.RequestCanceled _, Reason.CallCanceled _ ->
            new Outcome.No(refusal.reason());
        default -> Outcome.ofRefusal(refusal.reason());
      };
    }
    cluster.found(
        new InvariantFailure(
            "refusals",
            "a call failed with an error that clients cannot interpret",
            cause == null ? new IllegalStateException("no response at all") : cause));
    return new Outcome.Unknown(String.valueOf(cause));
  }

  private void finish(long operation, Outcome outcome) {
    if (pending != operation) {
      return;
    }
    pending = 0;
    cancel(timeout);
    cancel(connection);
    recorder.returned(operation, outcome, queue.now());
    credentials.note(outcome);
    if (outcome instanceof Outcome.Ok(Object response)
        && response instanceof io.cairn.spi.store.PutResult put) {
      recorder.sawRevision(put.header().revision());
    }
    think();
  }

  private static void cancel(EventQueue.@Nullable Event event) {
    if (event != null) {
      event.cancel();
    }
  }
}
