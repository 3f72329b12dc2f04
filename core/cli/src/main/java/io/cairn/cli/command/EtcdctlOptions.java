// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ClientBuilder;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Reason;
import io.cairn.tls.ClientContexts;
import io.cairn.tls.TlsOptions.Credentials;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The flags and variables with which etcdctl connects. A flag overrides its variable. */
public final class EtcdctlOptions {
  private static final String ENDPOINTS = "ETCDCTL_ENDPOINTS";
  private static final String LOOPBACK = "127.0.0.1";
  private static final String ENDPOINTS_DEFAULT = LOOPBACK + ":2379";
  private static final String USER = "ETCDCTL_USER";
  private static final String PASSWORD = "ETCDCTL_PASSWORD";
  private static final String CERT = "ETCDCTL_CERT";
  private static final String KEY = "ETCDCTL_KEY";
  private static final List<String> TLS_FILES = List.of("ETCDCTL_CACERT", CERT, KEY);
  private static final List<String> FLAGS =
      List.of(
          "endpoints",
          "cacert",
          "cert",
          "key",
          "user",
          "password",
          "dial-timeout",
          "command-timeout",
          "insecure-skip-tls-verify",
          "insecure-transport");

  private final Map<String, String> variables = new HashMap<>(System.getenv());

  public EtcdctlOptions(ParseResult arguments) throws ToolException {
    Map<String, String> given = SharedOptions.values(arguments);
    for (String flag : FLAGS) {
      String value = given.get("--" + flag);
      if (value != null) {
        variables.put("ETCDCTL_" + flag.toUpperCase(Locale.ROOT).replace('-', '_'), value);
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
        .addOption(
            SharedOptions.toggle(
                "--insecure-skip-tls-verify", "Accept any certificate of a member."))
        .addOption(
            SharedOptions.toggle(
                "--insecure-transport", "If false, endpoints without a scheme use TLS."))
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
    String given = valueOf(ENDPOINTS);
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
    promptForPassword();
    for (String variable : List.of(USER, PASSWORD)) {
      ToolException.requireDecoded(variable, valueOf(variable));
    }
    List<String> urls =
        Stream.of(url.split(",", -1)).filter(each -> !each.isEmpty()).map(this::completed).toList();
    Map<String, String> settings = new HashMap<>(variables);
    settings.put(ENDPOINTS, String.join(",", urls));
    try {
      ClientBuilder client = CairnClient.builder();
      if (valueOf("ETCDCTL_INSECURE_SKIP_TLS_VERIFY").matches("(?i)1|t|true")
          && urls.stream().anyMatch(each -> each.startsWith("https:"))) {
        client.sslContext(withoutVerification());
        TLS_FILES.forEach(settings::remove);
      }
      return client.environment(settings).connect();
    } catch (CairnException e) {
      boolean mayBeSlow =
          e.reason() instanceof Reason.NoLeader || e.reason() instanceof Reason.TimedOut;
      throw new ToolException(
          e.getMessage()
              + (mayBeSlow ? "; check --endpoints, or wait longer with --dial-timeout" : ""),
          e);
    } catch (IOException | IllegalArgumentException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  /** Adds the host and the scheme that etcdctl would assume. */
  private String completed(String url) {
    String withHost = url.replaceFirst("^(?<scheme>https?://)?:", "${scheme}" + LOOPBACK + ":");
    boolean usesTls =
        valueOf("ETCDCTL_INSECURE_TRANSPORT").matches("(?i)0|f|false")
            || TLS_FILES.stream().anyMatch(name -> !valueOf(name).isEmpty());
    return usesTls && !url.contains("://") ? "https://" + withHost : withHost;
  }

  private SSLContext withoutVerification() throws IOException, ToolException {
    if (EtcdctlOptions.class.getResource("/io/cairn/tls/ClientContexts.class") == null) {
      throw new ToolException("--insecure-skip-tls-verify needs a distribution with cairn-tls");
    }
    if (valueOf(CERT).isEmpty() != valueOf(KEY).isEmpty()) {
      throw new ToolException("--cert and --key need each other");
    }
    return ClientContexts.read(
        valueOf(CERT).isEmpty()
            ? Optional.empty()
            : Optional.of(new Credentials.Files(Path.of(valueOf(CERT)), Path.of(valueOf(KEY)))),
        Optional.empty(),
        true);
  }

  private String valueOf(String variable) {
    return variables.getOrDefault(variable, "");
  }

  /** As etcdctl does, asks for the password if only the name of a user is given. */
  private void promptForPassword() throws ToolException {
    String user = valueOf(USER);
    if (user.isEmpty() || user.contains(":") || !valueOf(PASSWORD).isEmpty()) {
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
