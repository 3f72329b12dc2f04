// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.OnLane;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The revisions that an undo has written, as in {@code 7-9,12}. Only they tell its writes from
 * equal ones of other clients.
 */
@OnLane("caller")
public final class Revisions {
  /** The last revision of each range, by its first. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  public static Revisions parse(String text) throws ToolException {
    Revisions all = new Revisions();
    long before = 0;
    for (String part : text.replaceFirst(",$", "").split(",", -1)) {
      Span span = Span.parse(part).orElse(null);
      if (span == null || span.first() <= before) {
        throw new ToolException(
            "--reverse needs ascending revisions, such as 7-9,12", ToolException.ARGUMENTS);
      }
      all.ranges.put(span.first(), span.last());
      before = span.last();
    }
    return all;
  }

  void add(long revision) {
    if (!contains(revision)) {
      long first =
          contains(revision - 1) ? Objects.requireNonNull(ranges.floorKey(revision)) : revision;
      ranges.put(first, Objects.requireNonNullElse(ranges.remove(revision + 1), revision));
    }
  }

  boolean contains(long revision) {
    var range = ranges.floorEntry(revision);
    return range != null && revision <= range.getValue();
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(",");
    ranges.forEach((first, last) -> text.add(new Span(first, last).toString()));
    return text.toString();
  }
}
