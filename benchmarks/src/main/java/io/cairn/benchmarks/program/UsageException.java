// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.program;

/** Thrown for an invalid command line. The message says what is expected. */
public final class UsageException extends Exception {
  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message);
  }
}
