// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import io.cairn.kernel.apply.Snapshots;
import io.cairn.kernel.cluster.RevisionRaise;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;

/**
 * The components from which the archiver reads a member's state.
 *
 * @param snapshots provides the content of bases
 */
public record ArchiveSources(
    ServiceContext context,
    ChangeJournal journal,
    FlushedEngine flushed,
    RevisionPins pins,
    Snapshots snapshots,
    RevisionRaise raise,
    Rng rng) {
  public State state() {
    return context.statePublisher().state();
  }

  public long wallMillis() {
    return context.time().wallMillis();
  }

  public long nanos() {
    return context.time().nanos();
  }

  public EventLog log() {
    return context.log();
  }
}
