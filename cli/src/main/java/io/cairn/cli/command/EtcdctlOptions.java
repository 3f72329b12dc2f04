// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import java.io.Console;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The flags and variables with which etcdctl connects. A flag overrides its variable. */
public final class EtcdctlOptions {
  private static final String ENDPOINTS = "ETCDCTL_ENDPOINTS";
  private static final String ENDPOINTS_DEFAULT = "127.0.0.1:2379";
  private static final String PASSWORD = "ETCDCTL_PASSWORD";
  private static final List<String> FLAGS =
      List.of(
          "endpoints",
          "cacert",
          "cert",
          "key",
          "user",
          "password",
          "dial-timeout",
          "command-timeout");

  private final Map<String, String> variables = new HashMap<>(System.getenv());

  public EtcdctlOptions(ParseResult arguments) {
    for (String flag : FLAGS) {
      if (arguments.hasMatchedOption("--" + flag)) {
        variables.put(
            "ETCDCTL_" + flag.toUpperCase(Locale.ROOT).replace('-', '_'),
            arguments.matchedOptionValue("--" + flag, ""));
      }
    }
  }

  public static CommandSpec addTo(CommandSpec command) {
    return command
        .addOption(
            SharedOptions.text(
                "--endpoints", "URLS", "The client URLs; default " + ENDPOINTS_DEFAULT + "."))
        .addOption(
            SharedOptions.text("--cacert", "FILE", "The CA certificates that verify the members."))
        .addOption(SharedOptions.text("--cert", "FILE", "The client certificate."))
        .addOption(SharedOptions.text("--key", "FILE", "The key of that certificate."))
        .addOption(SharedOptions.text("--user", "NAME[:PASSWORD]", "The user who logs in."))
        .addOption(
            SharedOptions.text(
                "--password",
                "PASSWORD",
                "That user's password; ETCDCTL_PASSWORD hides it from 'ps'."))
        .addOption(
            SharedOptions.text("--dial-timeout", "DURATION", "The time limit for connecting."))
        .addOption(
            SharedOptions.text(
                "--command-timeout", "DURATION", "The time limit for each request."));
  }

  public List<String> urls() {
    String given = variables.getOrDefault(ENDPOINTS, "");
    return Stream.of((given.isBlank() ? ENDPOINTS_DEFAULT : given).split(",", -1))
        .map(String::strip)
        .toList();
  }

  /** Connects to any of the {@link #urls}. */
  public CairnClient connect() throws ToolException {
    return connect(String.join(",", urls()));
  }

  /** Connects to one of the {@link #urls}. */
  public CairnClient connect(String url) throws ToolException {
    variables.put(ENDPOINTS, url);
    promptForPassword();
    try {
      return CairnClient.builder().environment(variables).connect();
    } catch (IllegalArgumentException | CairnException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  /** As etcdctl does, asks for the password if only the name of a user is given. */
  private void promptForPassword() throws ToolException {
    String user = variables.getOrDefault("ETCDCTL_USER", "");
    if (user.isEmpty() || user.contains(":") || !variables.getOrDefault(PASSWORD, "").isEmpty()) {
      return;
    }
    char[] typed =
        Optional.ofNullable(System.console())
            .filter(Console::isTerminal)
            .map(console -> console.readPassword("Password: "))
            .orElseThrow(() ->
                new ToolException("the user needs a password; set " + PASSWORD + " or --password"));
    variables.put(PASSWORD, new String(typed));
  }
}
