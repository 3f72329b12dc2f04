// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.TypedText;
import io.cairn.internal.SecretFile;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The options with which a store without users enables authentication. */
public final class InitialUsers {
  static final OptionSection SECTION = new OptionSection("Initial users");

  /** An empty value is refused later, and only if the store needs its users. */
  private static final Protection ANY =
      Protection.REPLACEABLE
          .orElse("initial-users-file", "root-password", "root-password-file")
          .allowingEmpty();

  private static final Flag<Optional<Path>> FILE =
      SECTION.protecting(
          ANY,
          SECTION.path(
              "initial-users-file",
              "Users and roles with which a new cluster enables authentication."));

  // The variables of these two options protect Bitnami's image of etcd.
  private static final Flag<String> PASSWORD =
      SECTION.protecting(
          ANY.alsoCalled("root-pass", "root-passwd", "root-pw", "root-pwd"),
          SECTION.secret(
              "root-password",
              "Without a users file: enable authentication with only the user root."));
  private static final Flag<Optional<Path>> PASSWORD_FILE =
      SECTION.protecting(
          ANY.alsoCalled("root-pass-file", "root-password-path"),
          SECTION.path("root-password-file", "File with that password; it takes precedence."));

  /**
   * The supplier throws if the options are unusable, which matters only to a store without users.
   */
  public static final Setting<Optional<Supplier<List<AuthRequest>>>> REQUESTS =
      SECTION.derive(InitialUsers::load);

  /** etcd ignores a root password, so one may be left over from Bitnami's image. */
  public static final Setting<Boolean> CLOSES_STORE_IN_USE =
      SECTION.derive(values -> FILE.of(values).isPresent());

  /** What a shell, Kubernetes or a template leaves where it has not put in a value. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\$\\{.*}|\\$\\(.*\\)|\\{\\{.*}}|\\$[A-Z_]*PASS[A-Z_]*");

  private InitialUsers() {}

  private static boolean hasPassword(Settings values) {
    return PASSWORD_FILE.of(values).isPresent() || !PASSWORD.of(values).isEmpty();
  }

  private static Optional<Supplier<List<AuthRequest>>> load(Settings values) {
    try {
      return read(values).map(InitialUsers::withoutPlaceholders).map(requests -> () -> requests);
    } catch (ConfigException e) {
      // The operator may have deleted the passwords after the first start.
      ClusterOptions.tolerateAfterFirstStart(values, e);
      return Optional.of(() -> {
        throw e;
      });
    }
  }

  private static List<AuthRequest> withoutPlaceholders(List<AuthRequest> requests) {
    for (AuthRequest request : requests) {
      if (request instanceof AuthRequest.UserAdd(String user, String password, boolean _)
          && PLACEHOLDER.matcher(password).matches()) {
        throw ConfigException.invalid(
            "the initial password of '%s' is a placeholder that nothing has replaced, so others could guess it; put in the password itself"
                .formatted(TypedText.name(user)));
      }
    }
    return requests;
  }

  private static Optional<List<AuthRequest>> read(Settings values) {
    if (FILE.of(values).isEmpty() && !hasPassword(values)) {
      // A script or template leaves an empty text where its own variable is missing.
      for (Option option : SECTION.options()) {
        if (values.isGiven(option.name())) {
          throw ConfigException.invalid(
              "--%s is empty; give it a value, or remove it if the store has its users already or is meant to be open"
                  .formatted(option.name()));
        }
      }
    }
    if (FILE.of(values).isPresent() && hasPassword(values)) {
      values.warn(
          "the users file takes precedence over the password for root", "option", FILE.toString());
    }
    if (FILE.of(values).isPresent() || !hasPassword(values)) {
      Consumer<String> patterns =
          place ->
              values.warn(
                  "a permission has '*' or '${', which match only themselves; to grant all keys"
                      + " that begin with a text, give only that text as 'prefix'",
                  "place",
                  place);
      return FILE.of(values).map(file -> UsersFile.read(file, patterns));
    }
    String password =
        PASSWORD_FILE.of(values).map(InitialUsers::readPassword).orElse(PASSWORD.of(values));
    if (password.isEmpty()
        || Bytes.utf8(password).length() > LoginAuthenticator.PASSWORD_BYTES_MAX) {
      throw ConfigException.invalid(
          "the password of %s or %s must have 1 to %d bytes"
              .formatted(PASSWORD, PASSWORD_FILE, LoginAuthenticator.PASSWORD_BYTES_MAX));
    }
    return Optional.of(
        List.of(
            new AuthRequest.RoleAdd(UsersFile.ROOT),
            new AuthRequest.UserAdd(UsersFile.ROOT, password, false),
            new AuthRequest.UserGrantRole(UsersFile.ROOT, UsersFile.ROOT),
            new AuthRequest.Enable()));
  }

  private static String readPassword(Path file) {
    try {
      return SecretFile.read(file).password();
    } catch (IOException e) {
      throw ConfigException.invalid("cannot read " + PASSWORD_FILE + ": " + e.getMessage());
    }
  }
}
