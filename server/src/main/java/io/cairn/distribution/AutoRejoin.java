// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.distribution.config.ServerConfig;
import io.cairn.environment.FileFailure;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.JoinMode;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.spi.consensus.StoppedMember.LogOwner;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.store.Member;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --auto-rejoin} in the server. If the member finds at startup that its log is
 * lost, the process aborts the startup and tries again with a new {@link Server}. This second
 * attempt obtains a new member ID from the cluster, and only then moves the old files aside. The
 * loss of the log is remembered only in memory. A restarted process detects the loss again, unless
 * an operator has restored the files.
 */
@Singleton
final class AutoRejoin {
  private final ServerConfig config;
  private final ThreadLanes lanes;
  private final TimeSource time;
  private final Rng rng;
  private final EventLog log;
  private final Repairs repairs;

  /**
   * The "log is lost" error that aborted this process's previous startup attempt, or null if there
   * was no such error.
   */
  private @Nullable StartException loss;

  /**
   * Whether this startup attempt has recorded the rejoin as a repair. Owned by the join lane while
   * a join runs.
   */
  private boolean isRecorded;

  @Inject
  AutoRejoin(
      ServerConfig config,
      ThreadLanes lanes,
      TimeSource time,
      Rng rng,
      EventLog log,
      Repairs repairs) {
    this.config = config;
    this.lanes = lanes;
    this.time = time;
    this.rng = rng;
    this.log = log;
    this.repairs = repairs;
  }

  /**
   * Whether {@code --auto-rejoin} is in effect. The option is ignored with {@code
   * --force-new-cluster}, because there is then no cluster to rejoin.
   */
  boolean isEnabled() {
    return config.values().isTrue("auto-rejoin") && !config.cluster().forceNew();
  }

  JoinMode mode() {
    if (!isEnabled()) {
      return JoinMode.MANUAL;
    }
    return config.values().isTrue("learner-serves-reads") ? JoinMode.LEARNER : JoinMode.VOTER;
  }

  /**
   * Makes the server rejoin under a new member ID, because an earlier startup attempt found that
   * the log is lost.
   */
  void replaceMember(StartException why) {
    loss = why;
  }

  boolean replacesMember() {
    return loss != null;
  }

  /**
   * Obtains the cluster ID and member ID for a member that has no data directory. This blocks until
   * the cluster admits the member, or all initial members confirm that the cluster is new.
   */
  Bootstrap.Outcome join(Bootstrap bootstrap, MemberNetwork network, CompletableFuture<?> stop)
      throws StartException {
    Joiner.Candidate candidate = bootstrap.candidate();
    if (candidate.founder().isPresent()) {
      network.describeUntilStart(ClusterDescription.UNFOUNDED.encode());
    }
    return await(candidate, old -> record(old.id(), "the data directory is empty"), network, stop);
  }

  /**
   * Obtains a new id for a member that has lost its log. This blocks until the cluster admits the
   * member.
   *
   * @param former the member to which the remaining files belong, if that is readable
   */
  Bootstrap.Outcome rejoin(
      Bootstrap bootstrap,
      Optional<LogOwner> former,
      MemberNetwork network,
      CompletableFuture<?> stop)
      throws StartException {
    StartException why = Objects.requireNonNull(loss);
    if (bootstrap.contacts().isEmpty()) {
      throw new StartException(
          String.valueOf(why.getMessage()),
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
    Bootstrap.Outcome ids = await(candidate, _ -> record(formerId, why.finding()), network, stop);
    record(formerId, why.finding());
    return ids;
  }

  /**
   * Returns a future that completes when a configured member reports that {@code self} has been
   * removed. Cancelling the future stops the polling. This method works even without {@code
   * --auto-rejoin}.
   */
  CompletableFuture<Void> watchRemoval(
      MemberIdentity self, List<String> contacts, MemberNetwork network) {
    CompletableFuture<Void> removed = new CompletableFuture<>();
    Joiner.watchRemoval(environment(network), contacts, self.clusterId(), self.memberId(), removed);
    return removed;
  }

  private Joiner.Environment environment(MemberNetwork network) {
    return new Joiner.Environment(
        network,
        lanes,
        lanes.lane("join"),
        time,
        () -> rng.next() | 1,
        log,
        config.cluster().electionMillis());
  }

  private Bootstrap.Outcome await(
      Joiner.Candidate candidate,
      Consumer<Member> beforeReplacing,
      MemberNetwork network,
      CompletableFuture<?> stop)
      throws StartException {
    CompletableFuture<Joiner.Ids> result =
        new Joiner(candidate, environment(network), beforeReplacing).start();
    var _ = stop.whenComplete((_, _) -> result.cancel(false));
    try {
      Joiner.Ids ids = result.get();
      return new Bootstrap.Outcome(ids.clusterId(), ids.memberId(), ids.members());
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new StartException(cause.getMessage(), cause);
    } catch (CancellationException e) {
      throw new StartException("the member was stopped before it joined its cluster", e);
    } catch (InterruptedException e) {
      result.cancel(false);
      Thread.currentThread().interrupt();
      throw new StartException("the start was interrupted", e);
    }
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
      repairs.begin(Repair.Kind.REJOIN, prefixOf(replaced) + why);
    } catch (IOException e) {
      throw new IllegalStateException("cannot record the repair: " + FileFailure.describe(e), e);
    }
  }

  /**
   * Decides whether to replace the data directory after its member ID has been removed from the
   * cluster. Returns true in two cases: this member asked for the removal in order to rejoin, or it
   * has already rejoined and the directory is an old copy. Returns false if an operator removed the
   * member.
   */
  boolean replacesRemoved(long removed, Bootstrap bootstrap, MemberNetwork network) {
    long timeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(DataDirectory.requestTimeoutMillis(config.cluster()));
    return isEnabled()
        && (hasAskedToReplace(removed)
            || Joiner.hasSuccessor(
                    network, bootstrap.contacts(), removed, bootstrap.peerUrls(), timeoutNanos)
                .join());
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

  /** Warns about options that would prevent this member from rejoining. */
  void warnAboutOptions(Bootstrap bootstrap, List<Member> members) {
    if (isEnabled() && !bootstrap.peerUrls().stream().allMatch(url -> url.startsWith("https:"))) {
      log.warn(
          "--auto-rejoin requires https peer URLs and --peer-client-cert-auth; set both"
              + " on every member, or requests to join will be refused");
    }
    if (isEnabled() && bootstrap.contacts().isEmpty() && members.size() > 1) {
      log.warn(
          "--initial-cluster names no other member, so this member would bootstrap a"
              + " second cluster if it lost its data directory; add the other members to that"
              + " option");
    }
  }

  private boolean hasAskedToReplace(long member) {
    return findPending().filter(repair -> replaces(repair, member)).isPresent();
  }

  private Optional<Repair> findPending() {
    return repairs.findPending().filter(repair -> repair.kind() == Repair.Kind.REJOIN);
  }

  private static boolean replaces(Repair repair, long member) {
    return repair.cause().startsWith(prefixOf(member));
  }

  private static String prefixOf(long member) {
    return (member == 0 ? "unknown member" : "member " + MemberIds.text(member)) + ": ";
  }
}
