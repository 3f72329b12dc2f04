// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.authpb.UserAddOptions;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest;
import io.cairn.apiprotos.etcdserverpb.AuthDisableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthStatusRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserRevokeRoleRequest;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import java.util.List;
import java.util.Random;

/** Generates random requests for users, roles, keys and leases from a small set of names. */
@SuppressWarnings("AvoidValueSetter") // Numbers are drawn, not names.
final class RandomAccess {
  /** The users. The first is the administrator. */
  static final List<String> USERS = List.of("root", "ann", "bob", "cy", "nopw");

  private static final List<String> ROLES = List.of("r1", "r2", "r3", "root");
  private static final String KEYS = "abcdefg";
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final Random random;

  RandomAccess(long seed) {
    this.random = new Random(seed);
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /** Returns the name of a user, who may or may not exist. */
  String user() {
    return chance(5) ? "nobody" : pick(USERS.subList(chance(80) ? 1 : 0, USERS.size()));
  }

  String password() {
    return chance(90) ? "pw" : chance(50) ? "wrong" : "";
  }

  <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** Returns a request that changes or reads users or roles. */
  Message management() {
    return switch (random.nextInt(22)) {
      case 0 ->
          AuthUserAddRequest.newBuilder()
              .setName(chance(95) ? user() : "")
              .setPassword(chance(95) ? "pw" : "p".repeat(73))
              .build();
      case 1 ->
          AuthUserAddRequest.newBuilder()
              .setName("nopw")
              .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
              .build();
      case 2 -> AuthUserDeleteRequest.newBuilder().setName(user()).build();
      case 3 ->
          AuthUserChangePasswordRequest.newBuilder()
              .setName(pick(USERS.subList(1, USERS.size())))
              .setPassword(chance(95) ? "pw" : "")
              .build();
      case 4, 5, 6 -> AuthUserGrantRoleRequest.newBuilder().setUser(user()).setRole(role()).build();
      case 7 -> AuthUserRevokeRoleRequest.newBuilder().setName(user()).setRole(role()).build();
      case 8 -> AuthRoleAddRequest.newBuilder().setName(chance(95) ? role() : "").build();
      case 9 -> AuthRoleAddRequest.newBuilder().setName(role()).build();
      case 10 -> AuthRoleDeleteRequest.newBuilder().setRole(role()).build();
      case 11, 12, 13, 14 -> grantPermission();
      case 15 -> {
        ByteString key = key();
        yield AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role())
            .setKey(key)
            .setRangeEnd(grantedEnd(key))
            .build();
      }
      case 16 -> AuthUserGetRequest.newBuilder().setName(user()).build();
      case 17 -> AuthRoleGetRequest.newBuilder().setRole(role()).build();
      case 18 -> AuthUserListRequest.getDefaultInstance();
      case 19 -> AuthRoleListRequest.getDefaultInstance();
      case 20 -> AuthStatusRequest.getDefaultInstance();
      default ->
          chance(20)
              ? AuthDisableRequest.getDefaultInstance()
              : AuthEnableRequest.getDefaultInstance();
    };
  }

  private String role() {
    return chance(97) ? pick(ROLES.subList(0, chance(90) ? 3 : 4)) : "nothing";
  }

  private Message grantPermission() {
    AuthRoleGrantPermissionRequest.Builder grant =
        AuthRoleGrantPermissionRequest.newBuilder().setName(role());
    if (chance(97)) {
      ByteString key = chance(98) ? key() : ByteString.EMPTY;
      grant.setPerm(
          Permission.newBuilder()
              .setPermTypeValue(random.nextInt(3))
              .setKey(key)
              .setRangeEnd(chance(97) ? grantedEnd(key) : ByteString.copyFromUtf8("a")));
    }
    return grant.build();
  }

