// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.replay;

import java.io.IOException;

/**
 * An archive cannot provide the requested state. The message says why, and what the archive can
 * provide.
 */
public final class ArchiveException extends IOException {
  private static final long serialVersionUID = 1L;

  ArchiveException(String message) {
    super(message);
  }
}
