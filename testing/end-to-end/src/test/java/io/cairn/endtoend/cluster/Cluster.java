// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberAddRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.MemberPromoteRequest;
import io.cairn.apiprotos.etcdserverpb.MemberRemoveRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * A cluster whose members communicate only through links that a test can cut. Each member has its
 * own address (127.x.y.n), so that no other process takes its ports while the member is down.
 */
final class Cluster implements AutoCloseable {
  /** The timeout for operations that take a second or two on an idle machine. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The default in both Cairn and etcd. */
  static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private static final int IN_FLIGHT = 64;
  private static final long TRY_MILLIS_MAX = 2_000;
  private static final AtomicInteger CLUSTERS = new AtomicInteger();
  private static final ByteString PROBE = ByteString.copyFromUtf8("~probe");

  private final Path folder;
  private final Path logs;
  private final List<String> flags;
  private final List<ClusterMember> members = new CopyOnWriteArrayList<>();
  private final List<ClusterMember> everyone = new CopyOnWriteArrayList<>(); // Removed ones, too.
  private final PeerLinks links = new PeerLinks(this::membersByPid);
  private final String network;
  private int prepared;

  private Cluster(String label, Path folder, String... flags) throws IOException {
    this.folder = folder;
    this.logs = Path.of("target", "member-logs", label);
    this.flags = List.of(flags);
    long run = ProcessHandle.current().pid() * 31 + CLUSTERS.incrementAndGet();
    this.network = "127." + (1 + run / 250 % 250) + "." + run % 250 + ".";
    Files.createDirectories(logs);
    try (DirectoryStream<Path> old = Files.newDirectoryStream(logs)) {
      for (Path log : old) {
        Files.delete(log);
      }
    }
  }

  /** Returns the server implementation under test. */
  static ServerProcess.Kind kind() {
    return "etcd".equals(System.getProperty("cairn.server"))
        ? ServerProcess.Kind.ETCD
        : ServerProcess.Kind.CAIRN;
  }

  /**
   * Creates a cluster without starting its members.
   *
   * @param label the name of the log directory
   */
  static Cluster prepare(String label, int members, Path folder, String... flags)
      throws IOException {
    Cluster cluster = new Cluster(label, folder, flags);
    for (int i = 0; i < members; i++) {
      cluster.members.add(cluster.prepareMember());
    }
    String all = initialCluster(cluster.members);
    cluster.members.forEach(member -> member.cluster(all, false));
    return cluster;
  }

  /** Returns the value of {@code --initial-cluster}. */
  static String initialCluster(List<ClusterMember> founders) {
    return founders.stream()
        .map(member -> member.name() + "=" + member.peerUrl())
        .collect(Collectors.joining(","));
  }

