// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import io.cairn.client.CairnClient;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import java.nio.file.Path;

/** Puts a greeting into a store and gets it back. */
final class Greeting {
  private Greeting() {}

  static String putAndGet(Path directory, String greeting) throws StartException {
    try (EmbeddedServer server =
        EmbeddedServer.start("--data-dir=" + directory, "--backend=memory", "--log-level=warn")) {
      CairnClient cairn = server.client();
      cairn.put("greeting", greeting);
      return cairn.get("greeting").orElseThrow().value();
    }
  }
}
