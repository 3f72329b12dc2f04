// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

/**
 * Thrown if a frame from another member cannot be decoded. The exception's message is intended for
 * logging.
 */
public final class MalformedException extends Exception {
  private static final long serialVersionUID = 1L;

  MalformedException(String message) {
    // Omit the stack trace, so that a hostile peer cannot make this member do expensive work.
    super(message, null, false, false);
  }
}
