// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.TypedText;
import io.cairn.server.config.Configuration.Notice;
import io.cairn.server.config.Entry.Fate;
import io.cairn.server.process.SystemdNotifier;
import io.cairn.spi.plugin.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the environment variables. */
record Variables(Map<String, String> environment, OptionTable table, List<Notice> notices) {
  private static final Pattern PREFIX = Pattern.compile("(?i)\\s*(etcd|cairn)[-_]");

  /** Returns the variables that set options. As in etcd, none may repeat one of {@code flags}. */
  List<Entry> read(Set<String> flags, ConfigErrors errors) {
    List<Entry> entries = new ArrayList<>();
    for (Option option : table.all()) {
      String value = environment.get(option.variable());
      if (value == null || option.name().equals(MemberOptions.VERSION.name())) {
        continue;
      }
      if (flags.contains(option.name())) {
        errors.add(
            ConfigException.invalid(
                "%s and --%s are both set; remove one of them"
                    .formatted(option.variable(), option.name())));
        continue;
      }
      try {
        entries.add(value.isEmpty() ? entry(option, "", Fate.UNSET) : apply(option, value));
      } catch (ConfigException e) {
        // etcd exits with 1 here. Only the status 2 keeps systemd from restarting the unit in vain.
        errors.add(environment.containsKey(SystemdNotifier.VARIABLE) ? e : e.asInvalid());
      }
    }
    return entries;
  }

  /** Returns the variables that would set options, if there were no configuration file. */
  List<Entry> besideFile() {
    return table.all().stream()
        .filter(option -> environment.containsKey(option.variable()))
        .map(option ->
            entry(option, environment.getOrDefault(option.variable(), ""), Fate.BESIDE_FILE))
        .toList();
  }

  /** Returns the variables that seem to be meant for the server, but set no option. */
  List<Entry> unknown() {
    Map<String, String> unknown = new TreeMap<>(environment);
    table.all().forEach(option -> unknown.remove(option.variable()));
    List<Entry> entries = new ArrayList<>();
    unknown.forEach((variable, value) -> {
      if (!PREFIX.matcher(variable).lookingAt() && !table.isOtherVariable(variable)) {
        return;
      }
      Entry entry = Entry.unknown("the variable " + TypedText.name(variable), variable, value);
      entries.add(entry);
      if (variable.startsWith("ETCD_")) {
        notices.add(
            new Notice(
                true,
                "unrecognized environment variable" + table.missingPlugin(entry.name()),
                "environment-variable",
                TypedText.name(variable)));
      }
    });
    return entries;
  }

  private Entry apply(Option option, String value) {
    String checked = FlagParser.check(option, value, option.variable());
    boolean hasComment = Entry.COMMENT.matcher(value).find();
    notices.add(
        new Notice(
            hasComment,
            hasComment
                ? "the text after '#' is a part of the value; put a comment on a line of its own"
                : "recognized and used environment variable",
            option.variable(),
            Secrets.shown(option, value, table)));
    return entry(option, checked, hasComment ? Fate.COMMENTED : Fate.APPLIED);
  }

  private static Entry entry(Option option, String value, Fate fate) {
    return new Entry("the variable " + option.variable(), option.name(), value, fate);
  }
}
