// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a probe has found out about the other end of a link.
 *
 * @param version the version of etcd that it reports; empty if it wants a login for that, which no
 *     old etcd does
 */
record Traits(String version, boolean isLearner, boolean isGrpcProxy) {
  static final Traits UNKNOWN = new Traits("", false, false);

  private static final Pattern VERSION = Pattern.compile("3\\.(\\d{1,4})\\.(\\d{1,4})");

  /** Whether its response to a progress request can overtake events. */
  boolean misreportsProgress() {
    return isBefore(34, 16);
  }

  /** Whether a watch that starts at the compact revision can miss the deletions there. */
  boolean omitsDeletions() {
    return isBefore(36, 18);
  }

  /** Whether it lists the members without asking a quorum. */
  boolean listsMembersLocally() {
    return isBefore(Integer.MAX_VALUE, 0);
  }

  private boolean isBefore(int patchOf34, int patchOf35) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.lookingAt()) {
      return false;
    }
    int minor = Integer.parseInt(parts.group(1));
    int patch = Integer.parseInt(parts.group(2));
    return minor < 4 || (minor == 4 && patch < patchOf34) || (minor == 5 && patch < patchOf35);
  }
}
