// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import com.example.soloconsensus.SoloInbox.Request;
import com.example.soloconsensus.SoloLog.Entry;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes, syncs and applies batches of proposals on one lane. Each start begins a new term.
 *
 * <p>The lane holds this object's lock while it works, so that {@link #stop} waits for the work to
 * finish (C12).
 */
final class SoloConsensus implements Consensus {
  private record Running(SoloLog log, StateMachine machine) {}

  private final ConsensusOptions options;
  private final Disk disk;
  private final ProcessExit exit;
  private final Lane lane;
  private final SoloInbox inbox;
  private @Nullable Running running;

  /** Written under the lock, and read by any thread. */
  private volatile ConsensusStatus status =
      new ConsensusStatus(Leadership.NONE, 0, 0, Configuration.EMPTY);

  SoloConsensus(ConsensusOptions options, Disk disk, Scheduler scheduler, ProcessExit exit) {
    this.options = options;
    this.disk = disk;
    this.exit = exit;
    this.lane = scheduler.lane("consensus");
    this.inbox = new SoloInbox(options);
  }

  @Override
  public synchronized void start(StateMachine machine) {
    try {
      AppliedPoint point = machine.appliedPoint();
      SoloLog log = new SoloLog(disk);
      List<Entry> unapplied = log.recover(point.index());
      if (log.lastIndex() == 0) {
        if (options.bootstrap().size() != 1) {
          throw new IOException("this engine runs only a new cluster of one member");
        }
        ConfigurationChange founder = options.bootstrap().getFirst();
        unapplied.add(log.append(1, founder.context(), founder));
      }
      Leadership self = new Leadership(log.lastTerm() + 1, options.memberId(), true);
      unapplied.add(log.append(self.term(), Bytes.EMPTY, null));
      log.sync();
      publish(log.lastIndex(), point.index(), point.configuration());
      lane.execute(() -> lead(self, unapplied));
      running = new Running(log, machine);
    } catch (IOException e) {
      throw new ConsensusException(
          ConsensusException.Kind.LOG, "cannot open the log: " + e.getMessage(), e);
    }
  }

  @Override
  public void propose(Proposal proposal) {
    submit(new Request(proposal, null));
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    if (change.kind() == ConfigurationChange.Kind.UPDATE) {
      submit(new Request(proposal, change));
    } else {
      proposal.dropped(DropReason.CHANGE_REFUSED);
    }
  }

  @Override
  public CompletionStage<Long> readIndex() {
    if (tryReadIndex() == NO_INDEX) {
      // Until the log is recovered, no index is known to cover the acknowledged writes (C7).
      return CompletableFuture.failedFuture(
          new ConsensusException(ConsensusException.Kind.STOPPED, "the engine has not started"));
    }
    CompletableFuture<Long> index = new CompletableFuture<>();
    lane.execute(() -> index.complete(status.committedIndex()));
    return index;
  }

  @Override
  public long tryReadIndex() {
    ConsensusStatus now = status;
    return now.committedIndex() == 0 ? NO_INDEX : now.committedIndex();
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    return member == options.memberId()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(
            new ConsensusException(
                ConsensusException.Kind.TRANSFER_REFUSED, "there is no other member"));
  }

  @Override
  public ConsensusStatus status() {
    return status;
  }

  @Override
  public long acknowledgedIndex(long member) {
    return member == options.memberId() ? status.committedIndex() : 0;
  }

  @Override
  public synchronized void stop() {
    Running stopped = running;
    running = null;
    inbox.close().forEach(request -> request.proposal().dropped(DropReason.STOPPED));
    try {
      if (stopped != null) {
        stopped.log().close();
      }
    } catch (IOException e) {
      throw new ConsensusException(
          ConsensusException.Kind.LOG, "cannot close the log: " + e.getMessage(), e);
    }
  }

  private void submit(Request request) {
    inbox
        .offer(request)
        .ifPresentOrElse(request.proposal()::dropped, () -> lane.execute(this::commit));
  }

  private synchronized void lead(Leadership self, List<Entry> unapplied) {
    if (running != null) {
      StateMachine machine = running.machine();
      status =
          new ConsensusStatus(
              self, status.committedIndex(), status.appliedIndex(), status.configuration());
      machine.leadership(self);
      unapplied.forEach(entry -> apply(machine, entry, null));
      commit();
    }
  }

  private synchronized void commit() {
    Running now = running;
    // Leave new proposals queued until lead() has applied the recovered entries.
    if (now == null || status.appliedIndex() < status.committedIndex()) {
      return;
    }
    List<Request> batch = inbox.takeAll();
    if (batch.isEmpty()) {
      return;
    }
    List<Entry> entries = new ArrayList<>();
    try {
      for (Request request : batch) {
        ConfigurationChange change = request.change();
        Bytes payload = change == null ? request.proposal().payload() : change.context();
        entries.add(now.log().append(status.leadership().term(), payload, change));
      }
      now.log().sync();
    } catch (IOException e) {
      throw exit.fail("cannot write the log", e); // C11
    }
    publish(now.log().lastIndex(), status.appliedIndex(), status.configuration());
    for (int i = 0; i < batch.size(); i++) {
      apply(now.machine(), entries.get(i), batch.get(i).proposal());
    }
  }

  private void apply(StateMachine machine, Entry entry, @Nullable Proposal proposal) {
    CommittedEntry committed =
        new CommittedEntry(entry.index(), entry.term(), entry.payload(), proposal);
    Configuration configuration = status.configuration();
    ConfigurationChange change = entry.change();
    if (change == null) {
      machine.apply(List.of(committed));
    } else if (machine.applyChange(committed, change)) {
      configuration = new Configuration(List.of(options.memberId()), List.of());
    }
    publish(status.committedIndex(), entry.index(), configuration);
  }

  private void publish(long committedIndex, long appliedIndex, Configuration configuration) {
    status = new ConsensusStatus(status.leadership(), committedIndex, appliedIndex, configuration);
  }
}
