// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Obtains a member id for a process that has no usable log. The process asks the leader for
 * admission under a new id. The new member replaces the member that has the same peer URLs. The
 * request is retried until it succeeds.
 *
 * <p>No process can have voted or acknowledged entries under the new id. The id is random, and is
 * stored only in this object until the leader adds the member. The caller then creates exactly one
 * data directory for the id. If the process crashes before creating the directory, an unused
 * learner remains in the member list. The next run generates another id and replaces that learner.
 */
@OnLane("join")
public final class Joiner {
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * The number of round trips that a join request takes: one to query the members, one for a read
   * index, and two for membership changes.
   */
  private static final int REQUEST_STEPS = 4;

  /** A healthy cluster looks lost to a process that knows only removed members. */
  private static final String OUTDATED_CONTACTS =
      "If the unreachable members have been removed, name the current ones in --initial-cluster";

  /**
   * The cluster ID and member ID under which a process starts.
   *
   * @param members the members of the running cluster that the process joins; empty if the process
   *     founds a cluster
   */
  public record Ids(long clusterId, long memberId, List<Member> members) {}

  /**
   * Describes the process that wants to join.
   *
   * @param contacts the peer URLs of other members. An initial member lists all other initial
   *     members here
   * @param clusterId the cluster that the process's directory belongs to; 0 if that is unknown
   * @param formerId the process's previous member id; 0 if that is unknown
   * @param founder the process's ids as an initial member; empty if the process must not bootstrap
   *     a cluster
   * @param takesAddedId whether the process may take an unused id. An id is unused if its member
   *     was added but has never started
   * @param respectsRemoval whether the process stays out of the cluster if an operator has removed
   *     {@code formerId} without a replacement. Pass false if an earlier run of this process may
   *     have requested the removal
   */
  public record Candidate(
      List<String> peerUrls,
      List<String> contacts,
      long clusterId,
      long formerId,
      Optional<Ids> founder,
      boolean takesAddedId,
      boolean respectsRemoval) {}

  /**
   * The environment of the process.
   *
   * @param lane the lane on which the joiner runs; its tasks may block
   * @param newIds generates random, nonzero ids
   */
  public record Environment(
      PeerNetwork network,
      Scheduler scheduler,
      Lane lane,
      TimeSource time,
      LongSupplier newIds,
      EventLog log,
      int electionMillis) {}

  private final Candidate candidate;
  private final Environment environment;
  private final Consumer<Member> beforeReplacing;
  private final Function<Survey, Optional<Ids>> findAwaited;
  private final long electionNanos;
  private final CompletableFuture<Ids> result = new CompletableFuture<>();

  private long id;

  /**
   * Whether this process may join even if its former member ID has been removed. The flag is set
   * before the first join request, because that request may itself remove the former ID.
   */
  private boolean mayReturn;

  /**
   * The peer URLs of the voters, taken from the latest responses. The joiner tries these URLs in
   * addition to the configured contacts, which may not include the leader.
   */
  private List<String> learnedUrls = List.of();

  private boolean isFirst;
  private String lastReason = "";
  private long quietUntilNanos;

  /**
   * Creates a joiner that has not started.
   *
   * @param beforeReplacing called before each request that would remove a member; an exception
   *     fails the join
   */
  public Joiner(Candidate candidate, Environment environment, Consumer<Member> beforeReplacing) {
    this(candidate, environment, beforeReplacing, _ -> Optional.empty());
  }

  /**
   * Creates a joiner whose founder may have other ids than its options give.
   *
   * @param findAwaited finds the ids under which a restored cluster lists the founder
   */
  public Joiner(
      Candidate candidate,
      Environment environment,
      Consumer<Member> beforeReplacing,
      Function<Survey, Optional<Ids>> findAwaited) {
    this.findAwaited = findAwaited;
    this.candidate = candidate;
    this.environment = environment;
    this.beforeReplacing = beforeReplacing;
    this.electionNanos = TimeUnit.MILLISECONDS.toNanos(environment.electionMillis());
    this.mayReturn = !candidate.respectsRemoval();
    this.id = environment.newIds().getAsLong();
  }

  /**
   * Starts joining. The returned future has no timeout, and cancelling the future stops the
   * attempts. Any thread may call this method.
   */
  @OnLane("any")
  public CompletableFuture<Ids> start() {
    environment.lane().execute(this::survey);
    return result;
  }

  /**
   * Whether all other initial members have confirmed that they have no data. Call this when the
   * future of {@link #start} is complete.
   */
  @OnLane("any")
  public boolean isFirst() {
    return isFirst;
  }

  /**
   * Asks {@code contacts} whether the member {@code removed} has been replaced by another member
   * with the same peer URLs. If any contact says so, the removed member's data directory is an
   * outdated copy.
   */
  @OnLane("any")
  public static CompletableFuture<Boolean> hasSuccessor(
      PeerNetwork network,
      List<String> contacts,
      long removed,
      List<String> peerUrls,
      long timeoutNanos) {
    return Survey.of(network, contacts, timeoutNanos)
        .thenApply(survey ->
            survey.running().values().stream()
                .map(ClusterDescription::membership)
                .anyMatch(now -> now.isRemoved(removed) && findAt(peerUrls, now).isPresent()));
  }

