// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.list;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.cluster.Survey;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import java.lang.reflect.Proxy;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests the bootstrap flags. The expected IDs were computed by etcd for the same addresses. */
final class BootstrapTest {
  private static final String A = "http://127.0.0.1:2380";
  private static final String B = "http://127.0.0.2:2380";
  private static final String C = "http://127.0.0.3:2380";
  private static final long CLUSTER = 77;

  /** The responses of the listening members. */
  private final Map<String, Bytes> answers = new LinkedHashMap<>();

  private final Map<String, String> addresses = new TreeMap<>();
  private final List<String> silent = new ArrayList<>();
  private final List<String> asked = new ArrayList<>();

  @Test
  void onlyMemberHasTheIdsThatEtcdGivesIt() throws Exception {
    InitialCluster origin =
        founding(Map.of("default", List.of("http://localhost:2380")), "etcd-cluster");

    Joiner.Ids outcome = decide("default", origin);

    assertThat(Long.toHexString(outcome.memberId())).isEqualTo("8e9e05c52164694d");
    assertThat(Long.toHexString(outcome.clusterId())).isEqualTo("cdf818194e3a8c32");
    assertThat(asked).isEmpty();
  }

  @Test
  void foundersAgreeOnTheClusterAndDifferInThemselves() throws Exception {
    Map<String, List<String>> initial = Map.of("a", List.of(A), "b", List.of(B), "c", List.of(C));
    Joiner.Ids a = decide("a", founding(initial, "t", A));
    Joiner.Ids b = decide("b", founding(initial, "t", B));
    Joiner.Ids other = decide("a", founding(initial, "u", A));

    assertThat(a.clusterId()).isEqualTo(b.clusterId()).isNotEqualTo(other.clusterId());
    assertThat(a.memberId()).isNotEqualTo(b.memberId()).isNotEqualTo(other.memberId());
    assertThat(a.members()).isEmpty();
  }

  @Test
  void onlyFoundersLogBeginsWithMembers() throws Exception {
    Map<String, List<String>> initial = Map.of("a", List.of(A), "b", List.of(B));
    Bootstrap bootstrap = bootstrap("a", founding(initial, "t", A));
    Joiner.Ids outcome = bootstrap.found(survey(bootstrap));

    assertThat(bootstrap.firstEntries(identity(outcome.clusterId(), outcome.memberId())))
        .hasSize(2)
        .extracting(ConfigurationChange::member)
        .contains(outcome.memberId());
    assertThat(bootstrap.firstEntries(identity(CLUSTER, outcome.memberId()))).isEmpty();
    assertThat(bootstrap.firstEntries(identity(outcome.clusterId(), 5))).isEmpty();
    assertThat(
            bootstrap("a", joining(initial))
                .firstEntries(identity(outcome.clusterId(), outcome.memberId())))
        .isEmpty();
  }

  @Test
  void nameMatchesTheAddressThatItStandsFor() throws Exception {
    addresses.put("host-a", "127.0.0.1");
    addresses.put("127.0.0.1", "127.0.0.1");
    Map<String, List<String>> initial = Map.of("a", List.of("http://host-a:2380"));

    Joiner.Ids outcome = decide("a", founding(initial, "t", A));

    assertThat(outcome.memberId()).isNotZero();
  }

  record Mistake(String name, Map<String, List<String>> initial, String advertised, String says) {}

  static final List<Mistake> MISTAKES =
      List.of(
          new Mistake(
              "x",
              Map.of("a", List.of(A)),
              A,
              "couldn't find local name \"x\" in the initial cluster configuration"),
          new Mistake(
              "a",
              new TreeMap<>(Map.of("a", List.of(A), "b", List.of(A))),
              A,
              "initial cluster a=" + A + ",b=" + A + " has duplicate url"),
          new Mistake(
              "a",
              Map.of("a", List.of(A)),
              B,
              "--initial-cluster has a="
                  + A
                  + " but missing from --initial-advertise-peer-urls="
                  + B
                  + " (resolved urls: \""
                  + B
                  + "\" != \""
                  + A
                  + "\")"),
          new Mistake(
              "a",
              Map.of("a", List.of("http://nowhere:1")),
              A,
              "failed to resolve "
                  + A
                  + " to match --initial-cluster=a=http://nowhere:1 (nowhere has no address)"),
          new Mistake("a", Map.of(), A, "initial cluster unset and no discovery endpoints found"));

  @ParameterizedTest
  @FieldSource("MISTAKES")
  void mistakeIsNamed(Mistake mistake) {
    addresses.put("127.0.0.1", "127.0.0.1");
    addresses.put("127.0.0.2", "127.0.0.2");
    InitialCluster origin = founding(mistake.initial(), "t", mistake.advertised());

    assertThatThrownBy(() -> decide(mistake.name(), origin))
        .isInstanceOf(StartRefusal.class)
        .hasMessage(mistake.says());
  }

