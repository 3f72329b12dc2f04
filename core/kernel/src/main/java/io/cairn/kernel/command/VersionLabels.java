// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import java.util.List;

/**
 * What a member announces about itself, such as its plugins (decision 032).
 *
 * <p>The labels are the build metadata of the member's semantic version, for example {@code
 * 3.7.1+plugins.interceptor-policy}. Every release stores that string unchanged, whether or not it
 * knows the labels.
 */
public final class VersionLabels {
  private VersionLabels() {}

  /** Returns the version that a member with these labels publishes. */
  public static String append(String version, List<String> labels) {
    return labels.isEmpty() ? version : version + "+" + String.join(".", labels);
  }

  /** Splits a published version into its numbers and labels. */
  public static List<String> of(String version) {
    return List.of(version.split("[+.]", -1));
  }
}
