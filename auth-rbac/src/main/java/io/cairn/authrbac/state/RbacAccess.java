// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.internal.AccountLogin;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements etcd's role-based access control, in which users have roles and roles have
 * permissions.
 */
@Singleton
@ThreadSafe
public final class RbacAccess implements AccessControl {
  private static final ResponseHeader NO_HEADER = ResponseHeader.ofRevision(0);
  private static final AuthResult DONE = new AuthResult.Done(NO_HEADER);

  private final IssuedTokens tokens;
  private final Admission admission;

  // Written by the apply lane, read by any thread. Each state is immutable.
  private volatile RbacState state = RbacState.empty();

  /**
   * Creates an instance that has no users or roles.
   *
   * @param tokens notified when a command issues a token
   * @param bytesMax the memory use above which new users, roles and permissions are refused
   */
  public RbacAccess(IssuedTokens tokens, long bytesMax) {
    this.tokens = tokens;
    this.admission = new Admission(bytesMax, () -> state);
  }

  @Override
  public boolean isManageable() {
    return true;
  }

  @Override
  public AccessDirectory view() {
    return state;
  }

  @Override
  public long heapBytes() {
    return state.bytes();
  }

  @Override
  public Runnable admit(AuthRequest command) {
    return admission.admit(command);
  }

