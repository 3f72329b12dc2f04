// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.TlsIdentity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class JoinCallTest {
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  @Test
  void certificateIsValidOnlyForTheHostsThatItNames() {
    TlsIdentity caller =
        new TlsIdentity(
            "m9", List.of("m1.example.com", "*.pods.example.com", "10.0.0.1", "0:0:0:0:0:0:0:1"));

    assertThat(
            List.of("M1.example.com", "m1.example.com.", "a.pods.example.com", "10.0.0.1", "[::1]"))
        .allMatch(host -> JoinCall.isValidFor(caller, "https://" + host + ":2380"));
    assertThat(
            List.of(
                "m9",
                "m2.example.com",
                "pods.example.com",
                "a.b.pods.example.com",
                "10.0.0.10",
                "m1.example.com@m2"))
        .noneMatch(host -> JoinCall.isValidFor(caller, "https://" + host + ":2380"));
    assertThat(JoinCall.isValidFor(caller, "unix://m1.example.com:2380")).isFalse();
  }

  @Test
  void callerWithoutTlsIsCertifiedForNothing() throws Exception {
    try (TestMember caller = new TestMember(9, 1);
        TestMember two = new TestMember(2, 1).start()) {
      two.network.respondToJoins((isCertifiedFor, _, request) ->
          CompletableFuture.completedStage(
              Bytes.utf8(request.toUtf8() + " " + isCertifiedFor.test(two.url()))));

      Bytes response =
          caller
              .network
              .askToJoin(two.url(), Bytes.utf8("certified:"), TIMEOUT_NANOS)
              .toCompletableFuture()
              .get();

      assertThat(response.toUtf8()).isEqualTo("certified: false");
    }
  }
}