  /**
   * Completes the future {@code removed} when a contact reports that {@code member} has been
   * removed. The contacts are polled once per election timeout, until the future is done. A member
   * with an open engine uses {@link RemovalDetector} instead.
   */
  @OnLane("any")
  public static void watchRemoval(
      Environment environment,
      List<String> contacts,
      long clusterId,
      long member,
      CompletableFuture<Void> removed) {
    long electionNanos = TimeUnit.MILLISECONDS.toNanos(environment.electionMillis());
    TaskGroup tasks = new TaskGroup(environment.scheduler(), environment.lane());
    var _ = removed.whenComplete((_, _) -> tasks.stop());
    tasks.repeat(
        electionNanos,
        () -> {
          var survey =
              Survey.of(environment.network(), contacts, Survey.timeoutNanos(electionNanos));
          tasks.whenDone(
              survey,
              (_, _) -> {
                if (survey.join().running().values().stream()
                    .anyMatch(each ->
                        each.clusterId() == clusterId && each.membership().isRemoved(member))) {
                  removed.complete(null);
                }
              });
          return survey;
        });
  }

  private void survey() {
    if (result.isDone()) {
      return;
    }
    Set<String> urls = new TreeSet<>(candidate.contacts());
    urls.addAll(learnedUrls);
    candidate.peerUrls().forEach(urls::remove);
    then(Survey.of(environment.network(), urls, Survey.timeoutNanos(electionNanos)), this::decide);
  }

  private void decide(Survey survey) {
    Collection<ClusterDescription> running = survey.running().values();
    Optional<Ids> founder =
        candidate
            .founder()
            .map(ids -> findAwaited.apply(survey).orElse(ids))
            .filter(ids -> running.stream().allMatch(each -> awaits(each, ids)));
    if (founder.isPresent()) {
      found(founder.get(), survey);
      return;
    }
    Set<String> clusters = new TreeSet<>();
    running.forEach(each -> clusters.add(MemberIds.text(each.clusterId())));
    if (candidate.clusterId() != 0) {
      clusters.add(MemberIds.text(candidate.clusterId()));
    }
    if (clusters.size() > 1) {
      retry(
          "this member and its peers belong to different clusters, %s; check --initial-cluster"
                  .formatted(clusters)
              + " and the data directory",
          survey);
      return;
    }
    if (!mayReturn && isRemovedWithoutSuccessor(running)) {
      retry(
          ("member %s has been removed from the cluster; stop this process, or start it with an"
                  + " empty data directory to join as a new member")
              .formatted(MemberIds.text(candidate.formerId())),
          survey);
      return;
    }
    mayReturn |= !running.isEmpty();
    for (ClusterDescription cluster : running) {
      if (cluster.membership().level() > FeatureLevel.NEWEST) {
        retry("the cluster uses features of a newer release; upgrade this member", survey);
        return;
      }
      Member former = cluster.membership().findMember(candidate.formerId()).orElse(null);
      if (former != null
          && !isFormerIdOfPeer(running)
          && !PeerUrls.areSame(former.peerUrls(), candidate.peerUrls())) {
        retry(
            ("member %s has the peer URLs %s; use these URLs in"
                    + " --initial-advertise-peer-urls and --initial-cluster, or remove that member")
                .formatted(JoinChecks.shown(former), former.peerUrls()),
            survey);
        return;
      }
      if (cluster.membership().isRemoved(id)) {
        id = environment.newIds().getAsLong();
      }
    }
    for (ClusterDescription cluster : running) {
      Member listed = findAt(candidate.peerUrls(), cluster.membership()).orElse(null);
      if (listed != null && isOwn(listed, running)) {
        result.complete(new Ids(cluster.clusterId(), listed.id(), cluster.membership().members()));
        return;
      }
    }
    if (!running.isEmpty()) {
      learnedUrls =
          running.stream()
              .flatMap(each -> each.membership().voters().stream())
              .flatMap(voter -> voter.peerUrls().stream())
              .distinct()
              .toList();
    }
    request(survey);
  }

  /**
   * Whether the former id belongs to a running peer. A process without a directory derives that id
   * from its URLs, at which another member may have founded the cluster.
   */
  private boolean isFormerIdOfPeer(Collection<ClusterDescription> running) {
    return candidate.clusterId() == 0
        && running.stream().anyMatch(each -> each.memberId() == candidate.formerId());
  }

  private boolean isRemovedWithoutSuccessor(Collection<ClusterDescription> running) {
    List<Membership> after =
        running.stream()
            .filter(each -> !each.forcedRemovals().containsKey(candidate.formerId()))
            .map(ClusterDescription::membership)
            .filter(each -> each.isRemoved(candidate.formerId()))
            .toList();
    return !after.isEmpty()
        && after.stream().allMatch(each -> findAt(candidate.peerUrls(), each).isEmpty());
  }

