// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The client understands every error that the server sends. */
final class ReasonsTest {
  @Test
  void everyPlainReasonSurvivesTheWire() throws ReflectiveOperationException {
    for (Class<?> type : Reason.class.getPermittedSubclasses()) {
      if (type.getRecordComponents().length == 0) {
        Reason reason = (Reason) type.getConstructor().newInstance();
        assertThat(Reasons.find(StatusMapping.of(reason))).isEqualTo(reason);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusalOfAPolicyKeepsItsCodeAndText(Refusal code) {
    Reason reason = new Reason.Refused(code, "HTTP URLs are not allowed");

    assertThat(Reasons.find(StatusMapping.of(reason))).isEqualTo(reason);
    assertThat(Reasons.ofWatcher(StatusMapping.watchCancelReason(reason))).isEqualTo(reason);
  }

  @ParameterizedTest
  @EnumSource
  void unrecognizedErrorNeverRepeatsAWriteThatWasSent(Status.Code code) {
    Failure failure =
        Failure.of(
            Endpoint.parse("db", false), code.toStatus().withDescription("upstream reset"), true);

    assertThat(failure.kind()).isNotIn(Failure.Kind.BUSY, Failure.Kind.UNAVAILABLE);
  }
}
