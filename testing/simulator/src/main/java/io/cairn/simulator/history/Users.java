// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

/** The user names with which clients authenticate while authentication is enabled. */
public final class Users {
  /** The user with all permissions. */
  public static final String ROOT = "root";

  /**
   * The lowest client number that is used for probing the cluster. Probe clients authenticate as
   * root.
   */
  private static final int FIRST_PROBE = 90;

  private Users() {}

  /** Returns the user name with which a client authenticates. */
  public static String of(int client) {
    return client < FIRST_PROBE ? "user" + client : ROOT;
  }
}
