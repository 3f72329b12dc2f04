// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.health;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.environment.TypedText;
import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl endpoint health}: the health check of a container, which has no etcdctl. */
public final class EndpointHealthCommand implements Command {
  private EndpointHealthCommand() {}

  /** Returns the group {@code endpoint}, whose name scripts for etcdctl use. */
  public static CommandSpec specification(Supplier<OptionSpec> help) {
    CommandSpec health =
        new EndpointHealthCommand()
            .describedAs("Fails unless each endpoint reaches a majority and has no alarm.");
    health.addOption(SharedOptions.flag("--cluster", "Checks all members of the cluster."));
    CommandSpec group = CommandSpec.create().addOption(help.get());
    group.usageMessage().description("Checks the health of running members.");
    return group.addSubcommand("health", EtcdctlOptions.addTo(health).addOption(help.get()));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    EtcdctlOptions options = new EtcdctlOptions(arguments);
    boolean isJson = GlobalOptions.writeOut(arguments).equals("json");
    JsonArray json = new JsonArray();
    boolean areAllHealthy = true;
    for (String url :
        arguments.matchedOptionValue("--cluster", false) ? memberUrls(options) : options.urls()) {
      JsonObject endpoint = new JsonObject();
      json.add(endpoint);
      endpoint.addProperty("endpoint", url);
      try (CairnClient client = options.connect(url)) {
        check(client);
        endpoint.addProperty("health", true);
        if (!isJson) {
          terminal.out().println(url + " is healthy");
        }
      } catch (ToolException e) {
        terminal
            .err()
            .println(TypedText.withoutUrlPasswords(url + " is unhealthy: " + e.getMessage()));
        endpoint.addProperty("health", false);
        endpoint.addProperty("error", e.getMessage());
        areAllHealthy = false;
      }
    }
    if (isJson) {
      terminal.out().println(json);
    }
    if (!areAllHealthy) {
      throw new ToolException("unhealthy cluster");
    }
  }

  private static List<String> memberUrls(EtcdctlOptions options) throws ToolException {
    try (CairnClient client = options.connect()) {
      return Responses.await(client.store().cluster().list(Caller.LOCAL, true)).members().stream()
          .flatMap(member -> member.clientUrls().stream())
          .toList();
    }
  }

  /** The list of alarms passes through the log, and needs no permission on any key. */
  private static void check(CairnClient client) throws ToolException {
    List<Alarm> alarms =
        Responses.await(
                client
                    .store()
                    .maintenance()
                    .alarm(Caller.LOCAL, Alarm.Action.GET, new Alarm(0, Alarm.Kind.NONE)))
            .alarms();
    if (!alarms.isEmpty()) {
      throw new ToolException(
          "active alarms: " + alarms.stream().map(Alarm::kind).distinct().toList());
    }
  }
}
