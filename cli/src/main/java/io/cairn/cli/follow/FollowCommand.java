// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.ConnectionOptions;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.environment.GoDuration;
import io.cairn.spi.environment.EventLog;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The options of {@code cairnutl follow}, and its reaction to signals. */
public final class FollowCommand implements Command {
  static final String TO_IS_COPY = "--to-is-copy";
  static final String SWITCH_TIMEOUT = "--switch-timeout";

  private static final String FROM = "--from";
  private static final String TO = "--to";
  private static final String SWITCH = "--switch";
  private static final String NO_WAIT = "--no-wait";
  private static final String VERIFY_INTERVAL = "--verify-interval";

  private FollowCommand() {}

  public static CommandSpec specification() {
    CommandSpec follow =
        new FollowCommand()
            .describedAs(
                "Replays the writes of a running cluster, the source, on a cluster that was"
                    + " restored from its backup, the target. Either may be etcd or Cairn. Only"
                    + " --switch changes the source.");
    ConnectionOptions.addEndpoints(follow, FROM, "the source");
    ConnectionOptions.addLogin(follow, FROM, "the source");
    ConnectionOptions.addEndpoints(follow, TO, "the target");
    ConnectionOptions.addLogin(follow, TO, "the target");
    return follow
        .addOption(
            SharedOptions.flag(
                SWITCH,
                "Catch up, block writes to the source, and verify that the target can take over."))
        .addOption(
            SharedOptions.text(
                SWITCH_TIMEOUT,
                "DURATION",
                "How long writes may be blocked before the switch is abandoned; default 30s."))
        .addOption(
            SharedOptions.flag(
                NO_WAIT,
                "Exit after the switch, instead of renewing leases until the source has stopped."))
        .addOption(
            SharedOptions.text(
                VERIFY_INTERVAL,
                "DURATION",
                "How often hashes are compared; default 10m. A member of etcd delays writes while"
                    + " it hashes."))
        .addOption(
            SharedOptions.flag(
                TO_IS_COPY, "Accept a target whose log is not shorter than the source's."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    SharedOptions.require(arguments, FROM, TO);
    var from = new ConnectionOptions(arguments, FROM);
    var to = new ConnectionOptions(arguments, TO);
    var settings =
        new Follower.Settings(
            arguments.matchedOptionValue(TO_IS_COPY, false),
            duration(arguments, VERIFY_INTERVAL, "10m"),
            arguments.matchedOptionValue(SWITCH, false),
            duration(arguments, SWITCH_TIMEOUT, "30s"),
            !arguments.matchedOptionValue(NO_WAIT, false));
    EventLog log = new ConsoleLog(terminal.err());
    try (var _ = new InterruptOnExit();
        Side source = new Retries(log).attempts(3, () -> Side.connect("source", from));
        Side target = new Retries(log).call(() -> Side.connect("target", to))) {
      new Follower(source, target, settings, log, terminal.out()).run();
    } catch (InterruptedException e) {
      throw new ToolException(
          "interrupted; the same command resumes until a lease expires on the target", e);
    }
  }

  private static Duration duration(ParseResult arguments, String name, String absent)
      throws ToolException {
    String given = arguments.matchedOptionValue(name, absent);
    String invalid = "invalid argument \"%s\" for \"%s\" flag: ".formatted(given, name);
    try {
      Duration duration = Duration.ofNanos(GoDuration.parse(given));
      if (!duration.isPositive()) {
        throw new ToolException(invalid + "it must be positive");
      }
      return duration;
    } catch (IllegalArgumentException e) {
      throw new ToolException(invalid + e.getMessage(), e);
    }
  }

  /**
   * Turns a signal into an interrupt, and delays the exit until the command has lifted its fence.
   */
  private static final class InterruptOnExit implements AutoCloseable {
    private final Thread command = Thread.currentThread();
    private final Semaphore closed = new Semaphore(0);
    private final Thread hook =
        new Thread(() -> {
          command.interrupt();
          closed.acquireUninterruptibly();
        });

    InterruptOnExit() {
      Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
      closed.release();
      try {
        var _ = Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException _) {
        // The process is already exiting.
      }
    }
  }
}
