// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.wire.Binding;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Binds members to their data directories, and records the state of each directory, so that a lost
 * or restored directory is recognized.
 *
 * <p>When the leader hears from a member that is not yet bound to a directory, the leader proposes
 * the binding. In a single-member cluster, binding is deferred until another member joins.
 */
@OnLane("raft")
public final class IncarnationGuard {
  /**
   * Returns the error message for a member that stops because its peers have refused its data
   * directory.
   */
  public static String refused(long self) {
    return ("this data directory cannot be used, because the cluster has seen this member run"
            + " with another data directory or with newer data; unless the member runs elsewhere,"
            + " remove it with 'etcdctl member remove %1$x', then add it again, and start it with"
            + " an empty directory and --initial-cluster-state existing; --auto-rejoin does all of"
            + " this")
        .formatted(self);
  }

  /**
   * The number of ticks to wait before proposing a binding again. A leader may drop the proposal
   * during a leadership transfer, or when too many proposals are in progress.
   */
  private static final int RETRY_TICKS = 20;

  /**
   * If writing the peer records was slow and took n ticks, the next write waits for {@code
   * PAUSE_FACTOR * n} ticks.
   */
  private static final int PAUSE_FACTOR = 4;

  /** Under load, each tick brings new acknowledgements. They are written only this often. */
  private static final int ACKNOWLEDGEMENT_TICKS = 10;

  private record Proposed(long term, long tick) {}

  private final RaftCore core;
  private final long incarnation;
  private final PeerIncarnations records;
  private final Supplier<Lane> lane;
  private final Consumer<Refused> onRefusal;

  /**
   * Maps a member ID to the time of the last proposal to bind that member to its data directory.
   */
  private final TreeMap<Long, Proposed> proposed = new TreeMap<>();

  private long ticks;

  // Whether the peer records are being written. The raft lane sets this flag, and the writing lane
  // clears it when the write is complete.
  private final AtomicBoolean isSaving = new AtomicBoolean();

  /** The duration so far, in ticks, of the latest write of the peer records. */
  private int slowTicks;

  /** The tick until which writes of the peer records are paused. */
  private long pausedUntil;

  private long savedAt;

  /** The members that refuse connections from this member. */
  private final TreeSet<Long> refusing = new TreeSet<>();

  private boolean isRefused;

  /**
   * Creates the guard for {@code core}.
   *
   * @param onRefusal called once when this member is refused. Before returning, the callback must
   *     ensure that this member sends no further messages
   */
  public IncarnationGuard(
      RaftCore core,
      long incarnation,
      PeerIncarnations records,
      Supplier<Lane> lane,
      Consumer<Refused> onRefusal) {
    this.core = core;
    this.incarnation = incarnation;
    this.records = records;
    this.lane = lane;
    this.onRefusal = onRefusal;
    records.know(core.configuration());
  }

  /**
   * Updates the peer records on each tick. If a member is not yet bound to its data directory, the
   * leader also proposes the binding. The proposal is added to {@code inputs}.
   */
  public void tick(List<Input> inputs) {
    ticks++;
    Configuration members = core.configuration();
    records.know(members);
    if (!refusing.isEmpty()) {
      exitIfRefused(); // A member that refused this member may since have joined the configuration.
    }
    if (members.members().size() <= 1) {
      return;
    }
    RoleView role = core.role();
    if (role.ready()) {
      for (Configuration.Member member : members.members()) {
        bind(member, role.term(), inputs);
        records.acknowledged(member.id(), Math.min(core.matchOf(member.id()), role.commit()));
      }
    }
    save();
  }

  /**
   * Schedules a write of the peer records if they have changed. Only one write runs at a time. A
   * slow write is followed by a pause, so that the log gets priority on the disk.
   */
  private void save() {
    if (isSaving.get()) {
      slowTicks++;
      return;
    }
    if (slowTicks > 0) {
      pausedUntil = ticks + (long) PAUSE_FACTOR * slowTicks;
      slowTicks = 0;
    }
    if (ticks >= pausedUntil && records.hasChanged(ticks - savedAt >= ACKNOWLEDGEMENT_TICKS)) {
      savedAt = ticks;
      isSaving.set(true);
      lane.get()
          .execute(() -> {
            records.save();
            isSaving.set(false);
          });
    }
  }