  /** Creates and starts a cluster, and waits until it serves clients. */
  static Cluster start(String label, int members, Path folder, String... flags) throws Exception {
    Cluster cluster = prepare(label, members, folder, flags);
    try {
      cluster.start();
      return cluster;
    } catch (Exception | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts all members that are not running, and waits until they serve clients. */
  void start() throws Exception {
    List<ClusterMember> down =
        members.stream().filter(member -> !member.process().isRunning()).toList();
    for (ClusterMember member : down) {
      member.launch();
    }
    for (ClusterMember member : down) {
      member.process().awaitReady();
      member.client().reconnect();
    }
  }

  List<ClusterMember> members() {
    return List.copyOf(members);
  }

  PeerLinks links() {
    return links;
  }

  /** Returns a client for each voter, including voters that are down. */
  List<GrpcClient> clients() {
    return members.stream()
        .filter(member -> !member.isLearner())
        .map(ClusterMember::client)
        .toList();
  }

  /** Returns all members except the given one. */
  List<ClusterMember> without(ClusterMember one) {
    return members.stream().filter(member -> member != one).toList();
  }

  List<String> endpoints() {
    return members.stream().map(ClusterMember::endpoint).toList();
  }

  /** Waits until a majority of all members agrees on a leader, and returns that leader. */
  ClusterMember leader() throws Exception {
    return Eventually.find("a leader", PATIENCE, this::findLeader);
  }

  /** Returns the leader on which a majority currently agrees, if any. */
  Optional<ClusterMember> findLeader() {
    Map<Long, ClusterMember> byId = new LinkedHashMap<>();
    List<StatusResponse> seen = new ArrayList<>();
    for (ClusterMember member : members) {
      if (member.isUp()) {
        try {
          StatusResponse status = member.status();
          seen.add(status);
          byId.put(status.getHeader().getMemberId(), member);
        } catch (StatusRuntimeException e) {
          member.client().reconnect(); // Not there, or cut off.
        }
      }
    }
    long term = seen.stream().mapToLong(StatusResponse::getRaftTerm).max().orElse(0);
    for (Map.Entry<Long, ClusterMember> candidate : byId.entrySet()) {
      long followers =
          seen.stream()
              .filter(status ->
                  status.getLeader() == candidate.getKey() && status.getRaftTerm() == term)
              .count();
      if (followers * 2 > members.size()) {
        return Optional.of(candidate.getValue());
      }
    }
    return Optional.empty();
  }

  /** Returns any running member other than the leader. */
  ClusterMember follower() throws Exception {
    ClusterMember leader = leader();
    return without(leader).stream().filter(ClusterMember::isUp).findFirst().orElseThrow();
  }

  /**
   * Tries a write on each member in turn until it succeeds, and returns the revision. Each attempt
   * has a short timeout.
   */
  long write(Duration max, List<ClusterMember> through) throws Exception {
    AtomicInteger turn = new AtomicInteger();
    return Eventually.find(
        "a write that succeeds",
        max,
        () -> {
          ClusterMember member = through.get(turn.getAndIncrement() % through.size());
          member.client().reconnect();
          PutRequest request = PutRequest.newBuilder().setKey(PROBE).setValue(PROBE).build();
          return Optional.of(
              member.client().kv(TRY_MILLIS_MAX).put(request).getHeader().getRevision());
        });
  }

  /** Puts values of 500 bytes through one member, many at a time. */
  static void fill(ClusterMember through, int writes) throws Exception {
    ByteString value = ByteString.copyFromUtf8("x".repeat(500));
    Deque<Future<PutResponse>> waiting = new ArrayDeque<>();
    for (int i = 0; i < writes; i++) {
      ByteString key = ByteString.copyFromUtf8("fill/" + i % 1_000);
      PutRequest request = PutRequest.newBuilder().setKey(key).setValue(value).build();
      waiting.add(through.client().kvFuture().put(request));
      if (waiting.size() >= IN_FLIGHT) {
        var _ = waiting.remove().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
    }
    for (Future<PutResponse> last : waiting) {
      var _ = last.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** Waits until every member has applied everything that was written before. */
  void awaitAgreement() throws Exception {
    long revision = write(PATIENCE, members);
    for (ClusterMember member : members) {
      Eventually.holds(
          member + " has caught up",
          PATIENCE,
          () -> {
            member.client().reconnect();
            RangeRequest request =
                RangeRequest.newBuilder().setKey(PROBE).setSerializable(true).build();
            var answer = member.client().kv(TRY_MILLIS_MAX).range(request);
            return answer.getHeader().getRevision() >= revision;
          });
    }
  }

  /** Returns each member's history hash. All hashes are taken at the same, latest revision. */
  Map<String, Integer> hashes() throws Exception {
    awaitAgreement();
    long revision = write(PATIENCE, members);
    awaitAgreement();
    Map<String, Integer> hashes = new LinkedHashMap<>();
    for (ClusterMember member : members) {
      hashes.put(member.name(), member.client().hash(revision).getHash());
    }
    return hashes;
  }

  /** Adds a member to the cluster without starting the member. */
  ClusterMember add(boolean learner) throws Exception {
    ClusterMember added = prepareMember();
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs(added.peerUrl()).setIsLearner(learner).build();
    var answer =
        Eventually.find(
            "a member that can be added",
            PATIENCE,
            () -> Optional.of(leader().client().cluster().memberAdd(request)));
    // A member has no name until its first start, so an unnamed member must be the new one.
    added.cluster(
        answer.getMembersList().stream()
            .flatMap(member ->
                member.getPeerURLsList().stream()
                    .map(url ->
                        (member.getName().isEmpty() ? added.name() : member.getName()) + "=" + url))
            .collect(Collectors.joining(",")),
        true);
    added.learner(learner);
    members.add(added);
    return added;
  }

  /** Promotes a learner as soon as it has caught up. */
  void promote(ClusterMember learner) throws Exception {
    long id = learner.id();
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
    Eventually.find(
        learner + " can be promoted",
        PATIENCE,
        () -> Optional.of(leader().client().cluster().memberPromote(request)));
    // The leader applies the promotion first. The member refuses requests as a learner until it has
    // applied the promotion too.
    Eventually.find(
        learner + " knows that it votes",
        PATIENCE,
        () -> Optional.of(learner.status()).filter(status -> !status.getIsLearner()));
    learner.learner(false);
  }

  /** Removes a member from the cluster. The caller is responsible for the member's process. */
  void remove(ClusterMember member) throws Exception {
    long id =
        memberList().stream()
            .filter(listed -> listed.getPeerURLsList().contains(member.peerUrl()))
            .findFirst()
            .orElseThrow()
            .getID();
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    Eventually.find(
        member + " can be removed",
        PATIENCE,
        () -> Optional.of(leader().client().cluster().memberRemove(request)));
    members.remove(member);
  }

  /** Stops tracking members that are permanently lost. */
  void forget(List<ClusterMember> lost) {
    members.removeAll(lost);
  }

  /** Returns the member list as reported by one of the members. */
  List<Member> memberList() throws Exception {
    return leader()
        .client()
        .cluster()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  @Override
  public void close() throws IOException {
    everyone.forEach(ClusterMember::close);
    links.close();
  }

  /**
   * Creates a member with an address, but does not add it to the membership. Closing the cluster
   * closes this member too.
   */
  ClusterMember prepareMember() throws IOException {
    prepared++;
    InetAddress address = InetAddress.ofLiteral(network + prepared);
    ClusterMember member =
        ClusterMember.prepare(kind(), "m" + prepared, folder, logs, address, flags, links);
    everyone.add(member);
    return member;
  }

  private Map<Long, String> membersByPid() {
    return everyone.stream()
        .filter(member -> member.process().isRunning())
        .collect(Collectors.toMap(member -> member.process().pid(), ClusterMember::name));
  }
}
