// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.Users;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * An immutable model of users' permissions on keys. It shares no code with the server. {@link
 * OrderedCheck} compares the model's decisions with the server's.
 */
public final class Rights {
  /** The state of a new cluster. */
  public static final Rights NONE = new Rights(false, List.of(), List.of());

  private record Assignment(String user, String role) {}

  private record Grant(String role, Permission permission) {
    boolean isOf(String otherRole, KeyRange range) {
      return role.equals(otherRole) && permission.range().equals(range);
    }
  }

  private final boolean enabled;
  private final List<Assignment> assignments;
  private final List<Grant> grants;

  private Rights(boolean enabled, List<Assignment> assignments, List<Grant> grants) {
    this.enabled = enabled;
    this.assignments = assignments;
    this.grants = grants;
  }

  /** Returns the permissions that result from applying an accepted request. */
  Rights after(AuthRequest request) {
    boolean nextEnabled = enabled;
    List<Assignment> nextAssignments = new ArrayList<>(assignments);
    List<Grant> nextGrants = new ArrayList<>(grants);
    switch (request) {
      case AuthRequest.Enable _ -> nextEnabled = true;
      case AuthRequest.Disable _ -> nextEnabled = false;
      case AuthRequest.UserGrantRole(String user, String role) ->
          nextAssignments.add(new Assignment(user, role));
      case AuthRequest.UserRevokeRole(String user, String role) ->
          nextAssignments.removeIf(new Assignment(user, role)::equals);
      case AuthRequest.UserDelete(String user) ->
          nextAssignments.removeIf(one -> one.user().equals(user));
      case AuthRequest.RoleGrantPermission(String role, Permission permission)
          when permission != null -> {
        nextGrants.removeIf(grant -> grant.isOf(role, permission.range()));
        nextGrants.add(new Grant(role, permission));
      }
      case AuthRequest.RoleRevokePermission(String role, KeyRange range) ->
          nextGrants.removeIf(grant -> grant.isOf(role, range));
      case AuthRequest.RoleDelete(String role) -> {
        nextAssignments.removeIf(one -> one.role().equals(role));
        nextGrants.removeIf(grant -> grant.role().equals(role));
      }
      default -> {
        return this;
      }
    }
    return new Rights(nextEnabled, nextAssignments, nextGrants);
  }

  /**
   * Whether a user may execute an operation. A transaction requires permission for both branches.
   */
  boolean permits(String user, Operation operation) {
    return switch (operation) {
      case RangeRequest range -> mayRead(user, range.range());
      case PutRequest put -> mayWrite(user, KeyRange.single(put.key()), put.prevKv());
      case DeleteRequest delete -> mayWrite(user, delete.range(), delete.prevKv());
      case TxnRequest txn ->
          txn.compares().stream().allMatch(compare -> mayRead(user, compare.range()))
              && txn.success().stream().allMatch(inner -> permits(user, inner))
              && txn.failure().stream().allMatch(inner -> permits(user, inner));
      case Operation.Missing _ -> true;
    };
  }

  /** Whether a user may read all keys of a range; the empty name stands for an anonymous caller. */
  public boolean mayRead(String user, KeyRange range) {
    return covers(user, Permission.Kind.READ, range);
  }

  private boolean mayWrite(String user, KeyRange range, boolean returnsPrevious) {
    return covers(user, Permission.Kind.WRITE, range) && (!returnsPrevious || mayRead(user, range));
  }

  /**
   * Whether the user's grants cover every key in {@code range}. A gap in the coverage can begin
   * only at the first key of {@code range}, or at the first key after a grant. It is therefore
   * enough to check those keys.
   */
  private boolean covers(String user, Permission.Kind kind, KeyRange range) {
    if (!enabled || assignments.contains(new Assignment(user, Users.ROOT))) {
      return true;
    }
    List<KeyRange> granted =
        grants.stream()
            .filter(grant -> assignments.contains(new Assignment(user, grant.role())))
            .map(Grant::permission)
            .filter(permission ->
                permission.kind() == kind || permission.kind() == Permission.Kind.READWRITE)
            .map(Permission::range)
            .toList();
    Stream<Bytes> following =
        granted.stream()
            .filter(one -> !one.isOpenEnded())
            .map(Rights::keyAfter)
            .filter(range::contains);
    return Stream.concat(Stream.of(range.key()), following)
        .allMatch(key -> granted.stream().anyMatch(one -> one.contains(key)));
  }

  private static Bytes keyAfter(KeyRange range) {
    return range.isSingle()
        ? Bytes.of(Arrays.copyOf(range.key().toByteArray(), range.key().length() + 1))
        : range.end();
  }

  @Override
  public String toString() {
    return enabled ? assignments + " " + grants : "access control is off";
  }
}
