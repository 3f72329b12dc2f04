// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.Rule;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The protocol kit as a command: {@code protocol --endpoint http://127.0.0.1:2379}. */
public final class ProtocolKit implements KitCommand {
  /** Creates the kit for the command-line runner. */
  public ProtocolKit() {}

  @Override
  public String name() {
    return "protocol";
  }

  @Override
  public String summary() {
    return "whether a server implements etcd's v3 API";
  }

  @Override
  public List<String> optionLines() {
    return List.of(
        "--endpoint URL   a member, as http://127.0.0.1:2379; repeat it for other members "
            + "of the cluster",
        "--endpoints URLS several members, separated by commas",
        "--store WORD     own (the default: it is compacted, and alarms are raised) or shared",
        "--cacert FILE    the CAs that verify the servers",
        "--cert FILE      the client's certificate",
        "--key FILE       the client's private key",
        "--insecure-skip-tls-verify  accept any server certificate",
        "--user NAME      a user with the role root, as NAME or NAME:PASSWORD",
        "--password TEXT  the user's password; the default is ETCDCTL_PASSWORD");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    List<String> urls = new ArrayList<>(options.list("--endpoint"));
    options.list("--endpoints").forEach(list -> urls.addAll(List.of(list.split(",", -1))));
    if (urls.isEmpty()) {
      throw new CannotRunException(
          "option '--endpoint' is required, for example http://127.0.0.1:2379");
    }
    ProtocolExamination examination =
        new ProtocolExamination(urls)
            .tls(tls(options))
            .only(rules(options))
            .telling(progress::println)
            .tellingSteps(progress::println);
    login(options).ifPresent(login -> examination.login(login.user(), login.password()));
    String store = options.find("--store").orElse("own");
    return switch (store) {
      case "own" -> examination.run();
      case "shared" -> examination.sharingTheStore().run();
      default ->
          throw new CannotRunException(
              "option '--store' must be 'own' or 'shared', not '" + store + "'");
    };
  }

  private static ClientTls tls(Options options) throws CannotRunException {
    String skip = options.find("--insecure-skip-tls-verify").orElse("false");
    if (!skip.matches("true|false")) {
      throw new CannotRunException(
          "option '--insecure-skip-tls-verify' must be 'true' or 'false', not '" + skip + "'");
    }
    return new ClientTls(
        options.find("--cacert").map(Path::of).orElse(null),
        options.find("--cert").map(Path::of).orElse(null),
        options.find("--key").map(Path::of).orElse(null),
        skip.equals("true"));
  }

  /**
   * Reads the user name and password from the options. As in etcdctl, {@code --user name:password}
   * is split at the colon only if {@code --password} is absent.
   */
  private static Optional<Login> login(Options options) throws CannotRunException {
    Optional<String> user = options.find("--user");
    Optional<String> password = options.find("--password");
    if (user.isEmpty()) {
      if (password.isPresent()) {
        throw new CannotRunException("option '--password' needs '--user'");
      }
      return Optional.empty();
    }
    if (password.isPresent()) {
      return Optional.of(new Login(user.get(), password.get()));
    }
    String[] parts = user.get().split(":", 2);
    String found = parts.length == 2 ? parts[1] : System.getenv("ETCDCTL_PASSWORD");
    if (found == null) {
      throw new CannotRunException(
          "the user has no password; give '--password' or set ETCDCTL_PASSWORD");
    }
    return Optional.of(new Login(parts[0], found));
  }

  private static List<String> rules(Options options) throws CannotRunException {
    List<String> rules = new ArrayList<>();
    for (String asked : options.list("--rule")) {
      List<String> found =
          ProtocolExamination.catalogue().rules().stream()
              .map(Rule::id)
              .filter(id -> id.equals(asked) || id.startsWith(asked + "-"))
              .toList();
      if (found.isEmpty()) {
        throw new CannotRunException("the protocol kit has no rule or group '" + asked + "'");
      }
      rules.addAll(found);
    }
    return rules;
  }
}
