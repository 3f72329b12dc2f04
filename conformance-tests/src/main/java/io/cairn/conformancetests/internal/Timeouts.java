// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.internal;

import java.time.Duration;

/** How long the kits for transports and for the protocol wait by default. */
public final class Timeouts {
  /** The time to wait for an expected event. */
  public static final Duration EVENT = Duration.ofSeconds(Long.getLong("cairn.event.seconds", 20));

  /** A call's deadline is later, so that its expiry does not pass for the expected event. */
  public static final Duration CALL = EVENT.plusSeconds(10);

  private Timeouts() {}
}
