// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.Terminal;
import io.cairn.environment.Release;
import io.cairn.internal.ApiVersion;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code cairnutl version}: prints the version of etcdutl that this tool is compatible with, and
 * the Cairn version.
 */
final class VersionCommand implements Command {
  private VersionCommand() {}

  static CommandSpec specification() {
    return new VersionCommand().describedAs("Prints the versions of etcdutl, the API and Cairn.");
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) {
    String api = ApiVersion.SERVER.substring(0, ApiVersion.SERVER.lastIndexOf('.'));
    terminal.out().println("etcdutl version: " + ApiVersion.SERVER);
    terminal.out().println("API version: " + api);
    Release.findDistribution().ifPresent(name -> terminal.out().println("Distribution: " + name));
    String own = VersionCommand.class.getPackage().getImplementationVersion();
    if (own != null) { // Only packaged classes have a version.
      terminal.out().println("Cairn version: " + own);
    }
    terminal.out().println("Cairn release: " + Release.current().name());
  }
}
