// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.distribution.config.ServerConfig.Origin;
import io.cairn.distribution.discovery.PeerUrlMatch;
import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.store.ApiVersion;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Determines the cluster ID and member ID for a member that has no data directory yet. A founder of
 * a new cluster derives its ids from the founders' addresses. A joining member asks the running
 * cluster.
 *
 * <p>Error messages use etcd's wording where etcd has an equivalent.
 */
final class Bootstrap {
  private static final long GUARD_SECONDS = 1;
  private static final long JOIN_SECONDS = 10;
  private static final List<String> ADVERTISED_BY_DEFAULT = List.of("http://localhost:2380");

  /** Asks the member at a peer URL about its cluster. */
  @FunctionalInterface
  interface Inquiry {
    /** Sends the request. The stage fails if no response arrives in time. */
    CompletionStage<Bytes> ask(String url, long timeoutNanos);
  }

  /**
   * The member's cluster ID and member ID.
   *
   * @param joinedMembers the members of the running cluster that this member joins; empty if this
   *     member creates a new cluster
   */
  record Outcome(long clusterId, long memberId, List<Member> joinedMembers) {}

  private final String name;
  private final Origin origin;
  private final Inquiry inquiry;
  private final PeerUrlMatch match;

  Bootstrap(String name, Origin origin, Inquiry inquiry, PeerUrlMatch.Resolver resolver) {
    this.name = name;
    this.origin = origin;
    this.inquiry = inquiry;
    this.match = new PeerUrlMatch(resolver);
  }

  /**
   * Determines the cluster ID and member ID. This may block while other members are queried.
   *
   * @throws StartException if the configuration contradicts itself or the cluster
   */
  Outcome decide() throws StartException {
    List<String> own = checkInitialCluster();
    return origin.joins() ? join(own) : found(own);
  }

  /**
   * The first log entries of a new cluster. The list is empty if {@code self} is not a founder of
   * the configured cluster, because a joining member must get its entries from the leader.
   */
  List<ConfigurationChange> firstEntries(MemberIdentity self) {
    Map<String, Long> ids = founders();
    Long own = ids.get(name);
    boolean founded =
        !origin.joins()
            && own != null
            && own == self.memberId()
            && MemberIds.ofCluster(List.copyOf(ids.values())) == self.clusterId();
    if (!founded) {
      return List.of();
    }
    return origin.initial().entrySet().stream()
        .map(member -> {
          long id = MemberIds.ofInitialMember(member.getValue(), origin.token());
          return MemberChange.ofInitialMember(id, member.getKey(), member.getValue()).encode();
        })
        .toList();
  }

  /** The peer URLs of this member, as the cluster would list them. */
  List<String> peerUrls() {
    return origin.initial().getOrDefault(name, origin.advertisedPeerUrls());
  }

  /** The configured peer URLs of the other members. */
  List<String> contacts() {
    return without(origin.initial().values().stream().flatMap(List::stream).toList(), peerUrls());
  }

  /**
   * Describes this member to the {@link Joiner}. This is used with {@code --auto-rejoin} when the
   * member has no data directory. The member may create a cluster only if it is configured as an
   * initial member of a new cluster.
   */
  Joiner.Candidate candidate() throws StartException {
    if (origin.joins() || !origin.initial().containsKey(name)) {
      return new Joiner.Candidate(
          peerUrls(), contacts(), 0, 0, Optional.empty(), origin.joins(), false);
    }
    Outcome ids = founderIds(checkInitialCluster());
    Joiner.Ids founder = new Joiner.Ids(ids.clusterId(), ids.memberId(), List.of());
    return new Joiner.Candidate(
        peerUrls(), contacts(), 0, ids.memberId(), Optional.of(founder), false, false);
  }

  private Map<String, Long> founders() {
    Map<String, Long> ids = new TreeMap<>();
    origin
        .initial()
        .forEach(
            (member, urls) -> ids.put(member, MemberIds.ofInitialMember(urls, origin.token())));
    return ids;
  }

  private List<String> checkInitialCluster() throws StartException {
    if (origin.initial().isEmpty()) {
      throw startError("initial cluster unset and no discovery endpoints found");
    }
    List<String> own = origin.initial().get(name);
    if (own == null) {
      throw startError(
          "couldn't find local name \"" + name + "\" in the initial cluster configuration");
    }
    Set<String> seen = new HashSet<>();
    for (List<String> urls : origin.initial().values()) {
      for (String url : urls) {
        if (!seen.add(url)) {
          throw startError("initial cluster " + shown() + " has duplicate url");
        }
      }
    }
    return own;
  }

