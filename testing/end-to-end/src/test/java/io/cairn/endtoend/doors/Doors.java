// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.doors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.ClusterGrpc;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.v3electionpb.ElectionGrpc;
import io.cairn.apiprotos.v3lockpb.LockGrpc;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ports of one member, and the certificates that its recipe has made. The user {@code shop} has
 * a password and a certificate, and may use only the prefix {@code /shop/}.
 *
 * @param member a member's certificate, which shows that the peer port does respond
 */
record Doors(String clientPort, String peerPort, Path root, Path shop, Path member) {
  private static final Map<String, String> NO_HEADERS = Map.of();

  /** The key {@code secret} in Base64. It is attached to the lease 7. */
  private static final String KEY = "c2VjcmV0";

  /** The methods that any user may call. None returns keys, values or users. */
  private static final List<String> OF_ALL_USERS =
      List.of("Authenticate", "AuthStatus", "LeaseGrant", "MemberList", "Status");

  /** Each other method, its path in the gateway, and a request that oversteps the role. */
  private static final String FORBIDDEN =
      """
      Range                kv/range                        {'key':'KEY'}
      RangeStream          -                               {'key':'KEY'}
      Put                  kv/put                          {'key':'KEY'}
      DeleteRange          kv/deleterange                  {'key':'KEY'}
      Txn                  kv/txn                          {'compare':[{'key':'KEY'}]}
      Compact              kv/compaction                   {'revision':1}
      Watch                watch                           {'create_request':{'key':'KEY'}}
      LeaseRevoke          lease/revoke                    {'ID':7}
      LeaseKeepAlive       lease/keepalive                 {'ID':7}
      LeaseTimeToLive      lease/timetolive                {'ID':7,'keys':true}
      LeaseLeases          lease/leases                    {}
      Lock                 lock/lock                       {'name':'KEY','lease':8}
      Unlock               lock/unlock                     {'key':'KEY'}
      Campaign             election/campaign               {'name':'KEY','lease':8}
      Proclaim             election/proclaim               {'leader':{'name':'KEY','key':'KEY','rev':2}}
      Leader               election/leader                 {'name':'KEY'}
      Observe              election/observe                {'name':'KEY'}
      Resign               election/resign                 {'leader':{'name':'KEY','key':'KEY','rev':2}}
      MemberAdd            cluster/member/add              {'peerURLs':['https://127.0.0.1:1'],'isLearner':true}
      MemberRemove         cluster/member/remove           {'ID':1}
      MemberUpdate         cluster/member/update           {'ID':1,'peerURLs':['https://127.0.0.1:1']}
      MemberPromote        cluster/member/promote          {'ID':1}
      Alarm                maintenance/alarm               {'action':'ACTIVATE','alarm':'NOSPACE'}
      Defragment           maintenance/defragment          {}
      Hash                 maintenance/hash                {}
      HashKV               maintenance/hashkv              {}
      Snapshot             maintenance/snapshot            {}
      MoveLeader           maintenance/transfer-leadership {'targetID':1}
      Downgrade            maintenance/downgrade           {'action':'ENABLE','version':'3.6'}
      AuthEnable           auth/enable                     {}
      AuthDisable          auth/disable                    {}
      UserAdd              auth/user/add                   {'name':'other','password':'p'}
      UserGet              auth/user/get                   {'name':'root'}
      UserList             auth/user/list                  {}
      UserDelete           auth/user/delete                {'name':'root'}
      UserChangePassword   auth/user/changepw              {'name':'root','password':'p'}
      UserGrantRole        auth/user/grant                 {'user':'shop','role':'root'}
      UserRevokeRole       auth/user/revoke                {'name':'shop','role':'shop'}
      RoleAdd              auth/role/add                   {'name':'other'}
      RoleGet              auth/role/get                   {'role':'root'}
      RoleList             auth/role/list                  {}
      RoleDelete           auth/role/delete                {'role':'shop'}
      RoleGrantPermission  auth/role/grant                 {'name':'shop','perm':{'key':'KEY'}}
      RoleRevokePermission auth/role/revoke                {'role':'shop','key':'KEY'}
      """
          .replace("KEY", KEY);

  /** The questions of the console and of {@code cairnutl} that concern keys or other clients. */
  private static final List<String> QUESTIONS =
      Stream.of(
              "{'ask':'Top','seconds':60,'order':'REQUESTS','limit':5}",
              "{'ask':'Usage','range':{'key':'KEY','end':''},'depth':1,'limit':5}",
              "{'ask':'Undo','prefix':'KEY','only':'','except':'','namespace':'','deleted':'2','run':'','reverses':''}",
              "{'ask':'History','range':{'key':'KEY','end':''},'limit':5}")
          .map(question -> question.replace('\'', '"').replace("KEY", KEY))
          .toList();

  /** The HTTP routes outside the gateway. */
  private static final List<String> ROUTES =
      List.of(
          "GET /kv/secret",
          "PUT /kv/secret",
          "DELETE /kv/secret",
          "GET /kv?prefix=s",
          "GET /kv/secret?watch",
          "GET /console/api/counts?range=" + KEY + ",",
          "GET /console/api/sizes?range=" + KEY + ",",
          "PUT /config/local/log");

