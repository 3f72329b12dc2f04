// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ClientBuilder;
import io.cairn.internal.SecretFile;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * The options that describe a connection to a cluster, such as {@code --from} and {@code
 * --from-cert}.
 */
public final class ConnectionOptions {
  private static final String CACERT = "-cacert";
  private static final String CERT = "-cert";
  private static final String KEY = "-key";
  private static final String USER = "-user";
  private static final String PASSWORD_FILE = "-password-file";

  private final ParseResult arguments;
  private final String option;
  private final String password;

  /** Reads the options whose names begin with {@code option}. */
  public ConnectionOptions(ParseResult arguments, String option) throws ToolException {
    this.arguments = arguments;
    this.option = option;
    SharedOptions.require(arguments, option);
    requireBothOrNeither(CERT, KEY);
    requireBothOrNeither(USER, PASSWORD_FILE);
    try {
      // The file is read once, because it may be a pipe.
      password = value(USER).isEmpty() ? "" : SecretFile.read(path(PASSWORD_FILE)).password();
    } catch (IOException e) {
      throw new ToolException("cannot read " + option + PASSWORD_FILE + ": " + e.getMessage(), e);
    }
  }

  /** Adds {@code option} and its TLS options. The help calls the cluster {@code name}. */
  public static void addEndpoints(CommandSpec command, String option, String name) {
    command
        .addOption(
            SharedOptions.text(option, "URLS", "The client URLs of " + name + ", comma-separated."))
        .addOption(
            SharedOptions.text(
                option + CACERT, "FILE", "The CA certificates that verify " + name + "."))
        .addOption(
            SharedOptions.text(option + CERT, "FILE", "The client certificate for " + name + "."))
        .addOption(SharedOptions.text(option + KEY, "FILE", "The key of that certificate."));
  }

  /** Adds the options of a login with a password. */
  public static void addLogin(CommandSpec command, String option, String name) {
    command
        .addOption(
            SharedOptions.text(option + USER, "NAME", "A user of " + name + " with the role root."))
        .addOption(
            SharedOptions.text(
                option + PASSWORD_FILE, "FILE", "The file with that user's password."));
  }

  public List<String> urls() {
    return Stream.of(value("").split(",", -1))
        .map(String::strip)
        .filter(url -> !url.isEmpty())
        .toList();
  }

  /**
   * Connects to some of the {@link #urls}, with the given timeout for each request.
   *
   * @throws CairnException if no member responds, or the login fails
   */
  public CairnClient connect(List<String> urls, Duration connectTimeout, Duration timeout)
      throws ToolException {
    try {
      ClientBuilder client =
          CairnClient.builder()
              .endpoints(urls.toArray(String[]::new))
              .timeout(timeout)
              .connectTimeout(connectTimeout);
      if (!value(CACERT).isEmpty()) {
        client = client.caCertificates(path(CACERT));
      }
      if (!value(CERT).isEmpty()) {
        client = client.clientCertificate(path(CERT), path(KEY));
      }
      if (!value(USER).isEmpty()) {
        client = client.password(value(USER), password);
      }
      return client.connect();
    } catch (IllegalArgumentException e) {
      throw new ToolException(option + ": " + e.getMessage(), e);
    } catch (CairnException e) {
      if (e.reason() instanceof Reason.AuthenticationFailed
          && !value(USER).isEmpty()
          && (password.isEmpty() || !password.equals(password.strip()))) {
        throw new ToolException(
            "%s: %s; the password in %s %s"
                .formatted(
                    option,
                    e.getMessage(),
                    option + PASSWORD_FILE,
                    password.isEmpty() ? "is empty" : "begins or ends with white space"),
            e);
      }
      throw e;
    }
  }

  /**
   * Returns a shell command that runs etcdctl on this cluster. etcdctl prompts for the password.
   */
  public String etcdctl(String command) {
    StringBuilder line =
        new StringBuilder("etcdctl --endpoints ").append(quoted(String.join(",", urls())));
    for (String file : List.of(CACERT, CERT, KEY)) {
      if (!value(file).isEmpty()) {
        line.append(" -")
            .append(file)
            .append(' ')
            .append(quoted(path(file).toAbsolutePath().toString()));
      }
    }
    if (!value(USER).isEmpty()) {
      line.append(" --user ").append(quoted(value(USER)));
    }
    return line + " " + command;
  }

  private void requireBothOrNeither(String one, String other) throws ToolException {
    if (value(one).isEmpty() != value(other).isEmpty()) {
      SharedOptions.require(arguments, option + one, option + other);
    }
  }

  private String value(String suffix) {
    return arguments.matchedOptionValue(option + suffix, "");
  }

  private Path path(String suffix) {
    return Path.of(value(suffix));
  }

  private static String quoted(String word) {
    return word.matches("[\\w./:,@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
