// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archiver;

import io.cairn.kernel.apply.Snapshots;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.spi.environment.EventLog;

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
    Snapshots snapshots) {
  State state() {
    return context.statePublisher().state();
  }

  long wallMillis() {
    return context.time().wallMillis();
  }

  long nanos() {
    return context.time().nanos();
  }

  EventLog log() {
    return context.log();
  }
}
