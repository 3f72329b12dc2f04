// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

/** Thrown by a disk that has lost power. The error stops the process that uses the disk. */
public final class PowerCut extends Error {
  private static final long serialVersionUID = 1L;

  PowerCut() {
    super("power cut");
  }
}
