// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/**
 * All users, roles and settings after one command. A change creates a new state, which shares the
 * unchanged parts.
 *
 * @param bytes the memory that is charged for the users and roles
 * @param tokensSince tokens from before this revision are invalid. The value is local to this
 *     member, and is set when authentication is disabled or the state is loaded
 */
record RbacState(
    boolean enabled,
    long revision,
    PMap<String, User> users,
    PMap<String, Role> roles,
    long bytes,
    long tokensSince)
    implements AccessDirectory {
  /** The state of a new store. */
  static RbacState empty() {
    return new RbacState(false, 1, TreePMap.empty(), TreePMap.empty(), 0, 0);
  }

  RbacState withEnabled(boolean on) {
    return new RbacState(on, revision, users, roles, bytes, tokensSince);
  }

  RbacState withRevision(long next) {
    return new RbacState(enabled, next, users, roles, bytes, tokensSince);
  }

  /** Returns a copy of this state in which all tokens from earlier auth revisions are invalid. */
  RbacState withoutOlderTokens() {
    return new RbacState(enabled, revision, users, roles, bytes, revision);
  }

  RbacState with(User user) {
    String name = user.stored().name();
    long total = bytes - bytesOfUser(name) + user.bytes();
    return new RbacState(enabled, revision, users.plus(name, user), roles, total, tokensSince);
  }

  RbacState withoutUser(String name) {
    long total = bytes - bytesOfUser(name);
    return new RbacState(enabled, revision, users.minus(name), roles, total, tokensSince);
  }

  RbacState with(Role role) {
    long total = bytes - bytesOfRole(role.name()) + role.bytes();
    return new RbacState(
        enabled, revision, users, roles.plus(role.name(), role), total, tokensSince);
  }

  RbacState withoutRole(String name) {
    long total = bytes - bytesOfRole(name);
    return new RbacState(enabled, revision, users, roles.minus(name), total, tokensSince);
  }

  private long bytesOfUser(String name) {
    User user = users.get(name);
    return user == null ? 0 : user.bytes();
  }

  private long bytesOfRole(String name) {
    Role role = roles.get(name);
    return role == null ? 0 : role.bytes();
  }

  @Override
  public @Nullable Reason check(Identity identity, Access access) {
    if (!enabled) {
      return null;
    }
    return switch (access) {
      case Access.Read(KeyRange range) -> checkKeys(identity, range, false);
      case Access.Write(KeyRange range) -> checkKeys(identity, range, true);
      case Access.Known _ -> identity.revision() == 0 ? new Reason.UserEmpty() : null;
      case Access.Administer _ -> {
        List<String> held = rolesOf(identity);
        yield identity.user().isEmpty()
            ? new Reason.UserEmpty()
            : held == null
                ? new Reason.UserNotFound()
                : held.contains(User.ROOT) ? null : new Reason.PermissionDenied();
      }
    };
  }

  /**
   * Returns the stored user's roles together with the roles in the credential. Returns null if
   * there is no such stored user and the credential has no roles.
   */
  private @Nullable List<String> rolesOf(Identity identity) {
    User user = users.get(identity.user());
    if (identity.roles().isEmpty()) {
      return user == null ? null : user.stored().roles();
    }
    return user == null
        ? identity.roles()
        : Stream.concat(user.stored().roles().stream(), identity.roles().stream()).toList();
  }

  private @Nullable Reason checkKeys(Identity identity, KeyRange range, boolean writes) {
    if (identity.revision() == 0) {
      return new Reason.UserEmpty();
    }
    if (identity.revision() < revision) {
      return new Reason.AuthRevisionOld();
    }
    List<String> held = rolesOf(identity);
    return held != null && (held.contains(User.ROOT) || covers(held, range, writes))
        ? null
        : new Reason.PermissionDenied();
  }

  /**
   * Whether the roles together permit every key of {@code range}. If the range's end key sorts
   * before its start key, only the start key is checked.
   *
   * <p>The roles are searched one by one. A precomputed union of ranges for each user would be
   * faster for users with many roles, but its memory would grow with the number of users times the
   * number of permissions.
   */
  private boolean covers(List<String> held, KeyRange range, boolean writes) {
    boolean isOneKey = range.isSingle() || range.isVoid();
    Bytes from = range.key();
    while (true) {
      Bytes reached = null;
      for (int i = 0; i < held.size(); i++) {
        Role role = roles.get(held.get(i));
        Bytes end = role == null ? null : role.permitted(writes).endAround(from);
        if (end == null) {
          continue;
        }
        if (isOneKey
            || end.isEmpty()
            || (!range.isOpenEnded() && end.compareTo(range.end()) >= 0)) {
          return true;
        }
        reached = reached == null || end.compareTo(reached) > 0 ? end : reached;
      }
      if (reached == null) {
        return false;
      }
      from = reached;
    }
  }

  @Override
  public @Nullable UserRecord findUser(String name) {
    User user = users.get(name);
    return user == null ? null : user.stored();
  }

  @Override
  public @Nullable RoleRecord findRole(String name) {
    Role role = roles.get(name);
    return role == null ? null : role.stored();
  }

  @Override
  public boolean hasRole(String name) {
    return roles.containsKey(name);
  }

  @Override
  public long credentialsSince(String name) {
    User user = users.get(name);
    return user == null ? revision : Math.max(tokensSince, user.passwordSince());
  }

  @Override
  public List<String> listUsers() {
    return inByteOrder(users.keySet());
  }

  @Override
  public List<String> listRoles() {
    return inByteOrder(roles.keySet());
  }

  static List<String> inByteOrder(Collection<String> names) {
    return names.stream().sorted(RbacState::compareInUtf8).toList();
  }

  /**
   * Compares strings in UTF-8 byte order, which is code point order. {@link String#compareTo}
   * orders surrogate pairs differently.
   */
  private static int compareInUtf8(String one, String other) {
    int common = Math.min(one.length(), other.length());
    for (int i = 0; i < common; i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return Integer.compare(one.codePointAt(i), other.codePointAt(i));
      }
    }
    return Integer.compare(one.length(), other.length());
  }
}
