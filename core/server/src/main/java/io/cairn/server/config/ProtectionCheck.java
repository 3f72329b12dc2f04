// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.OptionValues;
import io.cairn.server.config.Configuration.Notice;
import io.cairn.server.config.Entry.Fate;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Refuses a start if an entry asks for a protecting option in vain (P10). Other options cause at
 * most a warning, because environments and files are shared with other programs and releases.
 *
 * @param given the options that take effect
 */
record ProtectionCheck(OptionTable table, Map<String, String> given, ConfigErrors errors) {
  void run(List<Entry> entries, List<Notice> notices) {
    Set<String> empty = new TreeSet<>();
    for (Entry entry : entries) {
      Option option = table.findMeant(entry.name()).orElse(null);
      Protection rules = option == null ? null : option.protection().orElse(null);
      // Only the missing plugin could say whether its option protects.
      if (option == null && entry.name().startsWith("plugin-") && !entry.value().isEmpty()) {
        refuse(
            "%s is meant for a plugin, but none has such an option; check that the plugin is in --plugins-dir, or correct or remove the setting"
                .formatted(entry));
      }
      if (option == null || rules == null) {
        continue;
      }
      boolean isOtherName = table.isOtherName(entry.name());
      if (entry.fate() == Fate.COMMENTED) {
        refuse(
            "%s has a comment after its value; put the comment on a line of its own. If '#' belongs to the value, give it in a file or a flag"
                .formatted(entry));
      } else if (entry.value().isBlank() && entry.isRead() && text(option.name()).isEmpty()) {
        empty.add(option.name());
        if (!rules.mayBeEmpty() && isUndecided(option, rules)) {
          refuse(
              "'%s' is empty in %s, so it would protect nothing; give it a value, or remove it%s"
                  .formatted(option.name(), entry, hint(option, rules, true)));
        }
      } else if (isLost(option, rules, entry.value())
          && (!isOtherName || isUndecided(option, rules))) {
        refuse(whyLost(entry, option.name()) + hint(option, rules, isOtherName));
      }
    }
    if (!empty.isEmpty()) {
      String message = "options that protect data are empty, and count as not set";
      notices.add(new Notice(true, message, "options", String.join(", ", empty)));
    }
  }

  private boolean isLost(Option option, Protection rules, String value) {
    if (value.isEmpty() || rules.alternatives().stream().anyMatch(this::isOn)) {
      return false;
    }
    String wanted = OptionValues.normalize(option, value).orElse(value);
    String kept = given.getOrDefault(option.name(), option.defaultValue());
    if (!rules.mayBeReplaced()) {
      return !wanted.equals(kept);
    }
    boolean losesWords =
        option.type() == Option.Type.WORDS && !words(kept).containsAll(words(wanted));
    return protects(option, wanted) && (!protects(option, kept) || losesWords);
  }

  private static boolean protects(Option option, String value) {
    return !value.isEmpty()
        && (option.type() == Option.Type.BOOL || !value.equals("false"))
        && !value.equals(option.defaultValue());
  }

  /** Whether the option is needed, and nothing says whether it is wanted. */
  private boolean isUndecided(Option option, Protection rules) {
    return (rules.neededWith().isEmpty() || rules.neededWith().stream().anyMatch(this::isOn))
        && text(option.name()).isEmpty()
        && rules.alternatives().stream().allMatch(each -> text(each).isEmpty());
  }

  private String whyLost(Entry entry, String option) {
    String lost = "%s has no effect, so the member would run without '%s'".formatted(entry, option);
    if (table.find(option) == null) {
      return lost + table.missingPlugin(option);
    }
    return switch (entry.fate()) {
      case UNKNOWN -> lost + "; correct its name or its place, or remove it";
      case LATER_DOCUMENT -> lost + "; move it to the first YAML document";
      case BESIDE_FILE ->
          "with --config-file, %s has no effect; set '%s' in the file instead, or remove it"
              .formatted(entry, ConfigFile.keyOf(option));
      case APPLIED, COMMENTED, UNSET, REPLACED ->
          "%s has no effect, because another setting or a repeated section replaces it; set '%s' once"
              .formatted(entry, option);
    };
  }

  private String hint(Option option, Protection rules, boolean mayBeIntended) {
    if (InitialUsers.SECTION.has(option.name())) {
      return ". A store that has its users already needs no such option";
    }
    return rules.alternatives().stream()
        .filter(each -> mayBeIntended && table.isSwitch(each))
        .map(each -> ". If the member is meant to run without it, set '" + each + "' to false")
        .findFirst()
        .orElse("");
  }

  private static List<String> words(String list) {
    return Stream.of(list.split(",", -1)).map(String::strip).filter(w -> !w.isEmpty()).toList();
  }

  private boolean isOn(String option) {
    return !text(option).isEmpty() && !text(option).equals("false");
  }

  private String text(String option) {
    return given.getOrDefault(option, "").strip();
  }

  private void refuse(String problem) {
    errors.add(ConfigException.invalid(problem));
  }
}