  private boolean isOwn(Member listed, Collection<ClusterDescription> running) {
    return listed.id() == id
        || (candidate.takesAddedId()
            && listed.name().isEmpty()
            && running.stream().noneMatch(each -> hasStarted(listed.id(), each.membership())));
  }

  /**
   * Whether {@code cluster} is still waiting for the initial member {@code founder} to start for
   * the first time.
   */
  private static boolean awaits(ClusterDescription cluster, Ids founder) {
    return cluster.clusterId() == founder.clusterId()
        && !hasStarted(founder.memberId(), cluster.membership());
  }

  private static boolean hasStarted(long member, Membership membership) {
    return membership.isRemoved(member)
        || membership.findMember(member).filter(found -> !found.clientUrls().isEmpty()).isPresent();
  }

  /**
   * Bootstraps the cluster, but only if all other initial members confirm that the cluster is new.
   * A member that does not respond may hold the only remaining copy of the data.
   */
  private void found(Ids founder, Survey survey) {
    Map<String, ClusterDescription> running = survey.running();
    List<String> silent =
        candidate.contacts().stream()
            .filter(url ->
                !running.containsKey(url)
                    && !ClusterDescription.UNFOUNDED.equals(survey.descriptions().get(url)))
            .toList();
    if (silent.isEmpty()) {
      isFirst = running.isEmpty();
      result.complete(founder);
    } else {
      retry(
          "a new cluster is bootstrapped only when all initial members respond; start the"
              + " members at "
              + silent
              + ". "
              + OUTDATED_CONTACTS,
          survey);
    }
  }

  /**
   * Sends the join request to every member that permits automatic joins. Only the leader acts on
   * the request.
   */
  private void request(Survey survey) {
    List<CompletableFuture<JoinResponse>> responses = new ArrayList<>();
    survey
        .running()
        .forEach((url, cluster) -> {
          if (cluster.joinMode() != JoinMode.MANUAL) {
            responses.add(request(url, cluster, survey));
          }
        });
    then(
        CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new)),
        _ -> responded(responses.stream().map(CompletableFuture::join).toList(), survey));
  }

  private CompletableFuture<JoinResponse> request(
      String url, ClusterDescription cluster, Survey survey) {
    Optional<Member> old = findAt(candidate.peerUrls(), cluster.membership());
    old.ifPresent(beforeReplacing);
    JoinRequest request =
        new JoinRequest(
            cluster.clusterId(), id, old.map(Member::id).orElse(0L), candidate.peerUrls());
    return environment
        .network()
        .askToJoin(url, request.encode(), REQUEST_STEPS * Survey.timeoutNanos(electionNanos))
        .thenApply(JoinResponse::decode)
        .exceptionally(failure -> {
          survey.failed(url, failure);
          return JoinResponse.NOT_LEADER;
        })
        .toCompletableFuture();
  }

  private void responded(List<JoinResponse> responses, Survey survey) {
    if (responses.stream().anyMatch(JoinResponse::isAdmitted)) {
      survey(); // The leader's description lists this member now.
      return;
    }
    Stream<String> refusals =
        responses.stream().map(JoinResponse::refusal).filter(refusal -> !refusal.isEmpty());
    Stream<String> manual =
        survey.running().values().stream()
            .filter(cluster -> cluster.joinMode() == JoinMode.MANUAL && cluster.attempt() == 0)
            .map(cluster -> JoinChecks.manual(MemberIds.text(cluster.memberId())));
    retry(
        Stream.concat(refusals, manual)
            .findFirst()
            .orElse(
                "no leader responds; start a majority of the members. "
                    + OUTDATED_CONTACTS
                    + ". If a majority has lost its data, an operator has to decide between"
                    + " restoring a backup and --force-new-cluster on a remaining member"),
        survey);
  }

  private void retry(String reason, Survey survey) {
    long now = environment.time().nanos();
    if (!reason.equals(lastReason) || now - quietUntilNanos >= 0) {
      lastReason = reason;
      quietUntilNanos = now + WARNING_INTERVAL_NANOS;
      environment
          .log()
          .warn(
              "this member cannot join its cluster yet, and keeps trying",
              field("reason", reason),
              field("unreachable", List.copyOf(survey.failures().values())));
    }
    var _ = environment.scheduler().after(electionNanos / 2, environment.lane(), this::survey);
  }

  /**
   * Runs {@code next} on the joiner's lane after {@code step} completes. The join fails if {@code
   * next} throws.
   */
  private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
    var _ =
        step.thenAcceptAsync(
                value -> {
                  if (!result.isDone()) {
                    next.accept(value);
                  }
                },
                environment.lane()::execute)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                result.completeExceptionally(StoreFutures.cause(failure));
              }
            });
  }

  private static Optional<Member> findAt(List<String> peerUrls, Membership membership) {
    return membership.members().stream()
        .filter(member -> PeerUrls.areSame(member.peerUrls(), peerUrls))
        .findFirst();
  }
}
