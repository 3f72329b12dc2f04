// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import org.jspecify.annotations.Nullable;

/** The server cannot start. The message is one line that names the cause and the remedy. */
public final class StartException extends Exception {
  private static final long serialVersionUID = 1L;

  StartException(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
