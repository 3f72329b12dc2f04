// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.journal.Response;
import io.cairn.spi.store.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerGateTest {
  private static final long MEMBER = 2;
  private static final long RUN = 77;

  private final PeerGate gate = new PeerGate();

  @Test
  void memberWhoseRowWasOnlyCopiedIsRefused() {
    gate.observe(List.of(row(1)));
    gate.observe(List.of(row(1)));

    assertThat(admits(PeerGate.evidenceOf(RUN))).isFalse();
    assertThat(admits(Bytes.EMPTY)).isFalse();
  }

  @Test
  void onlyTheProcessThatWritesTheRowIsAdmitted() {
    gate.observe(List.of(row(1)));
    gate.observe(List.of(row(2)));

    assertThat(admits(PeerGate.evidenceOf(RUN))).isTrue();
    assertThat(admits(PeerGate.evidenceOf(RUN + 1))).isFalse();
  }

  @Test
  void processWithoutEvidenceIsRefusedAlthoughItsMemberHasARow() {
    gate.observe(List.of());
    gate.observe(List.of(row(1)));

    assertThat(admits(Bytes.EMPTY)).isFalse();
  }

  private static Response.Presence row(long beat) {
    return new Response.Presence(MEMBER, beat, 0, RUN);
  }

  private boolean admits(Bytes evidence) {
    return gate.refuses(MEMBER, 1, 1, evidence) == null;
  }
}
