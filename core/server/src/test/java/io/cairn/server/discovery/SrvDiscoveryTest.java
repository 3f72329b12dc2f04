// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.member.InitialCluster;
import io.cairn.member.PeerUrlMatch;
import java.net.URL;
import java.util.List;
import java.util.Map;
import javax.naming.NameNotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class SrvDiscoveryTest {
  private static final String POD = "search shop.svc.local svc.local\noptions ndots:5\n";
  private static final String URL = "http://127.0.0.1:2380";

  record Row(String configuration, String host, String name, List<String> tried) {}

  static final List<Row> ROWS =
      List.of(
          new Row("", "vm", "a.b", List.of("a.b")),
          new Row("", "vm.corp.test", "a.b", List.of("a.b", "a.b.corp.test")),
          new Row(POD, "vm.x", "a.b", List.of("a.b.shop.svc.local", "a.b.svc.local", "a.b")),
          new Row(POD, "vm", "a.b.", List.of("a.b")),
          new Row("search x\n# search y\ndomain\tz.\r\n", "vm", "a.b", List.of("a.b", "a.b.z")),
          new Row("search .\noptions edns0 ndots:x\n", "vm.x", "a.b", List.of("a.b")),
          new Row("search x\noptions edns0 ndots:2\n", "vm", "a.b.c", List.of("a.b.c", "a.b.c.x")));

  @ParameterizedTest
  @FieldSource("ROWS")
  void namesAreCompletedAsTheResolverDoes(Row row) {
    assertThat(SearchList.parse(row.configuration(), row.host()).candidates(row.name()))
        .isEqualTo(row.tried());
  }

  @Test
  void firstNameOfTheSearchListWithRecordsCounts() {
    assertThat(find("etcd", "t").initial()).containsOnlyKeys(URL);
  }

  @Test
  void failureNamesAllThatWasTried() {
    assertThatThrownBy(() -> find("other", "t"))
        .hasMessageContainingAll(
            "_etcd-server-ssl._tcp.other.shop.svc.local: no such host",
            "_etcd-server._tcp.other: no such host");
  }

  @Test
  void tokenDistinguishesClusters() {
    assertThat(find("etcd", "second").token()).isEqualTo("second");
    assertThat(find("etcd", "etcd-cluster").token()).as("as in 0.1.0").isEqualTo("etcd");
  }

  private static InitialCluster find(String domain, String token) {
    SrvDiscovery.Lookup lookup =
        name ->
            switch (name) {
              case "_etcd-server._tcp.etcd.shop.svc.local" -> List.of();
              case "_etcd-server._tcp.etcd.svc.local" -> List.of("0 0 2380 127.0.0.1.");
              case "_etcd-server._tcp.etcd" -> List.of("0 0 2381 127.0.0.1.");
              default -> throw new NameNotFoundException(name);
            };
    var dns = new Discovery.Dns(domain, "");
    return new SrvDiscovery(SearchList.parse(POD, "pod"), lookup)
        .find(
            new InitialCluster("m", Map.of(), false, token, List.of(URL)),
            dns,
            new PeerUrlMatch(FounderDiscovery.DNS));
  }
}