  @Test
  void hintsNameWhatWasLeftOut() {
    Map<String, List<String>> ab = Map.of("a", List.of(A), "b", List.of(B));

    assertThat(hints(founding(ab, "t", A)))
        .singleElement()
        .asString()
        .startsWith("--name must be one of the names in --initial-cluster: ");
    assertThat(hints(founding(Map.of(), "t", "http://localhost:2380")))
        .containsExactly(
            "forgot to set --initial-cluster?", "forgot to set --initial-advertise-peer-urls?");
  }

  private List<String> hints(InitialCluster origin) {
    return catchThrowableOfType(StartRefusal.class, () -> decide("c", origin)).hints();
  }

  @Test
  void advertisedUrlThatIsNotInTheClusterIsNamed() {
    addresses.put("127.0.0.1", "127.0.0.1");
    addresses.put("127.0.0.2", "127.0.0.2");
    InitialCluster origin =
        new InitialCluster("", Map.of("a", List.of(A)), false, "t", List.of(A, B));

    assertThatThrownBy(() -> decide("a", origin))
        .hasMessage(
            "--initial-advertise-peer-urls has "
                + B
                + " but missing from --initial-cluster=a="
                + A);
  }

  @Test
  void founderThatTheOthersKnowAlreadyIsRefused() throws Exception {
    Map<String, List<String>> initial = Map.of("a", List.of(A), "b", List.of(B), "c", List.of(C));
    Joiner.Ids first = decide("a", founding(initial, "t", A));
    Member started = new Member(first.memberId(), "a", List.of(A), List.of("http://c:1"), false);
    answers.put(C, describe(first.clusterId(), List.of(started), List.of()));

    assertThatThrownBy(() -> decide("a", founding(initial, "t", A)))
        .hasMessage(
            "member " + Long.toHexString(first.memberId()) + " has already been bootstrapped");
  }

  @Test
  void founderIsAwaitedOnlyByARestoredClusterThatHasNotSeenItRun() {
    Joiner.Ids own = decide("c", founding(abc(), "t", C));
    List<Member> unstarted =
        abc().entrySet().stream()
            .map(each ->
                new Member(
                    Naming.LITERAL.founderId(each.getValue(), "t"),
                    each.getKey(),
                    each.getValue(),
                    List.of(),
                    false))
            .toList();
    answers.put(A, describe(own.clusterId(), unstarted, List.of()));
    assertThat(findAwaited("c", founding(abc(), "t", C))).as("an ordinary founder").isEmpty();

    answers.put(A, describe(CLUSTER, unstarted, List.of()));
    assertThat(findAwaited("c", founding(abc(), "t", C)))
        .map(Joiner.Ids::clusterId)
        .contains(CLUSTER);
    assertThat(findAwaited("c", joining(abc()))).map(Joiner.Ids::memberId).contains(own.memberId());
    assertThat(findAwaited("c", founding(abc(), "u", C))).as("another token").isEmpty();

    answers.put(B, describe(CLUSTER, List.of(member(own.memberId(), "c", C)), List.of()));
    assertThat(findAwaited("c", joining(abc()))).isEmpty();
    assertThatThrownBy(() -> decide("c", founding(abc(), "t", C)))
        .hasMessageContaining("has already been bootstrapped");
  }

  @Test
  void founderThatWasRemovedMeanwhileIsRefused() throws Exception {
    Map<String, List<String>> initial = Map.of("a", List.of(A), "b", List.of(B));
    Joiner.Ids first = decide("a", founding(initial, "t", A));
    answers.put(
        B, describe(first.clusterId(), List.of(member(9, "b", B)), List.of(first.memberId())));

    assertThatThrownBy(() -> decide("a", founding(initial, "t", A)))
        .hasMessageContaining("has been permanently removed from the cluster");
  }

  @Test
  void joiningMemberTakesTheIdsFromTheCluster() throws Exception {
    Member self = member(-3, "", C);
    silent.add(A);
    answers.put(
        B, describe(CLUSTER, List.of(member(1, "a", A), member(2, "b", B), self), List.of()));

    Joiner.Ids outcome = decide("c", joining(abc()));

    assertThat(outcome.clusterId()).isEqualTo(CLUSTER);
    assertThat(outcome.memberId()).isEqualTo(-3);
    assertThat(outcome.members()).hasSize(3).contains(self);
    assertThat(asked).doesNotContain(C);
  }

  @Test
  void memberThatHasNotHeardOfTheJoiningOneIsPassedOver() throws Exception {
    answers.put(A, describe(CLUSTER, List.of(member(1, "a", A), member(2, "b", B)), List.of()));
    answers.put(
        B,
        describe(
            CLUSTER, List.of(member(1, "a", A), member(2, "b", B), member(3, "", C)), List.of()));

    assertThat(decide("c", joining(abc())).memberId()).isEqualTo(3);
  }

