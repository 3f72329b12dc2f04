// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.authpb.UserAddOptions;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups preserve users and roles, both from Cairn to etcd and from etcd to Cairn. */
@Concurrent
final class AccessBackupIT {
  private static final String CHEAP_HASHES = "--bcrypt-cost=4";

  @TempDir Path folder;

  @Test
  void etcdHasTheUsersOfCairn() throws Exception {
    Path backup = backup(ServerProcess.Kind.CAIRN);
    Path data = folder.resolve("etcd");

    run(etcdsTool(), "snapshot", "restore", backup.toString(), "--data-dir=" + data);

    assertUsersAreThere(ServerProcess.Kind.ETCD, data);
  }

  @Test
  void cairnHasTheUsersOfEtcd() throws Exception {
    Path backup = backup(ServerProcess.Kind.ETCD);
    Path data = folder.resolve("cairn");

    Cairnutl.ok("snapshot", "restore", backup.toString(), "--data-dir=" + data);

    assertUsersAreThere(ServerProcess.Kind.CAIRN, data);
  }

  /** Since version 3.6, etcd restores backups with a separate tool. */
  private static String etcdsTool() {
    boolean hasOwn =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(place -> Files.isExecutable(Path.of(place, "etcdutl")));
    return hasOwn ? "etcdutl" : "etcdctl";
  }

  private static void run(String... command) throws Exception {
    ServerProcess.run(
            null, Map.of("PATH", System.getenv("PATH"), "ETCDCTL_API", "3"), List.of(command))
        .ok();
  }

  /** Takes a backup of a server that has users, while logged in as one of those users. */
  private Path backup(ServerProcess.Kind kind) throws Exception {
    Path file = folder.resolve("backup.db");
    try (ServerProcess server = ServerProcess.start(kind, folder.resolve("source"), CHEAP_HASHES);
        GrpcClient client = new GrpcClient(server.port())) {
      addUsers(client.auth());
      client.login("ann", "hers").putZeros("/a/1", 0);
      var _ =
          new Etcdctl("127.0.0.1:" + server.port())
              .ok("--user", "root:pw", "snapshot", "save", file.toString());
    }
    return file;
  }

  private static void addUsers(AuthGrpc.AuthBlockingStub auth) {
    for (List<String> user : List.of(List.of("root", "pw"), List.of("ann", "hers"))) {
      var _ =
          auth.userAdd(
              AuthUserAddRequest.newBuilder()
                  .setName(user.getFirst())
                  .setPassword(user.getLast())
                  .build());
    }
    var _ =
        auth.userAdd(
            AuthUserAddRequest.newBuilder()
                .setName("machine")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("a").build());
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("empty").build());
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("a")
                .setPerm(
                    Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ByteString.copyFromUtf8("/a/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/a0")))
                .build());
    for (List<String> grant : List.of(List.of("root", "root"), List.of("ann", "a"))) {
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder()
                  .setUser(grant.getFirst())
                  .setRole(grant.getLast())
                  .build());
    }
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private void assertUsersAreThere(ServerProcess.Kind kind, Path data) throws Exception {
    try (ServerProcess server = ServerProcess.start(kind, "default", data, CHEAP_HASHES);
        GrpcClient client = new GrpcClient(server.port())) {
      assertThat(users(client.login("root", "pw").auth()))
          .containsExactly(
              "user ann [a]",
              "user machine []",
              "user root [root]",
              "role a [/a/ to /a0]",
              "role empty []");
      GrpcClient ann = client.login("ann", "hers");
      assertThat(ann.get("/a/1").getCount()).isEqualTo(1);
      assertThatThrownBy(() -> ann.get("/b")).hasMessageContaining("permission denied");
      assertThatThrownBy(() -> client.get("/a/1")).hasMessageContaining("user name is empty");
      assertThatThrownBy(() -> client.login("ann", "pw"))
          .hasMessageContaining("invalid user ID or password");
    }
  }

  private static List<String> users(AuthGrpc.AuthBlockingStub auth) {
    List<String> seen = new ArrayList<>();
    for (String user : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      var found = auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build());
      seen.add("user " + user + " " + found.getRolesList());
    }
    for (String role : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      var found = auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build());
      seen.add(
          "role "
              + role
              + " "
              + found.getPermList().stream()
                  .map(held ->
                      held.getKey().toStringUtf8() + " to " + held.getRangeEnd().toStringUtf8())
                  .toList());
    }
    return seen;
  }
}
