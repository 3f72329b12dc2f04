// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.virtualtime.Scrape;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientVersionsTest {
  private final ClientVersions versions = new ClientVersions();

  @Test
  void callsAreCountedByVersionAndType() {
    versions.count(null, true);
    versions.count("3.6", true);
    versions.count("3.6", true);
    versions.count("3.6", false);

    assertThat(counted())
        .containsExactly(
            "1.0 client_api_version unknown type unary",
            "2.0 client_api_version 3.6 type unary",
            "1.0 client_api_version 3.6 type stream");
  }

  @Test
  void clientsCannotMakeAnyNumberOfSeries() {
    for (int i = 0; i < 1000; i++) {
      versions.count(Integer.toString(i), true);
    }

    assertThat(counted()).hasSize(32).last().isEqualTo("969.0 client_api_version other type unary");
  }

  private List<String> counted() {
    List<Scrape.Sample> samples = Scrape.of(versions::collect).samples();
    assertThat(samples).extracting(Scrape.Sample::type).containsOnly("counter");
    return samples.stream()
        .map(each -> each.value() + " " + String.join(" ", each.labels()))
        .toList();
  }
}
