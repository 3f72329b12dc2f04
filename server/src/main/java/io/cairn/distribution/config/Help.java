// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.config.Option.Support;
import io.cairn.spi.store.ApiVersion;

/** The help text of the server's command line. */
public final class Help {
  /** The usage summary. */
  public static final String USAGE =
      """
      Usage:

        cairn [flags]
          Start a Cairn server. The flags are etcd's, and a few more. Each is also an environment
          variable: --listen-client-urls is ETCD_LISTEN_CLIENT_URLS.

        cairn --version
          Show the version.

        cairn -h | --help
          Show all flags with their defaults.

        cairn --config-file
          Path to the server configuration file. Note that if a configuration file is provided, other
          command line flags and environment variables will be ignored.
      """;

  /** The output of {@code --version} in distributions without a launcher, which adds details. */
  public static final String VERSION = "etcd Version: " + ApiVersion.SERVER + "\n";

  private Help() {}

  /** The usage summary and every option with its default, in etcd's format. */
  public static String complete() {
    StringBuilder text = new StringBuilder(USAGE);
    for (OptionSection section : OptionTable.SECTIONS) {
      text.append('\n').append(section.title()).append(":\n");
      for (Option option : section.options()) {
        text.append("  --%s '%s'\n".formatted(option.name(), option.defaultValue()))
            .append("    ")
            .append(option.help())
            .append(
                switch (option.support()) {
                  case Support.Works _ -> "";
                  case Support.NoEffect _ -> " Accepted, without effect.";
                })
            .append('\n');
      }
    }
    return text.toString();
  }
}
