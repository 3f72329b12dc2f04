// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks which entries are durable on this member's disk, and which of them are recorded there as
 * committed.
 *
 * <p>A persist is a request to write and sync the log. Each persist has a sequence number, called
 * its token, and persists complete in order. If the log is truncated while a persist is in flight,
 * that persist counts only up to the truncation point. The replacement entries beyond that point
 * become durable with a later persist.
 */
final class Durability {

  private static final class Pending {
    final long token;
    final HardState hardState;
    long last;

    Pending(long token, long last, HardState hardState) {
      this.token = token;
      this.last = last;
      this.hardState = hardState;
    }
  }

  private final Deque<Pending> pending = new ArrayDeque<>();
  private long lastToken;
  private long durableToken;
  private long durable;

  /** The term and the commit index that are recorded durably. */
  private HardState recorded;

  Durability(long durable, HardState recorded) {
    this.durable = durable;
    this.recorded = recorded;
  }

  private Durability(Durability other) {
    other.pending.forEach(p -> pending.add(new Pending(p.token, p.last, p.hardState)));
    this.lastToken = other.lastToken;
    this.durableToken = other.durableToken;
    this.durable = other.durable;
    this.recorded = other.recorded;
  }

  Durability copy() {
    return new Durability(this);
  }

  /** Returns the token that will identify the next log write. */
  long nextToken() {
    return lastToken + 1;
  }

  /** Returns the token of the latest log write, or 0 if no token has been issued. */
  long lastToken() {
    return lastToken;
  }

  /** The index up to which this member's log is durable. */
  long durable() {
    return durable;
  }

  /** The last term that the log records durably. */
  long term() {
    return recorded.term();
  }

  /** Whether the log durably records that the entry at {@code index} is committed. */
  boolean isCommitRecorded(long index) {
    return index <= recorded.commit();
  }

  /** Whether an in-flight log write will record that the entry at {@code index} is committed. */
  boolean isCommitBeingRecorded(long index) {
    return !pending.isEmpty() && index <= pending.getLast().hardState.commit();
  }

  /**
   * Registers a log write and returns its token. The write stores the hard state, and makes all
   * entries up to {@code last} durable.
   */
  long issue(long last, HardState hardState) {
    lastToken++;
    pending.add(new Pending(lastToken, last, hardState));
    return lastToken;
  }

  void truncatedFrom(long from) {
    durable = Math.min(durable, from - 1);
    pending.forEach(p -> p.last = Math.min(p.last, from - 1));
  }

  void persisted(long token) {
    while (!pending.isEmpty() && pending.getFirst().token <= token) {
      Pending done = pending.removeFirst();
      durableToken = done.token;
      durable = Math.max(durable, done.last);
      recorded = done.hardState;
    }
  }

  boolean isDurable(long token) {
    return token <= durableToken;
  }

  void addTo(Fingerprint print) {
    // Leave the tokens out of the fingerprint. They keep increasing, so they would make equivalent
    // states look different. Include the number of pending writes instead.
    print.add(durable).add(recorded.commit()).add(pending.size());
    pending.forEach(p -> print.add(p.last).add(p.hardState.commit()));
  }
}
