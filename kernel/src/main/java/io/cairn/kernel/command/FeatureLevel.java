// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

/**
 * The version of the state machine's behaviour. The result of applying an entry depends only on the
 * entry, the state and this level, never on the release that a member runs. A release that changes
 * the behaviour adds a level. The cluster switches to the new level through a log entry, once every
 * member has announced that it knows the level. The level is never lowered. Decision 027 describes
 * the only change of behaviour that did not add a level.
 */
public final class FeatureLevel {
  /** The feature level of a new cluster. */
  public static final int OLDEST = 1;

  /**
   * The level that adds users and roles. The cluster switches to this level when its first user or
   * role is created. Until then, members of older releases can join.
   */
  public static final int ACCESS_CONTROL = 2;

  /**
   * The level that lets a caller's credentials carry roles. A cluster switches to this level on the
   * first request with such credentials.
   */
  public static final int CREDENTIAL_ROLES = 3;

  /** The newest level that this release knows. */
  public static final int NEWEST = CREDENTIAL_ROLES;

  /** The newest level to which clusters switch automatically. */
  public static final int UNASKED = 1;

  private FeatureLevel() {}
}
