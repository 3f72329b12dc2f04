// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static io.cairn.cli.incident.Report.counted;
import static io.cairn.cli.incident.Report.duration;
import static io.cairn.cli.incident.Report.number;
import static io.cairn.cli.incident.Report.percent;
import static io.cairn.cli.incident.Report.size;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.environment.GoDuration;
import io.cairn.environment.Printable;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Load;
import io.cairn.operations.inspection.Question;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl top}: shows who causes the load of a cluster. */
public final class TopCommand implements Command {
  private static final String SORT = "--sort";
  private static final String SORT_DEFAULT = "bytes";
  private static final String LAST = "--last";
  private static final String LAST_DEFAULT = "1m";
  private static final String LIMIT = "--limit";
  private static final int LIMIT_DEFAULT = 5;

  private TopCommand() {}

  public static CommandSpec specification() {
    return EtcdctlOptions.addTo(
            new TopCommand()
                .describedAs(
                    "Shows the busiest clients, prefixes and keys of a cluster, and the watchers"
                        + " that lag."))
        .addOption(
            SharedOptions.text(
                SORT, "MEASURE", "bytes, requests or time; default " + SORT_DEFAULT + "."))
        .addOption(
            SharedOptions.text(
                LAST, "DURATION", "The period, at most 5m; default " + LAST_DEFAULT + "."))
        .addOption(
            SharedOptions.text(
                LIMIT, "N", "The rows of each table; default " + LIMIT_DEFAULT + "."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    Report report = Report.of(arguments, terminal);
    String sort = arguments.matchedOptionValue(SORT, SORT_DEFAULT);
    Load.Order order =
        Stream.of(Load.Order.values())
            .filter(each -> each.name().equalsIgnoreCase(sort))
            .findAny()
            .orElseThrow(() ->
                new ToolException(
                    SORT + " must be bytes, requests or time", ToolException.ARGUMENTS));
    Question question =
        new Question.Top(
            seconds(arguments),
            order,
            Inquiries.count(arguments, LIMIT, LIMIT_DEFAULT, Load.ROWS_MAX));
    try (CairnClient client = new EtcdctlOptions(arguments).connect()) {
      Load load = Inquiries.ask(client, question, Load.class);
      if (report.isJson()) {
        report.json(load);
      } else {
        print(load, order, report);
      }
    }
  }

  private static int seconds(ParseResult arguments) throws ToolException {
    String advice = LAST + " must be a duration from 1s to 5m";
    try {
      long seconds =
          TimeUnit.NANOSECONDS.toSeconds(
              GoDuration.parse(arguments.matchedOptionValue(LAST, LAST_DEFAULT)));
      if (seconds < 1 || seconds > Load.SECONDS_MAX) {
        throw new ToolException(advice);
      }
      return (int) seconds;
    } catch (IllegalArgumentException e) {
      throw new ToolException(advice, e);
    }
  }

  private static void print(Load load, Load.Order order, Report report) {
    Load.Cost total = load.total();
    report
        .out()
        .printf(
            "The last %s on %s: %s, %s failed, %s%n",
            duration(load.millis()),
            names(load.members()),
            counted(total.requests(), "request"),
            number(total.failures()),
            size(total.bytes()));
    if (!load.silentMembers().isEmpty()) {
      report.out().printf("Not included: %s (down or starting)%n", names(load.silentMembers()));
    }
    Function<Load.Row, String> client = row -> client(row.user(), row.address());
    Function<Load.Row, String> key = row -> Printable.of(row.key());
    record Part(
        String title, List<Load.Row> rows, String subject, Function<Load.Row, String> name) {}
    for (Part part :
        List.of(
            new Part("Clients", load.clients(), "CLIENT", client),
            new Part(
                "Connections",
                load.connections(),
                "CONNECTION AND PREFIX",
                row -> client.apply(row) + "  " + key.apply(row)),
            new Part(
                "Prefixes",
                load.prefixes(),
                "PREFIX",
                row -> row.key().isEmpty() ? "(all keys)" : key.apply(row)),
            new Part("Keys", load.keys(), "KEY", key))) {
      report.table(
          part.title() + " by " + order.name().toLowerCase(Locale.ROOT),
          5,
          List.of("SHARE", "REQUESTS", "FAILED", "BYTES", "TIME", "KIND", part.subject()),
          part.rows(),
          row ->
              List.of(
                  percent(order.of(row.cost()), order.of(total)),
                  number(row.cost().requests()),
                  number(row.cost().failures()),
                  size(row.cost().bytes()),
                  duration(TimeUnit.NANOSECONDS.toMillis(row.cost().nanos())),
                  Printable.of(row.kind()),
                  part.name().apply(row)));
    }
    report.table(
        "Watchers that lag",
        2,
        List.of("REVISIONS", "TIME", "MEMBER", "CLIENT", "KEY"),
        load.laggingWatchers(),
        lag ->
            List.of(
                number(lag.revisions()),
                lag.ageMillis() < 0 ? "unknown" : duration(lag.ageMillis()),
                Printable.of(lag.member()),
                client(lag.user(), lag.address()),
                Printable.of(lag.key())));
  }

  private static String names(List<String> members) {
    return Printable.of(String.join(", ", members));
  }

  private static String client(String user, String address) {
    return Printable.of(
        (user.isEmpty() ? "" : user + "@") + (address.isEmpty() ? "local socket" : address));
  }
}
