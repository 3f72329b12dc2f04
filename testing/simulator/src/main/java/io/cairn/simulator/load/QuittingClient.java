// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.internal.coordination.Elections;
import io.cairn.internal.coordination.Locks;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.state.StateView;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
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

/**
 * A client that calls for a lock or a leadership once, and never repeats the call. Its token may
 * expire during the wait, and its deadline may pass at any moment. Each call has a lease of its own
 * that outlasts the run, so only the member can remove the key of a call that has failed.
 */
@OnLane("simulation")
public final class QuittingClient {
  private static final long MILLI = 1_000_000;
  private static final long TTL_SECONDS = 1_000_000;

  /** The lease IDs differ from those of all other clients. */
  private static final long FIRST_LEASE = 100_000_000;

  /** The first call for a name finds the lock free, and the others wait. */
  private static final int CALLS_PER_NAME = 3;

  /**
   * A call that has failed.
   *
   * @param snapshotRevision of the member's last snapshot before the call
   */
  private record Failure(
      Bytes key, SimulatedMember member, MemberLife life, long snapshotRevision) {}

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final Rng rng;
  private final int slowness;
  private final Credentials credentials = Credentials.ofRootsPassword();
  private final List<Failure> failures = new ArrayList<>();
  private final List<Runnable> deadlines = new ArrayList<>();
  private long lease = FIRST_LEASE;
  private long nextRevocationNanos;
  private boolean stopped;

  /** Creates a client without starting it. */
  public QuittingClient(SimulatedCluster cluster, Rng rng, Mix mix) {
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.rng = rng;
    this.slowness = Math.max(1, mix.thinkMicros() / 20_000);
  }

  /** Starts making calls. */
  public void start() {
    if (stopped) {
      return;
    }
    List<SimulatedMember> up =
        cluster.members().values().stream().filter(SimulatedMember::isUp).toList();
    if (!up.isEmpty()) {
      call(up.get(rng.below(up.size())), ++lease);
    }
    queue.after(slowness * (1L + rng.below(600)) * MILLI, "quitter rests", this::start);
  }

  /** Stops the client from making new calls, and ends those that wait. */
  public void stop() {
    stopped = true;
    deadlines.forEach(Runnable::run);
  }

  /** Revokes this client's leases through {@code member}, at most once a second. */
  public void revokeLeases(SimulatedMember member) {
    if (queue.now() < nextRevocationNanos) {
      return;
    }
    nextRevocationNanos = queue.now() + 1000 * MILLI;
    member
        .life()
        .enter(() ->
            member.kernel().leases().listLeases().stream()
                .filter(each -> each.id() > FIRST_LEASE && each.ttlSeconds() == TTL_SECONDS)
                .forEach(each -> {
                  var _ = member.kernel().lease().revoke(Caller.LOCAL, each.id());
                }));
  }

  /**
   * Returns the keys of failed calls that their members still hold. A member is excused if its
   * process has ended, or if a snapshot may have hidden the call's entry from it.
   */
  public List<Bytes> findLeftKeys(List<SimulatedMember> members) {
    return failures.stream()
        .filter(each -> each.life().isAlive() && members.contains(each.member()))
        .filter(each -> each.snapshotRevision() == snapshotRevision(each.member()))
        .filter(QuittingClient::isLeft)
        .map(Failure::key)
        .toList();
  }

  private static boolean isLeft(Failure failure) {
    try (StateView view = StateView.pin(failure.member().kernel().published())) {
      return view.keys().get(failure.key(), IndexReader.LATEST) != null;
    }
  }

  private long snapshotRevision(SimulatedMember member) {
    return cluster.invariants().snapshotRevision(member.id());
  }

  private void call(SimulatedMember member, long id) {
    MemberLife life = member.life();
    String name = "x-quit" + id / CALLS_PER_NAME;
    Failure failure =
        new Failure(
            Bytes.utf8(name + "/" + Long.toHexString(id)), member, life, snapshotRevision(member));
    ClientState client = new ClientState();
    long deadlineNanos = (MILLI + rng.below(1_000_000)) << rng.below(14);
    Runnable deadline = () -> life.enter(client::end);
    deadlines.add(deadline);
    credentials.logIn(cluster, member);
    life.enter(() -> {
      StoreService store = member.kernel();
      var _ =
          store
              .lease()
              .grant(Caller.LOCAL, id, TTL_SECONDS)
              .thenRun(() -> {
                queue.after(deadlineNanos, "quitter's deadline", deadline);
                Caller caller =
                    credentials.caller(false, false, life::enter, AnswerRoom.UNBOUNDED, client);
                var _ =
                    contend(store, caller, Bytes.utf8(name), id)
                        .whenComplete((_, thrown) -> {
                          if (thrown != null) {
                            cluster.reached().count("failed calls for a lock");
                            failures.add(failure);
                          }
                        });
              });
    });
  }

  private static CompletionStage<?> contend(
      StoreService store, Caller caller, Bytes name, long id) {
    return id % 2 == 0
        ? new Elections(store).campaign(caller, name, id, Bytes.EMPTY)
        : new Locks(store).lock(caller, name, id);
  }
}
