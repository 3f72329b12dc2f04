// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.environment.TypedText;
import io.cairn.spi.plugin.Option;
import java.io.File;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps secrets out of the log and of errors. Two kinds of value are hidden: that of an option that
 * is declared as secret, and the name of a file that does not exist, which may be the content that
 * the file should have. The log also hides the texts of other authors' plugins, which may lack that
 * declaration.
 */
final class Secrets {
  private Secrets() {}

  /** Returns the value of an option as the log may show it. */
  static String shown(@Nullable Option option, String value, OptionTable table) {
    boolean isHidden =
        option == null
            || option.secret()
            || (option.type() == Option.Type.TEXT && table.isForeign(option))
            || (namesFile(option.name()) && !new File(value).exists());
    return isHidden && !value.isEmpty() ? TypedText.HIDDEN : TypedText.withoutUrlPasswords(value);
  }

  /** Returns a valid command line as the log may show it. */
  static List<String> shown(List<String> arguments, OptionTable table) {
    List<String> shown = new ArrayList<>();
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String[] flag = rest.next().split("=", 2);
      Option option = table.find(flag[0].replaceFirst("^--?", ""));
      shown.add(flag.length == 2 ? flag[0] + "=" + shown(option, flag[1], table) : flag[0]);
      if (flag.length == 1
          && option != null
          && option.type() != Option.Type.BOOL
          && rest.hasNext()) {
        shown.add(shown(option, rest.next(), table));
      }
    }
    return shown;
  }

  /** Hides the declared secrets in a message, which a plugin may have written. */
  static String hide(String message, Map<String, String> given, OptionTable table) {
    String hidden = message;
    for (Option option : table.all()) {
      String value = given.getOrDefault(option.name(), "");
      if (option.secret() && !value.isEmpty()) {
        hidden =
            hidden.replaceAll(
                "(?<![\\w-])" + Pattern.quote(value) + "(?![\\w-])", TypedText.HIDDEN);
      }
    }
    return TypedText.withoutUrlPasswords(hidden);
  }

  static boolean namesFile(String option) {
    return option.endsWith("-file");
  }
}