  @Test
  void clusterWithoutReachableMemberCannotBeJoined() {
    answers.put(A, Bytes.utf8("HTTP/1.1 400 Bad Request"));

    assertThatThrownBy(() -> decide("c", joining(abc())))
        .hasMessage(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from"
                + " the given URLs; start this member again when another has logged 'now serving"
                + " peer traffic'")
        .asInstanceOf(type(StartRefusal.class))
        .extracting(StartRefusal::hints, list(String.class))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("could not get cluster response from " + A),
            second ->
                assertThat(second)
                    .isEqualTo("could not get cluster response from " + B + ": no member at " + B));
  }

  @Test
  void clusterWithOtherMembersCannotBeJoined() {
    answers.put(A, describe(CLUSTER, List.of(member(1, "a", A), member(2, "b", B)), List.of()));
    assertThatThrownBy(() -> decide("c", joining(abc())))
        .hasMessageStartingWith(
            "error validating peerURLs a="
                + A
                + ",b="
                + B
                + ",c="
                + C
                + ": member count is unequal")
        .hasMessageContainingAll("--initial-cluster", "member add");

    answers.put(
        A,
        describe(
            CLUSTER,
            List.of(member(1, "a", A), member(2, "b", B), member(3, "", "http://127.0.0.4:1")),
            List.of()));
    assertThatThrownBy(() -> decide("c", joining(abc())))
        .hasMessageContaining("PeerURLs: no match found for existing member (c, [" + C + "])")
        .hasMessageContaining("3=http://127.0.0.4:1");
  }

  @Test
  void memberThatHasBeenStartedElsewhereIsRefusedWithTheCure() {
    answers.put(
        A,
        describe(
            CLUSTER,
            List.of(member(1, "a", A), member(2, "b", B), member(0xcafe, "c", C)),
            List.of()));

    assertThatThrownBy(() -> decide("c", joining(abc())))
        .hasMessageContainingAll("another data directory", "etcdctl member remove cafe");
  }

  @Test
  void clusterOfANewerVersionCannotBeJoined() {
    answers.put(
        A,
        new ClusterDescription(
                CLUSTER,
                1,
                new Membership(
                    List.of(member(1, "a", A), member(2, "b", B), member(3, "", C)),
                    List.of(),
                    "3.8.0",
                    ""))
            .encode());

    assertThatThrownBy(() -> decide("c", joining(abc())))
        .hasMessage("incompatible with current running cluster");
  }

  private static Map<String, List<String>> abc() {
    return new TreeMap<>(Map.of("a", List.of(A), "b", List.of(B), "c", List.of(C)));
  }

  private static Member member(long id, String name, String url) {
    List<String> clientUrls = name.isEmpty() ? List.of() : List.of("http://" + name + ":2379");
    return new Member(id, name, List.of(url), clientUrls, false);
  }

  private static Bytes describe(long cluster, List<Member> members, List<Long> removed) {
    return new ClusterDescription(cluster, 1, new Membership(members, removed, "3.7.0", ""))
        .encode();
  }

  private static MemberIdentity identity(long cluster, long member) {
    return new MemberIdentity("memory", cluster, member, 1, 1);
  }

  private static InitialCluster founding(
      Map<String, List<String>> initial, String token, String... advertised) {
    return new InitialCluster(
        "",
        initial,
        false,
        token,
        advertised.length == 0
            ? initial.values().stream().flatMap(List::stream).toList()
            : List.of(advertised));
  }

  private static InitialCluster joining(Map<String, List<String>> initial) {
    return new InitialCluster("", initial, true, "ignored", List.of(C));
  }

  private Joiner.Ids decide(String name, InitialCluster origin) {
    Bootstrap bootstrap = bootstrap(name, origin);
    Survey survey = survey(bootstrap);
    return origin.joins() ? bootstrap.join(survey) : bootstrap.found(survey);
  }

  private Optional<Joiner.Ids> findAwaited(String name, InitialCluster origin) {
    Bootstrap bootstrap = bootstrap(name, origin);
    return bootstrap.findAwaited(survey(bootstrap));
  }

  private Survey survey(Bootstrap bootstrap) {
    Object network =
        Proxy.newProxyInstance(
            PeerNetwork.class.getClassLoader(),
            new Class<?>[] {PeerNetwork.class},
            (_, _, arguments) -> ask((String) arguments[0]));
    return bootstrap.survey((PeerNetwork) network, 1).resultNow();
  }

  private CompletableFuture<Bytes> ask(String url) {
    asked.add(url);
    if (silent.contains(url)) {
      return new CompletableFuture<>();
    }
    Bytes answer = answers.get(url);
    return answer == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no member at " + url))
        : CompletableFuture.completedFuture(answer);
  }

  private Bootstrap bootstrap(String name, InitialCluster origin) {
    return new Bootstrap(
        new InitialCluster(
            name, origin.initial(), origin.joins(), origin.token(), origin.advertisedPeerUrls()),
        host -> {
          String address = addresses.get(host);
          if (address == null) {
            throw new UnknownHostException(host + " has no address");
          }
          return address;
        });
  }
}
