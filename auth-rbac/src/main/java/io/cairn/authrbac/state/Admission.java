// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of users, roles and permissions by refusing commands before they are proposed.
 *
 * <p>Only commands that add something are refused. The limit is not enforced when the state is
 * loaded or commands are applied, so a member can start with any state that the cluster has
 * accepted.
 */
@ThreadSafe
final class Admission {
  /**
   * The maximum size of the row that stores a user or role. The size is limited because every
   * change copies the row, and because the row must fit into one snapshot message.
   */
  static final int ROW_BYTES_MAX = 8 << 20;

  private final long bytesMax;
  private final Supplier<RbacState> applied;

  // Guarded by this. The memory that is reserved for commands in flight.
  private long reservedBytes;

  Admission(long bytesMax, Supplier<RbacState> applied) {
    this.bytesMax = bytesMax;
    this.applied = applied;
  }

  /** See {@link io.cairn.spi.auth.AccessControl#admit}. */
  synchronized Runnable admit(AuthRequest command) {
    RbacState state = applied.get();
    long growth = growth(state, command);
    if (growth > 0) {
      if (state.bytes() + reservedBytes + growth > bytesMax) {
        throw new StoreException(new Reason.AuthStoreFull());
      }
      // Check that the row will not grow too large. Include commands in flight, because they may
      // extend the same row. reservedBytes and growth are memory estimates that count each stored
      // byte twice, so they are halved here.
      if (rowBytes(state, command) + (reservedBytes + growth) / 2 > ROW_BYTES_MAX) {
        throw new StoreException(
            rowBytes(state, command) + growth / 2 > ROW_BYTES_MAX
                ? new Reason.AuthRecordTooLarge()
                : new Reason.TooManyRequests());
      }
    }
    reservedBytes += growth;
    return () -> release(growth);
  }

  private synchronized void release(long bytes) {
    reservedBytes -= bytes;
  }

  /**
   * Estimates the additional memory that applying {@code command} would use. The root user and the
   * root role are not counted, so that authentication can always be enabled.
   */
  private static long growth(RbacState state, AuthRequest command) {
    return switch (command) {
      case AuthRequest.UserAdd(String name, String _, boolean _) ->
          name.equals(User.ROOT) || state.findUser(name) != null ? 0 : User.bytesOfUser(name);
      case AuthRequest.RoleAdd(String name) ->
          name.equals(User.ROOT) || state.hasRole(name) ? 0 : Role.bytesOfRole(name);
      case AuthRequest.UserGrantRole(String name, String role) -> {
        UserRecord user = state.findUser(name);
        boolean isHeld = user != null && user.roles().contains(role);
        yield isHeld || (name.equals(User.ROOT) && role.equals(User.ROOT))
            ? 0
            : User.bytesOfGrant(role);
      }
      case AuthRequest.RoleGrantPermission(String name, @Nullable Permission permission) -> {
        Role role = state.roles().get(name);
        yield permission == null
                || permission.kind() == Permission.Kind.UNKNOWN
                || (role != null && role.has(permission.range()))
            ? 0
            : Role.bytesOfPermission(permission);
      }
      default -> 0;
    };
  }

  /**
   * If {@code command} is a grant, returns the current row size of the user or role that receives
   * the grant. Otherwise returns 0.
   */
  private static long rowBytes(RbacState state, AuthRequest command) {
    if (command instanceof AuthRequest.UserGrantRole grant) {
      User user = state.users().get(grant.user());
      return user == null ? 0 : user.bytes() / 2;
    }
    if (command instanceof AuthRequest.RoleGrantPermission grant) {
      Role role = state.roles().get(grant.role());
      return role == null ? 0 : role.row().length();
    }
    return 0;
  }
}