  private static final List<MethodDescriptor> METHODS =
      Stream.of(
              KVGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              LockGrpc.getServiceDescriptor(),
              ElectionGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor(),
              AuthGrpc.getServiceDescriptor())
          .map(service -> (ProtoServiceDescriptorSupplier) service.getSchemaDescriptor())
          .flatMap(schema -> schema.getServiceDescriptor().getMethods().stream())
          .toList();

  static MethodDescriptor describe(String method) {
    return METHODS.stream().filter(each -> each.getName().equals(method)).findAny().orElseThrow();
  }

  /** Stores the secret, creates the users as {@code auth.md} does, and enables authentication. */
  void confineShop() throws IOException {
    String steps =
        """
        LeaseGrant          {'ID':7,'TTL':3600}
        LeaseGrant          {'ID':8,'TTL':3600}
        Put                 {'key':'KEY','value':'aGlkZGVu','lease':7}
        UserAdd             {'name':'root','password':'first'}
        UserGrantRole       {'user':'root','role':'root'}
        UserAdd             {'name':'shop','password':'second'}
        RoleAdd             {'name':'shop'}
        RoleGrantPermission {'name':'shop','perm':{'permType':'READWRITE','key':'L3Nob3Av','range_end':'L3Nob3Aw'}}
        UserGrantRole       {'user':'shop','role':'shop'}
        AuthEnable          {}
        """;
    try (Visitor administrator = new Visitor(clientPort, Optional.of(root))) {
      for (String[] step : rows(steps.replace("KEY", KEY))) {
        assertThat(administrator.call(step[0], step[1], NO_HEADERS)).startsWith("OK");
      }
    }
  }

  /** Returns each door that has let {@code shop} through, with what happened there. */
  List<String> listOpen() throws Exception {
    List<String> open = new ArrayList<>();
    try (Visitor client = new Visitor(clientPort, Optional.of(shop))) {
      assertThat(client.call("Put", "{'key':'L3Nob3AvYQ=='}", NO_HEADERS)).startsWith("OK");
      String token = logIn(client);
      tryClientPort(client, NO_HEADERS, open);
      tryClientPort(client, Map.of("authorization", token), open);

      assertThat(peerOutcomes(Optional.of(member), NO_HEADERS))
          .noneMatch(outcome -> outcome.contains(Visitor.NO_CONNECTION));
      for (Optional<Path> certificate : List.of(Optional.of(shop), Optional.<Path>empty())) {
        peerOutcomes(certificate, Map.of("authorization", token)).stream()
            .filter(outcome -> !outcome.contains(Visitor.NO_CONNECTION))
            .forEach(open::add);
      }
    }
    return open;
  }

  private static String logIn(Visitor client) throws IOException {
    String login = client.call("Authenticate", "{'name':'shop','password':'second'}", NO_HEADERS);
    assertThat(login).startsWith("OK ");
    return JsonParser.parseString(login.substring(3)).getAsJsonObject().get("token").getAsString();
  }

  private static void tryClientPort(Visitor client, Map<String, String> headers, List<String> open)
      throws Exception {
    List<String> tried = new ArrayList<>(OF_ALL_USERS);
    List<String> outcomes = new ArrayList<>();
    for (String[] row : rows(FORBIDDEN)) {
      tried.add(row[0]);
      outcomes.add(row[0] + ": " + client.call(row[0], row[2], headers));
      if (!row[1].equals("-")) {
        outcomes.add(row[1] + ": " + client.send("POST", "/v3/" + row[1], row[2], headers));
      }
    }
    for (String[] route : rows(String.join("\n", ROUTES))) {
      String body = route[0].equals("PUT") ? "{'Level':'DEBUG'}" : "";
      outcomes.add(route[1] + ": " + client.send(route[0], route[1], body, headers));
    }
    for (String question : QUESTIONS) {
      String path = "/console/api/inspect?question=" + URLEncoder.encode(question, UTF_8);
      outcomes.add(question + ": " + client.send("POST", path, "", headers));
      outcomes.add(question + ": " + client.callRaw("cairn.Inspection/Inspect", question, headers));
    }
    assertThat(tried)
        .containsExactlyInAnyOrderElementsOf(
            METHODS.stream().map(MethodDescriptor::getName).toList());
    // Over HTTP, a certificate names no user.
    outcomes.stream()
        .filter(outcome -> !outcome.matches(".*(permission denied|user name is empty).*"))
        .forEach(open::add);
  }

  /** No call has a handshake, so even one that passes TLS changes nothing. */
  private List<String> peerOutcomes(Optional<Path> certificate, Map<String, String> headers)
      throws Exception {
    List<String> outcomes = new ArrayList<>();
    try (Visitor peer = new Visitor(peerPort, certificate)) {
      for (String method : List.of("Describe", "Join", "Consensus", "Snapshot", "Kernel")) {
        outcomes.add("peer " + method + ": " + peer.callRaw("cairn.Peer/" + method, "", headers));
      }
      outcomes.add(
          "call back: " + peer.callRaw("cairn.Peer/Kernel", "", Map.of("cairn-call-back", "made")));
      outcomes.add("peer /members: " + peer.send("GET", "/members", "", headers));
    }
    return outcomes;
  }

  private static List<String[]> rows(String table) {
    return table.lines().map(line -> line.split(" +", -1)).toList();
  }
}
