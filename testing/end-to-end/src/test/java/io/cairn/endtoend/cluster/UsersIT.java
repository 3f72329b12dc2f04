// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Etcdctl;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Manages users and roles with etcdctl, from adding the first user to disabling authentication. */
@Tag("soak")
final class UsersIT {
  @TempDir Path folder;

  /** Sends commands to the members in round-robin order, so most commands reach followers. */
  private static final class Session {
    private final List<Etcdctl> members;
    private int next;

    Session(Cluster cluster) {
      members = cluster.endpoints().stream().map(Etcdctl::new).toList();
    }

    String ok(String... arguments) throws Exception {
      return members.get(next++ % members.size()).ok(arguments);
    }

    String refused(String... arguments) throws Exception {
      var outcome = members.get(next++ % members.size()).run("", arguments);
      assertThat(outcome.exitCode()).as(outcome.output()).isNotZero();
      return outcome.output();
    }
  }

  @Test
  void etcdctlManagesUsersThroughAnyMember() throws Exception {
    int size = 3;
    try (Cluster cluster = Cluster.prepare("users", size, folder)) {
      cluster.members().forEach(member -> member.flags("--bcrypt-cost", "4"));
      cluster.start();
      Session session = new Session(cluster);
      session.ok("user", "add", "root:pw");
      session.ok("user", "add", "shop:first");
      session.ok("role", "add", "shop");
      session.ok("role", "grant-permission", "shop", "readwrite", "--prefix", "/shop/");
      session.ok("user", "grant-role", "shop", "shop");
      session.ok("user", "grant-role", "root", "root");
      assertThat(session.ok("auth", "enable")).contains("Authentication Enabled");

      for (int i = 0; i < size; i++) {
        assertThat(session.ok("--user", "shop:first", "put", "/shop/a", "" + i)).isEqualTo("OK\n");
        assertThat(session.refused("--user", "shop:first", "get", "/other"))
            .contains("etcdserver: permission denied");
        assertThat(session.refused("get", "/shop/a")).contains("etcdserver: user name is empty");
        assertThat(session.refused("--user", "shop:first", "user", "list"))
            .contains("etcdserver: permission denied");
      }
      assertThat(session.ok("--user", "root:pw", "user", "list")).isEqualTo("root\nshop\n");
      assertThat(session.ok("--user", "root:pw", "role", "get", "shop")).contains("/shop/");

      session.ok("--user", "root:pw", "user", "revoke-role", "shop", "shop");
      assertThat(session.refused("--user", "shop:first", "get", "/shop/a"))
          .contains("etcdserver: permission denied");
      session.ok("--user", "root:pw", "user", "delete", "shop");
      assertThat(session.refused("--user", "shop:first", "get", "/shop/a"))
          .contains("etcdserver: authentication failed, invalid user ID or password");
      session.ok("--user", "root:pw", "role", "delete", "shop");
      session.ok("--user", "root:pw", "auth", "disable");
      assertThat(session.ok("get", "/shop/a")).isEqualTo("/shop/a\n" + (size - 1) + "\n");
    }
  }
}
