// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.option;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The options of one feature, under one heading of the help text. Only the initializer of the class
 * that owns a section may add to it.
 */
public final class OptionSection {
  private final String title;
  private final List<Option> options = new ArrayList<>();
  private final List<Setting<?>> settings = new ArrayList<>();

  public OptionSection(String title) {
    this.title = title;
  }

  public Flag<String> text(String name, String byDefault, String help) {
    return add(Option.of(name, Option.Type.TEXT, byDefault, help), Settings::text);
  }

  /** Declares an option whose value is never logged. */
  public Flag<String> secret(String name, String help) {
    return add(Option.of(name, Option.Type.TEXT, "", help).asSecret(), Settings::text);
  }

  public Flag<String> urls(String name, String byDefault, String help) {
    return add(Option.of(name, Option.Type.URLS, byDefault, help), Settings::text);
  }

  public Flag<List<String>> words(String name, String byDefault, String help) {
    return add(Option.of(name, Option.Type.WORDS, byDefault, help), Settings::words);
  }

  public Flag<Optional<Path>> path(String name, String help) {
    return add(Option.of(name, Option.Type.TEXT, "", help), Settings::path);
  }

  public Flag<Boolean> bool(String name, boolean byDefault, String help) {
    return add(
        Option.of(name, Option.Type.BOOL, String.valueOf(byDefault), help), Settings::isTrue);
  }

  public Flag<Long> nanos(String name, String byDefault, String help) {
    return add(Option.of(name, Option.Type.DURATION, byDefault, help), Settings::nanos);
  }

  public Flag<Long> signed(String name, long byDefault, String help) {
    return add(
        Option.of(name, Option.Type.SIGNED, String.valueOf(byDefault), help), Settings::number);
  }

  public Flag<Long> unsigned(String name, long byDefault, String help) {
    return add(
        Option.of(name, Option.Type.UNSIGNED, String.valueOf(byDefault), help), Settings::number);
  }

  /** Declares a limit. A value beyond an {@code int} is clamped, because it is never reached. */
  public Flag<Integer> count(String name, int byDefault, String help) {
    return add(
        Option.of(name, Option.Type.UNSIGNED, String.valueOf(byDefault), help),
        (values, _) -> Math.clamp(values.number(name), 0, Integer.MAX_VALUE));
  }

  /** Declares an option whose value {@code reader} parses and checks. */
  public <T> Flag<T> add(Option option, BiFunction<Settings, String, T> reader) {
    Flag<T> flag = new Flag<>(option.name(), reader);
    options.add(option);
    settings.add(flag);
    return flag;
  }

  /** Declares an option that is read elsewhere, or not at all. */
  public void add(Option option) {
    options.add(option);
  }

  /** Declares a value that is computed from options. The server does not start if that fails. */
  public <T> Setting<T> derive(Setting<T> setting) {
    settings.add(setting);
    return setting;
  }

  /** Declares that an option of this section {@linkplain Option#protecting() protects data}. */
  public <T> Flag<T> protecting(Flag<T> flag) {
    return protecting(Protection.REPLACEABLE, flag);
  }

  /** Like {@link #protecting(Flag)}, with other names or exceptions. */
  public <T> Flag<T> protecting(Protection rules, Flag<T> flag) {
    options.replaceAll(each -> each.name().equals(flag.name()) ? each.protecting(rules) : each);
    return flag;
  }

  /** Declares that the members {@linkplain Option#sameOnAllMembers() compare} an option. */
  public <T> Flag<T> compared(Flag<T> flag) {
    options.replaceAll(each -> each.name().equals(flag.name()) ? each.sameOnAllMembers() : each);
    return flag;
  }

  public String title() {
    return title;
  }

  public List<Option> options() {
    return List.copyOf(options);
  }

  public List<Setting<?>> settings() {
    return List.copyOf(settings);
  }

  /** Whether the section has an option of this name. */
  public boolean has(String option) {
    return options().stream().anyMatch(each -> each.name().equals(option));
  }
}
