// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose state is the list of applied entries. If the engine breaks a rule, the
 * state machine records the violation in the ledger and continues.
 */
final class RecordingMachine implements StateMachine {
  private final long member;
  private final Ledger ledger;
  private final VirtualTime world;
  private final Storage storage;
  private AppliedPoint point;
  private final List<String> applied;
  private boolean busy;
  private boolean started;
  private boolean stopped;
  private int installs;
  private Leadership known = Leadership.NONE;
  private boolean acceptsChanges = true;
  private boolean resumesTransfers = true;
  private Consumer<CommittedEntry> whenApplied = entry -> {};

  /** The applied payloads, and the log position up to which they were applied. */
  record State(AppliedPoint point, List<String> applied) {
    static final State EMPTY = new State(AppliedPoint.ZERO, List.of());

    State {
      applied = List.copyOf(applied);
    }
  }

  /** The data that survives an exit of the process. */
  static final class Storage {
    private State durable = State.EMPTY;
    private List<Bytes> parts = List.of();
  }

  RecordingMachine(long member, Storage storage, Ledger ledger, VirtualTime world) {
    this.member = member;
    this.storage = storage;
    this.ledger = ledger;
    this.world = world;
    this.point = storage.durable.point;
    this.applied = new ArrayList<>(storage.durable.applied);
  }

  /** Makes the applied entries durable (C10). */
  void barrier() {
    storage.durable = new State(point, applied);
  }

  AppliedPoint point() {
    return point;
  }

  List<String> applied() {
    return applied;
  }

  /** The number of installed snapshots. */
  int installs() {
    return installs;
  }

  /** Sets an action to run after each entry is applied, before control returns to the engine. */
  void whenApplied(Consumer<CommittedEntry> action) {
    whenApplied = action;
  }

  /**
   * Makes each snapshot transfer start from scratch, discarding the snapshot parts from the
   * previous attempt. An engine with a shared log needs this, because it cannot resume loading a
   * stored snapshot.
   */
  void allowRestartedTransfers() {
    resumesTransfers = false;
  }

  /** Refuses all membership changes from now on. */
  void refuseChanges() {
    acceptsChanges = false;
  }

  /**
   * Records that the engine has started. From then on, all state machine calls must come from a
   * lane (C9). Before that, the engine's {@code start} method may apply entries on the calling
   * thread.
   */
  void started() {
    started = true;
  }

  /** Records that the engine has stopped. Any later call to the state machine violates C12. */
  void stopped() {
    stopped = true;
  }

  @Override
  public AppliedPoint appliedPoint() {
    return point;
  }

  @Override
  public void apply(List<CommittedEntry> entries) {
    called(
        "apply",
        () -> {
          if (entries.isEmpty()) {
            ledger.breach(ConsensusRules.C1, "apply is called without entries");
          }
          for (CommittedEntry entry : List.copyOf(entries)) {
            take(entry, point.configuration(), Command.textOf(entry.payload()));
          }
        });
  }

  @Override
  public boolean applyChange(CommittedEntry entry, ConfigurationChange change) {
    called(
        "applyChange",
        () -> {
          ledger.changed(entry.index(), change);
          Configuration next = acceptsChanges ? changed(change) : point.configuration();
          take(entry, next, Command.textOf(entry.payload()));
        });
    return acceptsChanges;
  }

  private Configuration changed(ConfigurationChange change) {
    List<Long> voters = new ArrayList<>(point.configuration().voters());
    List<Long> learners = new ArrayList<>(point.configuration().learners());
    long id = change.member();
    switch (change.kind()) {
      case ADD_VOTER -> voters.add(id);
      case ADD_LEARNER -> learners.add(id);
      case PROMOTE -> {
        learners.remove(id);
        voters.add(id);
      }
      case REMOVE -> {
        learners.remove(id);
        voters.remove(id);
      }
      case UPDATE -> {}
    }
    return new Configuration(voters, learners);
  }

  private void take(CommittedEntry entry, Configuration configuration, String text) {
    if (entry.index() != point.index() + 1 || entry.term() < point.term()) {
      ledger.breach(
          ConsensusRules.C1,
          "member %d applies entry %d of term %d after %d of term %d"
              .formatted(member, entry.index(), entry.term(), point.index(), point.term()));
    }
    point = new AppliedPoint(entry.index(), entry.term(), configuration);
    if (!text.isEmpty()) {
      applied.add(text);
    }
    ledger.applied(member, entry);
    whenApplied.accept(entry);
  }

