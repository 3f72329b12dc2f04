// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.cli.command.ToolException;
import io.cairn.spi.environment.OnLane;
import java.util.NavigableMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The revisions that an undo has written, as in {@code 7-9,12}. Only they tell its writes from
 * equal ones of other clients.
 */
@OnLane("caller")
final class Revisions {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

  /** The last revision of each range, by its first. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  static Revisions parse(String text) throws ToolException {
    Revisions all = new Revisions();
    long before = 0;
    for (String part : text.replaceFirst(",$", "").split(",", -1)) {
      Matcher range = RANGE.matcher(part);
      long first = range.matches() ? Long.parseLong(range.group(1)) : 0;
      long last = first == 0 || range.group(2) == null ? first : Long.parseLong(range.group(2));
      if (first <= before || last < first) {
        throw new ToolException(
            "--reverse needs ascending revisions, such as 7-9,12", ToolException.ARGUMENTS);
      }
      all.ranges.put(first, last);
      before = last;
    }
    return all;
  }

  /** Adds a revision that is higher than all others. */
  void add(long revision) {
    ranges.put(contains(revision - 1) ? ranges.lastKey() : revision, revision);
  }

  boolean contains(long revision) {
    var range = ranges.floorEntry(revision);
    return range != null && revision <= range.getValue();
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(",");
    ranges.forEach(
        (first, last) -> text.add(first.equals(last) ? first.toString() : first + "-" + last));
    return text.toString();
  }
}
