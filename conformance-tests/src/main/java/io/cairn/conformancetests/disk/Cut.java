// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

/**
 * A power cut during a recording.
 *
 * @param moment the position in the recording
 * @param mark the last {@linkplain Trace#mark mark} before the cut
 * @param call the system call at which the power is cut; empty if it is cut at the mark
 * @param loss what becomes of the unsynced changes
 */
public record Cut(long moment, int mark, String call, Loss loss) {
  /** The unsynced changes that a power cut loses. */
  public enum Loss {
    /** No change is lost, as when only the process is killed. */
    NOTHING,
    /** The changes to files are lost, but the changes to directories survive. */
    CONTENT,
    /** All changes are lost. */
    EVERYTHING,
    /** Random changes are lost or torn. */
    SOMETHING
  }
}
