// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

/** The names of the users that clients act as while authentication is enabled. */
public final class Users {
  /** The user with all permissions. */
  public static final String ROOT = "root";

  /** Clients with this number or higher probe the cluster and have all permissions. */
  private static final int FIRST_PROBE = 90;

  private Users() {}

  /** The user of a client. */
  public static String of(int client) {
    return client < FIRST_PROBE ? "user" + client : ROOT;
  }
}
