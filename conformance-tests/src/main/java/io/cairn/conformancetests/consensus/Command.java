// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.store.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A test proposal that records the outcomes reported to it. */
final class Command implements Proposal {
  private final String text;
  private final long proposer;
  private final Bytes payload;
  private final List<DropReason> drops = new ArrayList<>();
  private final List<Long> returns = new ArrayList<>();

  /**
   * Creates a proposal.
   *
   * @param text the bytes to replicate, different for each command
   */
  Command(String text, long proposer) {
    this.text = text;
    this.proposer = proposer;
    this.payload = Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Each character stands for one byte, so that a payload need not be valid UTF-8. */
  static String textOf(Bytes payload) {
    return new String(payload.toByteArray(), StandardCharsets.ISO_8859_1);
  }

  String text() {
    return text;
  }

  /** The member to which the command was proposed. */
  long proposer() {
    return proposer;
  }

  @Override
  public Bytes payload() {
    return payload;
  }

  @Override
  public synchronized void dropped(DropReason reason) {
    drops.add(reason);
  }

  /** Records that the command was applied at this index. */
  synchronized void returned(long index) {
    returns.add(index);
  }

  synchronized boolean isApplied() {
    return !returns.isEmpty();
  }

  /** The index at which the command was applied. */
  synchronized long index() {
    return returns.getFirst();
  }

  synchronized boolean hasResponse() {
    return responses() > 0;
  }

  /** The number of outcomes that were reported to the proposer. */
  synchronized int responses() {
    return returns.size() + drops.size();
  }

  /** Whether the command was dropped with a guarantee that it will never be applied (C4). */
  synchronized boolean isDroppedForGood() {
    return drops.stream().anyMatch(reason -> reason != DropReason.TIMED_OUT);
  }

  synchronized List<DropReason> drops() {
    return List.copyOf(drops);
  }

  @Override
  public String toString() {
    return "%s (proposed by %d; returned at %s, dropped as %s)"
        .formatted(text, proposer, returns, drops);
  }
}
