// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import java.io.IOException;

/**
 * Thrown if the log has lost data that was durable. Opening the log would break guarantees made to
 * clients and other members.
 */
public final class WalDamagedException extends IOException {
  /** What an operator does about a lost log. An older copy of the files is not a remedy. */
  public static final String REMEDY =
      "remove this member and add it again with an empty data directory, which --auto-rejoin does;"
          + " if it is the only member, restore a backup";

  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception for damage at {@code offset} in {@code file}. {@code found} describes the
   * damage.
   */
  public WalDamagedException(String file, long offset, String found) {
    super(
        "the log is damaged in '" + file + "' at offset " + offset + ": " + found + "; " + REMEDY);
  }
}
