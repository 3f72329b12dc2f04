// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.Distribution;
import io.cairn.server.plugins.Plugins;

/** The options of the default distribution. */
final class Standard {
  static final OptionTable TABLE = new OptionTable(Plugins.of(Distribution.installed().plugins()));

  private Standard() {}
}
