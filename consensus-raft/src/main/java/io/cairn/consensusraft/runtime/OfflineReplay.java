// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.identity.PeerIncarnations;
import io.cairn.consensusraft.identity.PeerIncarnationsFile;
import io.cairn.consensusraft.log.LogOpening;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Applies the log of a member that is not running, up to its last entry. */
final class OfflineReplay {
  private static final long BATCH_BYTES = 1 << 20;

  private OfflineReplay() {}

  /** Opens the log with the checks of a start, and applies the entries after {@code applied}. */
  static void run(
      PluginContext context,
      ConsensusOptions options,
      WalOptions files,
      Lane background,
      AppliedPoint applied,
      Supplier<StateMachine> machines) {
    Disk disk = context.get(Disk.class);
    EventLog log = context.log();
    try {
      long committed =
          PeerIncarnations.open(new PeerIncarnationsFile(disk, files.directory()), log, null)
              .committed();
      try (Wal wal =
          LogOpening.open(options, files, disk, background, log, applied, committed, 0, List.of())
              .wal()) {
        if (wal.lastIndex() > applied.index()) {
          applyFrom(applied.index() + 1, wal, machines.get());
        }
      }
    } catch (IOException e) {
      throw LogOpening.failure("cannot read the log", e);
    }
  }

  private static void applyFrom(long first, Wal wal, StateMachine machine) throws IOException {
    for (long next = first; next <= wal.lastIndex(); ) {
      for (Entry entry : wal.read(next, BATCH_BYTES)) {
        switch (entry.kind()) {
          case COMMAND -> machine.apply(List.of(committed(entry, entry.payload())));
          case NOOP, BINDING -> machine.apply(List.of(committed(entry, Bytes.EMPTY)));
          case CONFIGURATION -> {
            ConfigurationChange change = ChangeFormat.decode(entry.payload());
            var _ = machine.applyChange(committed(entry, change.context()), change);
          }
        }
        next = entry.index() + 1;
      }
    }
  }

  private static CommittedEntry committed(Entry entry, Bytes payload) {
    return new CommittedEntry(entry.index(), entry.term(), payload, null);
  }
}
