// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.internal.ApiVersion;
import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.Survey;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Determines the cluster ID and member ID for a member that has no data directory yet. A founder of
 * a new cluster derives its ids from the founders' addresses. A joining member asks the running
 * cluster.
 *
 * <p>Error messages use etcd's wording where etcd has an equivalent.
 */
public final class Bootstrap {
  private final String name;
  private final InitialCluster origin;
  private final Naming naming;
  private final PeerUrlMatch match;

  Bootstrap(InitialCluster origin, Naming naming) {
    this.name = origin.self();
    this.origin = origin;
    this.naming = naming;
    this.match = new PeerUrlMatch(naming);
  }

  /**
   * Returns the id of a founder without contacting its peers.
   *
   * @throws StartRefusal if the configuration contradicts itself
   */
  public static long founderId(InitialCluster origin, Naming naming) {
    return new Bootstrap(origin, naming).founderIds().memberId();
  }

  /**
   * The first log entries of a new cluster. The list is empty if {@code self} is not a founder of
   * the configured cluster, because a joining member must get its entries from the leader.
   */
  List<ConfigurationChange> firstEntries(MemberIdentity self) {
    boolean founded =
        !origin.joins()
            && origin.initial().containsKey(name)
            && idOf(peerUrls()) == self.memberId()
            && clusterId() == self.clusterId();
    if (!founded) {
      return List.of();
    }
    return origin.initial().entrySet().stream()
        .map(each ->
            MemberChange.ofInitialMember(idOf(each.getValue()), each.getKey(), each.getValue()))
        .map(MemberChange::encode)
        .toList();
  }

  List<String> peerUrls() {
    return origin.peerUrls();
  }

  /** Whether this member's name sorts first among the initial members. */
  boolean goesFirst() {
    return origin.initial().keySet().stream().allMatch(other -> name.compareTo(other) <= 0);
  }

  List<String> contacts() {
    return origin.contacts();
  }

  /**
   * Describes this member to the {@link Joiner}. This is used with {@code --auto-rejoin} when the
   * member has no data directory. The member may create a cluster only if it is configured as an
   * initial member of a new cluster.
   */
  Joiner.Candidate candidate() {
    if (origin.joins() || !origin.initial().containsKey(name)) {
      return new Joiner.Candidate(
          peerUrls(), contacts(), 0, 0, Optional.empty(), origin.joins(), false);
    }
    Joiner.Ids ids = founderIds();
    return new Joiner.Candidate(
        peerUrls(), contacts(), 0, ids.memberId(), Optional.of(ids), false, false);
  }

  private long idOf(List<String> peerUrls) {
    return naming.founderId(peerUrls, origin.token());
  }

  private long clusterId() {
    return naming.clusterId(origin.initial().values().stream().map(this::idOf).toList());
  }

