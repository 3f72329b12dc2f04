// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Keeps passwords out of the log: passwords in options, and those in environment variables meant
 * for other programs, such as {@code ETCD_ROOT_PASSWORD} in etcd images.
 */
public final class Secrets {
  private static final String HIDDEN = "***";
  private static final String USER = "discovery_user";

  private Secrets() {}

  /** Returns the command line with secrets redacted. */
  public static List<String> withoutSecrets(List<String> arguments) {
    List<String> shown = new ArrayList<>();
    String awaiting = ""; // The flag that the next argument belongs to, if it takes a value.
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
  static String shown(String name, String value) {
    String plain = name.toLowerCase(Locale.ROOT).replace('-', '_');
    if (plain.endsWith(USER) && value.indexOf(':') >= 0) {
      return value.substring(0, value.indexOf(':') + 1) + HIDDEN;
    }
    boolean isSecret = plain.contains("password") || plain.contains("secret");
    return isSecret && !plain.endsWith("_file") && !value.isEmpty() ? HIDDEN : value;
  }
}
