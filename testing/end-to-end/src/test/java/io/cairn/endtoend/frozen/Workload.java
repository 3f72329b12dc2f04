// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.frozen;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.authpb.UserAddOptions;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.DefragmentRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.endtoend.GrpcClient;

/** The writes that make up a frozen store. */
final class Workload {
  /** The password of {@code root} and {@code app}. */
  static final String PASSWORD = "secret";

  /** A lease that is never revoked. */
  static final long LEASE = 1;

  /** About thirty years. */
  private static final long TTL_SECONDS = 1_000_000_000;

  private Workload() {}

  /** Adds users and roles, and enables authentication. Only {@code app/} is open to {@code app}. */
  static void addAccounts(GrpcClient client) {
    var auth = client.auth();
    for (String name : new String[] {"root", "app"}) {
      var _ =
          auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
      var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    var noPassword = UserAddOptions.newBuilder().setNoPassword(true);
    var _ =
        auth.userAdd(
            AuthUserAddRequest.newBuilder().setName("robot").setOptions(noPassword).build());
    var permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(copyFromUtf8("app/"))
            .setRangeEnd(copyFromUtf8("app0"));
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(permission).build());
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  /** Writes the first keys, whose history is compacted later. */
  static void addBeginning(GrpcClient root) {
    grant(root, LEASE);
    change(root, 10);
  }

  /** Writes a history whose first part is compacted, and returns its last revision. */
  static long addHistory(GrpcClient root) {
    root.delete("ballast");
    long floor = change(root, 20);
    change(root, 30);
    compact(root, floor);
    return change(root, 40);
  }

  /** Writes a value of 1 MiB, and compacts the former one. */
  static void addBallast(GrpcClient root) {
    var ballast = request("ballast", 0).setValue(ByteString.copyFrom(new byte[1 << 20])).build();
    compact(root, root.kv().put(ballast).getHeader().getRevision());
  }

  /**
   * Makes the member's RocksDB write its files, and then makes a few changes. After a kill, that
   * member has these only in its log. Returns the revision.
   */
  static long addTail(GrpcClient root) {
    var _ = root.maintenance().defragment(DefragmentRequest.getDefaultInstance());
    grant(root, 2);
    var _ = root.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("late").build());
    root.delete("app/40/0");
    return put(root, "app/late", 2);
  }

  /** Returns the revision. */
  static long put(GrpcClient client, String key, long lease) {
    return client.kv().put(request(key, lease).build()).getHeader().getRevision();
  }

  /** Makes a change of each kind, with a lease and keys of its own, and returns the revision. */
  private static long change(GrpcClient root, int round) {
    String prefix = "app/" + round + "/";
    grant(root, round);
    put(root, prefix + "revoked", round);
    put(root, prefix + "leased", LEASE);
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 3; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(request(prefix + i, 0)));
    }
    var _ = root.kv().txn(txn.build());
    root.delete(prefix + "1");
    root.revoke(round);
    return put(root, "rewritten\0é", 0);
  }

  private static PutRequest.Builder request(String key, long lease) {
    return PutRequest.newBuilder()
        .setKey(copyFromUtf8(key))
        .setValue(copyFromUtf8("of " + key))
        .setLease(lease);
  }

  private static void grant(GrpcClient root, long id) {
    root.grant(id, TTL_SECONDS);
  }

  private static void compact(GrpcClient root, long revision) {
    root.compact(revision);
  }
}