  @Override
  public void load(StorageView view) {
    RbacState loaded = RbacState.empty();
    try (Cursor rows = view.scan(AccessTable.TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
      while (rows.next()) {
        loaded = withRow(loaded, rows.key(), rows.value());
      }
    }
    // Drop all tokens, because the loaded rows do not record which tokens have been invalidated.
    tokens.clear();
    state = loaded.withoutOlderTokens();
    if (loaded.enabled()) {
      tokens.expectLogins();
    }
  }

  /**
   * Returns {@code loaded} with one stored row added. Unchanged user and role objects are reused,
   * so that installing a snapshot does not double their memory.
   */
  private RbacState withRow(RbacState loaded, Bytes key, Bytes value) {
    try {
      return switch (AccessTable.kindOf(key)) {
        case USER -> {
          UserRecord user = UserRecord.decode(value);
          User held = state.users().get(user.name());
          yield loaded.with(held != null && held.stored().equals(user) ? held : new User(user, 0));
        }
        case ROLE -> {
          RoleRecord role = RoleRecord.decode(value);
          Role held = state.roles().get(role.name());
          yield loaded.with(held != null && held.row().equals(value) ? held : Role.of(role));
        }
        case SETTING ->
            key.equals(AccessTable.ENABLED)
                ? loaded.withEnabled(value.byteAt(0) != 0)
                : loaded.withRevision(value.asByteBuffer().getLong());
      };
    } catch (IllegalArgumentException e) {
      throw new StorageException.Damaged("row '" + key + "' of table 'auth': " + e.getMessage());
    }
  }

  @Override
  public AuthResult apply(long index, AuthRequest command, List<Mutation> batch) {
    return switch (command) {
      case AuthRequest.Enable _ -> enable(batch);
      case AuthRequest.Disable _ -> disable(batch);
      case AuthRequest.Authenticate login -> authenticate(index, login);
      case AuthRequest.UserAdd add -> addUser(add, batch);
      case AuthRequest.UserDelete(String name) -> {
        refuseIf(state.enabled() && name.equals(User.ROOT), new Reason.InvalidAuthManagement());
        var _ = requireUser(name);
        batch.add(new Mutation.Delete(AccessTable.TABLE, AccessTable.userKey(name)));
        yield changed(state.withoutUser(name), batch);
      }
      case AuthRequest.UserChangePassword(String name, String hash) -> {
        UserRecord user = requireUser(name).stored();
        Bytes password = user.noPassword() ? Bytes.EMPTY : Bytes.utf8(hash);
        yield putWithNewPassword(
            new UserRecord(user.name(), password, user.roles(), user.noPassword()), batch);
      }
      case AuthRequest.UserGrantRole(String name, String role) -> grant(name, role, batch);
      case AuthRequest.UserRevokeRole(String name, String role) -> revoke(name, role, batch);
      case AuthRequest.RoleAdd(String name) -> {
        refuseIf(name.isEmpty(), new Reason.RoleEmpty());
        refuseIf(state.hasRole(name), new Reason.RoleExists());
        yield put(Role.of(new RoleRecord(name, List.of())), batch);
      }
      case AuthRequest.RoleDelete(String name) -> deleteRole(name, batch);
      case AuthRequest.RoleGrantPermission(String role, @Nullable Permission permission) ->
          grantPermission(role, permission, batch);
      case AuthRequest.RoleRevokePermission(String name, KeyRange range) -> {
        Role role = requireRole(name);
        refuseIf(!role.has(range), new Reason.PermissionNotGranted());
        yield put(role.without(range), batch);
      }
      case AuthRequest.Status _,
          AuthRequest.UserGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleGet _,
          AuthRequest.RoleList _ ->
          throw new IllegalArgumentException(
              "'" + command + "' is read-only and cannot be applied");
    };
  }

  private AuthResult enable(List<Mutation> batch) {
    if (!state.enabled()) {
      UserRecord root = state.findUser(User.ROOT);
      refuseIf(root == null, new Reason.RootUserMissing());
      refuseIf(!holds(requireUser(User.ROOT), User.ROOT), new Reason.RootRoleMissing());
      batch.add(AccessTable.putEnabled(true));
      state = state.withEnabled(true);
      tokens.expectLogins();
    }
    return DONE;
  }

  private AuthResult disable(List<Mutation> batch) {
    if (!state.enabled()) {
      return DONE;
    }
    batch.add(AccessTable.putEnabled(false));
    tokens.clear();
    state = withNextRevision(state.withEnabled(false), batch).withoutOlderTokens();
    return DONE;
  }

  private AuthResult authenticate(long index, AuthRequest.Authenticate request) {
    refuseIf(!state.enabled(), new Reason.AuthNotEnabled());
    AccountLogin login = AccountLogin.findIn(request).orElse(null);
    Logout logout = Logout.findIn(request);
    UserRecord user = state.findUser(request.name());
    if (logout != null) {
      tokens.ended(logout);
    } else if (login != null) {
      PasswordCheck.Account account = login.account();
      tokens.issued(
          login.fingerprint(),
          index,
          new UserRecord(account.user(), Bytes.EMPTY, account.roles(), true));
    } else if (user != null && !user.noPassword()) {
      tokens.issued(request.password(), index, user);
    } else {
      throw new StoreException(new Reason.AuthenticationFailed());
    }
    return new AuthResult.Token(NO_HEADER, Long.toString(index));
  }

  private AuthResult addUser(AuthRequest.UserAdd add, List<Mutation> batch) {
    refuseIf(add.name().isEmpty(), new Reason.UserEmpty());
    refuseIf(state.findUser(add.name()) != null, new Reason.UserExists());
    Bytes password = add.noPassword() ? Bytes.EMPTY : Bytes.utf8(add.password());
    return putWithNewPassword(
        new UserRecord(add.name(), password, List.of(), add.noPassword()), batch);
  }

  private AuthResult grant(String name, String role, List<Mutation> batch) {
    User user = requireUser(name);
    if (!role.equals(User.ROOT)) {
      var _ = requireRole(role);
    }
    if (holds(user, role)) {
      return DONE;
    }
    List<String> roles = Stream.concat(user.stored().roles().stream(), Stream.of(role)).toList();
    return put(withRoles(user, RbacState.inByteOrder(roles)), batch);
  }

  private AuthResult revoke(String name, String role, List<Mutation> batch) {
    boolean locksOut = state.enabled() && name.equals(User.ROOT) && role.equals(User.ROOT);
    refuseIf(locksOut, new Reason.InvalidAuthManagement());
    User user = requireUser(name);
    refuseIf(!holds(user, role), new Reason.RoleNotGranted());
    return put(without(user, role), batch);
  }

  private AuthResult deleteRole(String name, List<Mutation> batch) {
    refuseIf(state.enabled() && name.equals(User.ROOT), new Reason.InvalidAuthManagement());
    var _ = requireRole(name);
    batch.add(new Mutation.Delete(AccessTable.TABLE, AccessTable.roleKey(name)));
    RbacState next = state.withoutRole(name);
    for (User user : state.users().values()) {
      if (holds(user, name)) {
        User rest = without(user, name);
        batch.add(AccessTable.put(rest.stored()));
        next = next.with(rest);
      }
    }
    return changed(next, batch);
  }

  private AuthResult grantPermission(
      String name, @Nullable Permission permission, List<Mutation> batch) {
    if (permission == null) {
      throw new StoreException(new Reason.PermissionNotGiven());
    }
    KeyRange range = permission.range();
    boolean isValid =
        !range.key().isEmpty() && !range.isVoid() && permission.kind() != Permission.Kind.UNKNOWN;
    refuseIf(!isValid, new Reason.InvalidAuthManagement());
    return put(requireRole(name).with(permission), batch);
  }

  private static boolean holds(User user, String role) {
    return user.stored().roles().contains(role);
  }

  private static User without(User user, String role) {
    return withRoles(
        user, user.stored().roles().stream().filter(held -> !held.equals(role)).toList());
  }

  private static User withRoles(User user, List<String> roles) {
    return new User(user.stored().withRoles(roles), user.passwordSince());
  }

  private AuthResult putWithNewPassword(UserRecord user, List<Mutation> batch) {
    return put(new User(user, state.revision() + 1), batch);
  }

  private AuthResult put(User user, List<Mutation> batch) {
    batch.add(AccessTable.put(user.stored()));
    return changed(state.with(user), batch);
  }

  private AuthResult put(Role role, List<Mutation> batch) {
    batch.add(role.put());
    return changed(state.with(role), batch);
  }

  private AuthResult changed(RbacState next, List<Mutation> batch) {
    state = withNextRevision(next, batch);
    return DONE;
  }

  /**
   * Increments the auth revision, which invalidates older credentials. This happens on every auth
   * change, with one exception: enabling authentication keeps the revision.
   */
  private static RbacState withNextRevision(RbacState next, List<Mutation> batch) {
    long revision = next.revision() + 1;
    batch.add(AccessTable.putRevision(revision));
    return next.withRevision(revision);
  }

  private User requireUser(String name) {
    User user = state.users().get(name);
    if (user == null) {
      throw new StoreException(new Reason.UserNotFound());
    }
    return user;
  }

  private Role requireRole(String name) {
    Role role = state.roles().get(name);
    if (role == null) {
      throw new StoreException(new Reason.RoleNotFound());
    }
    return role;
  }

  private static void refuseIf(boolean refused, Reason reason) {
    if (refused) {
      throw new StoreException(reason);
    }
  }
}
