// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerPoll;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.storage.StorageException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a running member out of service when its engine is damaged or has diverged, if the cluster
 * can spare the member. To stop the member, this class throws an exception on a lane. Other engine
 * failures stop the member in the same way.
 *
 * <p>Before a member stops for a rebuild, it asks the voters whether their engines are sound (free
 * of known damage). It stops only if a majority of the voters are sound. The member reports its own
 * engine as damaged before asking the voters. So two members that find damage at the same time do
 * not count each other as sound. Until it is allowed to stop, the member keeps voting, transfers
 * leadership whenever it leads, and reports that it is not ready.
 */
@ThreadSafe
public final class DamagedStorage implements Consumer<StorageException.Damaged> {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int RETRIES_PER_REMINDER = 30;

  private final MemberStatus member;
  private final Consensus consensus;
  private final PeerNetwork network;
  private final TaskGroup tasks;
  private final Lane lane;
  private final EventLog log;
  private final Optional<Rebuild> rebuild;

  // The first damage that was found. Any lane may set it, and later findings do not replace it.
  private final AtomicReference<StorageException.@Nullable Damaged> found = new AtomicReference<>();

  /** The result of polling the other voters. {@code sound} lists those with no known damage. */
  private record Census(List<Long> sound, int voters) {
    boolean hasMajority() {
      return sound.size() > voters / 2;
    }
  }

  /** Creates a handler on {@code lane}. Once {@code tasks} has stopped, it stops nothing. */
  public DamagedStorage(
      MemberStatus member,
      Consensus consensus,
      PeerNetwork network,
      TaskGroup tasks,
      Lane lane,
      EventLog log,
      Optional<Rebuild> rebuild) {
    this.member = member;
    this.consensus = consensus;
    this.network = network;
    this.tasks = tasks;
    this.lane = lane;
    this.log = log;
    this.rebuild = rebuild;
  }

  /**
   * The callbacks of a member that rebuilds its engine after it has stopped because of damage.
   *
   * @param whenFound runs at most once, when the engine has to be rebuilt
   * @param whenDiverged runs on the lane each time this member's data is found to differ from the
   *     majority's. It must record the finding durably, because a start cannot detect a divergence
   */
  public record Rebuild(Runnable whenFound, Consumer<StorageException.Damaged> whenDiverged) {}

  /** Called when a read has found damage. */
  @Override
  public void accept(StorageException.Damaged damage) {
    if (rebuild.isPresent() && !otherVoters().isEmpty()) {
      leaveWhenPossible(damage, /* diverged= */ false);
      return;
    }
    found.compareAndSet(null, damage);
    Census census =
        new Census(otherVoters().stream().filter(this::isConnected).toList(), voters().size());
    if (consensus instanceof SharedLogConsensus || census.hasMajority()) {
      leave(damage);
    } else {
      logStay(damage, census);
      var _ = handOver(census);
    }
  }

  /**
   * Called when this member's data at {@code revision} differs from the majority's. If this
   * member's engine can be rebuilt, the member refuses clients from then on.
   */
  public void contradicted(long revision) {
    if (canRebuild()) {
      member.withdraw();
      StorageException.Damaged damage = Finding.divergence(revision);
      lane.execute(() -> rebuild.orElseThrow().whenDiverged().accept(damage));
      leaveWhenPossible(damage, /* diverged= */ true);
    }
  }

  /** Whether the rebuilding of this member's engine is enabled. */
  boolean canRebuild() {
    return rebuild.isPresent();
  }

  /**
   * Reports whether this member's engine is free of known damage. Another member sends this query
   * after it has found damage in its own engine, or before it proposes a membership change.
   */
  public PeerResponse soundness() {
    return found.get() == null ? new PeerResponse.Sound() : new PeerResponse.NotNow();
  }

  private void leaveWhenPossible(StorageException.Damaged damage, boolean diverged) {
    if (found.compareAndSet(null, damage)) {
      rebuild.orElseThrow().whenFound().run();
      lane.execute(() -> {
        if (!(consensus instanceof SharedLogConsensus shared)) {
          attempt(damage, 0);
        } else if (diverged) {
          distrustSnapshotAndLeave(shared, damage);
        } else {
          leave(damage);
        }
      });
    }
  }

  private void attempt(StorageException.Damaged damage, long retries) {
    CompletableFuture<Census> taken = takeCensus();
    tasks.whenDone(
        taken,
        (_, _) -> {
          Census census = taken.join();
          if (census.hasMajority()) {
            var _ = handOver(census).whenComplete((_, _) -> leave(damage));
            return;
          }
          if (retries % RETRIES_PER_REMINDER == 0) {
            logStay(damage, census);
          }
          var _ = handOver(census);
          tasks.after(RETRY_NANOS, () -> attempt(damage, retries + 1));
        });
  }

  /**
   * A diverged leader may have stored the snapshot of a shared log, and no other member knows of
   * the divergence. The wait is limited, because the next start repeats the report.
   */
  private void distrustSnapshotAndLeave(
      SharedLogConsensus shared, StorageException.Damaged damage) {
    CompletableFuture<Void> reported = shared.distrustSnapshot().toCompletableFuture().copy();
    tasks.after(
        REPORT_NANOS, () -> reported.completeExceptionally(new TimeoutException("no response")));
    tasks.whenDone(
        reported,
        (_, failure) -> {
          if (failure != null) {
            log.warn(
                "this member has diverged and could not mark the shared snapshot as distrusted; its"
                    + " next start tries again. Do not add or rebuild other members until then",
                field("error", String.valueOf(failure.getMessage())));
          }
          leave(damage);
        });
  }

  private void logStay(StorageException.Damaged damage, Census census) {
    log.error(
        "the storage of this member is damaged; the member keeps running and keeps its"
            + " data, because a rebuild requires a majority of intact members. Start the other"
            + " members, and correct any changed option of the storage. If the others are lost"
            + " or damaged too, decide which data to keep: start an"
            + " intact member with --force-new-cluster, or restore a backup",
        field("error", String.valueOf(damage.getMessage())),
        field("intact-members", census.sound().stream().map(Long::toHexString).toList()));
  }

  private void leave(StorageException.Damaged damage) {
    tasks.execute(() -> {
      throw damage;
    });
  }

  /**
   * If this member is the leader, transfers leadership to a voter that has no known damage. The
   * voter with the longest log is preferred.
   */
  private CompletionStage<Void> handOver(Census census) {
    return census.sound().stream()
        .filter(_ -> consensus.status().leadership().self())
        .max(Comparator.comparingLong(consensus::acknowledgedIndex))
        .map(consensus::transferLeadership)
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<Census> takeCensus() {
    int voters = voters().size();
    List<Long> others = otherVoters();
    return PeerPoll.ofSoundness(new PeerCalls(network), others)
        .thenApply(poll ->
            new Census(
                others.stream()
                    .filter(id -> poll.find(id, PeerResponse.Sound.class).isPresent())
                    .toList(),
                voters));
  }

  private List<Long> voters() {
    return consensus.status().configuration().voters();
  }

  private List<Long> otherVoters() {
    return voters().stream().filter(voter -> voter != member.memberId()).toList();
  }

  private boolean isConnected(long voter) {
    return network.connectedNanos(voter) != PeerNetwork.DISCONNECTED;
  }
}
