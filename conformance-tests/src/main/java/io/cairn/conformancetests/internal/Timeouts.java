// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.internal;

import java.time.Duration;

/** How long the kits wait by default. */
public final class Timeouts {
  /** The time to wait for an expected event. */
  public static final Duration EVENT = Duration.ofSeconds(Long.getLong("cairn.event.seconds", 20));

  /** A call's deadline is later, so that its expiry does not pass for the expected event. */
  public static final Duration CALL = EVENT.plusSeconds(10);

  /** The time for one step of a storage engine. The longest takes a built-in engine seconds. */
  public static final Duration STEP =
      Duration.ofSeconds(Long.getLong("cairn.history.seconds", 120));

  /** The advice when {@link #STEP} has passed. */
  public static final String IF_SLOW =
      "If the engine does not hang, first run the rules S1 and S11, which find work that grows with"
          + " the store or with closed views. If it is only slow, raise -Dcairn.history.seconds";

  private Timeouts() {}
}
