// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import static io.cairn.cli.incident.UndoOptions.APPLY;
import static io.cairn.cli.incident.UndoOptions.ARCHIVE;
import static io.cairn.cli.incident.UndoOptions.AT;
import static io.cairn.cli.incident.UndoOptions.BACKUP;
import static io.cairn.cli.incident.UndoOptions.DELETED;
import static io.cairn.cli.incident.UndoOptions.LIMIT;
import static io.cairn.cli.incident.UndoOptions.LIMIT_DEFAULT;
import static io.cairn.cli.incident.UndoOptions.OTHER_CLUSTER;
import static io.cairn.cli.incident.UndoOptions.RECORD;
import static io.cairn.cli.incident.UndoOptions.REV;
import static io.cairn.cli.incident.UndoOptions.REVERSE;
import static io.cairn.cli.incident.UndoOptions.UNTIL;

import io.cairn.cli.archive.ArchiveAccess;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.environment.FileFailure;
import io.cairn.environment.Printable;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.operations.BackendSource;
import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Question;
import io.cairn.operations.restore.TimeArgument;
import io.cairn.operations.undo.ClusterHistory;
import io.cairn.operations.undo.History;
import io.cairn.operations.undo.HistoryTimes;
import io.cairn.operations.undo.Outcome;
import io.cairn.operations.undo.Pacer;
import io.cairn.operations.undo.Planner;
import io.cairn.operations.undo.Revisions;
import io.cairn.operations.undo.RunRecord;
import io.cairn.operations.undo.Scratch;
import io.cairn.operations.undo.Selection;
import io.cairn.operations.undo.Span;
import io.cairn.operations.undo.SurroundingsReader;
import io.cairn.operations.undo.Tallies;
import io.cairn.operations.undo.Undo;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl undo}: lists the changes of a prefix, and takes them back. */
public record UndoCommand(BackendSource backends) implements Command {
  private static final int WRITES_IN_FLIGHT_MAX = 512;
  private static final Duration FIRST_MARGIN = Duration.ofMillis(50);

  public static CommandSpec specification(BackendSource backends, List<String> arguments) {
    CommandSpec undo =
        new UndoCommand(backends)
            .describedAs(
                "Lists the changes of a prefix, and puts keys back as they were. It writes only"
                    + " with --apply.");
    ArchiveAccess.addOptions(EtcdctlOptions.addTo(undo), arguments);
    // A member's environment names its archive, so the variable alone must not select it.
    undo.remove(undo.findOption(ARCHIVE));
    undo.addOption(
        SharedOptions.text(
            ARCHIVE,
            "URL",
            "Read this archive. The options of archive plugins and their environment variables are"
                + " accepted too."));
    return UndoOptions.addTo(undo);
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    var options = new UndoOptions(arguments);
    Selection keys = options.selection();
    var report =
        new UndoReport(
            Report.of(arguments, terminal),
            terminal.err(),
            options,
            NextCommand.of(keys.prefix(), arguments),
            new LinkedHashSet<>());
    options.check();
    try (Scratch scratch = new Scratch(Scratch.temporary());
        CairnClient client = new EtcdctlOptions(arguments).connect()) {
      var cluster = new ClientHistory(client, keys);
      History source = cluster;
      if (options.has(BACKUP)) {
        var backup = new Copies.OfBackup(options.text(BACKUP), keys);
        checkOwner(backup, client, report);
        source = backup;
      } else if (options.has(ARCHIVE)) {
        String id = Long.toHexString(cluster.header().clusterId());
        source =
            new Copies.OfArchive(
                arguments, backends, terminal, owner -> checkOwner(owner, id, report), keys);
      }
      if (options.lists()) {
        list(source, cluster, options, report);
      } else {
        var tallies = new Tallies(keys, SharedOptions.number(arguments, LIMIT, LIMIT_DEFAULT));
        undo(
            new Planner(source, cluster, scratch, tallies, terminal.err()::println),
            client,
            options,
            report);
      }
    } catch (CairnException e) {
      throw new ToolException(
          e.reason() instanceof Reason.Compacted ? ClientHistory.INTERRUPTED : e.getMessage(), e);
    } catch (UncheckedIOException e) {
      throw new ToolException(
          "cannot keep a copy of the keys in '%s': %s; set TMPDIR to a writable directory with free space"
              .formatted(
                  Scratch.temporary(), FileFailure.describe(Objects.requireNonNull(e.getCause()))),
          e);
    }
  }

