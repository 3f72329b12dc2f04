// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.junit.CairnStore;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@CairnStore
final class KubernetesLoadTest {
  private static KubernetesLoad load(URI store) {
    return new KubernetesLoad(
        List.of(new InetSocketAddress(store.getHost(), store.getPort())),
        InsecureChannelCredentials.create(),
        100);
  }

  @Test
  void latencyOfAnOverloadedServerIncludesTheWaitToBeSent(URI store) throws Exception {
    try (KubernetesLoad load = load(store)) {
      load.fill();
      Duration once = Duration.ofMillis(1_100);

      KubernetesLoad.Result result =
          load.run(new KubernetesLoad.Pace(10_000_000, 1, Duration.ofSeconds(2), once, once));

      assertThat(result.writeP99Micros()).isGreaterThan(500_000);
      assertThat(result.eventP99Micros()).isGreaterThan(500_000);
      assertThat(result.listMicros()).isPositive();
    }
  }

  @Test
  void warmUpIsNotCounted(URI store) throws Exception {
    try (KubernetesLoad load = load(store)) {
      load.fill();
      Duration second = Duration.ofSeconds(1);
      assertThat(load.run(new KubernetesLoad.Pace(0, 1, second, second, second)).writes())
          .isPositive();

      assertThat(load.run(new KubernetesLoad.Pace(0, 1, Duration.ZERO, second, second)).writes())
          .isZero();
    }
  }

  @Test
  void failedConditionFailsTheLoad(URI store) throws IOException {
    try (KubernetesLoad first = load(store);
        KubernetesLoad second = load(store)) {
      first.fill();

      assertThatThrownBy(second::fill).hasMessageContaining("conflict");
    }
  }
}
