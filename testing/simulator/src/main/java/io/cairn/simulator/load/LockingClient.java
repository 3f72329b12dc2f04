// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.internal.coordination.Elections;
import io.cairn.internal.coordination.Elections.Term;
import io.cairn.internal.coordination.Locks;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.history.Hold;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreService;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A client that takes a lock or a leadership, holds it for a while, and releases it. When a call
 * fails or takes too long, the client repeats it with the same lease on any member. The first
 * member may notice only much later that the client has left a wait.
 */
@OnLane("simulation")
public final class LockingClient {
  private static final long MILLI = 1_000_000;

  /** The lease IDs of one client. They differ from those of all other clients. */
  private static final int LEASES_PER_CLIENT = 1_000_000;

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final Rng rng;
  private final boolean campaigns;
  private final int leaseSeconds;
  private final int slowness;
  private final List<Hold> holds = new ArrayList<>();
  private long lease;
  private boolean stopped;

  /** Creates a client without starting it. Clients are numbered from 1. */
  public LockingClient(SimulatedCluster cluster, Rng rng, Mix mix, int number) {
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.rng = rng;
    this.campaigns = rng.below(2) == 0;
    this.leaseSeconds = Math.min(mix.leaseSeconds(), Mix.LEASE_SECONDS);
    this.slowness = Math.max(1, mix.thinkMicros() / 20_000);
    this.lease = (long) number * LEASES_PER_CLIENT;
  }

  /** Starts making calls. */
  public void start() {
    takeNewLease();
  }

  /** Stops the client from making new calls. */
  public void stop() {
    stopped = true;
  }

  /** The locks that the client has held. */
  public List<Hold> holds() {
    return holds;
  }

  /** The former lease is left to expire, as if its client had died. */
  private void takeNewLease() {
    long id = ++lease;
    long ttl = 1L + rng.below(leaseSeconds);
    call(
        0,
        (store, caller) -> store.lease().grant(caller, id, ttl),
        _ -> acquire(),
        this::takeNewLease);
  }

  private void acquire() {
    long id = lease;
    call(
        0,
        (store, caller) -> store.lease().keepAlive(caller, id),
        renewed -> {
          if (renewed.ttlSeconds() > 0) {
            call(
                pauseNanos(),
                (store, caller) -> contend(store, caller, id),
                this::hold,
                this::acquire);
          } else {
            takeNewLease();
          }
        },
        this::acquire);
  }

  private CompletionStage<Term> contend(StoreService store, Caller caller, long id) {
    return campaigns
        ? new Elections(store)
            .campaign(caller, Hold.NAME, id, Bytes.EMPTY)
            .thenApply(Elections.Won::term)
        : new Locks(store)
            .lock(caller, Hold.NAME, id)
            .thenApply(held -> new Term(Hold.NAME, held.key(), held.revision(), id));
  }

  private void hold(Term term) {
    cluster.reached().count("locks held");
    long nanos = pauseNanos() / 2;
    holds.add(new Hold(term.key(), term.revision(), queue.now(), queue.now() + nanos));
    queue.after(nanos, "locker releases", () -> release(term));
  }

  private void release(Term term) {
    this.<Object>call(
        0,
        (store, caller) ->
            campaigns
                ? new Elections(store).resign(caller, term)
                : new Locks(store).unlock(caller, term.key()),
        _ -> queue.after(pauseNanos() / 4, "locker rests", this::acquire),
        () -> release(term));
  }

  /**
   * Makes one attempt at a random member.
   *
   * @param noticeNanos how long the member takes to notice that the client has left
   */
  private <R> void call(
      long noticeNanos,
      BiFunction<StoreService, Caller, CompletionStage<? extends R>> request,
      Consumer<R> then,
      Runnable repeat) {
    if (stopped) {
      return;
    }
    List<SimulatedMember> up =
        cluster.members().values().stream().filter(SimulatedMember::isUp).toList();
    if (up.isEmpty()) {
      queue.after(pauseNanos(), "locker waits", repeat);
      return;
    }
    SimulatedMember member = up.get(rng.below(up.size()));
    MemberLife life = member.life();
    ClientState client = new ClientState();
    Caller caller =
        Credentials.ofRoot().caller(false, false, life::enter, AnswerRoom.UNBOUNDED, client);
    AtomicBoolean isOver = new AtomicBoolean();
    queue.after(
        pauseNanos(),
        "locker gives up",
        () -> {
          if (!isOver.getAndSet(true)) {
            cluster.reached().count("calls of lockers repeated");
            if (noticeNanos == 0) {
              client.abandon();
            }
            queue.after(noticeNanos, "locker is missed", () -> life.enter(client::end));
            repeat.run();
          }
        });
    life.enter(() ->
        request
            .apply(member.kernel(), caller)
            .thenAccept(result ->
                queue.after(
                    100_000 + rng.below(300_000),
                    "answer",
                    () -> {
                      if (life.isAlive() && !isOver.getAndSet(true)) {
                        then.accept(result);
                      }
                    })));
  }

  /** Between a few milliseconds and about two seconds, or longer in a slow run. */
  private long pauseNanos() {
    return (slowness * (MILLI + rng.below(1_000_000))) << (2 + rng.below(9));
  }
}
