// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.option;

import io.cairn.spi.plugin.Settings;
import java.util.function.BiFunction;

/** One option, with the type of its value. */
public record Flag<T>(String name, BiFunction<Settings, String, T> reader) implements Setting<T> {
  @Override
  public T of(Settings values) {
    return reader.apply(values, name);
  }

  /** Whether the operator has set this option. */
  public boolean isGiven(Settings values) {
    return values.isGiven(name);
  }

  @Override
  public String toString() {
    return "--" + name;
  }
}
