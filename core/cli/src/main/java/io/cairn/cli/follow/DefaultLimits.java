// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.kernel.options.KernelOptions;
import java.util.ArrayList;
import java.util.List;

/** The checks of {@link Capacity}, for a copy whose target does not run yet. */
public final class DefaultLimits {
  private static final String NAME = "restored store, with default options,";

  private DefaultLimits() {}

  /**
   * Returns a sentence for each limit that is too small for a store of {@code bytes}.
   *
   * @param requestBytes the keys and values of the largest request that must be accepted
   */
  public static List<String> compare(long bytes, long requestBytes) {
    List<Finding> findings = new ArrayList<>();
    // History and the engine's overhead need space too.
    Capacity.compareQuota(NAME, bytes, KernelOptions.DEFAULT_QUOTA_BYTES, 2 * bytes)
        .ifPresent(findings::add);
    long steps = Math.ceilDiv(requestBytes + Capacity.HEADER_BYTES, Capacity.STEP_BYTES);
    if (steps > Capacity.STEPS_DEFAULT - Capacity.SLACK_STEPS) {
      // One more step lets the value grow.
      findings.add(
          Capacity.smaller(NAME, "--max-request-bytes", (steps + 1) * Capacity.STEP_BYTES));
    }
    return findings.stream().map(Finding::text).toList();
  }
}
