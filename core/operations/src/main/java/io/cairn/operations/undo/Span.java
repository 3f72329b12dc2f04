// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.kernel.inspection.Changes.Burst;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A range of revisions, written as {@code 7} or {@code 7-9}. Both ends are inclusive. */
public record Span(long first, long last) {
  private static final Pattern FORM = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

  public static Span of(Burst row) {
    return new Span(row.firstRevision(), row.lastRevision());
  }

  public static Optional<Span> parse(String text) {
    Matcher range = FORM.matcher(text);
    long first = range.matches() ? Long.parseLong(range.group(1)) : 0;
    long last = first == 0 || range.group(2) == null ? first : Long.parseLong(range.group(2));
    return first == 0 || last < first ? Optional.empty() : Optional.of(new Span(first, last));
  }

  @Override
  public String toString() {
    return first == last ? Long.toString(first) : first + "-" + last;
  }
}
