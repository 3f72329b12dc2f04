// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.discovery;

import java.util.List;

/**
 * Thrown when discovery cannot find the cluster's founders. The message is one line that names the
 * cause.
 */
public final class DiscoveryException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient List<String> hints;

  DiscoveryException(String message, String... hints) {
    super(message);
    this.hints = List.of(hints);
  }

  DiscoveryException(String message, Throwable cause) {
    super(message, cause);
    this.hints = List.of();
  }

  /** Lines to log along with the message. */
  public List<String> hints() {
    return hints;
  }
}
