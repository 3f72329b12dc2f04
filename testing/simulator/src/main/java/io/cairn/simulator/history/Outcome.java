// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import io.cairn.spi.store.Reason;

/** The outcome of a call. */
public sealed interface Outcome {
  /**
   * The call succeeded.
   *
   * @param response a result record of {@code io.cairn.spi.store}
   */
  record Ok(Object response) implements Outcome {}

  /** The call was refused and had no effect. */
  record No(Reason reason) implements Outcome {}

  /**
   * It is unknown whether the call had an effect.
   *
   * @param why the last error that the client got
   */
  record Unknown(String why) implements Outcome {}

  /**
   * Converts the reason for a refusal into an outcome. Some reasons, such as a timeout, leave the
   * outcome unknown.
   */
  static Outcome ofRefusal(Reason reason) {
    return switch (reason) {
      case Reason.TimedOut _,
          Reason.DeadlineExceeded _,
          Reason.RequestCanceled _,
          Reason.CallCanceled _,
          Reason.LeaderChanged _,
          Reason.Stopped _,
          Reason.Internal _ ->
          new Unknown(reason.toString());
      default -> new No(reason);
    };
  }
}
