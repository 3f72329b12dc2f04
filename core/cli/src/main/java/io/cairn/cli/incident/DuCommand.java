// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static io.cairn.cli.incident.Report.counted;
import static io.cairn.cli.incident.Report.number;
import static io.cairn.cli.incident.Report.percent;
import static io.cairn.cli.incident.Report.size;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.environment.Printable;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Question;
import io.cairn.operations.restore.BackupFile;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl du}: shows what fills a store or a backup. */
public final class DuCommand implements Command {
  private static final String BACKUP = "--backup";
  private static final String DEPTH = "--depth";
  private static final int DEPTH_DEFAULT = 2;
  private static final String LIMIT = "--limit";
  private static final int LIMIT_DEFAULT = 15;
  private static final String SEPARATOR = "--separator";
  private static final String SEPARATOR_DEFAULT = "/";

  private DuCommand() {}

  public static CommandSpec specification() {
    return EtcdctlOptions.addTo(
            new DuCommand()
                .describedAs(
                    "Shows the keys, live bytes and bytes of history by prefix, and the most"
                        + " rewritten keys."))
        .addPositional(
            PositionalParamSpec.builder()
                .paramLabel("PREFIX")
                .type(String.class)
                .arity("0..1")
                .description("The keys to measure; by default all.")
                .build())
        .addOption(
            SharedOptions.text(
                BACKUP, "FILE", "Measure this backup of Cairn or etcd, not a cluster."))
        .addOption(
            SharedOptions.text(
                DEPTH, "N", "The levels below PREFIX; default " + DEPTH_DEFAULT + "."))
        .addOption(
            SharedOptions.text(
                SEPARATOR,
                "CHARACTER",
                "What divides keys into levels; default '" + SEPARATOR_DEFAULT + "'."))
        .addOption(
            SharedOptions.text(
                LIMIT, "N", "The rows of each table; default " + LIMIT_DEFAULT + "."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    Report report = Report.of(arguments, terminal);
    Bytes prefix = Inquiries.prefix(arguments);
    Bytes separator = Bytes.utf8(arguments.matchedOptionValue(SEPARATOR, SEPARATOR_DEFAULT));
    if (separator.length() != 1) {
      throw new ToolException(SEPARATOR + " must be one ASCII character", ToolException.ARGUMENTS);
    }
    // A leading separator belongs to the first name.
    Question.Usage question =
        new Question.Usage(
            KeyRange.prefix(prefix),
            prefix.length() + 1,
            separator.byteAt(0),
            Inquiries.count(arguments, DEPTH, DEPTH_DEFAULT, 16),
            Inquiries.count(arguments, LIMIT, LIMIT_DEFAULT, Footprint.ENTRIES_MAX));
    Footprint found = measure(arguments, question);
    if (report.isJson()) {
      report.json(found);
    } else {
      print(found, report);
    }
  }

  private static Footprint measure(ParseResult arguments, Question.Usage question)
      throws ToolException {
    if (arguments.hasMatchedOption(BACKUP)) {
      return BackupFile.read(
          arguments.matchedOptionValue(BACKUP, ""), backup -> backup.measure(question.request()));
    }
    try (CairnClient client = new EtcdctlOptions(arguments).connect()) {
      return Inquiries.ask(client, question, Footprint.class);
    }
  }

  private static void print(Footprint found, Report report) {
    Footprint.Entry total = found.total();
    report
        .out()
        .printf(
            "Revision %d: %s, %s live, %s of history%n",
            found.revision(),
            counted(total.keys(), "key"),
            size(total.liveBytes()),
            size(total.historyBytes()));
    report.table(
        "Largest",
        4,
        List.of("SHARE", "KEYS", "LIVE", "HISTORY", "PREFIX OR KEY"),
        found.largest(),
        entry ->
            List.of(
                percent(entry.bytes(), total.bytes()),
                number(entry.keys()),
                size(entry.liveBytes()),
                size(entry.historyBytes()),
                Printable.of(entry.name())));
    report.table(
        "Most rewritten",
        2,
        List.of("RECORDS", "HISTORY", "KEY"),
        found.mostRewritten(),
        entry ->
            List.of(
                number(entry.historyRecords()),
                size(entry.historyBytes()),
                Printable.of(entry.name()) + (entry.keys() == 0 ? " (deleted)" : "")));
    if (total.historyBytes() > total.liveBytes()) {
      report
          .out()
          .printf(
              "%n%s is history. Only a compaction frees it, and ends the undo of those changes;"
                  + " --auto-compaction-retention makes the members compact.%n",
              percent(total.historyBytes(), total.bytes()));
    }
  }
}
