// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

/**
 * A client call and its outcome.
 *
 * @param number its number in the history, from 1
 * @param client the calling client
 * @param member the called member
 * @param call the request
 * @param calledNanos the time of the call, without any member's clock error
 * @param returnedNanos the time of the outcome; {@link #NEVER} if the outcome is unknown
 * @param outcome the outcome
 */
public record Operation(
    long number,
    int client,
    long member,
    Call call,
    long calledNanos,
    long returnedNanos,
    Outcome outcome) {
  /** The return time of a call that has not returned. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Whether the call succeeded. */
  public boolean isOk() {
    return outcome instanceof Outcome.Ok;
  }
}
