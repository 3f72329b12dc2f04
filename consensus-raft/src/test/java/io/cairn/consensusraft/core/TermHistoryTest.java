// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import org.junit.jupiter.api.Test;

final class TermHistoryTest {
  /** Builds a log from entries such as {@code 2} for a no-op, and {@code 2a} for a command. */
  private static TermHistory log(TermHistory base, long after, String entries) {
    TermHistory history = base;
    long index = after;
    for (String entry : entries.split(" ", -1)) {
      Bytes command = Bytes.utf8(entry.substring(1));
      EntryKind kind = command.isEmpty() ? EntryKind.NOOP : EntryKind.COMMAND;
      history = history.with(Entry.of(++index, entry.charAt(0) - '0', kind, command));
    }
    return history;
  }

  private static TermHistory log(String entries) {
    return log(TermHistory.EMPTY, 0, entries);
  }

  @Test
  void leaderMayExtendTheLogAndReplaceWhatIsUncommitted() {
    assertThat(log("1 1a 2 2b").isContradictedBy(log("1 1a 2 2b 2c 3 3d"), 4)).isFalse();
    assertThat(log("1 1a 2 2b").isContradictedBy(log("1 1a 3 3c"), 2)).isFalse();
    assertThat(log("1 1a 2 2b").isContradictedBy(log("1 1a 2 3 3c"), 3)).isFalse();
  }

  @Test
  void leaderMustHaveTheCommittedEntries() {
    assertThat(log("1 1a 2 2b").isContradictedBy(log("1 1a 3 3c"), 4)).isTrue();
    assertThat(log("1 1a 1b 1c").isContradictedBy(log("1 1a 2"), 4)).isTrue();
  }

  @Test
  void termWithTwoLeadersIsAForkAlthoughIndexesAndTermsMatch() {
    assertThat(log("1 2 2b").isContradictedBy(log("1 2 2c"), 1)).isTrue();
    assertThat(log("1 2 2b").isContradictedBy(log("1 2 2c 3 3d"), 3)).isTrue();
    assertThat(log("1 2").isContradictedBy(log("1 1a 2"), 1)).isTrue();
  }

  @Test
  void entriesBeforeASnapshotProveNothing() {
    TermHistory installed = log(TermHistory.after(4, 2), 4, "2d");

    assertThat(installed.isContradictedBy(log("1 2 2b 2c 2d"), 5)).isFalse();
    assertThat(log("1 1a").isContradictedBy(installed, 2)).isFalse();
  }

  @Test
  void truncatedCommandIsForgotten() {
    assertThat(log("1 1a 2 2b").before(4)).isEqualTo(log("1 1a 2"));
    assertThat(log("1 1a 2 2b").before(3)).isEqualTo(log("1 1a"));
  }

  @Test
  void savedHistoryCompletesACompactedLog() {
    TermHistory compacted = log(TermHistory.EMPTY, 4, "2c 3");

    assertThat(compacted.continuing(log("1 1a 2 2b"))).isEqualTo(log("1 1a 2 2b 2c 3"));
    assertThat(compacted.continuing(log("1 1a"))).isEqualTo(compacted);
    assertThat(compacted.continuing(log("1 1a 2")).isContradictedBy(log("1 1a 2 2b 2c 3"), 4))
        .isFalse();
  }
}
