// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.config.Option.Kind;
import io.cairn.distribution.config.Option.Support;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The options under one heading of the help. */
final class OptionSection {
  /** The option works as in etcd. */
  static final Support WORKS = new Support.Works();

  private final String title;
  private final List<Option> options = new ArrayList<>();

  OptionSection(String title) {
    this.title = title;
  }

  /** Adds an option; used only while the tables are built. */
  OptionSection add(String name, Kind kind, String value, Support support, String help) {
    options.add(new Option(name, kind, value, support, help));
    return this;
  }

  String title() {
    return title;
  }

  List<Option> options() {
    return Collections.unmodifiableList(options);
  }
}