  private Outcome found(List<String> own) throws StartException {
    Outcome ids = founderIds(own);
    refuseIfBootstrapped(ids.clusterId(), ids.memberId());
    return ids;
  }

  private Outcome founderIds(List<String> own) throws StartException {
    checkAdvertised(own);
    Map<String, Long> ids = founders();
    Long self = ids.get(name);
    if (self == null) {
      throw new IllegalStateException("expected this member to be one of the initial members");
    }
    return new Outcome(MemberIds.ofCluster(List.copyOf(ids.values())), self, List.of());
  }

  private void checkAdvertised(List<String> own) throws StartException {
    List<String> advertised = origin.advertisedPeerUrls();
    String given = named(own);
    boolean same;
    try {
      same = match.isSame(own, advertised);
    } catch (UnknownHostException e) {
      throw startError(
          "failed to resolve %s to match --initial-cluster=%s (%s)"
              .formatted(String.join(",", advertised), given, e.getMessage()));
    }
    if (same) {
      return;
    }
    List<String> missing = without(own, advertised);
    if (!missing.isEmpty()) {
      throw startError(
          "--initial-cluster has %s but missing from --initial-advertise-peer-urls=%s (%s)"
              .formatted(
                  named(missing), String.join(",", advertised), difference(advertised, own)));
    }
    throw startError(
        "--initial-advertise-peer-urls has %s but missing from --initial-cluster=%s"
            .formatted(String.join(",", without(advertised, own)), given));
  }

  private String named(List<String> urls) {
    return name + "=" + String.join("," + name + "=", urls);
  }

  private static String difference(List<String> advertised, List<String> own) {
    return advertised.size() == own.size()
        ? "resolved urls: %s != %s".formatted(quoted(advertised), quoted(own))
        : "len([%s]) != len([%s])".formatted(quoted(advertised), quoted(own));
  }

  private static String quoted(List<String> urls) {
    return urls.stream().map(url -> '"' + url + '"').collect(Collectors.joining(" "));
  }

  private static List<String> without(List<String> urls, Collection<String> others) {
    return urls.stream().filter(url -> !others.contains(url)).toList();
  }

  /**
   * Fails if a running member reports that this member has been started before. This check keeps a
   * member from voting twice after losing its directory. The check passes if no member responds,
   * because the whole cluster may be starting for the first time.
   */
  private void refuseIfBootstrapped(long clusterId, long self) throws StartException {
    for (Asked asked : askOthers(GUARD_SECONDS)) {
      ClusterDescription description = await(asked, GUARD_SECONDS).description();
      if (description == null || description.clusterId() != clusterId) {
        continue;
      }
      Member known = description.membership().findMember(self).orElse(null);
      if (known != null && !known.clientUrls().isEmpty()) {
        throw new StartException(
            "member " + MemberIds.text(self) + " has already been bootstrapped",
            List.of(
                "if its data directory is lost, remove the member and add it again, or use"
                    + " --auto-rejoin"));
      }
      if (description.membership().isRemoved(self)) {
        throw new StartException(
            "member " + MemberIds.text(self) + " has been permanently removed from the cluster");
      }
    }
  }

  /**
   * Joins a running cluster. Some members may not have learned of the new member yet, so their
   * description of the cluster may be outdated. The descriptions are tried in turn until the join
   * succeeds.
   */
  private Outcome join(List<String> own) throws StartException {
    StartException refusal = null;
    List<String> silent = new ArrayList<>();
    for (Asked asked : askOthers(JOIN_SECONDS)) {
      Response response = await(asked, JOIN_SECONDS);
      if (response.description() == null) {
        silent.add("could not get cluster response from " + asked.url() + ": " + response.why());
      } else {
        try {
          return join(own, response.description());
        } catch (StartException e) {
          refusal = e;
        }
      }
    }
    throw refusal != null
        ? refusal
        : new StartException(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from"
                + " the given URLs",
            silent);
  }

