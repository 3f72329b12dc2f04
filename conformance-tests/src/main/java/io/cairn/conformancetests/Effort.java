// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

/** How much the storage kit explores, as a percentage of what its level asks for. */
final class Effort {
  static final String PROPERTY = "cairn.effort";

  private Effort() {}

  static int percent() {
    return Integer.getInteger(PROPERTY, 100);
  }

  static int scale(int amount) {
    return Math.clamp(Math.ceilDiv((long) amount * percent(), 100), 1, Integer.MAX_VALUE);
  }
}
