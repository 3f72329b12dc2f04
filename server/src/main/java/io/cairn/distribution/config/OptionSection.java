// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.spi.plugin.Option;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The options under one heading of the help text. A section is modified only while the option table
 * is being built.
 */
final class OptionSection {
  private final String title;
  private final List<Option> options = new ArrayList<>();

  OptionSection(String title) {
    this.title = title;
  }

  OptionSection add(Option option) {
    options.add(option);
    return this;
  }

  OptionSection add(String name, Option.Type type, String value, String help) {
    return add(Option.of(name, type, value, help));
  }

  /** Adds an option of etcd that has no effect in Cairn. */
  OptionSection addIgnored(
      String name, Option.Type type, String value, String reason, String help) {
    return add(Option.of(name, type, value, help).ignored(reason));
  }

  String title() {
    return title;
  }

  List<Option> options() {
    return Collections.unmodifiableList(options);
  }
}
