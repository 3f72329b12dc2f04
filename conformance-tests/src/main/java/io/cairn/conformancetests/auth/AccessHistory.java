// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import com.google.common.collect.Iterables;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies random commands of every kind to a few users and roles, and checks the rules after each.
 */
final class AccessHistory {
  private static final List<String> USERS = List.of("ann", "anna", "Root");
  private static final List<String> ROLES = List.of("r", "root", "roots");
  private static final List<KeyRange> RANGES =
      List.of(
          range("a", ""),
          range("b", ""),
          range("a", "b"),
          range("a", "c"),
          range("b", "c"),
          range("c", "\u00e9"),
          range("a", "\u00e9"),
          range("b", "\0"),
          range("\u00e9", "\0"),
          KeyRange.ALL);

  /** One key at each bound of the ranges, and one from each gap between the bounds. */
  private static final List<Bytes> KEYS =
      Stream.of("0", "a", "a1", "b", "b1", "c", "c1", "\u00e9").map(Bytes::utf8).toList();

  private final AccessFixture fixture;
  private final SplittableRandom random;
  private final ExaminedAccess access;
  private ExaminedAccess twin;
  private String position = "";

  AccessHistory(AccessFixture fixture, long seed) {
    this.fixture = fixture;
    random = new SplittableRandom(seed);
    access = new ExaminedAccess(fixture);
    twin = new ExaminedAccess(fixture);
  }

  void run(int commands) {
    apply(new AuthRequest.UserAdd("root", "$2a$04$a", false));
    apply(new AuthRequest.UserGrantRole("root", "root"));
    // Chance alone would not give every history a revocation that succeeds.
    List.of(
            new AuthRequest.Enable(),
            new AuthRequest.UserAdd("ann", "", true),
            new AuthRequest.UserGrantRole("ann", "root"),
            new AuthRequest.UserRevokeRole("ann", "root"),
            new AuthRequest.RoleAdd("r"),
            new AuthRequest.UserGrantRole("ann", "r"))
        .forEach(this::apply);
    for (int i = 0; i < commands; i++) {
      apply(draw());
      // Creating an authenticator may cost a password hash.
      if (i % 30 == 29) {
        restart();
      }
    }
  }

  private AuthRequest draw() {
    String user = pick(USERS);
    String role = pick(ROLES);
    RoleRecord known = access.view().findRole(role);
    return switch (random.nextInt(22)) {
      case 0, 1 -> new AuthRequest.UserAdd(user, "$2a$04$b", false);
      case 2 -> new AuthRequest.UserAdd(user, "", true);
      case 3 -> new AuthRequest.UserDelete(user);
      case 4 -> new AuthRequest.UserChangePassword(user, "$2a$04$" + random.nextInt(100));
      case 5, 6, 7 -> new AuthRequest.UserGrantRole(user, role);
      case 8, 9 -> new AuthRequest.UserRevokeRole(user, role);
      case 10, 11 -> new AuthRequest.RoleAdd(role);
      case 12 -> new AuthRequest.RoleDelete(role.equals("root") ? "absent" : role);
      case 13 ->
          new AuthRequest.RoleRevokePermission(
              role,
              known == null || known.permissions().isEmpty()
                  ? pick(RANGES)
                  : pick(known.permissions()).range());
      case 14, 15, 16 ->
          random.nextInt(5) == 0 ? new AuthRequest.Disable() : new AuthRequest.Enable();
      default ->
          new AuthRequest.RoleGrantPermission(
              role,
              new Permission(pick(List.of(Kind.READ, Kind.WRITE, Kind.READWRITE)), pick(RANGES)));
    };
  }

  private void apply(AuthRequest command) {
    position = "after " + command;
    AccessDirectory earlier = access.view();
    List<Object> before = contentOf(earlier);
    Map<Bytes, Bytes> rows = access.rows.all();
    Reason refusal = access.refusal(command);
    AccessDirectory view = access.view();
    require(AccessRules.A1, "the refusal on a second member", twin.refusal(command), refusal);
    require(AccessRules.A1, "the rows of a second member", twin.rows.all(), access.rows.all());
    require(AccessRules.A3, "an earlier view", contentOf(earlier), before);
    if (refusal != null) {
      require(AccessRules.A2, "the state after this refusal", contentOf(view), before);
      require(AccessRules.A2, "the rows after this refusal", access.rows.all(), rows);
      return;
    }
    require(AccessRules.A6, "whether the records show this command", shows(view, command), true);
    requireDecisions(view, AccessRules.A10);
    requireStored(view);
    position += ", in the view from before";
    requireDecisions(earlier, AccessRules.A3);
  }

