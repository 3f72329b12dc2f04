// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An ability that a member announces, usually a command. The last release uses a feature only while
 * every member announces it, and so must the release that introduces one (decision 032).
 *
 * <p>A member announces its features as the build metadata of its semantic version, for example
 * {@code 3.7.1+archive-timeline.plugin-login}. Every release stores that string unchanged, whether
 * or not it knows the features.
 */
public enum Feature {
  /** {@link Command.ArchiveTimeline}. */
  ARCHIVE_TIMELINE("archive-timeline"),

  /** {@link Command.LeaseCheckpoint} with conditions. */
  CONDITIONAL_CHECKPOINT("conditional-checkpoint"),

  /** {@link Command.InitialUsers}. */
  INITIAL_USERS("initial-users"),

  /** {@link Command.PluginLogin}. */
  PLUGIN_LOGIN("plugin-login"),

  /** {@link Command.ReplacePermissions}. */
  REPLACE_PERMISSIONS("replace-permissions");

  private final String label;

  Feature(String label) {
    this.label = label;
  }

  /** Returns the version that a member with these features publishes. */
  public static String announce(String version, Collection<Feature> features) {
    return features.stream()
        .map(Feature::label)
        .collect(Collectors.joining(".", version + "+", ""));
  }

  /** Appends labels that are not features to the result of {@link #announce}. */
  public static String withLabels(String version, List<String> labels) {
    return labels.stream().map(label -> "." + label).collect(Collectors.joining("", version, ""));
  }

  /** Splits a published version into its numbers and labels. */
  public static List<String> labelsOf(String version) {
    return List.of(version.split("[+.]", -1));
  }

  /** The name in announcements and metrics. It has only letters and hyphens, and never changes. */
  public String label() {
    return label;
  }

  /** Whether the member that has published {@code version} has this feature. */
  public boolean isAnnouncedIn(String version) {
    return labelsOf(version).contains(label);
  }
}
