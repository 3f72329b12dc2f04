// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.plugins.Plugins;
import io.cairn.distribution.standard.StandardDistribution;

/** The options of the default distribution. */
final class Standard {
  static final OptionTable TABLE =
      new OptionTable(Plugins.of(new StandardDistribution().plugins()));

  private Standard() {}
}
