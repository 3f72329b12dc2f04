// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.kernel.cluster.Membership;
import io.cairn.spi.store.Reason;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a cluster may prepare a downgrade. The target must be the minor version before
 * the cluster's own, and no other downgrade may be in progress.
 */
final class Downgrades {
  private static final Pattern FORM =
      Pattern.compile("(0|[1-9]\\d{0,8})\\.(0|[1-9]\\d{0,8})(\\..*)?");

  private Downgrades() {}

  /** The major and minor numbers of a version. The patch level is irrelevant to downgrades. */
  record Version(int major, int minor) {
    /** Formats the version as "major.minor", like the cluster version. */
    String text() {
      return major + "." + minor;
    }
  }

  /** Parses X.Y or X.Y.Z, where Z is any string. */
  static Optional<Version> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new Version(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2))))
        : Optional.empty();
  }

  /**
   * Checks whether the cluster may prepare a downgrade to {@code target}. Returns the reason for
   * refusal, or null.
   */
  static @Nullable Reason rejectionFor(Membership membership, Version target) {
    Version present = parse(membership.clusterVersion()).orElse(null);
    if (present == null) {
      return new Reason.ClusterVersionUnknown();
    }
    if (!target.equals(new Version(present.major(), present.minor() - 1))) {
      return new Reason.DowngradeVersionInvalid();
    }
    return membership.downgradeTarget().isEmpty() ? null : new Reason.DowngradeInProgress();
  }
}
