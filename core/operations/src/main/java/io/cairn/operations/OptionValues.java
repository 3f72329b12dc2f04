// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The options of an operation, by their names with hyphens. The last of repeated values wins. */
public final class OptionValues {
  private final Map<String, @Nullable String> values = new HashMap<>();

  private OptionValues() {}

  /** Reads entries of the form {@code --name} or {@code --name=value}. */
  public static OptionValues parse(List<String> entries) {
    OptionValues options = new OptionValues();
    for (String entry : entries) {
      String[] parts = entry.split("=", 2);
      options.values.put(parts[0], parts.length == 2 ? parts[1] : null);
    }
    return options;
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns the empty string for an absent option. */
  public String text(String name) throws ToolException {
    String value = values.getOrDefault(name, "");
    if (value == null) {
      throw new ToolException("flag needs an argument: " + name);
    }
    return value;
  }

  /** An option without a value is on. */
  public boolean isOn(String name) throws ToolException {
    String given = Objects.requireNonNullElse(values.getOrDefault(name, ""), "true");
    if (!given.matches("(?i)true|false|")) {
      throw ToolException.invalidValue(name, "true or false");
    }
    return Boolean.parseBoolean(given);
  }

  /** Returns a non-negative integer, or {@code absent}. */
  public long number(String name, long absent) throws ToolException {
    if (!has(name)) {
      return absent;
    }
    long number;
    try {
      number = Long.parseLong(text(name));
    } catch (NumberFormatException e) {
      number = -1;
    }
    if (number < 0) {
      throw ToolException.invalidValue(name, "a non-negative integer");
    }
    return number;
  }
}
