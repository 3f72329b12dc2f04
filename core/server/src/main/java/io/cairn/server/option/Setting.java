// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.option;

import io.cairn.spi.plugin.Settings;

/** A typed value that follows from the options. */
@FunctionalInterface
public interface Setting<T> {
  /** Computes the value, or throws an exception that names the invalid option. */
  T of(Settings values);
}
