// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

/**
 * The stages of access control that a cluster has reached. The cluster switches to a level through
 * a log entry, once every member has announced that it knows the level. The level is never lowered.
 *
 * <p>Levels are cumulative, and a distribution without access control stays at the first. Any other
 * addition is therefore announced as one of the {@link VersionLabels}.
 */
public final class FeatureLevel {
  /** The feature level of a new cluster. */
  public static final int OLDEST = 1;

  /**
   * The level that adds users and roles. The cluster switches to this level when its first user or
   * role is created.
   */
  public static final int ACCESS_CONTROL = 2;

  /**
   * The level that lets a caller's credentials carry roles. A cluster switches to this level on the
   * first request with such credentials.
   */
  public static final int CREDENTIAL_ROLES = 3;

  /** The newest level that this release knows. */
  public static final int NEWEST = CREDENTIAL_ROLES;

  private FeatureLevel() {}
}
