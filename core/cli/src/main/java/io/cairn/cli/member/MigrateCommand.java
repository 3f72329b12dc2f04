// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import static io.cairn.cli.command.SharedOptions.text;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.environment.SystemTime;
import io.cairn.environment.Units;
import io.cairn.internal.ApiVersion;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code cairnutl migrate}: changes the backend of a stopped member.
 *
 * <p>In etcdutl, this command changes the version of etcd's storage. Cairn recognizes etcdutl's
 * flags: a request for the current version succeeds, and others are refused with an explanation.
 */
public record MigrateCommand(BackendSource backends) implements Command {
  private static final String FROM = "--from";
  private static final String TO = "--to";
  static final String QUOTA = "--quota-backend-bytes";
  private static final String TARGET_VERSION = "--target-version";
  private static final String FORCE = "--force";

  public static CommandSpec specification(BackendSource backends) {
    return new MigrateCommand(backends)
        .describedAs(
            "Changes the storage backend of a stopped member. The old engine is kept until the new"
                + " one is complete, verified and durable; an interrupted migration can be"
                + " repeated. Run it as the user that runs the server.")
        .addOption(SharedOptions.dataDir())
        .addOption(text(FROM, "BACKEND", "The current backend."))
        .addOption(text(TO, "BACKEND", "The new backend, or BACKEND+DECORATOR."))
        .addOption(
            text(
                QUOTA,
                "SIZE",
                "The member's quota, by default 2 GiB. The migration is refused if the store would"
                    + " grow beyond it."))
        .addOption(SharedOptions.pluginsDir())
        .addOption(OptionSpec.builder(TARGET_VERSION).type(String.class).hidden(true).build())
        .addOption(OptionSpec.builder(FORCE).hidden(true).build());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    if (arguments.hasMatchedOption(TARGET_VERSION) || arguments.hasMatchedOption(FORCE)) {
      keepVersion(arguments, terminal);
      return;
    }
    SharedOptions.require(arguments, SharedOptions.DATA_DIR, FROM, TO);
    String from = arguments.matchedOptionValue(FROM, "");
    String to = arguments.matchedOptionValue(TO, "");
    String quota = arguments.matchedOptionValue(QUOTA, "0");
    long quotaBytes =
        Units.bytes(quota)
            .orElseThrow(() ->
                new ToolException(QUOTA + " must be a size such as 8G, but is '" + quota + "'"));
    ProgressLine progress = new ProgressLine(terminal.err()::println, new SystemTime());
    Migration migration =
        new Migration(
            Path.of(arguments.matchedOptionValue(SharedOptions.DATA_DIR, "")),
            GlobalOptions.timeout(arguments, terminal),
            backends,
            SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR),
            progress);
    String done =
        migration.run(
            from,
            to,
            quotaBytes == 0 ? KernelOptions.DEFAULT_QUOTA_BYTES : quotaBytes,
            terminal.err()::println);
    terminal.out().println(done);
  }

  /**
   * Handles etcdutl's form of the command, which requests a target storage version. Only the
   * current version is accepted.
   */
  private static void keepVersion(ParseResult arguments, Terminal terminal) throws ToolException {
    String dataDir = arguments.matchedOptionValue(SharedOptions.DATA_DIR, "");
    String version = arguments.matchedOptionValue(TARGET_VERSION, "");
    if (dataDir.isEmpty() || !ApiVersion.STORAGE.equals(version + ".0")) {
      throw new ToolException(
          "--target-version and --force select a version of etcd's storage format, which "
              + "Cairn does not use; to change the storage backend, use --from and --to");
    }
    StoppedMember member =
        new StoppedMember(Path.of(dataDir), GlobalOptions.timeout(arguments, terminal));
    var _ = member.locked(member::identity);
    new ConsoleLog(terminal.err())
        .info("storage version up-to-date", EventLog.field("storage-version", version));
  }
}
