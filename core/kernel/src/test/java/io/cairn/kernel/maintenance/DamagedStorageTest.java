// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.NamedLane;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class DamagedStorageTest {
  private static final long SELF = 1;

  private final StorageException.Damaged damage =
      new StorageException.Damaged("a record is damaged");
  private final LocalNetwork peers = new LocalNetwork();
  private final VirtualTime time = new VirtualTime();
  private final MemberStatus status = new MemberStatus(KernelOptions.defaults(1, SELF), false);
  private final LocalNetwork.Endpoint network = peers.join(SELF, "http://one");
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Long> successors = new ArrayList<>();
  private final List<StorageException.Damaged> recorded = new ArrayList<>();
  private final CompletableFuture<Void> distrusted = new CompletableFuture<>();
  private final List<EventLog.Level> logged = new ArrayList<>();
  private boolean sharesLog;

  private DamagedStorage member(long leader) {
    return member(leader, Optional.empty());
  }

  private DamagedStorage member(long leader, Optional<DamagedStorage.Rebuild> rebuild) {
    return new DamagedStorage(
        status,
        sharesLog ? new SharedLog(leader) : new Transfers(leader),
        network,
        new TaskGroup(time, new NamedLane("background", tasks::add)),
        new NamedLane("background", tasks::add),
        new VirtualLog(event -> logged.add(event.level())),
        rebuild);
  }

  private void report(long leader) {
    member(leader).accept(damage);
  }

  private DamagedStorage rebuildingMember(long leader) {
    return member(leader, Optional.of(new DamagedStorage.Rebuild(() -> {}, recorded::add)));
  }

  /** Connects a voter that gives this response; null stands for a release without repair. */
  private void connect(long voter, PeerResponse soundness) {
    String url = "http://" + voter;
    network.reach(voter, List.of(url));
    network.connected.put(voter, 1L);
    new PeerCalls(peers.join(voter, url)).serve(_ -> CompletableFuture.completedFuture(soundness));
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.removeFirst().run();
    }
  }

  @Test
  void memberLeavesForARebuildOnlyOnceTheSoundVotersAreAMajority() {
    connect(2, new PeerResponse.NotNow());
    connect(3, new PeerResponse.Sound());
    DamagedStorage member = rebuildingMember(3);

    member.accept(damage);
    assertThat(member.soundness()).isEqualTo(new PeerResponse.NotNow());
    runTasks();

    connect(2, new PeerResponse.Sound());
    time.passMillis(2_000);
    assertThatThrownBy(this::runTasks).isSameAs(damage);
  }

  @Test
  void damagedLeaderHandsOverToASoundVoter() {
    connect(2, new PeerResponse.Sound());
    connect(3, new PeerResponse.NotNow());

    rebuildingMember(SELF).accept(damage);
    runTasks();

    assertThat(successors).containsExactly(2L);
  }

  @Test
  void contradictedMemberRefusesClientsWhileItWaits() {
    connect(2, new PeerResponse.Sound());

    rebuildingMember(2).contradicted(7);
    runTasks();

    assertThat(status.rejectionWithoutLeader(Caller.LOCAL)).isEqualTo(new Reason.Stopped());
  }

  @Test
  void divergenceIsRecordedWhileTheMemberWaits() {
    connect(2, new PeerResponse.Sound());
    DamagedStorage member = rebuildingMember(2);
    member.accept(damage);

    member.contradicted(7);
    runTasks();

    assertThat(recorded).hasSize(1);
    assertThat(recorded.getFirst()).hasMessageContaining("revision 7");
  }

  @Test
  void divergedMemberStopsAfterTheSharedSnapshotIsDistrusted() {
    sharesLog = true;
    rebuildingMember(SELF).contradicted(7);
    runTasks();
    assertThat(status.rejectionWithoutLeader(Caller.LOCAL)).isEqualTo(new Reason.Stopped());

    distrusted.complete(null);

    assertThatThrownBy(this::runTasks).isSameAs(recorded.getFirst());
    assertThat(logged).isEmpty();
  }

  @Test
  void divergedMemberStopsEvenIfTheSharedLogDoesNotRespond() {
    sharesLog = true;
    rebuildingMember(SELF).contradicted(7);
    runTasks();

    time.passMillis(5_000);

    assertThatThrownBy(this::runTasks).isSameAs(recorded.getFirst());
    assertThat(logged).containsExactly(EventLog.Level.WARN);
  }

  @Test
  void withdrawalEndsOpenWatchStreamsAndBackups() {
    try (KernelWorld world = new KernelWorld()) {
      var watch = world.kernel().watch().open(Caller.LOCAL, () -> {});
      var backup = world.done(world.kernel().maintenance().backup(Caller.LOCAL));

      world.kernel().memberStatus().withdraw();

      assertThatThrownBy(watch::next)
          .isInstanceOfSatisfying(
              StoreException.class,
              end -> assertThat(end.reason()).isEqualTo(new Reason.Stopped()));
      assertThat(world.refused(backup.next())).isEqualTo(new Reason.CallCanceled());
    }
  }

  @Test
  void scrubFindsARecordThatNoClientReads() {
    try (KernelWorld world = new KernelWorld()) {
      world.done(
          world.kernel().kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8("a"), Bytes.utf8("1"))));
      world.restartWith(false, 1_000_000_000);
      world.time.passMillis(3_000);
      assertThat(world.logged).noneMatch(line -> line.contains("scrub"));

      Bytes record = RevisionKey.encode(2, 0, false);
      world
          .engine()
          .commit(List.of(new Mutation.Put(Tables.REVISIONS, record, Bytes.utf8("damaged"))));
      world.time.passMillis(1_100);

      assertThat(world.logged).anyMatch(line -> line.startsWith("the scrub has found damage"));
    }
  }

  @Test
  void malformedRowIsDamage() {
    try (KernelWorld world = new KernelWorld()) {
      Bytes noise = Bytes.utf8("?");
      world
          .engine()
          .commit(
              List.of(
                  new Mutation.Put(Tables.MEMBERS, noise, noise),
                  new Mutation.Put(Tables.LEASES, noise, noise),
                  new Mutation.Put(Tables.ALARMS, noise, noise)));

      try (StorageView view = world.engine().view()) {
        assertThatThrownBy(() -> new MemberRegistry().load(view))
            .isInstanceOf(StorageException.Damaged.class);
        assertThatThrownBy(() -> new LeaseRegistry().load(view))
            .isInstanceOf(StorageException.Damaged.class);
        assertThatThrownBy(() -> new AlarmRegistry().load(view))
            .isInstanceOf(StorageException.Damaged.class);
      }
    }
  }

  @Test
  void memberEndsIfTheOtherConnectedVotersAreAMajority() {
    network.connected.put(2L, 1L);
    network.connected.put(3L, 1L);

    report(SELF);

    assertThatThrownBy(() -> tasks.getFirst().run()).isSameAs(damage);
    assertThat(successors).as("whatever ends the process hands over").isEmpty();
  }

  @Test
  void leaderThatIsNeededForAMajorityStaysAndHandsOver() {
    network.connected.put(3L, 1L);
    network.connected.put(4L, 1L);

    report(SELF);

    assertThat(tasks).isEmpty();
    assertThat(successors).as("4 is a learner").containsExactly(3L);
  }

  @Test
  void followerThatIsNeededForAMajorityStays() {
    network.connected.put(3L, 1L);

    report(3);

    assertThat(tasks).isEmpty();
    assertThat(successors).isEmpty();
  }

  /** A leader that cannot send a snapshot would keep a new member out of the cluster for ever. */
  @Test
  void damageFoundWhileTheStateIsSentIsReported() {
    try (KernelWorld world = new KernelWorld()) {
      world.done(
          world.kernel().kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8("a"), Bytes.utf8("1"))));
      world.time.passMillis(1000);
      Bytes record = RevisionKey.encode(2, 0, false);
      world
          .engine()
          .commit(List.of(new Mutation.Put(Tables.REVISIONS, record, Bytes.utf8("damaged"))));

      try (SnapshotSource source = world.kernel().transfers().send(Bytes.EMPTY)) {
        assertThat(source.next()).as("the beginning").isNotNull();
        assertThatThrownBy(source::next).isInstanceOf(StorageException.Damaged.class);
      }

      assertThat(world.logged)
          .anyMatch(line -> line.startsWith("the storage of this member is damaged"));
    }
  }

  private final class SharedLog extends Transfers implements SharedLogConsensus {
    SharedLog(long leader) {
      super(leader);
    }

    @Override
    public long silentNanos(long member) {
      return 0;
    }

    @Override
    public long branch() {
      return 0;
    }

    @Override
    public CompletionStage<Void> distrustSnapshot() {
      return distrusted;
    }
  }

  /** Three voters and a learner; nothing can be proposed or read. */
  private class Transfers implements Consensus {
    private final long leader;

    Transfers(long leader) {
      this.leader = leader;
    }

    @Override
    public CompletionStage<Void> transferLeadership(long member) {
      successors.add(member);
      return new CompletableFuture<>();
    }

    @Override
    public ConsensusStatus status() {
      return new ConsensusStatus(
          new Leadership(1, leader, leader == SELF),
          9,
          9,
          new Configuration(List.of(SELF, 2L, 3L), List.of(4L)));
    }

    @Override
    public long acknowledgedIndex(long member) {
      return member;
    }

    @Override
    public void start(StateMachine machine) {
      throw new AssertionError("not asked for");
    }

    @Override
    public void propose(Proposal proposal) {
      throw new AssertionError("not asked for");
    }

    @Override
    public void proposeChange(ConfigurationChange change, Proposal proposal) {
      throw new AssertionError("not asked for");
    }

    @Override
    public CompletionStage<Long> readIndex() {
      throw new AssertionError("not asked for");
    }

    @Override
    public long tryReadIndex() {
      throw new AssertionError("not asked for");
    }

    @Override
    public void stop() {
      throw new AssertionError("not asked for");
    }
  }
}
