// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.internal;

import java.util.stream.Stream;

/** Describes what a subject has thrown. */
public final class Thrown {
  private Thrown() {}

  /** Whether an {@code assert} statement of the subject, and not a check of a kit, has failed. */
  public static boolean isForeignAssertion(Throwable thrown) {
    return thrown.getClass() == AssertionError.class
        && Stream.of(thrown.getStackTrace())
            .limit(1)
            .anyMatch(frame ->
                !frame.getClassName().matches("(io.cairn.conformancetests|org.assertj)\\..*"));
  }

  /** Returns the exception with its origin. A failed {@code assert} is explained. */
  public static String describe(Throwable thrown) {
    String text = thrown + " at " + Stream.of(thrown.getStackTrace()).limit(2).toList();
    return isForeignAssertion(thrown)
        ? text
            + "\nThis is an assertion in the plugin or its library. Maven enables 'assert'"
            + " statements, but cairnutl and the server do not. To see the failure with cairnutl,"
            + " set CAIRN_JAVA_OPTIONS=-ea. To test as the server runs, give Maven"
            + " -DenableAssertions=false"
        : text;
  }
}
