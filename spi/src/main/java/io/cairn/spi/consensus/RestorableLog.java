// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;

/**
 * A shared log that an operator can restore to an earlier state with the tools of its own system.
 * Clients may then have seen entries that the log lacks, so the store has to raise its revision.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never.
 */
@ThreadSafe
public interface RestorableLog extends SharedLogConsensus {
  /**
   * Names the changes that mark a restore. Call it before the start. If the engine finds at its
   * start that the log may have been restored, and no member is using it yet, the changes of
   * exactly one member are appended. Until then this member appends nothing else, and does not
   * lead.
   */
  void markRestoreWith(List<ConfigurationChange> changes);
}