  private List<String> checkInitialCluster() {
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

  private Joiner.Ids founderIds() {
    checkAdvertised(checkInitialCluster());
    return new Joiner.Ids(clusterId(), idOf(peerUrls()), List.of());
  }

  private void checkAdvertised(List<String> own) {
    List<String> advertised = origin.advertisedPeerUrls();
    String given = named(own);
    boolean same;
    try {
      same = match.isSame(own, advertised);
    } catch (IOException e) {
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

  /** Asks the other initial members. One that lists this member as added is enough for a join. */
  CompletableFuture<Survey> survey(PeerNetwork network, long timeoutNanos) {
    CompletableFuture<Survey> result = new CompletableFuture<>();
    var _ =
        Survey.of(
                network,
                contacts(),
                timeoutNanos,
                peer -> {
                  List<Member> members = peer.membership().members();
                  if (origin.joins()
                      && members.size() == origin.initial().size()
                      && members.stream()
                          .anyMatch(each ->
                              each.name().isEmpty() && each.peerUrls().equals(peerUrls()))) {
                    result.complete(new Survey(Map.of("", peer), Map.of()));
                  }
                })
            .thenAccept(result::complete);
    return result;
  }

  /**
   * Returns the ids under which a cluster lists this member as a founder that has never started,
   * unless the options found that cluster. A restore creates such a cluster.
   */
  Optional<Joiner.Ids> findAwaited(Survey survey) {
    Optional<Joiner.Ids> awaited = Optional.empty();
    for (ClusterDescription cluster : survey.running().values()) {
      List<Member> members = cluster.membership().members();
      Member self = matching(peerUrls(), members);
      if (self != null && !self.clientUrls().isEmpty()) {
        return Optional.empty();
      }
      if (self != null
          && !self.name().isEmpty()
          && (origin.joins()
              || (cluster.clusterId() != clusterId()
                  && naming.clusterId(members.stream().map(Member::id).toList()) == clusterId()))) {
        awaited = Optional.of(new Joiner.Ids(cluster.clusterId(), self.id(), members));
      }
    }
    return awaited;
  }

  /** Whether another cluster than the one of the options waits for this member to join it. */
  boolean isAdded(Survey survey) {
    return survey.running().values().stream()
        .filter(cluster -> cluster.clusterId() != clusterId())
        .map(cluster -> matching(peerUrls(), cluster.membership().members()))
        .anyMatch(self -> self != null && self.name().isEmpty());
  }

  /**
   * Returns the ids of a founder, unless a running member reports that it has been started before.
   * That keeps a member from voting twice after losing its directory. Silent members do not count,
   * because the whole cluster may be starting for the first time.
   */
  Joiner.Ids found(Survey survey) {
    Joiner.Ids ids = founderIds();
    long self = ids.memberId();
    for (ClusterDescription cluster : survey.running().values()) {
      // A restore changes the id of the cluster, but not those of its members.
      Member known = cluster.membership().findMember(self).orElse(null);
      if (known != null && !known.clientUrls().isEmpty()) {
        throw new StartRefusal(
            "member " + MemberIds.text(self) + " has already been bootstrapped",
            "if its data directory is lost, remove the member and add it again, or use"
                + " --auto-rejoin");
      }
      if (cluster.membership().isRemoved(self)) {
        throw new StartRefusal(
            "member " + MemberIds.text(self) + " has been permanently removed from the cluster",
            "to join it again, run 'etcdctl member add', and use the options that it prints");
      }
    }
    return ids;
  }

  /**
   * Returns the ids of a member that an operator has added. Some members may not have learned of it
   * yet, so their descriptions are tried in turn. Resolving host names may block.
   */
  Joiner.Ids join(Survey survey) {
    var _ = checkInitialCluster();
    StartRefusal refusal =
        new StartRefusal(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from"
                + " the given URLs"
                + (contacts().isEmpty()
                    ? "; set --initial-cluster to the value that 'etcdctl member add' has printed"
                    : "; start this member again when another has logged 'now serving peer"
                        + " traffic'"),
            contacts().stream()
                .map(url ->
                    "could not get cluster response from %s: %s"
                        .formatted(
                            url,
                            survey
                                .failures()
                                .getOrDefault(url, "it does not know its cluster yet")))
                .toList());
    for (ClusterDescription cluster : survey.running().values()) {
      try {
        return idsIn(cluster);
      } catch (StartRefusal e) {
        refusal = e;
      }
    }
    throw refusal;
  }

  private Joiner.Ids idsIn(ClusterDescription cluster) {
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
      self = configured.getKey().equals(name) ? member : self;
    }
    if (self == null) {
      throw new IllegalStateException(
          "expected this member's URLs to match a member of the cluster");
    }
    String id = MemberIds.text(self.id());
    if (!self.name().isEmpty()) {
      throw new StartRefusal(
          ("member %s has already been started with another data directory; remove it with"
                  + " 'etcdctl member remove %s', add it again, and start with an empty directory")
              .formatted(id, id));
    }
    if (minor(cluster.membership().clusterVersion()) > minor(ApiVersion.CLUSTER)
        || cluster.membership().level() > FeatureLevel.NEWEST) {
      throw new StartRefusal("incompatible with current running cluster");
    }
    return new Joiner.Ids(cluster.clusterId(), self.id(), present);
  }

  private @Nullable Member matching(List<String> urls, List<Member> present) {
    return present.stream().filter(member -> match.belongTo(urls, member)).findFirst().orElse(null);
  }

  /** Converts a version to a number that sorts in the same order; 0 if there is no version. */
  private static int minor(String version) {
    String[] parts = version.split("\\.", -1);
    return parts.length < 2 ? 0 : 1000 * Integer.parseInt(parts[0]) + Integer.parseInt(parts[1]);
  }

  private StartRefusal unmatched(String why) {
    return startError(
        ("error validating peerURLs %s: %s; set --initial-cluster to the members that 'etcdctl"
                + " member list' shows. If this member is not among them, run 'etcdctl member"
                + " add', which prints the value")
            .formatted(shown(), why));
  }

  private StartRefusal startError(String message) {
    return new StartRefusal(message, hints());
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
    if (origin.advertisesDefault()) {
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
