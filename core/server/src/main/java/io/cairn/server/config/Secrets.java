// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.TypedText;
import io.cairn.server.discovery.DiscoveryOptions;
import io.cairn.spi.plugin.Option;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps secrets out of all output, also if they are given to the wrong option. A value that is
 * evidently a misplaced secret is refused before any other code sees it. Errors and notices about
 * the remaining values show only what {@link TypedText} permits.
 */
final class Secrets {
  private static final String USER = DiscoveryOptions.USER.name();
  private static final Pattern FILE_OPTION =
      Pattern.compile(".*-file|discovery-(key|cert|cacert)|oidc-keys|plugins-dir");

  /** The log names these values anyway. */
  private static final Set<String> PUBLIC = Set.of("name", "data-dir");

  /** The login in a member's URL. etcd accepts it, and the log hides its password. */
  private static final Pattern LOGIN = Pattern.compile("(?<=https?://)[\\w.-]*:[^/,?#\\s\"]*@");

  private final OptionTable table;

  Secrets(OptionTable table) {
    this.table = table;
  }

  /** Refuses the values that are misplaced secrets, or that could not be decoded. */
  void screen(Map<String, String> given) {
    ConfigErrors errors = new ConfigErrors();
    for (Option option : table.all()) {
      String value = given.get(option.name());
      if (value != null) {
        TypedText.findDecodingError("the value of --" + option.name(), value)
            .ifPresent(error -> errors.add(ConfigException.invalid(error)));
      }
      // Another author's option may take a password without being declared as secret.
      if (value != null
          && table.isOwn(option)
          && !isSecret(option)
          && !option.name().equals(USER)) {
        errors.check(() -> screen(option.name(), value));
      }
    }
    errors.throwIfAny();
  }

  /** Refuses a secret in the value of an option that takes none. */
  static void screen(String option, String value) {
    boolean isUrls = option.endsWith("-urls") || option.equals("initial-cluster");
    if (TypedText.hasSecret(isUrls ? LOGIN.matcher(value).replaceAll("") : value)) {
      throw ConfigException.invalid(
          "--"
              + option
              + " must not contain credentials, but its value seems to have a password or a"
              + " private key; check for a missing value or separator");
    }
    if (FILE_OPTION.matcher(option).matches() && !namesFile(value)) {
      throw ConfigException.invalid(
          "--"
              + option
              + " must be a path, but that path does not exist; it is not shown,"
              + " because it could be the secret itself");
    }
  }

  private static boolean namesFile(String value) {
    return TypedText.isShort(value) || TypedText.isPath(value) || value.matches("https?://.*");
  }

  /** Returns a message without the values that could be secret. */
  String hide(String message, Map<String, String> given) {
    List<String> values = new ArrayList<>();
    Set<String> ownWords = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    given.forEach((name, value) -> {
      Option option = table.find(name);
      if (!shown(option, value).equals(value)) {
        values.add(value);
        if (option != null && !isSecret(option) && !name.equals(USER)) {
          wordsOf(option).forEach(ownWords::add);
        }
      }
    });
    return TypedText.hide(message, values, ownWords::contains);
  }

  /** Returns a valid command line without the values that could be secret. */
  List<String> withoutSecrets(List<String> arguments) {
    List<String> shown = new ArrayList<>();
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String[] flag = rest.next().split("=", 2);
      Option option = table.find(flag[0].replaceFirst("^--?", ""));
      shown.add(flag.length == 2 ? flag[0] + "=" + shown(option, flag[1]) : flag[0]);
      if (flag.length == 1
          && option != null
          && option.type() != Option.Type.BOOL
          && rest.hasNext()) {
        shown.add(shown(option, rest.next()));
      }
    }
    return shown;
  }

  /** Returns the value of an option, unless it could be secret. */
  static String shown(@Nullable Option option, String value) {
    if (option == null || isSecret(option)) {
      return value.isEmpty() ? "" : TypedText.HIDDEN;
    }
    if (option.name().equals(USER) && value.contains(":")) {
      return TypedText.value(value.substring(0, value.indexOf(':'))) + ":" + TypedText.HIDDEN;
    }
    boolean isKnown =
        value.equals(option.defaultValue())
            || option.help().contains(value)
            || wordsOf(option).anyMatch(value::equalsIgnoreCase)
            || (PUBLIC.contains(option.name()) && !TypedText.hasSecret(value));
    return isKnown ? value : TypedText.value(value);
  }

  /** The words of which a value of the option may consist. */
  private static Stream<String> wordsOf(Option option) {
    return option.name().equals(FeatureGates.GIVEN.name())
        ? FeatureGates.names()
        : Stream.of(option.help().split("[^\\w-]+"));
  }

  private static boolean isSecret(Option option) {
    return option.secret() || option.name().matches(".*(password|secret).*(?<!-file)");
  }
}
