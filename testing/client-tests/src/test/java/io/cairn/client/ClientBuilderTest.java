// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.remote.Endpoint;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Invalid settings are rejected before anything is sent. */
final class ClientBuilderTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "unix:///socket",
        "db:0",
        "db:70000",
        "db:2379/v3",
        "::1",
        "root:hunter2@db",
        "http://db"
      })
  void endpointIsRejected(String url) {
    assertThatThrownBy(() -> Endpoint.parse(url, true))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "db_1, false, http://db_1:2379",
    "[::1]:5, true, https://[::1]:5",
    "https://db:5/, false, https://db:5"
  })
  void endpointIsCompleted(String url, boolean hasTls, String complete) {
    assertThat(Endpoint.parse(url, hasTls)).hasToString(complete);
  }

  @ParameterizedTest
  @CsvSource({
    "USER, root, PASSWORD",
    "PASSWORD, x, USER",
    "CERT, x, KEY",
    "DIAL_TIMEOUT, 5, DIAL_TIMEOUT",
    "COMMAND_TIMEOUT, -1s, COMMAND_TIMEOUT",
    "ENDPOINTS, '', ENDPOINTS"
  })
  void missingOrMalformedVariableIsNamed(String name, String value, String blamed) {
    assertThatThrownBy(
            () -> CairnClient.builder().environment(Map.of("ETCDCTL_" + name, value)).connect())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("ETCDCTL_" + blamed);
  }
}
