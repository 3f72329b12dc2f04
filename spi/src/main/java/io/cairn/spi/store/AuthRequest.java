// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import org.jspecify.annotations.Nullable;

/** The requests of the Auth service. */
public sealed interface AuthRequest {
  /** Enables authentication. */
  record Enable() implements AuthRequest {}

  /** Disables authentication. */
  record Disable() implements AuthRequest {}

  /** Returns whether authentication is enabled. */
  record Status() implements AuthRequest {}

  /** Requests a token. */
  record Authenticate(String name, String password) implements AuthRequest {
    /** Returns a description that omits the password. */
    @Override
    public String toString() {
      return "Authenticate[name=" + name + "]";
    }
  }

  /** Adds a user. */
  record UserAdd(String name, String password, boolean noPassword) implements AuthRequest {
    /** Returns a description that omits the password. */
    @Override
    public String toString() {
      return "UserAdd[name=" + name + ", noPassword=" + noPassword + "]";
    }
  }

  /** Returns a user's roles. */
  record UserGet(String name) implements AuthRequest {}

  /** Lists users. */
  record UserList() implements AuthRequest {}

  /** Deletes a user. */
  record UserDelete(String name) implements AuthRequest {}

  /** Changes a password. */
  record UserChangePassword(String name, String password) implements AuthRequest {
    /** Returns a description that omits the password. */
    @Override
    public String toString() {
      return "UserChangePassword[name=" + name + "]";
    }
  }

  /** Grants a role to a user. */
  record UserGrantRole(String user, String role) implements AuthRequest {}

  /** Revokes a role from a user. */
  record UserRevokeRole(String user, String role) implements AuthRequest {}

  /** Adds a role. */
  record RoleAdd(String name) implements AuthRequest {}

  /** Returns a role's permissions. */
  record RoleGet(String name) implements AuthRequest {}

  /** Lists roles. */
  record RoleList() implements AuthRequest {}

  /** Deletes a role. */
  record RoleDelete(String name) implements AuthRequest {}

  /** Grants a permission to a role. The permission is null if the client did not set it. */
  record RoleGrantPermission(String role, @Nullable Permission permission) implements AuthRequest {}

  /** Revokes a permission from a role. */
  record RoleRevokePermission(String role, KeyRange range) implements AuthRequest {}

  /**
   * A permission of a role.
   *
   * @param kind the allowed access
   * @param range the keys
   */
  record Permission(Kind kind, KeyRange range) {
    /** The kinds of access. */
    public enum Kind {
      /** Reading. */
      READ,
      /** Writing. */
      WRITE,
      /** Reading and writing. */
      READWRITE,
      /** An unknown enum value (V10). */
      UNKNOWN
    }
  }
}