  @Override
  public void leadership(Leadership leadership) {
    called("leadership", () -> known = leadership);
  }

  /** The most recent leadership status that the engine reported. */
  Leadership known() {
    return known;
  }

  private void called(String what, Runnable body) {
    String call = "member %d: %s".formatted(member, what);
    if (stopped) {
      ledger.breach(ConsensusRules.C12, call + " after stop has returned");
    }
    if (busy) {
      ledger.breach(ConsensusRules.C9, call + " within another call");
    }
    if (started && !world.isOnLane()) {
      ledger.breach(ConsensusRules.C9, call + " on the caller's thread, not on a lane");
    }
    boolean outer = busy;
    busy = true;
    body.run();
    busy = outer;
  }

  @Override
  public long durableIndex() {
    return storage.durable.point.index();
  }

  @Override
  public SnapshotSource sendSnapshot(Bytes resumeFrom) {
    return new Source(resumeFrom.isEmpty() ? 0 : Integer.parseInt(resumeFrom.toUtf8()));
  }

  @Override
  public SnapshotSink receiveSnapshot() {
    return new Sink();
  }

  /**
   * Produces a snapshot as numbered parts. There is one snapshot part for each payload, and a final
   * part that holds the applied log position.
   */
  private final class Source implements SnapshotSource {
    private int next;
    private AppliedPoint end = AppliedPoint.ZERO;

    Source(int from) {
      next = from;
    }

    @Override
    public @Nullable Bytes next() {
      if (end.index() > 0) {
        return null;
      }
      if (next < applied.size()) {
        return StatePart.ofText(next, applied.get(next++));
      }
      end = point;
      return StatePart.ofPoint(next, end);
    }

    @Override
    public boolean fallsBehind() {
      return false;
    }

    @Override
    public AppliedPoint point() {
      if (end.index() == 0) {
        throw new IllegalStateException("not all parts have been received");
      }
      return end;
    }

    @Override
    public void close() {}
  }

  private final class Sink implements SnapshotSink {
    private final List<Bytes> parts = new ArrayList<>(resumesTransfers ? storage.parts : List.of());
    private State whole = State.EMPTY;

    @Override
    public Bytes resumeFrom() {
      return parts.isEmpty() ? Bytes.EMPTY : Bytes.utf8(String.valueOf(parts.size()));
    }

    @Override
    public void accept(Bytes part) {
      if (StatePart.number(part) != parts.size()) {
        ledger.breach(
            ConsensusRules.C13,
            "part %d of a snapshot arrived as number %d"
                .formatted(StatePart.number(part), parts.size()));
      }
      parts.add(part);
      if (!StatePart.isPoint(part)) {
        storage.parts = List.copyOf(parts);
      }
    }

    @Override
    public AppliedPoint complete() {
      List<String> texts = new ArrayList<>();
      AppliedPoint reached = AppliedPoint.ZERO;
      for (Bytes part : parts) {
        if (StatePart.isPoint(part)) {
          reached = StatePart.point(part);
        } else {
          texts.add(StatePart.text(part));
        }
      }
      if (reached.index() == 0) {
        ledger.breach(ConsensusRules.C13, "a snapshot was completed without its last part");
      }
      if (!texts.equals(ledger.textsUpTo(reached.index()))) {
        ledger.breach(
            ConsensusRules.C14,
            "the snapshot at %d has %d entries, but the history has %d"
                .formatted(
                    reached.index(), texts.size(), ledger.textsUpTo(reached.index()).size()));
      }
      whole = new State(reached, texts);
      return reached;
    }

    @Override
    public void install() {
      called(
          "install",
          () -> {
            if (whole.point.index() <= point.index()) {
              ledger.breach(
                  ConsensusRules.C15,
                  "a snapshot at %d is installed over applied index %d"
                      .formatted(whole.point.index(), point.index()));
            }
            storage.durable = whole;
            storage.parts = List.of();
            point = whole.point;
            applied.clear();
            applied.addAll(whole.applied);
            installs++;
          });
    }

    @Override
    public void close() {}
  }

  @Override
  public void committed(long index, Bytes payload) {}

  @Override
  public void makeDurable() {}

  @Override
  public void beginMakingDurable() {
    makeDurable();
  }

  @Override
  public long revision() {
    return 0;
  }

  @Override
  public boolean appliesBeforeLogged() {
    return false;
  }

  @Override
  public void logged(long index) {}
}
