// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import java.io.IOException;

/**
 * Thrown when an archive cannot provide the requested state. The message gives the reason and says
 * what is available instead.
 */
public final class ArchiveException extends IOException {
  private static final long serialVersionUID = 1L;

  ArchiveException(String message) {
    super(message);
  }
}
