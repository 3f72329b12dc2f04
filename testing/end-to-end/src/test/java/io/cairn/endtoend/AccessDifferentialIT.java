// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AuthDisableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveResponse;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same requests, sent to etcd and to Cairn as different users, get the same answers. Needs etcd
 * 3.7: older releases leave out some of the checks.
 */
final class AccessDifferentialIT {
  private static final int REQUESTS = Integer.getInteger("cairn.requests", 4_000);
  private static final String CHEAP_HASHES = "--bcrypt-cost=4";
  private static final String NO_SYNC = "--unsafe-no-fsync";

  @TempDir Path folder;

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void sameRequestsOfSameUsersGetSameAnswers(long seed) throws Exception {
    String tokens = seed % 2 == 0 ? "simple" : signedTokens();
    try (ServerProcess etcd =
            ServerProcess.start(
                ServerProcess.Kind.ETCD,
                folder.resolve("etcd"),
                CHEAP_HASHES,
                NO_SYNC,
                "--auth-token",
                tokens);
        ServerProcess cairn =
            ServerProcess.start(
                ServerProcess.Kind.CAIRN,
                folder.resolve("cairn"),
                CHEAP_HASHES,
                NO_SYNC,
                "--auth-token",
                tokens);
        GrpcClient theirs = new GrpcClient(etcd.port());
        GrpcClient ours = new GrpcClient(cairn.port())) {
      StatusResponse status = theirs.maintenance().status(StatusRequest.getDefaultInstance());
      assumeThat(status.getVersion()).as("the version of etcd").startsWith("3.7.");

      compare(new RandomAccess(seed), new Server(theirs), new Server(ours));
    }
  }

  /** Tokens that are outdated as soon as users or roles change. */
  private String signedTokens() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(64));
    return "jwt,priv-key=" + secret + ",sign-method=HS256,ttl=1h";
  }

  private static void compare(RandomAccess random, Server theirs, Server ours) {
    same(
        0,
        "",
        AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build(),
        theirs,
        ours);
    same(
        0,
        "",
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build(),
        theirs,
        ours);
    same(0, "", AuthEnableRequest.getDefaultInstance(), theirs, ours);
    for (int i = 1; i <= REQUESTS; i++) {
      if (random.chance(12)) {
        String user = random.user();
        AuthenticateRequest login =
            AuthenticateRequest.newBuilder().setName(user).setPassword(random.password()).build();
        same(i, user, login, theirs, ours);
      } else if (random.chance(30)) {
        same(i, random.chance(85) ? "root" : random.user(), random.management(), theirs, ours);
      } else {
        String caller = random.chance(4) ? "" : random.chance(3) ? "?" : random.user();
        same(i, caller, random.use(), theirs, ours);
      }
    }
  }

  private static void same(int number, String caller, Message request, Server theirs, Server ours) {
    String expected = theirs.answer(caller, request);
    String actual = ours.answer(caller, request);
    assertThat(actual)
        .as(
            "answer %d, to '%s': %s %s",
            number, caller, request.getClass().getSimpleName(), request)
        .isEqualTo(expected);
  }

  /** One of the two, and the tokens that users have got there. */
  private static final class Server {
    private final GrpcClient client;
    private final Map<String, GrpcClient> sessions = new TreeMap<>();

    Server(GrpcClient client) {
      this.client = client;
      sessions.put("", client);
      sessions.put("?", client.as("abcdefghijklmnop.7"));
    }

    String answer(String caller, Message request) {
      try {
        if (request instanceof AuthenticateRequest login) {
          sessions.put(caller, client.as(client.auth().authenticate(login).getToken()));
          return "a token";
        }
        GrpcClient session = sessions.get(caller);
        if (session == null) {
          session = client.as(login(caller));
          sessions.put(caller, session);
        }
        String answer = comparable(AccessCalls.call(session, request)).toString();
        // Cairn refuses the signed tokens that these requests revoke. etcd does so only for keys.
        switch (request) {
          case AuthUserDeleteRequest deleted -> sessions.remove(deleted.getName());
          case AuthUserChangePasswordRequest changed -> sessions.remove(changed.getName());
          case AuthDisableRequest _ -> sessions.keySet().retainAll(List.of("", "?"));
          default -> {
            // All tokens stay valid.
          }
        }
        return answer;
      } catch (StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        boolean isOutdated =
            code == Status.Code.UNAUTHENTICATED
                || String.valueOf(e.getStatus().getDescription()).endsWith("is old");
        if (isOutdated && !caller.equals("?")) {
          sessions.remove(caller);
        }
        if (String.valueOf(e.getStatus().getDescription()).endsWith("for no password user")) {
          // Cairn does not reveal that the user exists.
          return "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password";
        }
        return code + " " + e.getStatus().getDescription();
      }
    }

    private String login(String user) {
      return client
          .auth()
          .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword("pw").build())
          .getToken();
    }
  }

  /** The answer without what differs between two servers: ids, sizes and the time that is left. */
  private static Message comparable(Message answer) {
    if (answer instanceof StatusResponse) {
      return StatusResponse.getDefaultInstance();
    }
    if (answer instanceof LeaseTimeToLiveResponse lease && lease.getKeysCount() > 1) {
      // etcd lists the keys in any order.
      List<ByteString> keys =
          lease.getKeysList().stream()
              .sorted(ByteString.unsignedLexicographicalComparator())
              .toList();
      return withoutIdentity(lease.toBuilder().clearKeys().addAllKeys(keys).build());
    }
    return withoutIdentity(answer);
  }

  private static Message withoutIdentity(Message answer) {
    Message.Builder comparable = answer.toBuilder();
    for (FieldDescriptor field : answer.getDescriptorForType().getFields()) {
      if (field.getName().equals("header")) {
        ResponseHeader header = (ResponseHeader) answer.getField(field);
        comparable.setField(field, header.toBuilder().clearClusterId().clearMemberId().build());
      } else if (field.getName().equals("TTL") || field.getName().equals("members")) {
        comparable.clearField(field);
      }
    }
    return comparable.build();
  }
}
