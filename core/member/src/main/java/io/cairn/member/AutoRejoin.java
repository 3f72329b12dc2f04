// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import dagger.Lazy;
import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.spi.consensus.StoppedMember.LogOwner;
import io.cairn.spi.network.MemberNetwork;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@code --auto-rejoin}: obtains a new member ID from the cluster, and records that as a
 * repair.
 */
@Singleton
final class AutoRejoin {
  private final MemberSettings settings;
  private final Lazy<Joiner.Environment> environment;
  private final MemberNetwork network;
  private final Founders founders;
  private final Repairs repairs;

  /** Whether this start has recorded the repair. Owned by the join lane while a join runs. */
  private boolean isRecorded;

  @Inject
  AutoRejoin(
      MemberSettings settings,
      Lazy<Joiner.Environment> environment,
      MemberNetwork network,
      Founders founders,
      Repairs repairs) {
    this.settings = settings;
    this.environment = environment;
    this.network = network;
    this.founders = founders;
    this.repairs = repairs;
  }

  /**
   * Returns the joiner of a member that has no data directory. It finishes when the cluster admits
   * the member, or all initial members confirm that the cluster is new.
   *
   * @param goesFirst whether this member withholds its own confirmation, so that no other member
   *     founds the cluster before it
   */
  Joiner joiner(boolean goesFirst) throws IOException {
    Joiner.Candidate candidate = founders.discover().candidate();
    if (candidate.founder().isPresent() && !goesFirst) {
      network.describeUntilStart(ClusterDescription.UNFOUNDED.encode());
    }
    return new Joiner(
        candidate,
        environment.get(),
        old -> record(old.id(), "the data directory is empty"),
        founders.discover()::findAwaited);
  }

  /**
   * Returns the ids of a founder once all other founders have responded, and none has seen it run.
   * This method works even without {@code --auto-rejoin}.
   */
  CompletableFuture<Joiner.Ids> joinFounders(Joiner.Ids ids) throws IOException {
    var refusal =
        new StartRefusal(
            "the cluster lists this member as a founder, as after a restore, but not all other"
                + " founders have confirmed that it has never run. Start all of them within a"
                + " minute, or restore it from the same file as the others");
    List<String> others =
        ids.members().stream()
            .filter(member -> member.id() != ids.memberId())
            .flatMap(member -> member.peerUrls().stream())
            .toList();
    var candidate =
        new Joiner.Candidate(
            founders.known().peerUrls(), others, 0, ids.memberId(), Optional.of(ids), false, false);
    network.describeUntilStart(ClusterDescription.UNFOUNDED.encode());
    Joiner.Environment join = environment.get();
    CompletableFuture<Joiner.Ids> joined =
        new Joiner(
                candidate,
                join,
                _ -> {
                  throw refusal;
                })
            .start();
    long nanos = TimeUnit.MINUTES.toNanos(1);
    var _ = join.scheduler().after(nanos, join.lane(), () -> joined.completeExceptionally(refusal));
    return joined;
  }

  /**
   * Obtains a new id for a member that has lost its log, and passes it to {@code next}.
   *
   * @param former the member to which the remaining files belong, if that is readable
   */
  void rejoin(
      StartResult.Restart why, Optional<LogOwner> former, Steps steps, Steps.Step<Joiner.Ids> next)
      throws IOException {
    Bootstrap bootstrap = founders.known();
    if (bootstrap.contacts().isEmpty()) {
      throw new StartRefusal(
          why.reason(),
          List.of("--auto-rejoin needs the URL of another member in --initial-cluster"));
    }
    long formerId = former.map(LogOwner::memberId).orElse(0L);
    Joiner.Candidate candidate =
        new Joiner.Candidate(
            bootstrap.peerUrls(),
            bootstrap.contacts(),
            former.map(LogOwner::clusterId).orElse(0L),
            formerId,
            Optional.empty(),
            false,
            !hasAskedToReplace(formerId));
    // Do not record the repair until the first join request is made. A restarted member uses the
    // record to tell why its ID was removed. If the record exists, the member itself asked to be
    // replaced. If not, an operator removed the member.
    Joiner joiner = new Joiner(candidate, environment.get(), _ -> record(formerId, why.finding()));
    steps.after(
        steps.untilEnd(joiner.start()),
        ids -> {
          record(formerId, why.finding());
          next.run(ids);
        });
  }

  /**
   * Returns a future that completes when a configured member reports that {@code self} has been
   * removed. Cancelling the future stops the polling. This method works even without {@code
   * --auto-rejoin}.
   */
  CompletableFuture<Void> watchRemoval(MemberIdentity self) throws IOException {
    CompletableFuture<Void> removed = new CompletableFuture<>();
    Joiner.watchRemoval(
        environment.get(), founders.known().contacts(), self.clusterId(), self.memberId(), removed);
    return removed;
  }

  /**
   * Records the repair before the old member ID is removed. Each replaced ID counts only once
   * towards the repair limit, however often the process restarts.
   */
  private void record(long replaced, String why) {
    if (isRecorded) {
      return;
    }
    isRecorded = true;
    try {
      if (findPending().filter(repair -> !replaces(repair, replaced)).isPresent()) {
        repairs.abandon();
      }
      repairs.begin(Finding.lostLog(replaced, why));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Decides whether to replace the data directory after its member ID has been removed from the
   * cluster. Returns true in two cases: this member asked for the removal in order to rejoin, or it
   * has already rejoined and the directory is an old copy. Returns false if an operator removed the
   * member.
   */
  CompletableFuture<Boolean> replacesRemoved(long removed) throws IOException {
    Bootstrap known = founders.known();
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(settings.log().requestTimeoutMillis());
    return hasAskedToReplace(removed)
        ? CompletableFuture.completedFuture(true)
        : Joiner.hasSuccessor(network, known.contacts(), removed, known.peerUrls(), timeoutNanos);
  }

  /**
   * Marks a pending repair as finished or abandoned. Called when member {@code self} is about to
   * serve.
   */
  void started(long self) throws IOException {
    Optional<Repair> pending = findPending();
    if (pending.isPresent() && replaces(pending.get(), self)) {
      repairs.abandon(); // An operator has restored the files.
    } else if (pending.isPresent()) {
      repairs.finish();
    }
  }

  private boolean hasAskedToReplace(long member) {
    return findPending().filter(repair -> replaces(repair, member)).isPresent();
  }

  private Optional<Repair> findPending() {
    return repairs.findPending().filter(repair -> repair.kind() == Repair.Kind.REJOIN);
  }

  private static boolean replaces(Repair repair, long member) {
    return repair.finding().member() == member;
  }
}
