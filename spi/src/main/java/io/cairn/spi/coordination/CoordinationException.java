// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.coordination;

/** A lock or an election was refused; the message is the one that etcd's clients expect. */
public final class CoordinationException extends RuntimeException {
  /** A refusal with {@code message}. */
  public CoordinationException(String message) {
    super(message, null, false, false);
  }
}
