// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.cairn.apiprotos.etcdserverpb.AuthDisableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserChangePasswordRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserDeleteRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveResponse;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.cairn.endtoend.EtcdRecording.Exchange;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cairn responds to random requests of different users as etcd 3.7 does. */
@Concurrent
@Tag("soak")
final class AccessDifferentialIT {
  private static final int REQUESTS = 4_000;

  @TempDir Path directory;

  @ParameterizedTest(name = "{1} tokens")
  @CsvSource({"1, simple", "2, jwt"})
  void responsesEqualThoseOfEtcd(long seed, String tokens) throws Exception {
    List<Call> calls = calls(new RandomAccess(seed));

    EtcdRecording.assertSameResponses(
        tokens,
        directory,
        client -> send(calls, new Server(client)),
        "--bcrypt-cost=4",
        "--unsafe-no-fsync",
        "--auth-token=" + (tokens.equals("jwt") ? signedTokens() : tokens));
  }

  private record Call(String caller, Message request) {}

  private static List<Exchange> send(List<Call> calls, Server server) {
    return calls.stream()
        .map(call -> new Exchange(call, server.answer(call.caller(), call.request())))
        .toList();
  }

  /** Configures signed tokens, which become outdated as soon as users or roles change. */
  private String signedTokens() throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "s".repeat(64));
    return "jwt,priv-key=" + secret + ",sign-method=HS256,ttl=1h";
  }

  private static List<Call> calls(RandomAccess random) {
    List<Call> calls = new ArrayList<>();
    calls.add(
        new Call("", AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build()));
    calls.add(
        new Call(
            "", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build()));
    calls.add(new Call("", AuthEnableRequest.getDefaultInstance()));
    while (calls.size() < REQUESTS) {
      if (random.chance(12)) {
        String user = random.user();
        AuthenticateRequest login =
            AuthenticateRequest.newBuilder().setName(user).setPassword(random.password()).build();
        calls.add(new Call(user, login));
      } else if (random.chance(30)) {
        calls.add(new Call(random.chance(85) ? "root" : random.user(), random.management()));
      } else {
        String caller = random.chance(4) ? "" : random.chance(3) ? "?" : random.user();
        calls.add(new Call(caller, random.use()));
      }
    }
    return calls;
  }

  /** A server, and the tokens that it has issued to each user. */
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
        String answer =
            TextFormat.printer().printToString(comparable(AccessCalls.call(session, request)));
        // These requests revoke signed tokens. Cairn refuses a revoked token in every request, but
        // etcd refuses it only in requests for keys.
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

  /** Strips the fields that differ between two servers: IDs, sizes and remaining TTLs. */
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
        comparable.setField(
            field, header.toBuilder().clearClusterId().clearMemberId().clearLeaderId().build());
      } else if (field.getName().equals("TTL") || field.getName().equals("members")) {
        comparable.clearField(field);
      }
    }
    return comparable.build();
  }
}
