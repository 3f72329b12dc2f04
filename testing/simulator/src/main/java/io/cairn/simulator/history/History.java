// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import java.util.List;

/**
 * The externally observable events of a run.
 *
 * @param log the committed entries, from the first one; empty if unknown
 * @param operations the calls of clients
 * @param watchings the messages to watchers
 * @param conversations the order of messages on watch streams
 * @param promises the responses to grants and keep-alives
 */
public record History(
    List<LogEntry> log,
    List<Operation> operations,
    List<Watching> watchings,
    List<Conversation> conversations,
    List<LeasePromise> promises) {
  /** Copies the lists. */
  public History {
    log = List.copyOf(log);
    operations = List.copyOf(operations);
    watchings = List.copyOf(watchings);
    conversations = List.copyOf(conversations);
    promises = List.copyOf(promises);
  }
}