  /**
   * Returns a range end that depends only on the key. If several permissions start at the same key,
   * etcd fails to find the permission to replace.
   */
  private static ByteString grantedEnd(ByteString key) {
    if (key.isEmpty()) {
      return ByteString.EMPTY;
    }
    return switch ((key.byteAt(0) + key.size()) % 4) {
      case 0 -> ByteString.EMPTY;
      case 1 -> key.concat(ZERO);
      case 2 -> ByteString.copyFrom(new byte[] {(byte) (key.byteAt(0) + 2)});
      default ->
          key.byteAt(0) == 'g'
              ? ZERO
              : ByteString.copyFrom(new byte[] {(byte) (key.byteAt(0) + 1)});
    };
  }

  private ByteString key() {
    ByteString key = ByteString.copyFromUtf8("" + KEYS.charAt(random.nextInt(KEYS.length())));
    return chance(15) ? key.concat(ByteString.copyFromUtf8("x")) : key;
  }

  /**
   * Returns a range end for the key. Inverted ranges are avoided, because etcd and Cairn differ on
   * them.
   */
  private ByteString endFor(ByteString key) {
    ByteString end = key();
    boolean isVoid = ByteString.unsignedLexicographicalComparator().compare(end, key) <= 0;
    return isVoid || chance(30) ? ByteString.EMPTY : chance(10) ? ZERO : end;
  }

  /** A request about keys, leases or the cluster. */
  Message use() {
    return switch (random.nextInt(26)) {
      case 0, 1, 2, 3, 4 -> range();
      case 5, 6, 7, 8 -> put();
      case 9, 10 -> delete();
      case 11, 12, 13, 14 -> txn(0);
      case 15 -> LeaseGrantRequest.newBuilder().setID(lease()).setTTL(5000).build();
      case 16 -> LeaseRevokeRequest.newBuilder().setID(lease()).build();
      case 17, 18 -> LeaseTimeToLiveRequest.newBuilder().setID(lease()).setKeys(chance(70)).build();
      case 19 -> LeaseLeasesRequest.getDefaultInstance();
      case 20 -> MemberListRequest.newBuilder().setLinearizable(chance(50)).build();
      case 21 ->
          AlarmRequest.newBuilder().setActionValue(chance(60) ? 0 : 2).setAlarmValue(1).build();
      case 22 -> StatusRequest.getDefaultInstance();
      case 23, 24 -> {
        ByteString key = chance(90) ? key() : ByteString.EMPTY;
        yield WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(endFor(key)).build();
      }
      default ->
          chance(50)
              ? HashKVRequest.getDefaultInstance()
              : CompactionRequest.newBuilder().setRevision(random.nextInt(40)).build();
    };
  }

  private long lease() {
    return 1L + random.nextInt(3);
  }

  private RangeRequest range() {
    ByteString key = key();
    return RangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(endFor(key))
        .setSerializable(chance(30))
        .setKeysOnly(chance(10))
        .build();
  }

  private PutRequest put() {
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ByteString.copyFromUtf8("" + random.nextInt(100)))
        .setPrevKv(chance(30))
        .setLease(chance(30) ? lease() : 0)
        .build();
  }

  private DeleteRangeRequest delete() {
    ByteString key = key();
    return DeleteRangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(endFor(key))
        .setPrevKv(chance(30))
        .build();
  }

  private TxnRequest txn(int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      ByteString key = key();
      txn.addCompare(
          Compare.newBuilder()
              .setKey(key)
              .setRangeEnd(endFor(key))
              .setTarget(Compare.CompareTarget.VERSION)
              .setResult(Compare.CompareResult.GREATER)
              .setVersion(0));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addSuccess(operation(depth));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addFailure(operation(depth));
    }
    return txn.build();
  }

  private RequestOp operation(int depth) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    return switch (random.nextInt(depth < 2 ? 6 : 5)) {
      case 0, 1 -> operation.setRequestRange(range()).build();
      case 2, 3 -> operation.setRequestPut(put()).build();
      case 4 -> operation.setRequestDeleteRange(delete()).build();
      default -> operation.setRequestTxn(txn(depth + 1)).build();
    };
  }
}
