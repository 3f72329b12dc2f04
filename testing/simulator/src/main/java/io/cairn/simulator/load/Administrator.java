// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.history.Users;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates users and roles and enables authentication. From then on it grants and revokes roles and
 * permissions, changes passwords, and occasionally disables authentication for a while.
 *
 * <p>The administrator does not wait for responses. It tolerates lost requests, and the store
 * refuses duplicate requests.
 */
@OnLane("simulation")
public final class Administrator {
  private static final List<String> ROLES = List.of("r1", "r2", "r3");

  /**
   * Adjacent ranges that together cover the prefix "k", so that a user can lose access to part of
   * the prefix.
   */
  private static final List<KeyRange> PARTS =
      List.of(range("k", "kb"), range("kb", "kd"), range("kd", "l"));

  private static final int SETUP_MILLIS = 30;
  private static final int CHANGES_PER_RUN = 60;
  private static final long MILLI = 1_000_000;

  private final SimulatedCluster cluster;
  private final Rng rng;
  private final int users;
  private final long changeMillis;
  private final List<AuthRequest> setup = new ArrayList<>();
  private int nextOfSetup;
  private boolean enabled;
  private boolean stopped;

  /**
   * Creates an administrator without starting it.
   *
   * @param users how many clients act as users, numbered from 1
   * @param runMillis the duration of the fault phase
   */
  public Administrator(SimulatedCluster cluster, Rng rng, int users, long runMillis) {
    this.cluster = cluster;
    this.rng = rng;
    this.users = users;
    this.changeMillis = Math.max(1, runMillis / CHANGES_PER_RUN);
    add(Users.ROOT);
    setup.add(new AuthRequest.UserGrantRole(Users.ROOT, Users.ROOT));
    for (String role : ROLES) {
      setup.add(new AuthRequest.RoleAdd(role));
      setup.add(grant(role));
    }
    for (KeyRange part : PARTS) {
      setup.add(
          new AuthRequest.RoleGrantPermission(
              ROLES.getFirst(), new Permission(Permission.Kind.READWRITE, part)));
    }
    for (int client = 1; client <= users; client++) {
      add(Users.of(client));
      setup.add(new AuthRequest.UserGrantRole(Users.of(client), role()));
    }
    setup.add(new AuthRequest.Enable());
  }

  private void add(String user) {
    setup.add(new AuthRequest.UserAdd(user, Credentials.passwordOf(user), false));
  }

  /** Starts changing users and roles. */
  public void start() {
    act();
  }

  /** Stops changing users and roles. */
  public void stop() {
    stopped = true;
  }

  private void act() {
    if (stopped) {
      return;
    }
    List<SimulatedMember> up =
        cluster.members().values().stream().filter(SimulatedMember::isUp).toList();
    if (!up.isEmpty()) {
      ask(
          up.get(rng.below(up.size())),
          enabled ? change() : setup.get(nextOfSetup++ % setup.size()));
    }
    long mean = enabled ? changeMillis : SETUP_MILLIS;
    long millis = Long.remainderUnsigned(rng.next(), 2 * mean);
    cluster.queue().after(millis * MILLI, "administrator acts", this::act);
  }

  private void ask(SimulatedMember member, AuthRequest request) {
    member.call(
        0,
        () -> {
          var _ =
              member
                  .kernel()
                  .auth()
                  .execute(Caller.LOCAL, request)
                  .whenComplete((result, _) -> {
                    if (result != null) {
                      cluster.reached().count("changes of users and roles");
                      enabled =
                          switch (request) {
                            case AuthRequest.Enable _ -> true;
                            case AuthRequest.Disable _ -> false;
                            default -> enabled;
                          };
                    }
                  });
        });
  }

  private AuthRequest change() {
    String user = Users.of(1 + rng.below(users));
    return switch (rng.below(24)) {
      case 0, 1, 2, 3, 4 -> grant(role());
      case 5, 6, 7 -> new AuthRequest.RoleRevokePermission(role(), range());
      case 8, 9, 10 -> new AuthRequest.UserGrantRole(user, role());
      case 11, 12, 13 -> new AuthRequest.UserRevokeRole(user, role());
      case 14 -> new AuthRequest.UserChangePassword(user, Credentials.passwordOf(user));
      case 15 -> new AuthRequest.RoleDelete(role());
      case 16, 17, 18 -> new AuthRequest.RoleAdd(role());
      case 19 -> new AuthRequest.UserDelete(user);
      case 20, 21, 22 -> new AuthRequest.UserAdd(user, Credentials.passwordOf(user), false);
      default -> new AuthRequest.Disable();
    };
  }

  private String role() {
    return ROLES.get(rng.below(ROLES.size()));
  }

  private AuthRequest grant(String role) {
    Permission.Kind kind =
        switch (rng.below(4)) {
          case 0 -> Permission.Kind.READ;
          case 1 -> Permission.Kind.WRITE;
          default -> Permission.Kind.READWRITE;
        };
    return new AuthRequest.RoleGrantPermission(
        role, new Permission(kind, rng.below(3) == 0 ? RandomKeys.range(rng) : range()));
  }

  /**
   * Picks a random key range from a small set, so that revocations often match an earlier grant.
   */
  private KeyRange range() {
    return switch (rng.below(10)) {
      case 0 -> KeyRange.ALL;
      case 1 -> KeyRange.prefix(Bytes.utf8("k"));
      case 2 -> KeyRange.prefix(Bytes.utf8("w"));
      case 3 -> range("ka", "kc");
      case 4 -> KeyRange.single(Bytes.utf8("ka"));
      case 5 -> KeyRange.from(Bytes.utf8("kc"));
      default -> PARTS.get(rng.below(PARTS.size()));
    };
  }

  private static KeyRange range(String key, String end) {
    return new KeyRange(Bytes.utf8(key), Bytes.utf8(end));
  }
}
