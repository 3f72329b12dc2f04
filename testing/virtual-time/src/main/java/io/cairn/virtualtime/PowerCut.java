// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

/** Thrown by a disk without power, to stop the process that uses it. */
public final class PowerCut extends Error {
  private static final long serialVersionUID = 1L;

  PowerCut() {
    super("power cut");
  }
}
