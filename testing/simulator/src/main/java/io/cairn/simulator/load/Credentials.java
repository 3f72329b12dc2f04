// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.history.Outcome;
import io.cairn.simulator.history.Users;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of a client. Half of the users have a certificate. The others log in to get a
 * token, and use that token with all members until a member refuses it.
 */
@OnLane("simulation")
public final class Credentials {
  /** The user's name; null for the process itself, which has all permissions. */
  private final @Nullable String user;

  private final boolean hasCertificate;
  private @Nullable String token;

  private Credentials(@Nullable String user, boolean hasCertificate) {
    this.user = user;
    this.hasCertificate = hasCertificate;
  }

  /** Credentials that bypass access control. */
  public static Credentials ofProcess() {
    return new Credentials(null, false);
  }

  /** Returns credentials with the root user's certificate. */
  public static Credentials ofRoot() {
    return new Credentials(Users.ROOT, true);
  }

  /** Returns credentials with the root user's password. */
  static Credentials ofRootsPassword() {
    return new Credentials(Users.ROOT, false);
  }

  /** Returns the credentials of the {@linkplain Users user} that is assigned to {@code client}. */
  public static Credentials ofUser(int client) {
    return new Credentials(Users.of(client), client % 2 == 0);
  }

  static String passwordOf(String user) {
    return "password of " + user;
  }

  /**
   * Creates the {@link Caller} for one request.
   *
   * @param triesOthers whether the client can use another member
   * @param executor continues the request once the member has verified the token
   */
  public Caller caller(
      boolean requireLeader,
      boolean triesOthers,
      Executor executor,
      AnswerRoom room,
      ClientState client) {
    return user == null
        ? Caller.LOCAL
        : new Caller(
            token,
            hasCertificate ? user : null,
            requireLeader,
            false,
            new SimulatedCall(executor, room, triesOthers, client));
  }

  /**
   * The user name under which the next request would run; empty if that request would be anonymous.
   */
  String user() {
    return lackToken() ? "" : Objects.requireNonNullElse(user, Users.ROOT);
  }

  private record SimulatedCall(
      Executor executor, AnswerRoom room, boolean triesOtherMembers, ClientState client)
      implements Caller.Call {
    @Override
    public boolean ended() {
      return client.hasEnded();
    }

    @Override
    public boolean isAbandoned() {
      return client.isAbandoned();
    }

    @Override
    public void onEnd(Runnable action) {
      client.onEnd(action);
    }
  }

  boolean isProcess() {
    return user == null;
  }

  boolean usesToken() {
    return user != null && !hasCertificate;
  }

  /** Whether the client still needs to log in. Its calls are anonymous until it has a token. */
  boolean lackToken() {
    return usesToken() && token == null;
  }

  /** Asks a member for a token. No token is issued while authentication is disabled. */
  void logIn(SimulatedCluster cluster, SimulatedMember member) {
    String name = Objects.requireNonNull(user);
    AuthRequest request = new AuthRequest.Authenticate(name, passwordOf(name));
    member.call(
        0,
        () -> {
          var _ =
              member
                  .kernel()
                  .auth()
                  .execute(
                      caller(false, false, Runnable::run, AnswerRoom.UNBOUNDED, new ClientState()),
                      request)
                  .whenComplete((result, _) -> {
                    if (result instanceof AuthResult.Token issued) {
                      cluster.reached().count("logins");
                      token = issued.token();
                    }
                  });
        });
  }

  /** Discards the token if a member has refused it. */
  void note(Outcome outcome) {
    if (outcome instanceof Outcome.No(Reason.InvalidAuthToken _)) {
      token = null;
    }
  }
}
