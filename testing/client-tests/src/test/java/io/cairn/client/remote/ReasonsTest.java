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
        assertThat(received(reason)).isEqualTo(reason);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusalOfAPolicyKeepsItsCodeAndText(Refusal code) {
    Reason reason = new Reason.Refused(code, "HTTP URLs are not allowed");

    assertThat(received(reason)).isEqualTo(reason);
    assertThat(Reasons.ofWatcher(StatusMapping.watchCancelReason(reason))).isEqualTo(reason);
  }

  @Test
  void etcdLacksOnlyCairnsOwnService() {
    String unknown = "rpc error: code = Unimplemented desc = unknown service ";

    assertThat(Reasons.ofWatcher(unknown + "cairn.Inspection"))
        .isInstanceOf(Reason.NotBuiltIn.class);
    assertThat(Reasons.ofWatcher(unknown + "etcdserverpb.KV"))
        .isNotInstanceOf(Reason.NotBuiltIn.class);
  }

  /** The status travels as text, because the client has its own copy of gRPC's classes. */
  private static Reason received(Reason sent) {
    Status status = StatusMapping.of(sent);
    return Reasons.ofWatcher(
        "rpc error: code = %s desc = %s"
            .formatted(status.getCode().name().replace("_", ""), status.getDescription()));
  }
}