  private static void checkOwner(String owner, String clusterId, UndoReport report)
      throws ToolException {
    if (!owner.equals(clusterId)) {
      reportOtherCluster(
          "the archive belongs to another cluster, %s, and this one is %s; check --archive-url and --endpoints"
              .formatted(Printable.of(owner), clusterId),
          report);
    }
  }

  private static void checkOwner(Copies.OfBackup backup, CairnClient client, UndoReport report)
      throws ToolException {
    var members = Responses.await(client.store().cluster().list(Caller.LOCAL, false)).members();
    if (!backup.namesAnyOf(members)) {
      reportOtherCluster(
          "the backup names none of this cluster's members, so it may belong to another cluster;"
              + " check --backup and --endpoints",
          report);
    }
  }

  /** The copy may hold the secrets of production. But a restored cluster is another one too. */
  private static void reportOtherCluster(String finding, UndoReport report) throws ToolException {
    UndoOptions options = report.options();
    if (options.isSet(OTHER_CLUSTER)) {
      return;
    }
    String problem = finding + ". To write its keys into this cluster, add " + OTHER_CLUSTER;
    if (options.isSet(APPLY)) {
      throw new ToolException(problem);
    }
    report.warn(problem);
  }

  private static void list(
      History source, ClientHistory cluster, UndoOptions options, UndoReport report)
      throws ToolException {
    int rows = Inquiries.count(options.arguments(), LIMIT, LIMIT_DEFAULT, Changes.BURSTS_MAX);
    long until = options.revision(UNTIL) == 0 ? Long.MAX_VALUE : options.revision(UNTIL);
    Selection keys = cluster.keys();
    if (source.equals(cluster) && keys.isWholePrefix()) {
      var question = new Question.History(KeyRange.prefix(keys.prefix()), 0, until, rows);
      Changes found = Inquiries.ask(cluster.client(), question, Changes.class);
      report.list(found, Instant.now(), null, found.revision());
    } else {
      HistoryTimes times = source.times();
      var list = new ChangeList(keys, until, times);
      Changes found = list.changes(source.replay(0, until, list), rows);
      Optional<Changes> dated =
          source.equals(cluster) ? dated(found, cluster.client()) : Optional.empty();
      report.list(
          dated.orElse(found),
          dated.isPresent() ? Instant.now() : times.now(),
          list.namespaceDeletion().orElse(null),
          cluster.header().revision());
    }
  }

  /** Another member may know times that this one does not. */
  private static Optional<Changes> dated(Changes changes, CairnClient client) throws ToolException {
    return Inquiries.askIfKnown(client, new Question.Ages(changes.bounds()), long[].class)
        .map(changes::withAges);
  }

  private static void undo(
      Planner planner, CairnClient client, UndoOptions options, UndoReport report)
      throws ToolException {
    if (options.reversesRecord()) {
      Span span =
          options.deleted().orElse(new Span(options.revision(REV) + 1, options.revision(UNTIL)));
      Path path = Path.of(options.text(REVERSE));
      try (RunRecord record =
          RunRecord.read(path, title(planner, span.last()), planner.scratch())) {
        execute(
            planner, planner.ofRecord(record, span.first() - 1, span.last()), report, null, null);
      }
      return;
    }
    Planner.Plan plan = plan(planner, client, options);
    if (options.has(REVERSE)) {
      execute(planner, plan, report, null, null);
      return;
    }
    Path path =
        options.has(RECORD) ? Path.of(options.text(RECORD)).toAbsolutePath() : RunRecord.newPath();
    try (RunRecord record =
        options.isSet(APPLY)
            ? RunRecord.open(path, title(planner, plan.until()), planner.scratch())
            : null) {
      execute(planner, plan, report, path, record);
    }
  }

  private static Planner.Plan plan(Planner planner, CairnClient client, UndoOptions options)
      throws ToolException {
    if (options.has(DELETED)) {
      return planner.ofDeletions(options.deleted().orElseThrow());
    }
    long revision =
        options.has(AT) && !options.has(ARCHIVE)
            ? revisionAt(
                client,
                TimeArgument.of(options.arguments().matchedOptionValue(AT, ""), AT),
                FIRST_MARGIN)
            : options.revision(REV);
    long until = options.revision(UNTIL);
    return options.has(REVERSE)
        ? planner.ofRevisions(
            Revisions.parse(options.text(REVERSE)), revision, until, options.actions())
        : planner.ofState(revision, until, options.actions());
  }

