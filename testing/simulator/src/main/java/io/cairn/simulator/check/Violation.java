// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

/**
 * A violated guarantee.
 *
 * @param promise an invariant such as {@code I9}, or the checker's letter
 * @param what the observed and the expected value
 */
public record Violation(String promise, String what) {
  @Override
  public String toString() {
    return promise + ": " + what;
  }
}
