// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

/** Thrown if the traced code uses its files in a way that a recording cannot follow. */
public final class UntraceableException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  UntraceableException(String access) {
    super("the recording cannot follow " + access);
  }
}
