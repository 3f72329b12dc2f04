// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

/**
 * Thrown when a lock or election request is refused. The message is the one that etcd's clients
 * expect.
 */
public final class CoordinationException extends RuntimeException {
  /** Creates the exception with the given message. */
  public CoordinationException(String message) {
    super(message, null, false, false);
  }
}
