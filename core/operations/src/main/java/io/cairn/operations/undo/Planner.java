// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Reason;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/**
 * Decides which keys an undo writes, and counts the others. It copies all that it needs before the
 * first write, so that a compaction cannot stop the writes.
 */
public record Planner(
    History source,
    ClusterHistory cluster,
    Scratch scratch,
    Tallies tallies,
    Consumer<String> notices) {
  private static final String USE_A_COPY =
      "read it from a backup with --backup, or from the archive with --archive-url";
  private static final String IRREVERSIBLE = "the undo can no longer be reversed";

  @FunctionalInterface
  interface Steps {
    void forEach(Difference.Visitor writer) throws ToolException;
  }

  /** The writes that undo changes after {@code revision} and up to {@code until}. */
  public record Plan(long revision, long until, Steps steps) {}

  /** Plans the return of the keys that the revisions of {@code span} have deleted. */
  public Plan ofDeletions(Span span) throws ToolException {
    SavedKeys current = readCurrent();
    Deletions found = readDeletions(span, span.first() - 1);
    countMarked(current, found, span.first());
    return new Plan(
        span.first() - 1,
        span.last(),
        writer -> {
          tallies.countOutside(
              found.later().stream()
                  .filter(
                      last -> last.version() == 0 && found.deleted().find(last.key()).isEmpty()),
              span.last(),
              Outcome.DELETED_LATER);
          for (KeyValue former : found.deleted()) {
            var difference = new Difference(former.key(), former, null);
            if (admits(difference, current, found.later())) {
              if (former.createRevision() >= span.first()) {
                tallies.count(former.key(), Outcome.SHORT_LIVED);
              }
              writer.visit(difference);
            }
          }
        });
  }

  /** Plans the return from one state to another. A revision of 0 is the newest. */
  public Plan ofState(long wanted, long wantedUntil, Set<Outcome> actions) throws ToolException {
    SavedKeys former = scratch.newKeys();
    SavedKeys seen = scratch.newKeys();
    long revision = copy(source, wanted, former, USE_A_COPY);
    long until =
        copySeen(
            wantedUntil,
            seen,
            "read it from the archive or a later backup, or preview again without --until");
    SavedKeys current = readCurrent();
    var between = new Deletions(cluster.keys(), new Span(revision + 1, until), scratch);
    long oldest = cluster.oldestFrom(Math.min(revision, until));
    warnOfGap(revision, oldest);
    // Without the state at its beginning, this finds only the values that were put in between.
    var _ = cluster.changesAfter(oldest, between::visit);
    return new Plan(
        revision,
        until,
        writer -> {
          for (KeyValue last : between.deleted()) {
            if (former.find(last.key()).isEmpty() && current.find(last.key()).isEmpty()) {
              tallies.count(last.key(), Outcome.MISSED);
            }
          }
          Difference.forEach(
              former.iterator(),
              seen.iterator(),
              difference -> {
                if (!actions.contains(difference.action())) {
                  tallies.count(
                      difference.key(),
                      difference.action() == Outcome.REMOVE
                          ? Outcome.KEPT_NEW
                          : Outcome.KEPT_CHANGED);
                } else if (admits(difference, current, between.later())) {
                  between
                      .deleted()
                      .find(difference.key())
                      .filter(last ->
                          difference.action() == Outcome.RESTORE
                              && !difference.isUndone(last)
                              && !Kubernetes.isDoomed(last))
                      .ifPresent(last -> tallies.count(last.key(), Outcome.OUTDATED));
                  writer.visit(difference);
                  if (difference.seen() != null) {
                    current.remove(difference.key());
                  }
                }
              });
          countMarked(current, between, revision + 1);
        });
  }

  /** Plans the reversal of the recorded runs. Taking back restored keys needs no history. */
  public Plan ofRecord(RunRecord record, long revision, long until) throws ToolException {
    SavedKeys current = scratch.newKeys();
    SavedKeys seen = scratch.newKeys();
    var _ = cluster.copyState(0, current);
    boolean needsHistory =
        StreamSupport.stream(record.listEarlier().spliterator(), false)
            .anyMatch(write -> write.guard() != 0);
    SavedKeys later =
        needsHistory
            ? changesAfter(cluster.oldestFrom(copySeen(until, seen, IRREVERSIBLE)))
            : scratch.newKeys();
    return new Plan(
        revision,
        until,
        writer -> {
          for (RunRecord.Write write : record.listEarlier()) {
            Bytes key = write.key();
            if (!cluster.keys().contains(key)) {
              continue;
            }
            Optional<KeyValue> now = current.find(key);
            var back = new Difference(key, seen.find(key).orElse(null), now.orElse(null));
            if (back.isUndone(back.seen())) {
              tallies.count(key, Outcome.ALREADY_DONE);
            } else if (now.or(() -> later.find(key)).filter(write::made).isPresent()) {
              writer.visit(back);
            } else {
              tallies.count(key, Outcome.CONFLICT);
            }
          }
        });
  }

  /** Plans the reversal of a return to a state, given the revisions that it has {@code written}. */
  public Plan ofRevisions(Revisions written, long wanted, long until, Set<Outcome> actions)
      throws ToolException {
    SavedKeys former = scratch.newKeys();
    SavedKeys seen = scratch.newKeys();
    SavedKeys later = changesAfter(copy(cluster, until, seen, IRREVERSIBLE));
    return new Plan(
        copy(source, wanted, former, USE_A_COPY),
        until,
        writer ->
            Difference.forEach(
                former.iterator(),
                seen.iterator(),
                difference -> {
                  long revision =
                      later.find(difference.key()).map(KeyValue::modRevision).orElse(0L);
                  if (written.contains(revision)) {
                    writer.visit(difference.reversed(revision));
                  } else if (revision != 0 && actions.contains(difference.action())) {
                    tallies.count(difference.key(), Outcome.FOREIGN);
                  }
                }));
  }

  /**
   * Whether the key is to be written. No guard can tell that an absent key changed {@code later}.
   */
  private boolean admits(Difference difference, SavedKeys current, SavedKeys later) {
    Bytes key = difference.key();
    KeyValue now = current.find(key).orElse(null);
    KeyValue former = difference.former();
    if (difference.isUndone(now)) {
      tallies.count(key, Outcome.ALREADY_DONE);
    } else if ((now == null ? 0 : now.modRevision()) != difference.guard()
        || (now == null && later.find(key).isPresent())) {
      tallies.count(key, Outcome.CONFLICT);
    } else if (difference.isLock()) {
      tallies.count(key, Outcome.LOCK);
    } else if (former != null && Kubernetes.isTerminating(former.value())) {
      tallies.count(key, Outcome.TERMINATING);
    } else {
      if (former != null && Kubernetes.isOpaque(former.value())) {
        tallies.count(key, Outcome.OPAQUE);
      }
      return true;
    }
    return false;
  }

  /**
   * Copies the state at the end of a selection, from the source if the cluster has compacted it.
   */
  private long copySeen(long until, SavedKeys target, String ifCompacted) throws ToolException {
    if (until == 0 || source.equals(cluster) || cluster.oldestFrom(until) <= until) {
      return copy(cluster, until, target, ifCompacted);
    }
    var state =
        new HistoryVisitor() {
          long oldest;

          @Override
          public void begin(long revision) {
            oldest = revision;
          }

          @Override
          public void visit(KeyValue record) {
            if (record.modRevision() <= until && cluster.keys().contains(record.key())) {
              target.apply(record);
            }
          }
        };
    if (source.replay(until, until, state) < until || state.oldest > until) {
      throw compacted(until, ifCompacted);
    }
    return until;
  }

  private SavedKeys readCurrent() throws ToolException {
    SavedKeys current = scratch.newKeys();
    tallies.comparesWith(cluster.copyState(0, current));
    for (KeyValue each : current) {
      if (cluster.keys().isNamespace(each.key()) && Kubernetes.isTerminating(each.value())) {
        throw new ToolException(
            "the namespace is still terminating, so Kubernetes would delete its objects again;"
                + " wait until it is gone, and list the changes again");
      }
    }
    return current;
  }

  /** An accident may only mark an object, which the return of deleted keys does not take back. */
  private void countMarked(SavedKeys kept, Deletions history, long first) {
    tallies.countOutside(
        kept.stream()
            .filter(each -> Kubernetes.isTerminating(each.value()))
            .map(history::firstMarked),
        first,
        Outcome.STILL_TERMINATING);
    tallies.countOutside(
        kept.stream()
            .filter(each -> each.modRevision() >= first && Kubernetes.isUninstalled(each))
            .map(history::firstMarked),
        first,
        Outcome.UNINSTALLED);
  }

  private Deletions readDeletions(Span span, long from) throws ToolException {
    var found = new Deletions(cluster.keys(), span, scratch);
    long newest = source.replay(from, span.last(), found);
    if (span.last() > newest) {
      throw new ToolException(
          "the history ends at revision %d, before revision %d".formatted(newest, span.last())
              + source.adviceBeyondEnd());
    }
    // Revision 1 is the empty store.
    if (found.oldest() >= Math.max(2, span.first())) {
      throw compacted(
          span.first() - 1,
          source.equals(cluster) ? USE_A_COPY : "this source begins at revision " + found.oldest());
    }
    if (found.hasTerminating() && from > 0) {
      return readDeletions(span, 0);
    }
    if (!source.equals(cluster)) {
      long oldest = cluster.oldestFrom(newest);
      warnOfGap(newest, oldest);
      var _ = cluster.changesAfter(oldest, found::addLater);
    }
    return found;
  }

  private SavedKeys changesAfter(long revision) throws ToolException {
    SavedKeys changes = scratch.newKeys();
    var _ = cluster.changesAfter(revision, each -> changes.put(each.withValue(Bytes.EMPTY)));
    return changes;
  }

  private void warnOfGap(long known, long oldest) {
    if (oldest > known) {
      notices.accept(
          ("Warning: the cluster has compacted the revisions %s. A key returns even if they changed"
                  + " or deleted it.")
              .formatted(new Span(known + 1, oldest)));
    }
  }

  private static long copy(History history, long revision, SavedKeys target, String ifCompacted)
      throws ToolException {
    try {
      return history.copyState(revision, target);
    } catch (ToolException e) {
      if (revision != 0 && e.refusal() instanceof Reason.Compacted) {
        throw compacted(revision, ifCompacted);
      }
      throw e;
    }
  }

  private static ToolException compacted(long revision, String remedy) {
    return new ToolException("revision %d has been compacted; %s".formatted(revision, remedy));
  }
}
