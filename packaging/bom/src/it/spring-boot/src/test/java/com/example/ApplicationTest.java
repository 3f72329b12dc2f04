// SPDX-License-Identifier: Apache-2.0
package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.Entry;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Runs the unchanged application on an embedded store. */
@SpringBootTest
class ApplicationTest {
  @TestConfiguration
  static class EmbeddedStore {
    @Bean
    EmbeddedServer server() throws StartException {
      return EmbeddedServer.start("--data-dir=target/data", "--backend=memory", "--log-level=warn");
    }

    @Bean
    DynamicPropertyRegistrar endpoints(EmbeddedServer server) {
      return properties -> properties.add("cairn.endpoints", server.clientUrl()::toString);
    }
  }

  @Test
  void startIsCounted(@Autowired EmbeddedServer server) {
    assertThat(server.client().get("starts").map(Entry::value)).hasValue("1");
  }
}
