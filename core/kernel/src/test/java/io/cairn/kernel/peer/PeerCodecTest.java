// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class PeerCodecTest {
  static final List<PeerRequest> REQUESTS =
      List.of(
          new PeerRequest.KeepAlive(-7, 0, 0),
          new PeerRequest.MemoryLimits(),
          new PeerRequest.WindowHash(-1, new RevisionKey(7, 3, false), 9, 1 << 20),
          new PeerRequest.Compared(new RevisionKey(7, 3, false), 9, 1_700_000_000_000L),
          new PeerRequest.TimeToLive(7, false),
          new PeerRequest.TimeToLive(Long.MAX_VALUE, true),
          new PeerRequest.Promote(0x8e9e05c52164694dL));

  static final List<PeerResponse> ANSWERS =
      List.of(
          new PeerResponse.KeptAlive(0),
          new PeerResponse.KeptAlive(60),
          new PeerResponse.TimeToLive(-1, 0, List.of()),
          new PeerResponse.TimeToLive(
              5, 60, List.of(Bytes.utf8("a"), Bytes.EMPTY, Bytes.utf8("bc"))),
          new PeerResponse.Promoted(12),
          new PeerResponse.Serving(true, false, true, 9),
          new PeerResponse.Serving(false, true, false, 0),
          new PeerResponse.MemoryLimits(1L << 34, 170_000),
          new PeerResponse.Refused(new Reason.MemberNotFound()),
          new PeerResponse.Refused(new Reason.MemberNotLearner()),
          new PeerResponse.Refused(new Reason.LearnerNotReady()),
          new PeerResponse.Refused(new Reason.NotEnoughStarted()),
          new PeerResponse.Refused(PeerRequest.Fits.REFUSAL),
          new PeerResponse.NotNow());

  @ParameterizedTest
  @FieldSource("REQUESTS")
  void requestArrivesAsItWasSent(PeerRequest request) {
    Bytes message = PeerCodec.encode(request);

    assertThat(PeerCodec.decodeRequest(message)).isEqualTo(request);
    everyPrefixIsRefused(message, () -> PeerCodec.decodeRequest(message));
  }

  @ParameterizedTest
  @FieldSource("ANSWERS")
  void answerArrivesAsItWasSent(PeerResponse answer) {
    assertThat(PeerCodec.decodeResponse(PeerCodec.encode(answer))).isEqualTo(answer);
  }

  @Test
  void questionOfTheQuotaBeginsAsOneThatEveryReleaseKnows() {
    Bytes message = PeerCodec.encode(new PeerRequest.Fits());

    assertThat(PeerCodec.decodeRequest(message)).isEqualTo(new PeerRequest.Fits());
    assertThat(PeerCodec.decodeRequest(message.slice(0, 2))).isEqualTo(new PeerRequest.Soundness());
  }

  @Test
  void temporaryRefusalIsAnsweredAsNotNow() {
    Bytes message = PeerCodec.encode(new PeerResponse.Refused(new Reason.NotPrimaryLessor()));

    assertThat(PeerCodec.decodeResponse(message)).isEqualTo(new PeerResponse.NotNow());
  }

  @Test
  void otherVersionsAndKindsAreRefusedByNumber() {
    byte[] version = PeerCodec.encode(new PeerRequest.Promote(1)).toByteArray();
    version[0] = 2;
    byte[] kind = PeerCodec.encode(new PeerRequest.Promote(1)).toByteArray();
    kind[1] = 99;

    assertThatThrownBy(() -> PeerCodec.decodeRequest(Bytes.of(version)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("version 2");
    assertThatThrownBy(() -> PeerCodec.decodeRequest(Bytes.of(kind)))
        .hasMessageContaining("type 99");
    assertThatThrownBy(() -> PeerCodec.decodeResponse(Bytes.of(kind)))
        .hasMessageContaining("type 99");
  }

  private static void everyPrefixIsRefused(Bytes message, Runnable whole) {
    whole.run();
    byte[] bytes = message.toByteArray();
    for (int length = 0; length < bytes.length; length++) {
      Bytes prefix = Bytes.of(Arrays.copyOf(bytes, length));
      assertThatThrownBy(() -> PeerCodec.decodeRequest(prefix))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
