// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Member;
import io.cairn.virtualtime.VirtualLog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IgnoredFlagsWarningTest {
  private static final String OLD = "http://10.0.0.1:2380";
  private static final String NEW = "http://10.0.0.9:2380";
  private static final List<Member> MEMBERS =
      List.of(new Member(0xa1, "a", List.of(OLD), List.of(), false));

  @Test
  void movedMemberIsToldHowToUpdateItsAddress() {
    assertThat(warning(Map.of("a", List.of(NEW)), NEW, MEMBERS))
        .contains("--initial-advertise-peer-urls have no effect", "ignored=[a=" + NEW + "]")
        .contains("etcdctl member update a1 --peer-urls=" + NEW);
  }

  @Test
  void addressThatOnlyTheMemberItselfAdvertisesIsNamed() {
    assertThat(warning(Map.of("a", List.of(OLD)), NEW, MEMBERS))
        .contains("ignored=[a=" + NEW + "]", "etcdctl member update a1");
  }

  @Test
  void memberThatTheClusterDoesNotKnowIsNamed() {
    assertThat(warning(Map.of("a", List.of(OLD), "b", List.of(NEW)), OLD, MEMBERS))
        .contains("ignored=[b=" + NEW + "]", "etcdctl member add");
  }

  @Test
  void nothingIsSaidOfWhatIsTrueLeftOutOrNew() {
    String byDefault = "http://localhost:2380";

    assertThat(warning(Map.of("a", List.of(OLD)), OLD, MEMBERS)).isEmpty();
    assertThat(warning(Map.of("a", List.of(OLD)), "http://a.test:2380", MEMBERS)).isEmpty();
    assertThat(warning(Map.of("a", List.of(byDefault)), byDefault, MEMBERS)).isEmpty();
    assertThat(warning(Map.of("a", List.of(NEW)), NEW, List.of())).isEmpty();
  }

  private static String warning(
      Map<String, List<String>> initial, String advertised, List<Member> members) {
    StringBuilder written = new StringBuilder();
    EventLog log =
        new VirtualLog(event -> {
          written.append(event.message());
          event.fields().forEach(each -> written.append(" " + each.name() + "=" + each.value()));
        });
    IgnoredFlagsWarning.warn(
        new InitialCluster("a", initial, false, "t", List.of(advertised)),
        0xa1,
        members,
        new PeerUrlMatch(host -> host.equals("a.test") ? "10.0.0.1" : host),
        log);
    return written.toString();
  }
}
