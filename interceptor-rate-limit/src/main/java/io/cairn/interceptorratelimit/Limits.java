// SPDX-License-Identifier: Apache-2.0
package io.cairn.interceptorratelimit;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The configured limits. A rate is in operations per second, and 0 means no limit.
 *
 * @param rate the rate of each client that has no override
 * @param overrides the rates of particular clients, by name
 * @param burst how many operations an idle client may send at once; 0 for one second's worth
 * @param waitNanos how long a request may wait for its turn
 */
record Limits(long rate, Map<String, Long> overrides, long burst, long waitNanos) {
  private static final String RATE = "rate-limit";
  private static final String OVERRIDES = "rate-limit-overrides";
  private static final String BURST = "rate-limit-burst";
  private static final String WAIT = "rate-limit-wait";
  private static final int IPV6_GROUPS = 8;

  /** The bound keeps all arithmetic in nanoseconds from overflowing. */
  private static final long COUNT_MAX = 1_000_000_000;

  static final List<Option> OPTIONS =
      List.of(
          Option.number(RATE, 0, "Operations per second for each client; 0 for no limit.")
              .sameOnAllMembers(),
          Option.of(
                  OVERRIDES, Option.Type.WORDS, "", "Other limits for some clients, as NAME=RATE.")
              .sameOnAllMembers(),
          Option.number(
              BURST, 0, "Operations that an idle client may send at once; 0 for its rate."),
          Option.of(
              WAIT, Option.Type.DURATION, "1s", "How long a request above the limit may wait."));

  /** Reads the options, or throws an {@link IllegalArgumentException} that names the wrong one. */
  static Limits of(Settings settings) {
    Map<String, Long> overrides = new TreeMap<>();
    Set<String> typedNames = new TreeSet<>();
    for (String entry : settings.words(OVERRIDES)) {
      int equals = entry.lastIndexOf('=');
      if (equals <= 0) {
        throw new IllegalArgumentException(
            "--%s needs NAME=RATE, not '%s'".formatted(OVERRIDES, entry));
      }
      String name = entry.substring(0, equals).strip();
      if (!typedNames.add(name)) {
        throw new IllegalArgumentException("--%s names '%s' twice".formatted(OVERRIDES, name));
      }
      long rate = count(OVERRIDES, entry.substring(equals + 1).strip());
      // Of two spellings of one address, that of the transports wins.
      String client = clientName(name);
      overrides.merge(client, rate, (earlier, later) -> client.equals(name) ? later : earlier);
    }
    long waitNanos = settings.nanos(WAIT);
    if (waitNanos < 0 || waitNanos > TimeUnit.MINUTES.toNanos(1)) {
      throw new IllegalArgumentException(
          "--%s must be between 0s and 1m, not '%s'".formatted(WAIT, settings.text(WAIT)));
    }
    return new Limits(
        count(RATE, settings.text(RATE)), overrides, count(BURST, settings.text(BURST)), waitNanos);
  }

  boolean isEnabled() {
    return rate > 0 || overrides.values().stream().anyMatch(each -> each > 0);
  }

  /** The names of overrides that are an address with a port or a prefix length. */
  List<String> unmatchableNames() {
    return overrides.keySet().stream()
        .filter(name -> name.matches("(\\d+(\\.\\d+){3}|\\[.*])[:/]\\d+|[\\p{XDigit}:]*::/\\d+"))
        .toList();
  }

  /** The names that contain another entry. They are valid, because a user may have any name. */
  List<String> joinedNames() {
    return overrides.keySet().stream()
        .filter(name -> name.matches("(?s).*=\\s*\\d+[^\\w.-].*"))
        .toList();
  }

  /** Spells an IPv6 address as transports do. */
  private static String clientName(String typed) {
    String host = typed.replaceAll("^\\[(.*)]$", "$1");
    List<String> groups =
        new ArrayList<>(
            List.of(host.replaceAll("^::", "0::").replaceAll("::$", "::0").split(":", -1)));
    int gap = groups.indexOf("");
    if (gap > 0 && groups.size() <= IPV6_GROUPS && host.contains("::")) {
      groups.remove(gap);
      groups.addAll(gap, Collections.nCopies(IPV6_GROUPS - groups.size(), "0"));
    }
    if (groups.size() != IPV6_GROUPS
        || !groups.stream().allMatch(each -> each.matches("\\p{XDigit}{1,4}"))) {
      return typed;
    }
    return groups.stream()
        .map(each -> Integer.toHexString(Integer.parseInt(each, 16)))
        .collect(Collectors.joining(":", "[", "]"));
  }

  private static long count(String option, String text) {
    if (!text.matches("\\d{1,10}") || Long.parseLong(text) > COUNT_MAX) {
      throw new IllegalArgumentException(
          "--%s needs a number from 0 to %s, not '%s'".formatted(option, COUNT_MAX, text));
    }
    return Long.parseLong(text);
  }
}