  /** The title leaves out the source, so that a run can continue from a copy after a compaction. */
  private static String title(Planner planner, long until) throws ToolException {
    return "cairnutl undo in cluster %x up to revision %s"
        .formatted(planner.cluster().header().clusterId(), until);
  }

  private static void execute(
      Planner planner,
      Planner.Plan plan,
      UndoReport report,
      @Nullable Path path,
      @Nullable RunRecord record)
      throws ToolException {
    UndoOptions options = report.options();
    boolean writes = options.isSet(APPLY);
    var undo =
        new Undo(
            planner.cluster(),
            writes,
            new Pacer(WRITES_IN_FLIGHT_MAX, planner.notices()),
            planner.tallies(),
            record);
    var run =
        new UndoReport.Run(
            plan.revision(), plan.until(), path, planner.tallies(), undo.revisions());
    report.begin(run);
    try {
      undo.run(plan);
    } catch (ToolException e) {
      if (!writes) {
        throw e;
      }
      report.result(run, null, false);
      throw incomplete(e, plan, options);
    }
    report.result(run, writes || options.has(REVERSE) ? null : draw(planner, plan, report), true);
    if (undo.firstRefusal().isPresent()) {
      throw new ToolException(
          "the cluster has refused some keys: " + Printable.of(undo.firstRefusal().get()));
    }
    if (writes && planner.tallies().hasAny(Outcome.TERMINATING)) {
      throw new ToolException("some objects were terminating, and have not been restored");
    }
  }

  private static UndoReport.@Nullable Drawing draw(
      Planner planner, Planner.Plan plan, UndoReport report) {
    if (plan.revision() >= plan.until()) {
      return null;
    }
    UndoOptions options = report.options();
    ClusterHistory cluster = planner.cluster();
    try {
      // A backup usually ends at the state to go back to, so the changes since are in the cluster.
      boolean readsSource =
          !options.has(BACKUP)
              || options.has(DELETED)
              || cluster.oldestFrom(plan.until()) > plan.until();
      History history = readsSource ? planner.source() : cluster;
      HistoryTimes times = history.times();
      var reader =
          new SurroundingsReader(
              cluster.keys(),
              new Span(plan.revision() + 1, plan.until()),
              options.undoesPuts(),
              times,
              planner.scratch());
      return new UndoReport.Drawing(
          reader.read(history, planner.tallies()), times.now(), readsSource);
    } catch (ToolException | CairnException e) {
      // Damage or a compaction outside the selection must not prevent the undo.
      report.warn(
          "cannot show the changes around the selection: "
              + Printable.of(String.valueOf(e.getMessage())));
      return null;
    }
  }

  private static ToolException incomplete(
      ToolException failure, Planner.Plan plan, UndoOptions options) {
    String nextStep =
        options.has(DELETED)
            ? "continue with: --backup FILE"
            : "preview again with: --backup FILE --rev " + plan.revision();
    return new ToolException(
        Undo.adviceIfFull(failure, nextStep)
            .filter(_ -> !options.has(BACKUP, ARCHIVE))
            .orElse(
                Printable.of(String.valueOf(failure.getMessage())) + "; the undo is incomplete"),
        failure);
  }

  /**
   * The member counts an age from the arrival of the request. The margin keeps that delay from
   * selecting a later state.
   */
  private static long revisionAt(CairnClient client, Instant time, Duration margin)
      throws ToolException {
    Instant asked = Instant.now();
    long ageMillis = Math.max(0, time.until(asked).plus(margin).toMillis());
    long revision = Inquiries.ask(client, new Question.Revision(ageMillis), Long.class);
    if (Instant.now().isAfter(asked.plus(margin))) {
      return revisionAt(client, time, margin.multipliedBy(2));
    }
    if (revision == RevisionClock.UNKNOWN) {
      throw new ToolException(
          "no member knows the revision of "
              + time
              + ", because a member remembers times only since its start, and only for some hours;"
              + " use a later time or --rev, or add --archive-url");
    }
    return revision;
  }
}
