// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.environment.Release;
import io.cairn.internal.ApiVersion;
import io.cairn.server.option.OptionSection;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Option;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Produces the output of {@code --help} and {@code --version}. */
public final class Help {
  /** The usage summary. */
  public static final String USAGE =
      """
      Usage:

        cairn [flags]              Start a member.
        cairn --config-file FILE   Start a member, ignoring all other flags and variables.
        cairn --version            Show the versions of the server and its plugins.
        cairn -h | --help          Show all flags with their defaults.

      The flags are etcd's, those of Cairn and those of its plugins. Each flag is also an
      environment variable: --listen-client-urls is ETCD_LISTEN_CLIENT_URLS.
      """;

  private static final String EXAMPLES =
      """

      Examples:

        One member for this machine:
          cairn --data-dir data

        One of three members:
          cairn --name a --data-dir data \\
            --listen-client-urls http://10.0.0.1:2379 --advertise-client-urls http://10.0.0.1:2379 \\
            --listen-peer-urls http://10.0.0.1:2380 --initial-advertise-peer-urls http://10.0.0.1:2380 \\
            --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380
      """;

  private static final int WIDTH = 100;

  private Help() {}

  /**
   * The output of {@code --version}. Installers parse the first four lines, which have etcd's
   * format.
   */
  public static String version(Plugins plugins) {
    String arch = System.getProperty("os.arch");
    StringBuilder text = new StringBuilder();
    text.append("etcd Version: " + ApiVersion.SERVER + "\n")
        .append("Git SHA: " + Release.builtFrom() + "\n")
        .append("Go Version: none, this is Java\n")
        .append("Go OS/Arch: linux/" + (arch.equals("aarch64") ? "arm64" : arch) + "\n")
        .append(Release.findDistribution().map(name -> "Distribution: " + name + "\n").orElse(""))
        .append(
            "Cairn Version: "
                + Objects.toString(Help.class.getPackage().getImplementationVersion(), "unknown")
                + "\n")
        .append("Cairn Release: " + Release.current().name() + "\n");
    for (Installed plugin : plugins.all()) {
      String kind = plugin.kind().name().toLowerCase(Locale.ROOT);
      text.append(
              "Plugin: %s (%s) %s".formatted(plugin.name(), kind, plugin.entry().version()).strip())
          .append('\n');
    }
    return text.toString();
  }

  /**
   * Returns the full help text, which lists every option and its default in etcd's format. Options
   * that have no effect come last.
   */
  static String complete(OptionTable table) {
    StringBuilder text = new StringBuilder(USAGE).append(EXAMPLES);
    for (OptionSection section : table.sections()) {
      List<Option> working =
          section.options().stream()
              .filter(option -> option.ignoredBecause().isEmpty())
              .filter(option -> option.equals(table.find(option.name())))
              .toList();
      if (!working.isEmpty()) {
        text.append('\n').append(section.title()).append(":\n");
      }
      for (Option option : working) {
        text.append(
            "  --%s '%s'\n    %s\n".formatted(option.name(), option.defaultValue(), option.help()));
      }
    }
    text.append("\nFlags of etcd that are accepted and have no effect:\n ");
    for (Option option : table.all()) {
      if (!option.ignoredBecause().isEmpty()) {
        boolean isFull =
            text.length() - text.lastIndexOf("\n") + option.name().length() > WIDTH - 3;
        text.append(isFull ? "\n  --" : " --").append(option.name());
      }
    }
    return text.append('\n').toString();
  }
}
