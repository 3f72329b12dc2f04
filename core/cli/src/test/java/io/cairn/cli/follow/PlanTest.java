// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.remote.Endpoint;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Member;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlanTest {
  private static final List<String> FROM = List.of("b:2379", "a:2379");
  private static final Census SOURCE =
      new Census(
          "source",
          List.of(member(1, "a", false), member(2, "b", false), member(3, "c", true)),
          List.of(
              new Census.Serving("b:2379", 2, 1, false),
              new Census.Serving("a:2379", 1, 1, false)));

  @Test
  void votersKeepTheirMachinesWhateverTheOrder() throws Exception {
    assertThat(peers("a:12379", "b:12379"))
        .containsExactly("a=https://a:12380", "b=https://b:12380");
  }

  @Test
  void otherMachinesAreAssignedByPositionAndNoPortIsUsedTwice() throws Exception {
    assertThat(peers("x:1", "x:2")).containsExactly("a=https://x:3", "b=https://x:4");
  }

  @Test
  void furtherUrlsGetNewMembers() throws Exception {
    assertThat(peers("a:12379", "x:12379", "b:12379"))
        .containsExactly("a=https://a:12380", "b=https://b:12380", "m2=https://x:12380");
  }

  @Test
  void memberThatGetsPeersLeavesItsLoopbackAddress() throws Exception {
    var only =
        new Member(1, "a", List.of("http://localhost:2380"), List.of("http://a:2379"), false);
    var to = List.of(Endpoint.parse("a:12379", false), Endpoint.parse("b:12379", false));

    assertThat(Plan.of(new Census("source", List.of(only), List.of()), FROM, to).members())
        .map(member -> member.peer().toString())
        .containsExactly("http://a:12380", "http://b:12380");
  }

  @Test
  void tooFewUrlsAreRefused() {
    assertThatThrownBy(() -> peers("a:12379")).hasMessageContaining("[a, b]");
  }

  @Test
  void nameThatIsAPathIsRefused() {
    var source = new Census("source", List.of(member(1, "../a", false)), List.of());

    assertThatThrownBy(() -> Plan.of(source, FROM, List.of()))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("../a");
  }

  @Test
  void memberListensOnlyOnTheAddressOfItsName(@TempDir Path directory) throws Exception {
    Plan plan =
        Plan.of(
            SOURCE,
            FROM,
            List.of(Endpoint.parse("a:12379", false), Endpoint.parse("b:12379", false)));

    assertThatThrownBy(
            () -> plan.write(directory.resolve("plan"), _ -> InetAddress.getLoopbackAddress()))
        .hasMessageContaining("loopback");
    plan.write(
        directory.resolve("plan"),
        host -> InetAddress.ofLiteral(host.equals("a") ? "192.0.2.1" : "192.0.2.2"));

    assertThat(directory.resolve("plan/a/member"))
        .content()
        .contains("LISTEN_PEER_URLS=https://192.0.2.1:12380");
    assertThat(directory.resolve("plan/b/private"))
        .content()
        .contains("LISTEN_CLIENT_URLS=http://192.0.2.2:12379");
  }

  private static List<String> peers(String... to) throws ToolException {
    return Plan.of(SOURCE, FROM, Stream.of(to).map(url -> Endpoint.parse(url, false)).toList())
        .members()
        .stream()
        .map(member -> member.name() + "=" + member.peer())
        .toList();
  }

  private static Member member(long id, String name, boolean isLearner) {
    return new Member(
        id,
        name,
        List.of("https://" + name + ":2380"),
        List.of("http://" + name + ":2379"),
        isLearner);
  }
}
