// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.Message;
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
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import java.io.IOException;
import java.time.Duration;

/** Calls the matching gRPC method for each request of {@link RandomAccess}. */
final class AccessCalls {
  private AccessCalls() {}

  private static Message firstResponse(GrpcClient client, WatchCreateRequest request) {
    try (WatchCall watch = new WatchCall(client, request)) {
      return watch.next(Duration.ofSeconds(60)).orElseThrow();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("no response to " + request, e);
    }
  }

  static Message call(GrpcClient client, Message request) {
    return switch (request) {
      case AuthUserAddRequest r -> client.auth().userAdd(r);
      case AuthUserDeleteRequest r -> client.auth().userDelete(r);
      case AuthUserChangePasswordRequest r -> client.auth().userChangePassword(r);
      case AuthUserGrantRoleRequest r -> client.auth().userGrantRole(r);
      case AuthUserRevokeRoleRequest r -> client.auth().userRevokeRole(r);
      case AuthUserGetRequest r -> client.auth().userGet(r);
      case AuthUserListRequest r -> client.auth().userList(r);
      case AuthRoleAddRequest r -> client.auth().roleAdd(r);
      case AuthRoleDeleteRequest r -> client.auth().roleDelete(r);
      case AuthRoleGrantPermissionRequest r -> client.auth().roleGrantPermission(r);
      case AuthRoleRevokePermissionRequest r -> client.auth().roleRevokePermission(r);
      case AuthRoleGetRequest r -> client.auth().roleGet(r);
      case AuthRoleListRequest r -> client.auth().roleList(r);
      case AuthStatusRequest r -> client.auth().authStatus(r);
      case AuthEnableRequest r -> client.auth().authEnable(r);
      case AuthDisableRequest r -> client.auth().authDisable(r);
      case RangeRequest r -> client.kv().range(r);
      case PutRequest r -> client.kv().put(r);
      case DeleteRangeRequest r -> client.kv().deleteRange(r);
      case TxnRequest r -> client.kv().txn(r);
      case CompactionRequest r -> client.kv().compact(r);
      case LeaseGrantRequest r -> client.lease().leaseGrant(r);
      case LeaseRevokeRequest r -> client.lease().leaseRevoke(r);
      case LeaseTimeToLiveRequest r -> client.lease().leaseTimeToLive(r);
      case LeaseLeasesRequest r -> client.lease().leaseLeases(r);
      case MemberListRequest r -> client.cluster().memberList(r);
      case AlarmRequest r -> client.maintenance().alarm(r);
      case StatusRequest r -> client.maintenance().status(r);
      case HashKVRequest r -> client.maintenance().hashKV(r);
      case WatchCreateRequest r -> firstResponse(client, r);
      default -> throw new IllegalArgumentException("no method for " + request.getClass());
    };
  }
}
