// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.spi.store.Bytes;
import java.util.List;

/** An input to the Raft core. Inputs that arrive together are processed in one step. */
public sealed interface Input {

  /** The clock has advanced by one tick. */
  record Tick() implements Input {}

  /** A message has arrived. */
  record Receive(Message message) implements Input {}

  /**
   * Commands to append, if this member leads.
   *
   * @param expectedTerm the only term in which the commands may be appended, or 0 for any
   * @param payloads the commands
   * @param origins one object per payload, which the core returns when the entry is applied or
   *     dropped
   */
  record Propose(long expectedTerm, List<Bytes> payloads, List<?> origins) implements Input {}

  /**
   * Proposes a membership change. It is appended only if this member is the leader and all earlier
   * changes have been applied.
   *
   * @param leaves whether the change removes this member from the voters
   */
  record ProposeChange(long expectedTerm, Bytes payload, Object origin, boolean leaves)
      implements Input {}

  /**
   * Asks the leader's core to append a binding. A binding records which data directory
   * (incarnation) a member must use. Bindings do not affect the quorum, so they need not wait for a
   * pending membership change. If the entry is lost, the core's caller proposes the binding again.
   */
  record Bind(Bytes payload) implements Input {}

  /** A linearizable read; {@code origin} is returned with its read index. */
  record ReadIndex(Object origin) implements Input {}

  /**
   * Reports that the oldest reads have timed out and no longer need a read index. The origins are
   * listed oldest first.
   */
  record ReadsExpired(List<?> origins) implements Input {}

  /** Requests a transfer of leadership to a voter. */
  record Transfer(long to) implements Input {}

  /** Reports that the log write with this token and all earlier log writes are durable. */
  record Persisted(long token) implements Input {}

  /**
   * Sets how many bytes of committed entries the state machine may receive before they are durable
   * on this member. The limit is initially 0.
   */
  record UnloggedLimit(int bytesMax) implements Input {}

  /** All entries up to this index have been applied. */
  record Applied(long index) implements Input {}

  /**
   * The configuration entry at this index and all earlier entries have been applied.
   *
   * @param configuration the configuration in force from this index on; unchanged if the change was
   *     refused
   */
  record ConfigurationApplied(long index, Configuration configuration) implements Input {}

  /**
   * Reports that member {@code to} has installed a snapshot at {@code index}. The index is 0 if the
   * transfer failed.
   */
  record SnapshotDone(long to, long index) implements Input {}

  /** The connection to {@code peer} was lost, or messages to that peer were lost. */
  record Unreachable(long peer) implements Input {}

  /** The process of {@code peer} has probably exited. */
  record Gone(long peer) implements Input {}

  /** The messages of the leader of {@code term} arrive, but too late. */
  record Distrust(long term) implements Input {}

  /** A long message of {@code peer} is arriving, and holds up its later ones. */
  record Receiving(long peer) implements Input {}

  /**
   * Entries that were read from the log, to be sent to a follower or applied on this member.
   *
   * @param prevIndex the index before the first entry
   * @param prevTerm the term of the entry at {@code prevIndex}
   */
  record Paged(long to, long prevIndex, long prevTerm, List<Entry> entries) implements Input {}

  /**
   * Reports that the log on disk has been compacted up to this index. The log still knows the term
   * of the entry at this index.
   */
  record LogCut(long index) implements Input {}
}
