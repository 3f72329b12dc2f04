// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.frozen;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthStatusRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGetRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseStatus;
import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.WatchCall;
import java.util.ArrayList;
import java.util.List;

/** Describes all that a member shows of a store, as lines that releases can compare. */
final class Report {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final List<String> lines = new ArrayList<>();
  private final GrpcClient root;

  private Report(GrpcClient root) {
    this.root = root;
  }

  /** The revision, the hash, the keys, the history, the leases, the users and the roles. */
  static List<String> ofContent(GrpcClient root) throws Exception {
    Report report = new Report(root);
    report.addKeys();
    report.addLeases();
    report.addAccounts();
    return report.lines;
  }

  /** The content, the cluster's id, and its members without the client URLs of this run. */
  static List<String> of(GrpcClient root) throws Exception {
    Report report = new Report(root);
    report.lines.addAll(ofContent(root));
    report.addMembers();
    return report.lines;
  }

  private void addKeys() throws Exception {
    RangeRequest all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
    RangeResponse latest = root.kv().range(all);
    long revision = latest.getHeader().getRevision();
    HashKVResponse hash = root.maintenance().hashKV(HashKVRequest.getDefaultInstance());
    long floor = hash.getCompactRevision();
    lines.add("revision %d, compacted at %d, hash %08x".formatted(revision, floor, hash.getHash()));
    root.kv()
        .range(all.toBuilder().setRevision(floor).build())
        .getKvsList()
        .forEach(key -> add("oldest", key));
    addEvents(floor + 1, revision);
    latest.getKvsList().forEach(key -> add("latest", key));
  }

  private void addEvents(long first, long last) throws Exception {
    var request = WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
    try (WatchCall watch = new WatchCall(root, request.setStartRevision(first).build())) {
      for (long seen = 0; seen < last; ) {
        for (var event : watch.next(Site.PATIENCE).orElseThrow().getEventsList()) {
          add("event", event);
          seen = event.getKv().getModRevision();
        }
      }
    }
  }

  private void addLeases() {
    var leases = root.lease().leaseLeases(LeaseLeasesRequest.getDefaultInstance());
    for (long id : leases.getLeasesList().stream().map(LeaseStatus::getID).sorted().toList()) {
      var lease = root.timeToLive(id);
      var keys = lease.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList();
      lines.add("lease %d of %d s with %s".formatted(id, lease.getGrantedTTL(), keys));
    }
  }

  private void addAccounts() {
    var auth = root.auth();
    var status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
    add("auth", status.toBuilder().clearHeader().build());
    for (String name : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      var user = auth.userGet(AuthUserGetRequest.newBuilder().setName(name).build());
      lines.add("user " + name + " " + user.getRolesList());
    }
    for (String name : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      var role = auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build());
      add("role " + name, role.toBuilder().clearHeader().build());
    }
  }

  private void addMembers() {
    var list =
        root.cluster().memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    lines.add("cluster %x".formatted(list.getHeader().getClusterId()));
    for (Member member : list.getMembersList()) {
      add("member", member.toBuilder().clearClientURLs().build());
    }
  }

  private void add(String kind, Message message) {
    String text = TextFormat.printer().emittingSingleLine(true).printToString(message);
    lines.add((kind + " " + text).strip());
  }
}