  private void requireStored(AccessDirectory view) {
    Map<Bytes, Bytes> rows = access.rows.all();
    for (String user : USERS) {
      Bytes row = rows.get(AccessTable.userKey(user));
      require(
          AccessRules.A2,
          "the stored user",
          row == null ? null : UserRecord.decode(row),
          view.findUser(user));
    }
    for (String role : ROLES) {
      Bytes row = rows.get(AccessTable.roleKey(role));
      require(
          AccessRules.A2,
          "the stored role",
          row == null ? null : RoleRecord.decode(row),
          view.findRole(role));
    }
    require(
        AccessRules.A2,
        "whether the rows enable authentication",
        Bytes.of(new byte[] {1}).equals(rows.get(AccessTable.ENABLED)),
        view.enabled());
    require(
        AccessRules.A2,
        "the stored revision",
        rows.get(AccessTable.REVISION),
        ((Mutation.Put) AccessTable.putRevision(view.revision())).value());
  }

  /** The second member continues from its rows, so later commands also test what it has loaded. */
  private void restart() {
    position = "after a restart";
    twin = twin.restart(fixture);
    require(AccessRules.A2, "the state", contentOf(twin.view()), contentOf(access.view()));
    requireDecisions(twin.view(), AccessRules.A2);
  }

  private static boolean shows(AccessDirectory view, AuthRequest command) {
    return switch (command) {
      case AuthRequest.Enable _ -> view.enabled();
      case AuthRequest.Disable _ -> !view.enabled();
      case AuthRequest.UserAdd add -> view.findUser(add.name()) != null;
      case AuthRequest.UserDelete(String user) -> view.findUser(user) == null;
      case AuthRequest.UserGrantRole(String user, String role) ->
          rolesOf(view, user).contains(role);
      case AuthRequest.UserRevokeRole(String user, String role) ->
          !rolesOf(view, user).contains(role);
      case AuthRequest.RoleAdd(String role) ->
          view.hasRole(role) && permissionsOf(view, role).isEmpty();
      case AuthRequest.RoleDelete(String role) ->
          !view.hasRole(role)
              && USERS.stream().noneMatch(user -> rolesOf(view, user).contains(role));
      case AuthRequest.RoleGrantPermission grant ->
          permissionsOf(view, grant.role()).contains(grant.permission());
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) ->
          permissionsOf(view, role).stream().noneMatch(each -> each.range().equals(range));
      // A7 tests passwords, and the others change no record.
      case AuthRequest.UserChangePassword _,
          AuthRequest.Authenticate _,
          AuthRequest.Status _,
          AuthRequest.UserGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleGet _,
          AuthRequest.RoleList _ ->
          true;
    };
  }

  /** Compares each decision with what the view's own records permit, key by key. */
  private void requireDecisions(AccessDirectory view, String rule) {
    for (String user : Iterables.concat(USERS, List.of(""))) {
      Identity identity = user.isEmpty() ? Identity.ANONYMOUS : new Identity(user, view.revision());
      List<String> roles = rolesOf(view, user);
      List<Permission> held =
          roles.stream().flatMap(role -> permissionsOf(view, role).stream()).toList();
      boolean mayAll = !view.enabled() || roles.contains("root");
      BiConsumer<Access, Boolean> expect =
          (wanted, isPermitted) -> {
            if ((view.check(identity, wanted) == null) != isPermitted) {
              boolean isOfStanding =
                  rule.equals(AccessRules.A10)
                      && (mayAll || user.isEmpty() || wanted instanceof Access.Administer);
              throw new BrokenRule(
                  !isOfStanding ? rule : view.enabled() ? AccessRules.A11 : AccessRules.A4,
                  "%s, %s must be %s for '%s', who has the roles %s with %s"
                      .formatted(
                          position,
                          wanted,
                          isPermitted ? "permitted" : "refused",
                          user,
                          roles,
                          held));
            }
          };
      expect.accept(new Access.Administer(), mayAll);
      for (KeyRange range : RANGES) {
        expect.accept(new Access.Read(range), mayAll || covers(held, Kind.READ, range));
        expect.accept(new Access.Write(range), mayAll || covers(held, Kind.WRITE, range));
      }
    }
  }

  private static boolean covers(List<Permission> held, Kind kind, KeyRange range) {
    return !held.isEmpty()
        && KEYS.stream()
            .filter(range::contains)
            .allMatch(key ->
                held.stream()
                    .anyMatch(each ->
                        (each.kind() == kind || each.kind() == Kind.READWRITE)
                            && each.range().contains(key)));
  }

  private void require(
      String rule, String what, @Nullable Object found, @Nullable Object expected) {
    if (!Objects.equals(found, expected)) {
      throw new BrokenRule(
          rule, "%s, %s:\nexpected %s\nbut found %s".formatted(position, what, expected, found));
    }
  }

  private static List<Object> contentOf(AccessDirectory view) {
    return List.of(
        view.enabled(),
        view.revision(),
        view.listUsers().stream().map(view::findUser).toList(),
        view.listRoles().stream().map(view::findRole).toList());
  }

  private static List<String> rolesOf(AccessDirectory view, String name) {
    UserRecord user = view.findUser(name);
    return user == null ? List.of() : user.roles();
  }

  private static List<Permission> permissionsOf(AccessDirectory view, String name) {
    RoleRecord role = view.findRole(name);
    return role == null ? List.of() : role.permissions();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static KeyRange range(String from, String to) {
    return new KeyRange(Bytes.utf8(from), Bytes.utf8(to));
  }
}
