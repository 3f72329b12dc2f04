// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * The type of an entry. The codes are written to disk and sent to peers, so they must never change.
 */
public enum EntryKind {
  /**
   * An empty entry that a new leader appends. Committing it also commits the entries of older
   * terms.
   */
  NOOP(0),
  /** A command for the state machine. */
  COMMAND(1),
  /** A change of membership, whose payload only the state machine understands. */
  CONFIGURATION(2),
  /**
   * Binds a member to an incarnation of its data directory. The consensus layer handles this entry
   * itself.
   */
  BINDING(3);

  private final int code;

  EntryKind(int code) {
    this.code = code;
  }

  /** The numeric code that represents this kind on disk and on the wire. */
  public int code() {
    return code;
  }

  /**
   * The kind with the given code.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static EntryKind ofCode(int code) {
    return switch (code) {
      case 0 -> NOOP;
      case 1 -> COMMAND;
      case 2 -> CONFIGURATION;
      case 3 -> BINDING;
      default -> throw new IllegalArgumentException("unknown entry kind " + code);
    };
  }
}
