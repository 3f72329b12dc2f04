// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.kernel.request.ServiceContext;

/** The durations with which the package compares its measurements. */
final class Ticks {
  /** An election timeout. */
  static final int ELECTION = 10;

  /** A response is prompt if it takes no longer. The gap to {@link #ELECTION} prevents flapping. */
  static final int PROMPT = 4;

  /** A delay after which the peers are asked, so that their reports arrive before they matter. */
  static final int DOUBT = 2;

  /** A duration that an ordinary election or a burst of load does not reach. */
  static final int LASTING = 3 * ELECTION;

  private Ticks() {}

  static long toNanos(int ticks, ServiceContext context) {
    return ticks * 1_000_000L * context.options().electionMillis() / ELECTION;
  }
}
