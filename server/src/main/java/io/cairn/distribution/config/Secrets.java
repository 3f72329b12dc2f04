// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.spi.plugin.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps passwords out of the log. This covers options, and also environment variables that are
 * meant for other programs, such as {@code ETCD_ROOT_PASSWORD} in etcd container images.
 */
final class Secrets {
  private static final String HIDDEN = "***";
  private static final String USER = "discovery_user";

  private final Set<String> declared;

  Secrets(OptionTable table) {
    declared =
        table.all().stream()
            .filter(Option::secret)
            .map(option -> plain(option.name()))
            .collect(Collectors.toSet());
  }

  /**
   * Normalizes an option name, flag or environment variable. For example, {@code --data-dir} and
   * {@code ETCD_DATA_DIR} both become {@code data_dir}.
   */
  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replace('-', '_').replaceFirst("^(_+|etcd_)", "");
  }

  /** Returns the command line with secrets redacted. */
  List<String> withoutSecrets(List<String> arguments) {
    List<String> shown = new ArrayList<>();
    String awaiting = ""; // The flag whose value may be the next argument.
    for (String argument : arguments) {
      String value = shown(awaiting, argument);
      boolean isFlag = argument.startsWith("-") && value.equals(argument);
      int equals = isFlag ? argument.indexOf('=') : -1;
      shown.add(
          equals < 0
              ? value
              : argument.substring(0, equals + 1)
                  + shown(argument.substring(0, equals), argument.substring(equals + 1)));
      awaiting = isFlag && equals < 0 ? argument : "";
    }
    return shown;
  }

  /** Returns the value of the option or variable {@code name}, redacted if it is secret. */
  String shown(String name, String value) {
    String plain = plain(name);
    if (declared.contains(plain) && !value.isEmpty()) {
      return HIDDEN;
    }
    if (plain.endsWith(USER) && value.indexOf(':') >= 0) {
      return value.substring(0, value.indexOf(':') + 1) + HIDDEN;
    }
    boolean isSecret = plain.contains("password") || plain.contains("secret");
    return isSecret && !plain.endsWith("_file") && !value.isEmpty() ? HIDDEN : value;
  }
}