  /** Called when a peer has accepted a connection from this member. */
  public void acceptedBy(long member) {
    refusing.remove(member);
  }

  /**
   * Called when a peer refuses this member, because the peer has seen a later state of this data
   * directory, or another directory.
   *
   * <p>A single refusal by a known peer stops this member. Waiting for more refusals would be
   * unsafe: the other peers may have been disconnected, and so be unaware of the problem. If the
   * refusing peer went down, they would accept this member's votes. Until this member has found its
   * cluster, a refusal by any member is enough. This covers an initial member whose directory was
   * emptied: it knows only the other initial members, and they may all have been replaced. Once the
   * cluster is found, it takes more than n/2 unknown members to stop this member, where n is the
   * number of known peers. A refusal that {@linkplain PeerIncarnations#provesOtherCluster comes
   * from another cluster} does not reach this method.
   */
  public void refusedBy(long member, PeerNetwork.Refusal refusal) {
    if (refusal == PeerNetwork.Refusal.UNWELCOME) {
      refusing.add(member);
      exitIfRefused();
    }
  }

  private void exitIfRefused() {
    Configuration others = core.configuration().without(core.self());
    boolean isProven = refusing.stream().anyMatch(member -> others.find(member) != null);
    if (isProven || refusing.size() * 2 > others.members().size() || !hasFoundItsCluster()) {
      end("refused by members " + refusing.stream().map(Long::toHexString).toList());
    }
  }

  /**
   * Stops this member if a heartbeat shows that the data directory was replaced by an older copy. A
   * heartbeat's commit index covers only entries that this member has acknowledged. If the local
   * log ends before that index, entries have been lost. The core would detect the loss too, but
   * would not record it.
   */
  public void check(Message message) {
    if (message instanceof Message.Heartbeat heartbeat
        && heartbeat.header().term() >= core.role().term()
        && heartbeat.commit() > core.lastIndex()
        && core.configuration().find(heartbeat.header().from()) != null) {
      end(
          "member %x says that this member acknowledged entry %d, but the local log ends at %d"
              .formatted(heartbeat.header().from(), heartbeat.commit(), core.lastIndex()));
    }
  }

  /**
   * Records and reports that this member's data directory was refused. This method may block the
   * raft lane. That is deliberate: this member must not send any messages in the meantime.
   */
  private void end(String why) {
    if (isRefused) {
      return;
    }
    isRefused = true;
    long self = core.self();
    records.disown(self, incarnation);
    onRefusal.accept(new Refused(why));
  }

  /**
   * Whether this member's data directory has been refused. If so, the caller must stop passing
   * messages to the core.
   */
  public boolean isRefused() {
    return isRefused;
  }

  private boolean hasFoundItsCluster() {
    Configuration.Member known = core.configuration().find(core.self());
    return core.role().leader() != 0 || (known != null && known.incarnation() != 0);
  }

  private void bind(Configuration.Member member, long term, List<Input> inputs) {
    Proposed last = proposed.get(member.id());
    boolean isPending = last != null && last.term == term && ticks - last.tick < RETRY_TICKS;
    if (member.incarnation() != 0 || isPending) {
      return;
    }
    long life =
        member.id() == core.self()
            ? incarnation
            : records.find(member.id()).map(PeerIncarnations.Seen::incarnation).orElse(0L);
    if (life != 0) {
      proposed.put(member.id(), new Proposed(term, ticks));
      inputs.add(new Input.Bind(new Binding(member.id(), life).encode()));
    }
  }

  /**
   * Explains why this member's data directory was refused. The message is for the operator, so the
   * exception has no stack trace.
   */
  public static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Refused(String by) {
      super(by, null, false, false);
    }
  }
}
