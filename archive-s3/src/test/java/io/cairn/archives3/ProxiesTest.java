// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProxiesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://s3.test           | ''                   | secure
          http://s3.test            | ''                   | plain
          https://minio.ns.svc:9000 | a.test, .svc         |
          https://b.s3.test         | S3.test              |
          https://mys3.test         | s3.test              | secure
          https://s3.test           | s3.test:443          |
          https://s3.test           | s3.test:9000         | secure
          https://10.1.2.3          | 10.0.0.0/8           |
          https://11.1.2.3          | 10.0.0.0/8,fd00::/8  | secure
          https://[fd00::7]         | fd00::/8             |
          https://s3.test           | *                    |
          https://localhost         | ''                   |
          """)
  void schemeAndExemptionsChooseTheProxy(URI url, String exempt, @Nullable String expected) {
    Proxies proxies =
        new Proxies(
            Map.of("HTTPS_PROXY", "http://secure:1/", "http_proxy", "plain", "no_proxy", exempt));

    assertThat(proxies.find(url).map(server -> server.address().getHostString()))
        .isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://u:hunter2@p", "http://u:%hunter2@p", "http://u:hunter2"})
  void malformedVariableIsNamedAndNotQuoted(String value) {
    Proxies proxies = new Proxies(Map.of("HTTPS_PROXY", value));

    assertThatThrownBy(() -> proxies.find(URI.create("https://s3.test")))
        .hasMessageContaining("HTTPS_PROXY")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}
