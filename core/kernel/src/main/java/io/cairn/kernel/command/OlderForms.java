// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.kernel.command.Command.ArchiveTimeline;
import io.cairn.kernel.command.Command.LeaseCheckpoint;
import io.cairn.kernel.command.Command.LeaseCheckpoint.Remaining;
import java.util.List;

/**
 * Reads two commands that stored logs hold as checkpoints of lease 0, which never exists. A single
 * row holds the id of a timeline. Two leading rows hold the conditions of the other rows.
 */
final class OlderForms {
  private OlderForms() {}

  /** Returns the command that a logged checkpoint with these rows stands for. */
  static Command<?> ofCheckpoint(List<Remaining> rows) {
    if (rows.isEmpty() || rows.getFirst().id() != 0) {
      return new LeaseCheckpoint(rows);
    }
    long first = rows.getFirst().ttlSeconds();
    if (rows.size() == 1) {
      return new ArchiveTimeline(first);
    }
    return first == 0
        ? new LeaseCheckpoint(rows)
        : new LeaseCheckpoint(rows.subList(2, rows.size()), first, rows.get(1).ttlSeconds());
  }
}