  private Outcome join(List<String> own, ClusterDescription cluster) throws StartException {
    List<Member> present = cluster.membership().members();
    if (present.size() != origin.initial().size()) {
      throw unmatched("member count is unequal");
    }
    Member self = null;
    for (Map.Entry<String, List<String>> configured : origin.initial().entrySet()) {
      Member member = matching(configured.getValue(), present);
      if (member == null) {
        throw unmatched(
            "PeerURLs: no match found for existing member (%s, %s); the cluster has %s"
                .formatted(configured.getKey(), configured.getValue(), shown(present)));
      }
      self = configured.getValue().equals(own) ? member : self;
    }
    if (self == null) {
      throw new IllegalStateException(
          "expected this member's URLs to match a member of the cluster");
    }
    String id = MemberIds.text(self.id());
    if (!self.name().isEmpty()) {
      throw new StartException(
          ("member %s has already been started with another data directory; remove it with"
                  + " 'etcdctl member remove %s', add it again, and start with an empty directory")
              .formatted(id, id));
    }
    if (minor(cluster.membership().clusterVersion()) > minor(ApiVersion.CLUSTER)
        || cluster.membership().level() > FeatureLevel.NEWEST) {
      throw new StartException("incompatible with current running cluster");
    }
    return new Outcome(cluster.clusterId(), self.id(), present);
  }

  private @Nullable Member matching(List<String> urls, List<Member> present) {
    return present.stream().filter(member -> match.belongTo(urls, member)).findFirst().orElse(null);
  }

  /** Converts a version to a number that sorts in the same order; 0 if there is no version. */
  private static int minor(String version) {
    String[] parts = version.split("\\.", -1);
    return parts.length < 2 ? 0 : 1000 * Integer.parseInt(parts[0]) + Integer.parseInt(parts[1]);
  }

  /** Requests a description of the cluster from each of the other members. */
  private List<Asked> askOthers(long seconds) {
    List<Asked> asked = new ArrayList<>();
    origin
        .initial()
        .forEach((member, urls) -> {
          if (!member.equals(name)) {
            urls.forEach(url -> asked.add(ask(url, TimeUnit.SECONDS.toNanos(seconds))));
          }
        });
    return asked;
  }

  /** A request in flight. */
  private record Asked(String url, CompletableFuture<Response> response) {}

  /**
   * The result of a request.
   *
   * @param description the response; null if there is none
   * @param why the reason why there is no response
   */
  private record Response(@Nullable ClusterDescription description, String why) {
    static Response of(ClusterDescription description) {
      return description.membership().members().isEmpty()
          ? new Response(null, "the member does not know its cluster yet")
          : new Response(description, "");
    }

    /** The result for a member that does not respond, or whose response cannot be decoded. */
    static Response without(Throwable failure) {
      Throwable first = failure;
      while (first.getCause() != null) {
        first = first.getCause();
      }
      return new Response(null, String.valueOf(first.getMessage()));
    }
  }

  private Asked ask(String url, long nanos) {
    return new Asked(
        url,
        inquiry
            .ask(url, nanos)
            .thenApply(ClusterDescription::decode)
            .thenApply(Response::of)
            .exceptionally(Response::without)
            .toCompletableFuture());
  }

  private static Response await(Asked asked, long seconds) throws StartException {
    try {
      return asked.response().get(2 * seconds, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return new Response(null, "the request timed out");
    } catch (ExecutionException e) {
      throw new IllegalStateException("a failed request was not converted to a result", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("the start was interrupted", e);
    }
  }

  private StartException unmatched(String why) {
    return startError("error validating peerURLs " + shown() + ": " + why);
  }

  private StartException startError(String message) {
    return new StartException(message, hints());
  }

  /**
   * Returns hints for the operator if an option appears to be missing or the member name is wrong.
   */
  private List<String> hints() {
    List<String> hints = new ArrayList<>();
    Map<String, List<String>> initial = origin.initial();
    List<String> advertised = origin.advertisedPeerUrls();
    if (initial.isEmpty() || initial.equals(Map.of(name, advertised))) {
      hints.add("forgot to set --initial-cluster?");
    } else if (!initial.containsKey(name)) {
      hints.add("--name must be one of the names in --initial-cluster: " + initial.keySet());
    }
    if (advertised.equals(ADVERTISED_BY_DEFAULT)) {
      hints.add("forgot to set --initial-advertise-peer-urls?");
    }
    return hints;
  }

  private String shown() {
    List<String> parts = new ArrayList<>();
    origin.initial().forEach((member, urls) -> urls.forEach(url -> parts.add(member + "=" + url)));
    return String.join(",", parts);
  }

  private static String shown(List<Member> members) {
    return members.stream()
        .map(member -> MemberIds.text(member.id()) + "=" + String.join(",", member.peerUrls()))
        .toList()
        .toString();
  }
}
